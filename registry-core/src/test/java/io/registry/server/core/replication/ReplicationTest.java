package io.registry.server.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.core.CoreFixture;
import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReplicationTest {

    @Test
    void theStartWaitsForTheEventsOfTheInitialLoad() throws Exception {
        CoreFixture core = new CoreFixture();
        Replication replication = new Replication(core.loop, new CoreFixture.Lone(new NodeId("n1")), core.distro);
        Thread start = new Thread(replication::awaitReady);
        AtomicBoolean waited = new AtomicBoolean();

        core.loop.post(() -> {
            replication.ready();
            start.start();
            Await.until(
                    "the start waits or ends",
                    Duration.ofSeconds(30),
                    () -> core.loop.waiting() > 1 || !start.isAlive());
            waited.set(start.isAlive());
        });

        start.join();
        assertThat(waited).isTrue();
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void awaitAcknowledgedTimesOutWhileTheLoopIsStuck() throws InterruptedException {
        CoreFixture core = new CoreFixture();
        Replication replication = new Replication(core.loop, new CoreFixture.Lone(new NodeId("n1")), core.distro);
        CountDownLatch stuck = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        Thread turn = new Thread(() -> core.loop.post(() -> {
            stuck.countDown();
            try {
                end.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
        turn.start();
        assertThat(stuck.await(10, TimeUnit.SECONDS)).isTrue();

        try {
            assertThat(replication.awaitAcknowledged(Duration.ofMillis(50))).isFalse();
        } finally {
            end.countDown();
            turn.join();
        }
        assertThat(replication.awaitAcknowledged(Duration.ofSeconds(10))).isTrue();
    }
}
