package io.registry.server.net;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues tasks for one event loop, so that pushes to many connections cost one wake-up.
 *
 * <p>Tasks run in submission order and never inline, even when submitted from the event loop.
 *
 * <p>gRPC copies a message when it is written and flushes it in a later task of the event loop. Each task here waits
 * for that flush, so the next message reuses the same buffer. Many large copies at once would outgrow the processor's
 * cache and Netty's pool, whose new chunks JDK 17 fills with zeros.
 *
 * <p>Netty runs tasks for up to a second before it reads from its sockets again. A scheduled task comes after those reads.
 *
 * <p><b>Threading</b>: {@link #execute} on any thread.
 */
final class TransportThread implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(TransportThread.class);

    private static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final EventLoop loop;
    private final Runnable running = this::runNext;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();

    /** When the sockets were last known to be read. On the event loop. */
    private long readNanos;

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

    private void runNext() {
        if (loop.ticker().nanoTime() - readNanos < SHARE_NANOS || loop.isShuttingDown()) {
            runOne();
            return;
        }
        var unused = loop.schedule(
                () -> {
                    readNanos = loop.ticker().nanoTime();
                    runOne();
                },
                0,
                TimeUnit.NANOSECONDS);
    }

    private void runOne() {
        run(tasks.remove());
        if (waiting.decrementAndGet() != 0) {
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
