package io.registry.server.remote;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/**
 * Collects the body of a response, and fails if it is too long. It also fails after a time, because the timeout of a
 * request ends with the headers.
 */
public final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {

    public static final class TooLong extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private final int bytesMax;
    private final Duration timeout;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();

    public BoundedBody(int bytesMax, Duration timeout) {
        this.bytesMax = bytesMax;
        this.timeout = timeout;
    }

    /**
     * Returns why this body failed, or else what the client threw. Giving up a body also fails its exchange with
     * "subscription cancelled", and the client throws whichever of the two failures it sees first.
     */
    public Throwable failureOr(Throwable thrown) {
        return body.handle((whole, failure) -> failure == null ? thrown : failure)
                .getNow(thrown);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        var unused = body.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).whenComplete((whole, failure) -> {
            if (failure != null) {
                subscription.cancel();
            }
        });
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        for (ByteBuffer buffer : buffers) {
            if (buffer.remaining() > bytesMax - bytes.size()) {
                body.completeExceptionally(new TooLong());
                return;
            }
            byte[] chunk = new byte[buffer.remaining()];
            buffer.get(chunk);
            bytes.writeBytes(chunk);
        }
    }

    @Override
    public void onError(Throwable failure) {
        body.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        body.complete(bytes.toByteArray());
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return body;
    }
}
