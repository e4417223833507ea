package io.registry.server.grpc;

import io.registry.proto.envelope.Envelope;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a request that has overtaken its client's setup wait for it, without a thread. C#'s SDK sends both at once, and
 * after one refused request it never leaves that server again, even if the server stops.
 *
 * <p>The requests of a connection share one wait. They are not authorized yet, so their memory is bounded.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class SetupWait {

    /** Below the timeout of clients, so that they learn the cause. */
    private static final long MILLIS_MAX = 2_000;

    private static final int BYTES_PER_CALL = 4 << 10;

    private final Semaphore bytes = new Semaphore(8 << 20);

    /** Tries a request again on its transport's thread. Returns null if no setup is due, or too much waits. */
    <T> @Nullable CompletionStage<T> retry(
            Connection connection, Envelope message, Supplier<CompletionStage<T>> again) {
        // A transport that gRPC has reopened by itself begins without a server check, and gets no setup.
        boolean due = connection.sentServerCheck() && connection.state() == Connection.State.PENDING;
        CompletableFuture<Boolean> wait = connection.setupWait();
        int size = BYTES_PER_CALL + message.array().length;
        if (!due || wait.isDone() || !bytes.tryAcquire(size)) {
            return null;
        }
        return wait.completeOnTimeout(false, MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenRun(() -> bytes.release(size))
                .thenComposeAsync(waited -> again.get(), connection.transport());
    }
}
