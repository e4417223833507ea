package io.registry.server.syntax;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs syntax checks one at a time, which bounds their memory. A check can take seconds, so callers with different
 * rights get queues of their own.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
public final class CheckQueue {
    private final LongSupplier nanos;
    private final Duration waitMax;
    private final Semaphore admitted;
    private final Semaphore running = new Semaphore(1, true);

    /** {@code callersMax} counts the running check and those that wait. */
    public CheckQueue(LongSupplier nanos, int callersMax, Duration waitMax) {
        this.nanos = nanos;
        this.waitMax = waitMax;
        this.admitted = new Semaphore(callersMax);
    }

    /**
     * Waits for its turn, and then acts like {@link Syntax#check}.
     *
     * @throws RegistryException {@code OVER_LIMIT} if the queue is full, or the wait or the check takes too long
     */
    public @Nullable SyntaxError check(Syntax syntax, String text) {
        if (!admitted.tryAcquire()) {
            throw busy();
        }
        try {
            if (!running.tryAcquire(waitMax.toMillis(), TimeUnit.MILLISECONDS)) {
                throw busy();
            }
            try {
                return syntax.check(text, nanos);
            } finally {
                running.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.NOT_READY, "server is stopping, please try again later!");
        } finally {
            admitted.release();
        }
    }

    static RegistryException busy() {
        return new RegistryException(
                ErrorCode.OVER_LIMIT, "texts waiting for a syntax check: too many (expected: fewer, try again later)");
    }
}
