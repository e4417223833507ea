package io.registry.server.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.client.Transport;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The SDK's zone, as a provider and as a consumer. */
@ExtendWith(SharedServer.class)
@Tag("node")
class SdkZoneTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    private final String service = Unique.name("sdk-zone");

    private static NamingService client(TestServer server, Transport transport, String zone) {
        return RegistryClient.builder()
                .serverAddr(server.address())
                .transport(transport)
                .zone(zone)
                .build();
    }

    private List<String> shown(NamingService naming, boolean subscribe) {
        return naming.getAllInstances(service, "", List.of(), subscribe).stream()
                .map(instance -> instance.port() + " " + instance.metadata().getOrDefault("zone", "nowhere"))
                .sorted()
                .toList();
    }

    @AfterEach
    void removeTheRule(TestServer server) {
        server.http().delete("/v3/admin/ns/traffic", "serviceName", service).ok();
    }

    @BeforeEach
    void setTheRule(TestServer server) {
        server.http()
                .put("/v3/admin/ns/traffic", "serviceName", service, "nearby", true, "minInstances", 1, "minPercent", 0)
                .ok();
    }

    @ParameterizedTest
    @EnumSource
    void aClusterThatRunsOnlyInAnotherZoneIsFound(Transport transport, TestServer server) {
        try (NamingService east = client(server, transport, "east");
                NamingService west = client(server, transport, "west")) {
            east.registerInstance(service, "127.0.0.2", 1);
            west.batchRegisterInstance(
                    service,
                    "",
                    List.of(
                            Instance.of("127.0.0.2", 2),
                            Instance.of("127.0.0.2", 3).withCluster("batch")));

            assertThat(east.getAllInstances(service, "", List.of("batch"), true))
                    .extracting(Instance::port)
                    .containsExactly(3);
            assertThat(east.getAllInstances(service, "", List.of("DEFAULT"), true))
                    .extracting(Instance::port)
                    .containsExactly(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aConsumerIsShownWhatWasRegisteredInItsZone(Transport transport, TestServer server) {
        try (NamingService east = client(server, transport, "east");
                NamingService west = client(server, transport, "eu:west");
                NamingService all = client(server, transport, "*")) {
            east.registerInstance(service, "127.0.0.2", 1);
            west.batchRegisterInstance(
                    service,
                    "",
                    List.of(
                            Instance.of("127.0.0.2", 2),
                            Instance.builder("127.0.0.2", 3)
                                    .metadata("zone", "east")
                                    .build()));
            all.registerInstance(service, "127.0.0.2", 4);
            Await.until("all four", SOON, () -> shown(all, false).size() == 4);

            for (boolean subscribe : List.of(false, true)) {
                assertThat(shown(east, subscribe)).containsExactly("1 east", "3 east", "4 nowhere");
                assertThat(shown(west, subscribe)).containsExactly("2 eu:west", "4 nowhere");
                assertThat(shown(all, subscribe)).hasSize(4);
            }
        }
    }
}
