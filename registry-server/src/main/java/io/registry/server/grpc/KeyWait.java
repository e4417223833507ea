package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.envelope.Envelope;
import io.registry.server.auth.SourceRules;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets a request wait for the keys that verify its JWT, without a thread. Nacos's clients repeat a refused request at
 * once, so all their attempts would fall into one load.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class KeyWait {

    /** Below the timeout of clients, so that they learn the cause. */
    private static final long MILLIS_MAX = 2_500;

    private static final int BYTES_PER_CALL = 4 << 10;

    /** Anybody can send a JWT with an unknown key. */
    private final Semaphore bytes = new Semaphore(8 << 20);

    /** Tries a refused request once more, on its transport's thread. Throws the refusal if it cannot wait. */
    <T> CompletionStage<T> retry(
            RegistryException refusal,
            SourceRules sources,
            Connection connection,
            Envelope message,
            Supplier<CompletionStage<T>> again) {
        int size = BYTES_PER_CALL + message.array().length;
        if (refusal.code() != ErrorCode.NOT_READY || !bytes.tryAcquire(size)) {
            throw refusal;
        }
        return sources.whenKeysLoaded()
                .thenRun(() -> {})
                .toCompletableFuture()
                .completeOnTimeout(null, MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenRun(() -> bytes.release(size))
                .thenComposeAsync(waited -> again.get(), connection.transport());
    }
}
