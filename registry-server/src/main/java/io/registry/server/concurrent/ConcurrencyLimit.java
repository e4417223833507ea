package io.registry.server.concurrent;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a few tasks at a time, each on its caller's thread. Further callers wait in a bounded queue, in order of arrival.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
public final class ConcurrencyLimit {

    @FunctionalInterface
    public interface Task<T extends @Nullable Object, E extends Exception> {
        T get() throws E;
    }

    private final Semaphore running;
    private final Semaphore admitted;
    private final Duration waitMax;
    private final Supplier<RegistryException> busy;

    /**
     * Creates a limit.
     *
     * @param callersMax counts the running tasks and those that wait
     * @param busy makes the error for a full queue or a wait that times out
     */
    public ConcurrencyLimit(int runningMax, int callersMax, Duration waitMax, Supplier<RegistryException> busy) {
        this.running = new Semaphore(runningMax, true);
        this.admitted = new Semaphore(callersMax);
        this.waitMax = waitMax;
        this.busy = busy;
    }

    /**
     * Waits for a permit and runs the task.
     *
     * @throws RegistryException that of {@code busy}, or {@code NOT_READY} if the wait is interrupted
     */
    public <T extends @Nullable Object> T run(Supplier<T> task) {
        return this.<T, RuntimeException>call(task::get);
    }

    /** Like {@link #run}, for a task with a checked exception. */
    public <T extends @Nullable Object, E extends Exception> T call(Task<T, E> task) throws E {
        if (!admitted.tryAcquire()) {
            throw busy.get();
        }
        try {
            if (!running.tryAcquire(waitMax.toMillis(), TimeUnit.MILLISECONDS)) {
                throw busy.get();
            }
            try {
                return task.get();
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
}
