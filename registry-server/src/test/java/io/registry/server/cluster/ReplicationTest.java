package io.registry.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.core.CoreFixture;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReplicationTest {

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void whoStopsWaitsNoLongerThanHeWantsThoughTheLoopIsStuck() throws InterruptedException {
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
