package io.registry.client.runtime;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The production runtime: the loop, a listener thread, a file thread, and one thread per blocking network call or
 * callback, so that a hanging server or callback affects only its own callers. Idle threads exit, except the loop. All are daemons named {@code
 * registry-client-…}.
 */
public final class ClientThreads implements ClientRuntime {

    private static final Logger log = LoggerFactory.getLogger(ClientThreads.class);
    private static final Duration END_MAX = Duration.ofMillis(800);
    private static final long IDLE_SECONDS = 20;

    private final NettyLoop loop = new NettyLoop(new DaemonThreads("registry-client-loop"));
    private final Network network = new Sockets(loop, this);
    private final ThreadPoolExecutor listeners = threads("registry-client-listener", 1, new LinkedBlockingQueue<>());
    private final ThreadPoolExecutor files = threads("registry-client-io", 1, new LinkedBlockingQueue<>());
    private final ThreadPoolExecutor calls =
            threads("registry-client-call", Integer.MAX_VALUE, new SynchronousQueue<>());
    private final ThreadPoolExecutor callbacks =
            threads("registry-client-callback", Integer.MAX_VALUE, new SynchronousQueue<>());

    /** Starts the loop; the others start when they are needed. */
    public ClientThreads() {
        // A call that the close has ended must still complete its stage.
        callbacks.setRejectedExecutionHandler(
                (task, pool) -> pool.getThreadFactory().newThread(task).start());
    }

    @Override
    public ClientLoop loop() {
        return loop;
    }

    @Override
    public Network network() {
        return network;
    }

    @Override
    public Executor listeners() {
        return listeners;
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public Executor files() {
        return files;
    }

    @Override
    public Executor calls() {
        return calls;
    }

    /** Ends all threads and waits for them, for less than a second. */
    @Override
    public void close() {
        listeners.shutdownNow();
        // Not awaited: this may be one of them.
        callbacks.shutdown();
        // Let pending file writes and HTTP calls finish within the timeout.
        files.shutdown();
        calls.shutdown();
        try {
            long deadline = System.nanoTime() + END_MAX.toNanos();
            boolean ended = loop.close(END_MAX);
            if (!ended || !hasEnded(files, deadline) || !hasEnded(calls, deadline)) {
                files.shutdownNow();
                calls.shutdownNow();
                log.warn("client threads did not stop in time and were interrupted");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean hasEnded(ThreadPoolExecutor executor, long deadline) throws InterruptedException {
        return executor.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private static ThreadPoolExecutor threads(String name, int max, BlockingQueue<Runnable> queue) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                max == 1 ? 1 : 0, max, IDLE_SECONDS, TimeUnit.SECONDS, queue, new DaemonThreads(name), (task, of) -> {
                    // Drop tasks submitted after shutdown.
                });
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }
}
