package io.registry.client.runtime;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs the client loop on Netty's I/O thread, so that a message is read, handled and acknowledged without a thread
 * switch.
 */
final class NettyLoop extends ClientLoop {

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final Executor executor;

    @SuppressWarnings("deprecation") // the replacement is missing in older gRPC versions that applications use
    NettyLoop(DaemonThreads threads) {
        group = new NioEventLoopGroup(1, threads);
        loop = group.next();
        executor = loop;
    }

    EventLoopGroup group() {
        return group;
    }

    @Override
    public boolean inLoop() {
        return loop.inEventLoop();
    }

    @Override
    protected void submit(Runnable task) {
        executor.execute(task);
    }

    @Override
    protected Timer schedule(Duration delay, Runnable task) {
        Future<?> future = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    /** Stops the thread and closes its sockets; returns whether that finished within the timeout. */
    boolean close(Duration max) throws InterruptedException {
        Future<?> end = group.shutdownGracefully(0, 200, TimeUnit.MILLISECONDS);
        return loop.inEventLoop() || end.await(max.toMillis());
    }
}
