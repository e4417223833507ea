package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Invalid names and addresses, and those that contain separators, over every protocol. */
@ExtendWith(SharedServer.class)
@Tag("node")
class NameValidationTest {

    private final Http http;
    private final NamingClient client;
    private final NamingClient observer;
    private final Protocols protocols;

    NameValidationTest(TestServer server) {
        http = server.http();
        client = NamingClient.on(server.port());
        observer = NamingClient.on(server.port());
        protocols = new Protocols(server, new Random(1));
    }

    @AfterEach
    void end() {
        client.close();
        observer.close();
        protocols.close();
    }

    @Test
    void invalidAddressIsRejectedOnEveryPathButCanBeDeregistered() {
        for (String ip : List.of(
                "http://127.0.0.1",
                "127.0.0.1:80",
                "127.0.0.1,127.0.0.2",
                "127.0.0.1\u200b",
                "<b>x</b>",
                "#true|",
                "a/b")) {
            String service = Unique.name("address");

            for (Map<String, Protocols.Protocol> kind : List.of(protocols.ephemeral(), protocols.persistent())) {
                kind.forEach((name, protocol) -> assertThat(protocol.register(registration(service, ip)))
                        .as("%s over %s", ip, name)
                        .contains(
                                "Param 'ip' is illegal, it should be an IPv4 address, an IPv6 address or a host name"));
            }

            assertThat(observer.query(service).hosts()).isEmpty();
            assertThat(http.delete("/v1/ns/instance", "serviceName", grouped(service), "ip", ip, "port", 80)
                            .ok())
                    .isEqualTo("ok");
            assertThat(client.deregister(service, ip, 80).resultCode()).isEqualTo(200);
        }
        protocols
                .ephemeral()
                .forEach((name, protocol) -> assertThat(protocol.register(registration(Unique.name("address"), "")))
                        .as(name)
                        .containsAnyOf(
                                "Param 'ip' is required.", "Required parameter 'ip' type String is not present"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"port\":80}", "{\"ip\":null,\"port\":80}", "{\"ip\":\"\",\"port\":80}"})
    void aGrpcRegistrationWithoutAnAddressIsRefused(String json) {
        String service = Unique.name("address");
        ObjectNode instance = (ObjectNode) new JsonMapper().readTree(json);
        ObjectNode persistent = instance.deepCopy().put("ephemeral", false);
        List<Object> batch = List.of(NamingClient.instance("127.0.0.9", 80), instance);

        assertThat(List.of(
                        client.send("InstanceRequest", service, "type", "registerInstance", "instance", instance),
                        client.send(
                                "PersistentInstanceRequest",
                                service,
                                "type",
                                "registerInstance",
                                "instance",
                                persistent),
                        client.send(
                                "BatchInstanceRequest", service, "type", "batchRegisterInstance", "instances", batch)))
                .allSatisfy(answer -> {
                    assertThat(answer.resultCode()).isEqualTo(500);
                    assertThat(answer.toString()).contains("Param 'ip' is required.");
                });
        assertThat(observer.query(service).hosts()).isEmpty();
    }

    @Test
    void blankServiceNameIsRejected() {
        protocols
                .ephemeral()
                .forEach((name, protocol) -> assertThat(protocol.register(registration("\u2003", "10.0.0.2")))
                        .as(name)
                        .isNotNull());
        assertThat(http.post("/v1/ns/instance", "serviceName", "\u2003", "ip", "10.0.0.2", "port", 80)
                        .body())
                .isEqualTo("Param 'serviceName' is required.");
    }

    @Test
    void serviceNameMayContainTheNamespaceSeparator() {
        String service = Unique.name("a##b");
        client.register(service, "10.0.0.1", 80);

        assertThat(http.get("/v1/ns/instance/statuses", "key", grouped(service)).ok())
                .contains("10.0.0.1:80_true");
        assertThat(http.get("/v1/ns/instance/statuses", "key", "public##" + grouped(service))
                        .ok())
                .contains("10.0.0.1:80_true");
    }

    @Test
    void blankClusterFilterMatchesAll() {
        String service = Unique.name("blank");
        client.register(service, "10.0.0.1", 80);

        assertThat(observer.query(service, "\n", false).addresses()).containsExactly("10.0.0.1:80");
        assertThat(observer.query(service, "", true).addresses()).containsExactly("10.0.0.1:80");
    }

    private static Map<String, String> registration(String service, String ip) {
        return Map.of("groupName", NamingClient.GROUP, "serviceName", service, "ip", ip, "port", "80");
    }

    private static String grouped(String service) {
        return NamingClient.GROUP + "@@" + service;
    }
}
