package io.registry.distro;

import static io.registry.distro.DistroFixture.A;
import static io.registry.distro.DistroFixture.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a starting node stops waiting for the records of a peer that is up. */
class LoadDeadlineTest {

    private static final NodeId C = new NodeId("c");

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

    @Test
    void aLoadThatANewMemberExtendsAndItsFailureRestartsMayTakeMinutesToo() {
        a.node.members(List.of(A, B, C));
        for (int bucket = 0; bucket < Buckets.COUNT - 1; bucket++) {
            digestOfC();
            receiveAfterASecond(bucket);
        }
        while (a.node.status().peers().stream().allMatch(peer -> peer.member().up())) {
            receiveAfterASecond(0);
        }

        aLoadThatAdvancesMayTakeMinutes();
    }

    @Test
    void aMemberThatKeepsFailingCannotRestartTheLoadForEver() {
        a.node.members(List.of(A, B, C));
        for (int second = 0; second < 300; second++) {
            if (second % 10 == 0) {
                digestOfC();
            }
            receiveAfterASecond(second % 10);
        }

        assertThat(a.node.isReady()).isTrue();
    }

    private void digestOfC() {
        a.node.onMessage(new DistroMessage.Digest<>(C, 1, NodeState.READY, false, 0, BucketSums.ZERO, Buckets.ALL));
    }

    private void receiveAfterASecond(int bucket) {
        a.time.pass(Duration.ofSeconds(1));
        a.digestOfB();
        a.node.onMessage(new DistroMessage.BucketSync<>(
                B, 1, a.time.monotonicMillis(), 0, Buckets.NONE.with(bucket), List.of()));
    }
}
