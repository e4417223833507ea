package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** When a leader gives up the lead because of its disk. */
@NullMarked
class SyncLagTest {

    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final Duration STEP = Duration.ofMillis(200);

    private final SyncLag syncs = new SyncLag();
    private long nanos;

    @Test
    void followersThatHaveStoredWhatTheLeaderCannotTakeOverAfterThreeSeconds() {
        pass(3, 8, 7, Map.of(B, 8L, C, 8L));
        assertThat(syncs.successors()).isEmpty();

        pass(1, 9, 7, Map.of(B, 9L, C, 8L));

        assertThat(syncs.successors()).containsExactlyInAnyOrder(B, C);
    }

    @Test
    void aBusyDiskThatKeepsSyncingHasNotStalled() {
        for (long last = 1; last < 20; last++) {
            pass(1, last, last - 1, Map.of(B, last, C, last));
            assertThat(syncs.isStalled()).isFalse();
        }
    }

    @Test
    void aDiskThatSyncsTooSlowlyHasStalledAlthoughItAdvances() {
        pass(2, 1, 0, Map.of());
        pass(2, 3, 1, Map.of());
        pass(2, 5, 2, Map.of());

        assertThat(syncs.isStalled()).isTrue();
    }

    @Test
    void theLeadStaysWhileAllDisksAreSlowAndWhenOthersRecoverFirst() {
        pass(20, 8, 7, Map.of(B, 7L, C, 7L));
        assertThat(syncs.isStalled()).isTrue();
        assertThat(syncs.successors()).isEmpty();

        pass(4, 8, 7, Map.of(B, 8L, C, 8L));
        assertThat(syncs.successors()).isEmpty();

        pass(2, 8, 7, Map.of(B, 8L, C, 8L));
        assertThat(syncs.successors()).hasSize(2);
    }

    @Test
    void theLeadStaysUnlessTheOthersAreAMajorityWithoutTheLeader() {
        pass(10, 8, 7, Map.of(B, 8L, C, 7L));
        assertThat(syncs.successors()).isEmpty();

        pass(10, 8, 7, Map.of(B, 8L));
        assertThat(syncs.successors()).isEmpty();
    }

    @Test
    void theLagEndsWithTheSyncOrWithTheEntries() {
        pass(5, 8, 7, Map.of());
        pass(1, 8, 8, Map.of());
        assertThat(syncs.lag()).isZero();

        pass(5, 12, 8, Map.of());
        pass(1, 9, 9, Map.of());
        assertThat(syncs.lag()).isZero();
    }

    private void pass(int seconds, long last, long synced, Map<NodeId, Long> followers) {
        for (long end = nanos + Duration.ofSeconds(seconds).toNanos(); nanos < end; nanos += STEP.toNanos()) {
            syncs.sample(nanos, last, synced, followers);
        }
    }
}
