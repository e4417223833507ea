package io.registry.client.sim;

import io.registry.testing.Soak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same as {@link ClientSimulationTest}, for longer. */
@Tag("simulation")
@Tag("long")
class ClientSimulationLongTest {

    private static final long FIRST = Long.getLong("sim.first", 100_000);
    private static final long COUNT = Soak.count("sim.count", 10_000, 100_000);

    @Test
    void noClientMissesUpdatesOrLosesRegistrations() {
        ClientSimulationTest.run(FIRST, COUNT);
    }
}
