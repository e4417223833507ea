package io.registry.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.DefaultEventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TransportThreadTest {

    @Test
    void theFlushThatATaskSchedulesRunsBeforeTheNextTask() {
        EventLoop loop = new DefaultEventLoop();
        TransportThread thread = new TransportThread(loop);
        List<String> events = new CopyOnWriteArrayList<>();
        Runnable write = () -> {
            events.add("write");
            loop.execute(() -> events.add("flush"));
        };

        loop.execute(() -> {
            thread.execute(write);
            thread.execute(write);
        });

        Await.until("both flushes", Duration.ofSeconds(20), () -> events.size() == 4);
        assertThat(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(20, TimeUnit.SECONDS))
                .isTrue();
        assertThat(events).containsExactly("write", "flush", "write", "flush");
    }

    @Test
    void socketsAreReadBetweenLongTasks() {
        AtomicInteger reads = new AtomicInteger();
        EventLoop loop =
                new SingleThreadIoEventLoop(null, new DefaultThreadFactory("test"), NioIoHandler.newFactory()) {
                    @Override
                    protected int runIo() {
                        reads.incrementAndGet();
                        return super.runIo();
                    }
                };
        TransportThread thread = new TransportThread(loop);
        List<Integer> readsBefore = new CopyOnWriteArrayList<>();

        loop.execute(() -> {
            for (int i = 0; i < 10; i++) {
                thread.execute(() -> {
                    readsBefore.add(reads.get());
                    for (long begun = System.nanoTime(); System.nanoTime() - begun < 6_000_000; ) {
                        Thread.onSpinWait();
                    }
                });
            }
        });

        Await.until("all tasks", Duration.ofSeconds(20), () -> readsBefore.size() == 10);
        assertThat(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(20, TimeUnit.SECONDS))
                .isTrue();
        assertThat(readsBefore).doesNotHaveDuplicates();
    }

    @Test
    void anErrorOfOneTaskLeavesTheOthersTheirTurn() {
        EventLoop loop = new DefaultEventLoop();
        TransportThread thread = new TransportThread(loop);
        CountDownLatch done = new CountDownLatch(2);

        thread.execute(() -> {
            thread.execute(done::countDown);
            throw new InternalError("no memory outside the heap");
        });
        thread.execute(done::countDown);

        Await.until("the others", Duration.ofSeconds(20), () -> done.getCount() == 0);
        assertThat(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(20, TimeUnit.SECONDS))
                .isTrue();
    }
}
