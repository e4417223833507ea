package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Released Nacos clients manage services and take instances offline, on a default server and without a login. */
@Tag("restarts")
@Tag("long")
@ExtendWith(SharedServer.class)
class MaintenanceIT {

    private static final String GROUP = "maintenance";

    private final TestServer server;
    private final String service = Unique.name("maintained");

    MaintenanceIT(TestServer server) {
        this.server = server;
    }

    @ParameterizedTest
    @EnumSource(names = {"V1_4", "V2_5", "V3_2"})
    void namingMaintainServiceManagesServicesAndInstances(ClientVersion version) {
        try (NacosClient client = NacosClient.start(version, server.address())) {
            client.maintain("create", GROUP, service, "0.5");
            assertThat(client.maintain("threshold", GROUP, service, "")).containsExactly("0.5");
            client.maintain("update", GROUP, service, "0.25");
            assertThat(client.maintain("threshold", GROUP, service, "")).containsExactly("0.25");
            assertThat(client.maintain("delete", GROUP, service, "")).containsExactly("true");
            assertThatThrownBy(() -> client.maintain("threshold", GROUP, service, ""))
                    .hasMessageContaining("service not found");

            // Spring Cloud Alibaba's setStatus makes these updates for DOWN and UP.
            Host host = Host.of("127.0.0.9", 80);
            client.register(GROUP, service, host);
            client.maintain("update-instance", GROUP, service, host.disabled().toWord());
            assertThat(client.query(GROUP, service, "")).isEmpty();
            client.maintain("update-instance", GROUP, service, host.toWord());
            assertThat(client.query(GROUP, service, "")).containsExactly(host.of(GROUP, service));
        }
    }

    /** Clients up to 2.2.4 send a plain deregistration instead of registering the rest of the batch again. */
    @Test
    void deregisteringOneOfABatchKeepsTheOthers() {
        List<Host> batch = List.of(Host.of("127.0.0.9", 1), Host.of("127.0.0.9", 2), Host.of("127.0.0.9", 3));
        try (NacosClient client = NacosClient.start(ClientVersion.V2_2, server.address())) {
            for (Host leaving : batch) {
                client.registerAll(GROUP, service, batch);

                client.deregister(GROUP, service, leaving);

                assertThat(client.query(GROUP, service, ""))
                        .hasSize(2)
                        .extracting(Host::port)
                        .doesNotContain(leaving.port());
            }
        }
    }
}
