package io.registry.server.grpc;

import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.PayloadError;
import io.registry.server.core.command.Readiness;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Lets requests wait until this member has caught up after a pause. They are not authorized yet, and stay even if they
 * are cancelled, so their memory is bounded.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class CatchUpWait {

    private static final int BYTES_MAX = 32 << 20;
    private static final int BYTES_PER_CALL = 2 << 10;
    private static final OutboundEnvelope FULL = Answers.error(
            PayloadError.NOT_READY,
            "requests that wait for this member to catch up: " + BYTES_MAX
                    + " bytes (expected: fewer, try again later)");

    private final Semaphore bytes = new Semaphore(BYTES_MAX);
    private final Readiness readiness;

    CatchUpWait(Readiness readiness) {
        this.readiness = readiness;
    }

    /** Serves a request once the member has caught up, or refuses it at once if too much waits. */
    CompletionStage<OutboundEnvelope> then(Envelope message, Supplier<CompletionStage<OutboundEnvelope>> serve) {
        int size = BYTES_PER_CALL + message.array().length;
        if (!bytes.tryAcquire(size)) {
            return CompletableFuture.completedFuture(FULL);
        }
        return readiness.whenCurrent().thenRun(() -> bytes.release(size)).thenCompose(current -> serve.get());
    }
}
