package io.registry.distro;

import static io.registry.distro.DistroFixture.A;
import static io.registry.distro.DistroFixture.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.Buckets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a starting node stops waiting for the records of a peer that is up. */
class LoadDeadlineTest {

    private final DistroFixture a = new DistroFixture();

    @BeforeEach
    void start() {
        a.node.start(List.of(A, B), List.of());
    }

    @Test
    void aLoadThatAdvancesMayTakeMinutes() {
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            assertThat(a.node.isReady()).isFalse();
            receiveAfterASecond(bucket);
        }

        assertThat(a.node.isReady()).isTrue();
    }

    @Test
    void aLoadThatOnlyRepeatsItselfEndsAtTheDeadline() {
        for (int second = 0; second <= 30; second++) {
            assertThat(a.node.isReady()).isFalse();
            receiveAfterASecond(0);
        }

        assertThat(a.node.isReady()).isTrue();
    }

    private void receiveAfterASecond(int bucket) {
        a.time.pass(Duration.ofSeconds(1));
        a.digestOfB();
        a.node.onMessage(new DistroMessage.BucketSync<>(
                B, 1, a.time.monotonicMillis(), 0, Buckets.NONE.with(bucket), List.of()));
    }
}
