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
 * What a stop consists of, one step after another. A step that fails, or takes longer than its time, keeps none of the
 * others from being done.
 *
 * <p><b>Threading</b>: one thread at a time, which waits.
 */
final class StopSteps {

    private static final Logger LOG = LoggerFactory.getLogger(StopSteps.class);

    private final Executor threads;

    /**
     * Makes it.
     *
     * @param threads run the steps: one that never ends keeps its thread
     */
    StopSteps(Executor threads) {
        this.threads = threads;
    }

    /** Does a step. */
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

    /** Begins a step that needs no thread, and waits for its end. */
    static void await(String what, Duration within, Supplier<? extends Future<?>> step) {
        try {
            step.get().get(within.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn("the stop goes on without waiting any longer: step=\"{}\" waited={}", what, within);
        } catch (ExecutionException e) {
            LOG.warn("the stop goes on although a step has failed: step=\"{}\"", what, e.getCause());
        } catch (RuntimeException e) {
            LOG.warn("the stop goes on although a step has failed: step=\"{}\"", what, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
