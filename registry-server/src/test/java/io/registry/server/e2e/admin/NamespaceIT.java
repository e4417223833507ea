package io.registry.server.e2e.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Validation and durability of namespaces, which the recordings do not cover. */
@Tag("protocols")
class NamespaceIT {

    private static final String V1 = "/v1/console/namespaces";
    private static final String V2 = "/v2/console/namespace";
    private static final String V3 = "/v3/admin/core/namespace";

    private static TestServer server;
    private static Http http;

    @BeforeAll
    static void start() {
        server = TestServer.start();
        http = server.http();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void onlyAServiceThatWouldStayKeepsItsNamespace() {
        create("idle");
        instance("POST", "idle", "left", 1, true);
        http.put(
                        "/v3/admin/ns/override?namespaceId=idle&serviceName=left&ip=10.0.0.1&port=1&scope=address&enabled=false")
                .ok();
        instance("DELETE", "idle", "left", 1, true);
        String created = "/v3/admin/ns/service?namespaceId=idle&serviceName=created";
        http.post(created).ok();

        assertThat(http.delete(V3, "namespaceId", "idle").body()).contains("idle has 1 service (");
        http.delete(created).ok();
        http.delete(V3, "namespaceId", "idle").ok();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/console/namespaces     | caused: namespace %s has 3 instances (expected: none);
            /v2/console/namespace      | {"code":22000,"message":"illegal namespace","data":"namespace %s has 3 instances (expected: none)"}
            /v3/admin/core/namespace   | {"code":22000,"message":"illegal namespace","data":"namespace %s has 3 instances (expected: none)"}
            /v3/console/core/namespace | {"code":22000,"message":"illegal namespace","data":"namespace %s has 3 instances (expected: none)"}
            """)
    void aNamespaceWithInstancesIsNotDeleted(String path, String refusal) {
        String id = "used" + path.length();
        create(id);
        instance("POST", id, "s1", 1, true);
        instance("POST", id, "s1", 2, true);
        instance("POST", id, "s2", 3, false);

        Response answer = http.delete(path, "namespaceId", id);

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).isEqualTo(refusal.replace("%s", id));
        assertThat(http.get(V2 + "/list").ok()).contains("\"namespace\":\"" + id + "\"");

        instance("DELETE", id, "s1", 1, true);
        instance("DELETE", id, "s1", 2, true);
        assertThat(http.delete(path, "namespaceId", id).body()).contains(id + " has 1 instance (");
        instance("DELETE", id, "s2", 3, false);
        assertThat(http.delete(path, "namespaceId", id).ok()).contains("true");
        assertThat(http.get(V2 + "/list").ok()).doesNotContain("\"namespace\":\"" + id + "\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/console/namespaces     | caused: namespace public is always there (expected: another one);
            /v2/console/namespace      | {"code":22000,"message":"illegal namespace","data":"namespace public is always there (expected: another one)"}
            /v3/admin/core/namespace   | {"code":22000,"message":"illegal namespace","data":"namespace public is always there (expected: another one)"}
            """)
    void theDefaultNamespaceIsAlwaysThere(String path, String refusal) {
        Response answer = http.delete(path, "namespaceId", "public");

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).isEqualTo(refusal);
        assertThat(http.post(V1, "customNamespaceId", "public", "namespaceName", "mine")
                        .ok())
                .isEqualTo("false");
        http.put(V2, "namespaceId", "public", "namespaceName", "mine").expect(400);
        assertThat(http.get(V3, "namespaceId", "public").ok())
                .contains("\"namespace\":\"public\",\"namespaceShowName\":\"public\"");
    }

    @ParameterizedTest
    @CsvSource({V1 + ", ''", V2 + ", /list", V3 + ", /list", "/v3/console/core/namespace, /list"})
    void entriesAreListedAndCountedAndKeepTheirNamespace(String path, String list) {
        String id = "held" + path.length();
        String row = "\"namespace\":\"" + id + "\",\"namespaceShowName\":";
        entry("POST", id, "a");
        entry("POST", id, "b");
        entry("POST", id + "-2", "a");

        assertThat(http.get(path + list).ok())
                .contains(row + "\"" + id + "\",\"namespaceDesc\":\"not created, but has configuration\","
                        + "\"quota\":200,\"configCount\":2,")
                .contains(id + "-2");
        assertThat(http.delete(path, "namespaceId", id).body()).contains("has 2 configuration entries (");

        create(id);
        entry("DELETE", id, "b");
        assertThat(http.get(path + list).ok()).containsOnlyOnce(row);
        assertThat(http.get(path, "namespaceId", id, "show", "all").ok()).contains("\"configCount\":1,");
        Response refusal = http.delete(path, "namespaceId", id);
        assertThat(refusal.statusCode()).isEqualTo(400);
        assertThat(refusal.body()).contains("has 1 configuration entry (expected: none)");

        entry("DELETE", id, "a");
        assertThat(http.delete(path, "namespaceId", id).ok()).contains("true");
        assertThat(http.get(path + list).ok()).doesNotContain(row);
    }

    private static void entry(String method, String namespace, String dataId) {
        http.exchange(method, "/v1/cs/configs", "tenant", namespace, "group", "G", "dataId", dataId, "content", "x")
                .ok();
    }

    @Test
    void idsNamesAndDescriptionsHaveBounds() {
        refused(
                V1,
                400,
                "Param 'namespaceId/tenant' is illegal, the param length should not exceed 64.",
                "customNamespaceId",
                "x".repeat(65),
                "namespaceName",
                "n");
        refused(
                V2,
                400,
                "Param 'namespaceId/tenant' is illegal, illegal characters should not appear in the param.",
                "namespaceId",
                "a b",
                "namespaceName",
                "n");
        refused(
                V3,
                400,
                "Param 'namespaceShowName' is illegal, the param length should not exceed 256.",
                "namespaceId",
                "bounds",
                "namespaceName",
                "n".repeat(257));
        String description = "Parameter 'namespaceDesc': 257 characters (expected: at most 256)";
        refused(
                V1,
                400,
                description,
                "customNamespaceId",
                "bounds",
                "namespaceName",
                "n",
                "namespaceDesc",
                "d".repeat(257));
        refused(V3, 400, description, "namespaceId", "bounds", "namespaceName", "n", "namespaceDesc", "d".repeat(257));
        assertThat(http.get(V2 + "/list").ok()).doesNotContain("bounds");

        http.post(V2, "namespaceId", "b".repeat(64), "namespaceName", "n".repeat(256), "namespaceDesc", "d".repeat(256))
                .ok();

        assertThat(http.get(V2, "namespaceId", "b".repeat(64)).ok()).contains("n".repeat(256), "d".repeat(256));
        assertThat(http.put(V2, "namespaceId", "b".repeat(64), "namespaceName", "n", "namespaceDesc", "d".repeat(257))
                        .body())
                .contains(description);
    }

    @Test
    @Tag("long")
    void namespacesOutliveAKilledServer() {
        try (TestServer other = TestServer.fork()) {
            Http calls = other.http();
            calls.post(V1, "customNamespaceId", "n1", "namespaceName", "one", "namespaceDesc", "first")
                    .ok();
            calls.post(V2, "namespaceId", "n2", "namespaceName", "two").ok();
            calls.post(V3, "namespaceId", "n3", "namespaceName", "three").ok();
            calls.put(V2, "namespaceId", "n2", "namespaceName", "II").ok();
            calls.delete(V3, "namespaceId", "n3").ok();
            String before = calls.get(V3 + "/list").ok();
            assertThat(before).contains("\"namespaceShowName\":\"II\"").doesNotContain("n3");

            other.kill();
            other.restart();

            assertThat(calls.get(V3 + "/list").ok()).isEqualTo(before);
        }
    }

    private static void refused(String path, int status, String text, Object... parameters) {
        Response answer = http.post(path, parameters);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(answer.body()).contains(text);
    }

    private static void create(String id) {
        assertThat(http.post(V1, "customNamespaceId", id, "namespaceName", "name")
                        .ok())
                .isEqualTo("true");
    }

    private static void instance(String method, String namespace, String service, int port, boolean ephemeral) {
        http.exchange(
                        method,
                        "/v1/ns/instance",
                        "namespaceId",
                        namespace,
                        "serviceName",
                        service,
                        "ip",
                        "10.0.0.1",
                        "port",
                        port,
                        "ephemeral",
                        ephemeral)
                .ok();
    }
}
