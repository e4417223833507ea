package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Runs at most two full scans at a time, with a short queue. People and scripts request such scans, and must leave CPU,
 * memory and threads to the clients.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class ConcurrencyLimit {

    private static final int AT_A_TIME = 2;

    /** Running plus waiting calls. Each holds one of Tomcat's threads. */
    private static final int PRESENT_MAX = 16;

    private final Duration patience;
    private final Semaphore present = new Semaphore(PRESENT_MAX);
    private final Semaphore turns = new Semaphore(AT_A_TIME, true);

    ConcurrencyLimit(Duration patience) {
        this.patience = patience;
    }

    /**
     * Waits for a permit and runs the handler.
     *
     * @throws RegistryException {@code OVER_LIMIT} if the queue is full or the wait times out
     */
    Answer answer(Handler handler, HttpCall call) {
        if (!present.tryAcquire()) {
            throw busy();
        }
        try {
            if (!turns.tryAcquire(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                throw busy();
            }
            try {
                return handler.handle(call);
            } finally {
                turns.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.NOT_READY, "server is stopping, please try again later!");
        } finally {
            present.release();
        }
    }

    private static RegistryException busy() {
        return new RegistryException(
                ErrorCode.OVER_LIMIT,
                "lists of everything under way: " + AT_A_TIME + " (expected: fewer, try again later)");
    }
}
