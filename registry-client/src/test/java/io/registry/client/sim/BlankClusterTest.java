package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.Transport;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An empty cluster name means the default cluster in every call. */
class BlankClusterTest {

    private final SimFixture sim = new SimFixture();
    private final Instance instance =
            Instance.builder("10.1.0.1", 80).cluster("").build();

    @ParameterizedTest
    @EnumSource
    void anInstanceIsDeregisteredAsItWasRegistered(Transport transport) {
        NamingService naming = sim.client(transport);

        naming.registerInstance("s", instance);
        naming.deregisterInstance("s", instance);
        assertThat(sim.registered("s")).isEmpty();

        naming.batchRegisterInstance("s", "", List.of(instance));
        assertThat(sim.registered("s")).hasSize(1);
        naming.batchDeregisterInstance("s", "", List.of(instance));
        assertThat(sim.registered("s")).isEmpty();
    }
}
