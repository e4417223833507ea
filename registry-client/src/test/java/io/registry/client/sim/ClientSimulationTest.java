package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever happens to the servers, no client loses a live instance, and soon afterwards everything is registered and
 * all consumers know it. No configuration listener goes back to an older text, or misses the last one. One seed gives one run; {@code -Dsim.first} and {@code -Dsim.count} select the seeds.
 */
@Tag("simulation")
@Tag("slow")
class ClientSimulationTest {

    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final long COUNT = Long.getLong("sim.count", 200);

    @Test
    void noClientMissesUpdatesOrLosesRegistrations() {
        run(FIRST, COUNT);
    }

    /** A key of the server's that changes soon after a log-in, when another refusal had been about rights. */
    @Test
    void regressionSeedsPass() {
        run(LongStream.of(310_366, 368_789));
    }

    @Test
    void anExtendedPauseKeepsRequestsInOrder() {
        run(LongStream.of(140_648));
    }

    @Test
    void aKeyThatChangesAgainDuringTheLoginFailsNoCall() {
        run(LongStream.of(173_745));
    }

    static void run(long first, long count) {
        run(LongStream.range(first, first + count));
    }

    private static void run(LongStream seeds) {
        List<String> objections = seeds.parallel()
                .mapToObj(ClientSimulation::run)
                .filter(Objects::nonNull)
                .toList();

        assertThat(objections.stream().limit(3))
                .as(objections.size() + " seeds")
                .isEmpty();
    }
}
