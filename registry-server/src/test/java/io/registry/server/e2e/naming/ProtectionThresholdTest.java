package io.registry.server.e2e.naming;

import static io.registry.server.testkit.NamingClient.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** The protection threshold of a service with few healthy instances. */
@ExtendWith(SharedServer.class)
@Tag("node")
class ProtectionThresholdTest {

    private final String service = Unique.name("svc");
    private final NamingClient client;
    private final Http http;

    ProtectionThresholdTest(TestServer server) {
        client = NamingClient.on(server.port());
        http = server.http();
    }

    @BeforeEach
    void oneOfThreeIsHealthy() {
        client.batch(service, List.of(instance("10.0.0.1", 1), unhealthy("10.0.0.2"), unhealthy("10.0.0.3")));
    }

    @AfterEach
    void end() {
        client.close();
    }

    @Test
    void belowTheThresholdAllAreShownHealthy() {
        withThreshold("0.5");
        Message answer = client.query(service);

        assertThat(healthy(answer)).containsExactly(true, true, true);
        assertThat(protectionReached(answer)).isTrue();
        assertThat(protectionReached(client.subscribe(service))).isTrue();
    }

    @Test
    void healthyOnlyNeverReachesTheThreshold() {
        withThreshold("0.5");
        Message answer = client.query(service, "", true);

        assertThat(answer.addresses()).containsExactly("10.0.0.1:1");
        assertThat(protectionReached(answer)).isFalse();
    }

    @Test
    void withoutMetadataNothingIsProtected() {
        client.batch(service, List.of(unhealthy("10.0.0.2"), unhealthy("10.0.0.3")));
        Message answer = client.query(service);

        assertThat(healthy(answer)).containsExactly(false, false);
        assertThat(protectionReached(answer)).isFalse();
    }

    @Test
    void aHigherShareOfHealthyInstancesIsShownAsItIs() {
        withThreshold("0.2");
        Message answer = client.query(service);

        assertThat(healthy(answer)).containsExactlyInAnyOrder(true, false, false);
        assertThat(protectionReached(answer)).isFalse();
    }

    private void withThreshold(String threshold) {
        String group = "G1";
        // The service is there already, made by its first registration: an update gives it metadata.
        http.put(
                        "/v2/ns/service",
                        "namespaceId",
                        "public",
                        "groupName",
                        group,
                        "serviceName",
                        service,
                        "protectThreshold",
                        threshold,
                        "ephemeral",
                        true)
                .ok();
    }

    private static Map<String, Object> unhealthy(String ip) {
        return instance(ip, 1, "healthy", false);
    }

    private static List<Boolean> healthy(Message answer) {
        return answer.hosts().stream()
                .map((JsonNode host) -> host.required("healthy").asBoolean())
                .toList();
    }

    private static boolean protectionReached(Message answer) {
        return answer.serviceInfo().required("reachProtectionThreshold").asBoolean();
    }
}
