package io.registry.server.net;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches tasks for one event loop, so that pushes to many connections cost one wake-up.
 *
 * <p>Tasks run in submission order and never inline, even when submitted from the event loop.
 *
 * <p><b>Threading</b>: {@link #execute} on any thread.
 */
final class TransportThread implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(TransportThread.class);

    private final EventLoop loop;
    private final Runnable running = this::runAll;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();

    TransportThread(EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (waiting.getAndIncrement() == 0) {
            wake();
        }
    }

    private void runAll() {
        // Tasks added meanwhile wait for the next batch, so that sockets are read in between.
        int taken = waiting.get();
        for (int i = 0; i < taken; i++) {
            Runnable task = tasks.poll();
            if (task != null) {
                run(task);
            }
        }
        if (waiting.addAndGet(-taken) != 0) {
            wake();
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            // Netty throws an Error when direct memory runs out. The remaining tasks must still run.
            LOG.error("a task of a transport failed", e);
        }
    }

    private void wake() {
        try {
            loop.execute(running);
        } catch (RejectedExecutionException e) {
            // The event loop has stopped and closed the connections that these tasks use.
            tasks.clear();
        }
    }
}
