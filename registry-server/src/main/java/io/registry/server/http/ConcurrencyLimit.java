package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Answers calls that look through all there is: two at a time, while some more wait for their turn. They are for people
 * and scripts, who ask for several at once at most, and they leave processor, memory and threads to the calls of clients.
 *
 * <p><b>Threading</b>: any thread; the semaphores keep what follows one another apart.
 */
final class ConcurrencyLimit {

    private static final int AT_A_TIME = 2;

    /** Those who wait keep a thread each, of some hundreds. */
    private static final int PRESENT_MAX = 16;

    private final Duration patience;
    private final Semaphore present = new Semaphore(PRESENT_MAX);
    private final Semaphore turns = new Semaphore(AT_A_TIME, true);

    /**
     * Makes the turns.
     *
     * @param patience how long a call waits for its own
     */
    ConcurrencyLimit(Duration patience) {
        this.patience = patience;
    }

    /**
     * Answers a call when it is its turn.
     *
     * @throws RegistryException {@code OVER_LIMIT} where too many are there, or the turn does not come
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
