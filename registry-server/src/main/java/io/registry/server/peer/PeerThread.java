package io.registry.server.peer;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that does the I/O of all links and owns their state. It is separate from the SDK port's threads, so that
 * pushes to thousands of clients cannot delay a heartbeat.
 *
 * <p><b>Threading</b>: any thread. Tasks submitted after {@link #close} are dropped.
 */
public final class PeerThread implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(PeerThread.class);

    private final EventLoopGroup group;
    private final EventLoop loop;

    /** The group must have exactly one thread. */
    public PeerThread(EventLoopGroup group) {
        this.group = group;
        this.loop = group.next();
    }

    public EventLoopGroup group() {
        return group;
    }

    @Override
    public void execute(Runnable task) {
        tryExecute(task);
    }

    /** Submits a task; returns false if the thread has stopped. */
    public boolean tryExecute(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Runs a task inline when called on this thread, and submits it otherwise. */
    public void run(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /** Schedules a task. Call on this thread only. */
    public Future<?> after(Duration delay, Runnable task) {
        return loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS).addListener(done -> {
            if (!done.isSuccess() && !done.isCancelled()) {
                LOG.error("a timer of the peer thread failed", done.cause());
            }
        });
    }

    /** Stops the thread; returns false on timeout. */
    public boolean close() {
        return group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    }
}
