package io.registry.client.sim;

import static io.registry.client.sim.SimFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.client.SimulatedServices;
import io.registry.client.Transport;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two naming services share a connection, and the server denies some of their requests. */
class SharedConnectionTest {

    private final SimFixture sim = new SimFixture();
    private final SimulatedServices process = sim.process();
    private final NamingService one = process.build(sim.options(Transport.GRPC));
    private final NamingService other = process.build(sim.options(Transport.GRPC));

    @Test
    void aDeniedCloseIsRetried() {
        one.registerInstance("s", "10.1.0.1", 80);
        sim.access.grant(false);

        one.close();
        assertThat(sim.registered("s")).containsExactly("10.1.0.1");
        sim.access.grant(true);
        sim.time.pass(10_000);

        assertThat(sim.registered("s")).isEmpty();
        assertThat(other.figures().connections()).isEqualTo(1);
    }

    @Test
    void aDeniedRegistrationDoesNotRestoreWhatAnotherServiceDeregistered() {
        one.registerInstance("s", "10.1.0.1", 80);
        other.registerInstance("s", "10.1.0.2", 80);
        sim.crash();
        assertFails(ErrorCode.UNREACHABLE, () -> one.deregisterInstance("s", "10.1.0.1", 80));
        sim.access.grant(false);
        sim.server.start();

        assertFails(ErrorCode.FORBIDDEN, () -> other.registerInstance("s", "10.1.0.3", 80));
        sim.access.grant(true);
        sim.time.pass(20_000);

        assertThat(sim.registered("s")).containsExactly("10.1.0.2");
    }

    @Test
    void aDeniedSecondListenerLeavesTheFirstSubscribed() {
        List<Integer> first = new ArrayList<>();
        List<Integer> second = new ArrayList<>();
        one.subscribe("s", change -> first.add(change.instances().size()));
        sim.access.grant(false);
        sim.server.resetConnections();
        sim.time.pass(1_000);

        assertFails(
                ErrorCode.FORBIDDEN,
                () -> one.subscribe("s", change -> second.add(change.instances().size())));
        sim.access.grant(true);
        other.registerInstance("s", "10.1.0.2", 80);
        sim.time.pass(20_000);

        assertThat(first).containsExactly(1);
        assertThat(second).isEmpty();
    }
}
