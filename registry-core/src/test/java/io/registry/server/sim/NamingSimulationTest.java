package io.registry.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.sim.NamingSimulation.Kind;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What consumers receive from the core of real servers, whatever happens to these. One seed gives one run;
 * {@code -Dsim.first} and {@code -Dsim.count} select the seeds.
 */
@Tag("simulation")
@Tag("slow")
class NamingSimulationTest {

    private static final Logger LOG = System.getLogger(NamingSimulationTest.class.getName());

    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final long COUNT = Long.getLong("sim.count", 50);

    /** Whatever goes wrong: once the network is healed and quiet, every consumer's last list is correct. */
    @Test
    void theLastListThatAConsumerReceivedIsCorrect() {
        assertNoObjection(Kind.WILD, COUNT);
    }

    /**
     * Unless a node is lost without warning, no consumer ever gets a list without an instance that was there all along.
     */
    @Test
    void noLiveInstanceIsMissing() {
        assertNoObjection(Kind.GENTLE, COUNT);
    }

    /** Under changing zones and rules, too, and every member would give each consumer the same list. */
    @Test
    void membersAndConsumersEndWithTheListsOfTheirZones() {
        assertNoObjection(Kind.ZONED, Math.max(1, COUNT / 2));
    }

    /** No restart, migration or change of owner warms an instance up again. */
    @Test
    void noInstanceWarmsUpTwice() {
        assertNoObjection(Kind.WARMED, Math.max(1, COUNT / 5));
    }

    /** Nor where nodes stand still, for a second or for minutes. */
    @Test
    void noInstanceIsMissingWhenANodeFreezes() {
        // Such runs are long.
        assertNoObjection(Kind.STILL, Math.max(1, COUNT / 5));
    }

    /** A member that was cut off, and so missed heartbeats, hides no instance from the others. */
    @Test
    void noInstanceIsMissingOnTheMajorityWhenAPartitionHeals() {
        assertNoObjection(Kind.CUT, Math.max(1, COUNT / 5));
    }

    /** It may hear of the end of a client's old connection before it hears of the new one. */
    @Test
    void aReturningMemberHidesNoInstanceThatHasMoved() {
        assertNoObjection(Kind.MOVED, Math.max(1, COUNT / 5));
    }

    /**
     * In the first two runs, a member receives the record of the returning member from the third one before it
     * reconnects. In the others, the third one sees the returning member before the owner does, and gets a heartbeat.
     */
    @ParameterizedTest
    @ValueSource(longs = {23, 37, 362, 483, 2767})
    void noInstanceIsMissingWhenMembersReconnectAtDifferentTimes(long seed) {
        assertThat(NamingTotals.of(new NamingSimulation(Kind.CUT, NodeMake.REAL), seed, 1)
                        .failures())
                .isEmpty();
    }

    private static void assertNoObjection(Kind kind, long count) {
        NamingTotals totals = NamingTotals.of(new NamingSimulation(kind, NodeMake.REAL), FIRST, count);

        LOG.log(Level.INFO, "{0} from seed {1}: {2}", kind, Long.toString(FIRST), totals);
        assertThat(totals.failedSeeds())
                .as(() -> String.join("\n\n", totals.failures()))
                .isEmpty();
    }
}
