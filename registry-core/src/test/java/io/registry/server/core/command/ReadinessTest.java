package io.registry.server.core.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.port.DistroClock;
import io.registry.distro.port.Standstill;
import io.registry.server.core.event.RegistryLoop;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadinessTest {

    private final ScheduledExecutorService thread = Executors.newScheduledThreadPool(1);
    private final AtomicLong millis = new AtomicLong(1_000_000);
    private final RegistryLoop loop = new RegistryLoop(thread, 100);
    private final Readiness readiness = new Readiness(() -> null);

    @AfterEach
    void end() {
        thread.shutdownNow();
    }

    @Test
    void aNodeWhoseLoopIsStalledSendsClientsAwayUntilItResumes() throws Exception {
        readiness.follow(loop, new Clock(), () -> false, () -> {});
        readiness.enter(Readiness.Phase.UP);
        assertThat(readiness.isReady()).isTrue();

        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        thread.execute(() -> loop.post(() -> {
            begun.countDown();
            awaited(goOn);
        }));
        assertThat(begun.await(10, TimeUnit.SECONDS)).isTrue();
        millis.addAndGet(60_000);
        assertThat(readiness.isReady()).as("a turn may have begun just now").isTrue();
        millis.addAndGet(9_999);
        assertThat(readiness.isReady()).as("turns may take a while").isTrue();
        millis.addAndGet(1);
        assertThat(readiness.isReady()).isFalse();
        assertThat(readiness.status()).isEqualTo("DOWN");

        goOn.countDown();
        CountDownLatch over = new CountDownLatch(1);
        loop.post(over::countDown);
        assertThat(over.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(readiness.isReady()).isTrue();
    }

    private static void awaited(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Clock implements DistroClock {

        @Override
        public long wallMillis() {
            return millis.get();
        }

        @Override
        public long monotonicMillis() {
            return millis.get();
        }

        @Override
        public Standstill standstill() {
            return Standstill.NONE;
        }
    }
}
