package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.TestCluster;
import io.registry.testing.Soak;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three real processes under faults and clients. {@code -Dtests.fault.seed} and {@code -Dtests.fault.minutes} choose
 * what the long run does.
 */
@Tag("faults")
class FaultIT {

    private static final String LEASE = "--registry.distro.owner-lease=10s";

    /** Long enough for clients to come back while their records are kept. */
    private static final String LONGER_LEASE = "--registry.distro.owner-lease=30s";

    /** When it goes on, most of its clients have just given it up. */
    private static void noInstanceIsMissingAfterANodeFroze(TestCluster cluster) {
        try (WatchedLists lists = new WatchedLists(cluster)) {
            lists.standStill(0, Duration.ofSeconds(6));

            lists.assertComplete();
        }
    }

    @Test
    @Tag("long")
    void noInstanceIsMissingHoweverLongANodeIsFrozen() {
        try (TestCluster cluster = TestCluster.forkApart(3);
                WatchedLists lists = new WatchedLists(cluster)) {
            int node = 0;
            for (int seconds : new int[] {1, 3, 5, 6, 8, 10, 14, 20, 45, 75, 300}) {
                lists.standStill(node++ % 3, Duration.ofSeconds(seconds));
                lists.assertComplete();
            }
        }
    }

    @Test
    void theClusterRecoversAfterANodeWasKilledAndAnotherWasCutOffOrFrozen() {
        try (TestCluster cluster = TestCluster.forkBreakable(3, LONGER_LEASE)) {
            noInstanceIsMissingAfterANodeFroze(cluster);
            try (FaultProgram program = new FaultProgram(cluster, 1, FaultProgram.ownKinds(cluster, 1, 2))) {
                Fault other = cluster.network().breaks() ? Fault.CUT : Fault.PAUSE;

                program.round(1, List.of(Fault.CRASH, other), List.of(0, 1), Duration.ofSeconds(3));

                assertThat(program.summary()).contains("1 rounds");
            }
        }
    }

    @Test
    @Tag("long")
    void theClusterRecoversAfterManyRandomFaults() {
        long seed = Long.getLong("tests.fault.seed", 1);
        int minutes = Soak.count("tests.fault.minutes", 0, 10);
        System.out.println("faults by chance: -Dtests.fault.seed=" + seed + " -Dtests.fault.minutes=" + minutes);
        try (TestCluster cluster = TestCluster.forkBreakable(3, LEASE);
                FaultProgram program = new FaultProgram(cluster, seed, FaultProgram.ownKinds(cluster, seed, 4))) {
            program.run(Duration.ofMinutes(minutes));

            System.out.println(program.summary());
        }
    }
}
