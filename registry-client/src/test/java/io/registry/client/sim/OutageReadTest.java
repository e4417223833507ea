package io.registry.client.sim;

import static io.registry.client.sim.SimFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor.MethodType;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.listen.ServiceListener;
import io.registry.client.RegistryClient;
import io.registry.client.SimulatedServices;
import io.registry.client.Transport;
import io.registry.client.runtime.ClientTimeouts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What consumers read during and after an outage. */
class OutageReadTest {

    private final SimFixture sim = new SimFixture();

    @ParameterizedTest
    @EnumSource
    void everyReadFailsUntilAServerHasAnswered(Transport transport) {
        sim.crash();
        NamingService naming = sim.client(transport);

        assertFails(ErrorCode.UNREACHABLE, () -> naming.getAllInstances("s"));
        assertFails(ErrorCode.UNREACHABLE, () -> naming.getAllInstances("s"));

        sim.server.start();
        sim.client(transport).registerInstance("s", "10.1.0.1", 80);
        sim.time.pass(15_000);
        assertThat(naming.getAllInstances("s")).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void lookupsKeepTheirListWhenTheLastListenerLeaves(Transport transport) {
        sim.client(Transport.GRPC).registerInstance("s", "10.1.0.1", 80);
        NamingService naming = sim.client(transport);
        ServiceListener listener = change -> {};
        naming.subscribe("s", listener);
        assertThat(naming.getAllInstances("s")).hasSize(1);
        sim.crash();

        naming.unsubscribe("s", listener);

        assertThat(naming.getAllInstances("s")).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void theNextServerProcessInheritsAProbationExtendedByDenials(Transport transport) {
        NamingService consumer = consumerAfterCrash(transport);
        sim.access.grant(false);
        sim.server.start();
        sim.time.pass(60_000);

        sim.crash();
        sim.access.grant(true);
        sim.server.start();
        sim.await(() -> consumer.status().healthy());

        // A denied provider may back off for this long.
        sim.time.pass(ClientTimeouts.ORDINARY.refusedLast().toMillis());
        assertThat(consumer.getAllInstances("s")).hasSize(1);
        sim.time.pass(5_000);
        assertThat(consumer.getAllInstances("s")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theFirstAnswerOfARegistryReplacesAListFromDisk(Transport transport, @TempDir Path cache) {
        SimulatedServices process = new SimulatedServices(() -> sim.runtime().withRealDisk());
        RegistryClient options = sim.options(transport).cacheDirectory(cache).loadCacheAtStart(true);
        try (NamingService earlier = process.build(options)) {
            earlier.registerInstance("s", "10.1.0.1", 80);
            earlier.getAllInstances("s");
            sim.time.pass(30_000);
            sim.crash();
        }
        NamingService consumer = process.build(options);
        assertThat(consumer.getAllInstances("s")).hasSize(1);

        sim.server.start();
        sim.client(Transport.GRPC).registerInstance("s", "10.1.0.2", 80);
        sim.await(() -> consumer.getAllInstances("s").stream()
                .anyMatch(each -> each.ip().equals("10.1.0.2")));

        assertThat(consumer.getAllInstances("s")).hasSize(1);
    }

    @Test
    void aProbationEndsAfterOneOfItsChecksHasThrown() {
        NamingService consumer = consumerAfterCrash(Transport.GRPC);
        sim.onChannel = channel -> sim.time.after(1_000, () -> channel.failNextCall(MethodType.UNARY));

        sim.server.start();
        sim.time.pass(30_000);

        assertThat(consumer.getAllInstances("s")).isEmpty();
    }

    /** Returns a consumer that still lists a provider which terminated while the server was down. */
    private NamingService consumerAfterCrash(Transport transport) {
        NamingService provider = sim.client(Transport.GRPC);
        provider.registerInstance("s", "10.1.0.1", 80);
        NamingService consumer = sim.client(transport);
        assertThat(consumer.getAllInstances("s")).hasSize(1);
        sim.time.pass(30_000);
        sim.crash();
        provider.close();
        return consumer;
    }
}
