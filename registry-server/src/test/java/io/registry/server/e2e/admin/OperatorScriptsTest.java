package io.registry.server.e2e.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Calls as stop scripts and provisioning tools make them, and what {@code docs/reference/nacos.md} says of them. */
@ExtendWith(SharedServer.class)
@Tag("node")
class OperatorScriptsTest {

    private static final String ENTRY = "/v3/admin/cs/config";

    private final TestServer server;
    private final Http http;
    private final String name = Unique.name("script");
    private final String key = "?group=SCRIPTS&dataId=" + name;
    private final String instance = "?ip=127.0.7.1&port=80&serviceName=" + name;

    OperatorScriptsTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance", "/v3/admin/ns/instance"})
    void deregisteringTheInstanceOfAConnectionLeavesAnEventWithTheRemedy(String path) {
        try (NamingClient client = NamingClient.on(server.port()).group("DEFAULT_GROUP")) {
            client.register(name, "127.0.7.1", 80);
            String beating = path + instance.replace("port=80", "port=81");
            http.post(beating).ok();
            http.delete(beating).ok();

            http.delete(path + instance).ok();

            http.get("/v1/ns/instance" + instance).ok();
            Await.until("the event", Duration.ofSeconds(30), () -> events(80).contains("drain it with PUT"));
            assertThat(events(81)).doesNotContain("still listed");
        }
    }

    private String events(int port) {
        return http.get("/v3/admin/core/ops/flight?ip=127.0.7.1", "serviceName", name, "port", port)
                .ok();
    }

    @ParameterizedTest
    @CsvSource({"PUT, /v1/ns/instance, 1", "PATCH, /v1/ns/instance, 5", "PUT, /v3/admin/ns/instance/partial, 5"})
    void onlyAPartialUpdateKeepsTheWeight(String method, String path, double weight) {
        http.post("/v1/ns/instance" + instance, "weight", 5).ok();

        http.exchange(method, path + instance, "enabled", false).ok();
        http.exchange(method, path + instance, "enabled", true).ok();

        assertThat(http.get("/v1/ns/instance" + instance).json().path("weight").asDouble())
                .isEqualTo(weight);
    }

    @Test
    void updatesLeaveHealthAndRegisteredKeysAlone() {
        try (NamingClient client = NamingClient.on(server.port()).group("DEFAULT_GROUP")) {
            client.register(name, NamingClient.instance("127.0.7.1", 80, "metadata", Map.of("rack", "a")));

            http.put("/v3/admin/ns/instance" + instance, "healthy", false).ok();
            http.delete("/v3/admin/ns/instance/metadata/batch", "serviceName", name, "metadata", "rack=a")
                    .ok();

            assertThat(http.get("/v1/ns/instance" + instance).ok()).contains("\"healthy\":true", "\"rack\":\"a\"");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/cs/configs", "/v2/cs/config", ENTRY})
    void aBlankApplicationRemovesItUnlessAnSdkSendsIt(String path) {
        http.post(path + key + "&content=1&appName=shop").ok();

        http.header("Client-Version", "nodejs-diamond-client/2.6.3")
                .post(path + key + "&content=2&appName=")
                .ok();
        assertThat(fields("content", "appName")).containsExactly("2", "shop");

        http.post(path + key + "&content=2&appName=").ok();
        assertThat(fields("content", "appName")).containsExactly("2", "");
    }

    @Test
    void anUpdateOfMetadataChangesOnlyWhatItNames() {
        String metadata = ENTRY + "/metadata" + key;
        http.put(metadata, "desc", "early").expect(404);
        http.post(ENTRY + key + "&content=1&type=json&appName=shop&desc=old&configTags=eu")
                .ok();

        http.put(metadata).expect(400);
        http.put(metadata, "desc", "x".repeat(1_025)).expect(400);
        http.put(metadata, "desc", "new").ok();
        assertThat(fields("content", "type", "appName", "desc", "configTags"))
                .containsExactly("1", "json", "shop", "new", "eu");

        http.put(metadata, "configTags", "").ok();
        assertThat(fields("desc", "configTags")).containsExactly("new", "");
        assertThat(http.get("/v3/admin/cs/history/list" + key).data().path("pageItems"))
                .hasSize(3);
    }

    @Test
    void anEntryWithoutATypeTakesABetaOfAnyType() {
        http.post(ENTRY + key, "content", "a: 1").ok();

        http.header("betaIps", "127.0.0.1")
                .post(ENTRY + key, "content", "a: 2", "type", "yaml")
                .ok();

        assertThat(http.get("/v1/cs/configs" + key).ok()).isEqualTo("a: 2");
        assertThat(fields("content", "type")).containsExactly("a: 1", "text");
    }

    @ParameterizedTest
    @CsvSource({
        "GET, cs/capacity, 501",
        "GET, cs/metrics/ip, 501",
        "POST, cs/ops/localCache, 501",
        "GET, cs/ops/derby, 501",
        "POST, core/ops/raft, 404",
        "PUT, core/cluster/lookup, 404",
        "PUT, core/cluster/node/list, 405",
        "GET, core/ops/ids, 404",
        "GET, core/plugin/list, 404"
    })
    void aCallThatIsLeftOutFails(String method, String path, int status) {
        http.exchange(method, "/v3/admin/" + path).expect(status);
    }

    private List<String> fields(String... names) {
        JsonNode entry = http.get(ENTRY + key).data();
        return Stream.of(names).map(field -> entry.path(field).asString("")).toList();
    }
}
