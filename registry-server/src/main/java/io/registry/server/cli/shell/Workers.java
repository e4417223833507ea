package io.registry.server.cli.shell;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The threads of a command. A server commits concurrent writes together, so they are much faster than one. */
public final class Workers implements AutoCloseable {

    public static final int THREADS = 16;

    @FunctionalInterface
    public interface Task<T> {
        void run(T item) throws IOException, InterruptedException;
    }

    private final ExecutorService pool = Executors.newFixedThreadPool(THREADS);

    /** Runs the task for each item and waits. After a failure, no further item is begun. */
    public <T> void each(Collection<T> items, int threads, Task<T> task) throws IOException, InterruptedException {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        Callable<Boolean> worker = () -> {
            try {
                for (T item = waiting.poll(); item != null; item = waiting.poll()) {
                    task.run(item);
                }
                return true;
            } finally {
                waiting.clear();
            }
        };
        for (Future<Boolean> done : pool.invokeAll(Collections.nCopies(threads, worker))) {
            await(done);
        }
    }

    public <T> Future<T> begin(Callable<T> task) {
        return pool.submit(task);
    }

    /** Waits for a task, and throws what it threw. */
    public static void await(Future<?> task) throws IOException, InterruptedException {
        try {
            task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    public static void pause(Duration time) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(time.toMillis());
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
