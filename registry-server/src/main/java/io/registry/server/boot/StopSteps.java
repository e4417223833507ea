package io.registry.server.boot;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs shutdown steps with a timeout each. A step that fails or times out is logged and does not block the next.
 *
 * <p><b>Threading</b>: one thread at a time, which blocks.
 */
final class StopSteps {

    private static final Logger LOG = LoggerFactory.getLogger(StopSteps.class);

    private final Executor threads;

    /** A step that never ends keeps one of the threads. */
    StopSteps(Executor threads) {
        this.threads = threads;
    }

    void run(String what, Duration within, AutoCloseable step) {
        await(what, within, () -> {
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                step.close();
                return true;
            });
            threads.execute(task);
            return task;
        });
    }

    /** Starts an asynchronous step and waits for it. */
    static void await(String what, Duration within, Supplier<? extends Future<?>> step) {
        try {
            step.get().get(within.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn("shutdown step timed out, continuing: step=\"{}\" waited={}", what, within);
        } catch (ExecutionException e) {
            LOG.warn("shutdown step failed, continuing: step=\"{}\"", what, e.getCause());
        } catch (RuntimeException e) {
            LOG.warn("shutdown step failed, continuing: step=\"{}\"", what, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
