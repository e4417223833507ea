package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.Methods;
import io.registry.proto.envelope.OutboundEnvelope;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC connection that behaves as the SDK's does: it shakes hands, acknowledges pushes and sends health checks. It
 * neither retries nor reconnects, since that would hide a server's failure.
 *
 * <p><b>Threading</b>: any thread calls; futures complete and listeners run on an event loop.
 */
final class Connection {

    private static final long HEALTH_CHECK_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int SHOWN_BYTES_MAX = 300;
    private static final Needle SUCCESS = new Needle("\"resultCode\":200");
    private static final Needle REQUEST_ID = new Needle("\"requestId\":\"");

    private final ManagedChannel channel;
    private final String token;
    private final Consumer<Envelope> onPush;
    private final Consumer<Throwable> onFailure;
    private final CompletableFuture<Connection> ready = new CompletableFuture<>();
    private volatile long lastCallNanos;
    private volatile boolean closed;

    Connection(ManagedChannel channel, String token, Consumer<Envelope> onPush, Consumer<Throwable> onFailure) {
        this.channel = channel;
        this.token = token;
        this.onPush = onPush;
        this.onFailure = onFailure;
    }

    /** Completes when the server has acknowledged the setup. */
    CompletableFuture<Connection> open(OutboundEnvelope setup) {
        return call(Requests.SERVER_CHECK).thenCompose(checked -> {
            new PushStream().start(setup);
            return ready;
        });
    }

    /** Fails unless the response reports success. */
    CompletableFuture<Envelope> call(OutboundEnvelope request) {
        return exchange(request).thenApply(response -> {
            if (!isSuccess(response)) {
                throw rejection(request, response);
            }
            return response;
        });
    }

    static boolean isSuccess(Envelope response) {
        return SUCCESS.isIn(response);
    }

    static BenchmarkException rejection(OutboundEnvelope request, Envelope response) {
        int shown = Math.min(response.length(), SHOWN_BYTES_MAX);
        return new BenchmarkException(
                request.type() + " was rejected: " + new String(response.array(), response.offset(), shown, UTF_8));
    }

    /** Completes with any response, even one that reports an error. */
    CompletableFuture<Envelope> exchange(OutboundEnvelope request) {
        lastCallNanos = System.nanoTime();
        CompletableFuture<Envelope> result = new CompletableFuture<>();
        ClientCall<OutboundEnvelope, Envelope> call = channel.newCall(Methods.CLIENT_UNARY, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    private @Nullable Envelope response;

                    @Override
                    public void onMessage(Envelope message) {
                        response = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk() && response != null) {
                            result.complete(response);
                        } else {
                            result.completeExceptionally(failure(request.type() + " failed", status));
                        }
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(Requests.withToken(request, token));
        call.halfClose();
        return result;
    }

    void checkHealthIfSilent(long nowNanos) {
        if (nowNanos - lastCallNanos >= HEALTH_CHECK_AFTER_NANOS && ready.isDone() && !closed) {
            var unused = call(Requests.HEALTH_CHECK).whenComplete((response, failure) -> {
                if (failure != null) {
                    fail(failure);
                }
            });
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        channel.shutdownNow();
    }

    private void fail(Throwable failure) {
        if (!ready.completeExceptionally(failure) && !closed) {
            onFailure.accept(failure);
        }
    }

    private BenchmarkException failure(String what, Status status) {
        Throwable cause = status.getCause();
        String detail = cause != null ? cause.getMessage() : status.getDescription();
        return new BenchmarkException(
                what + " at " + channel.authority() + ": " + status.getCode() + (detail == null ? "" : ", " + detail),
                cause);
    }

    private final class PushStream extends ClientCall.Listener<Envelope> {

        private final ClientCall<OutboundEnvelope, Envelope> call =
                channel.newCall(Methods.CLIENT_STREAM, CallOptions.DEFAULT);

        void start(OutboundEnvelope setup) {
            call.start(this, new Metadata());
            call.sendMessage(setup);
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(Envelope push) {
            if (push.type().equals("SetupAckRequest")) {
                ready.complete(Connection.this);
                return;
            }
            call.sendMessage(Requests.acknowledge(push.type(), REQUEST_ID.stringIn(push)));
            if (push.type().equals("NotifySubscriberRequest") || push.type().equals("ConfigChangeNotifyRequest")) {
                onPush.accept(push);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            fail(failure("a connection was lost", status));
        }
    }
}
