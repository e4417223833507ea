package io.registry.server.remote;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The body of a download, whose reads fail after a silence or at a deadline. The timeout of a request ends with the
 * headers, and the JDK's stream has none.
 *
 * <p><b>Threading</b>: one reader, which blocks.
 */
final class TimedBody extends InputStream {

    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

    private final String address;
    private final BodySubscriber<InputStream> source;
    private final InputStream body;
    private final CompletableFuture<Boolean> deadline;
    private long received;

    /** {@code body} is that of {@code source}, and must end {@code within} that time. */
    TimedBody(String address, BodySubscriber<InputStream> source, InputStream body, Duration within) {
        this.address = address;
        this.source = source;
        this.body = body;
        this.deadline = failAfter(within);
    }

    /** Cancelling the result stops the timer. Closing the stream would not wake its reader in every JDK. */
    private CompletableFuture<Boolean> failAfter(Duration time) {
        var timer = new CompletableFuture<Boolean>().completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
        var unused = timer.thenRun(() -> source.onError(new HttpTimeoutException("download")));
        return timer;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        CompletableFuture<Boolean> silence = failAfter(SILENCE_MAX);
        try {
            int count = body.read(bytes, offset, length);
            received += Math.max(count, 0);
            return count;
        } catch (IOException e) {
            String reason = e.getCause() instanceof HttpTimeoutException ? "timed out" : "the connection was closed";
            throw new IOException("the download from " + address + " ended after " + received + " bytes: " + reason, e);
        } finally {
            silence.cancel(false);
        }
    }

    @Override
    public void close() throws IOException {
        deadline.cancel(false);
        body.close();
    }
}
