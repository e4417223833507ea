package io.registry.server.e2e.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The answers of v3 on which programs for Nacos 3.3 depend. {@code GrayReleaseTest} has those about gray releases. */
@ExtendWith(SharedServer.class)
@Tag("node")
class Nacos33CallsTest {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String PERMISSION = "/v3/auth/permission";
    private static final String ROLE = "/v3/auth/role";
    private static final String USER = "/v3/auth/user";

    private final TestServer server;
    private final Http http;
    private final String name = Unique.name("third");
    private final String key = "?groupName=G&dataId=" + name;

    Nacos33CallsTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /v3/client/cs/config?groupName=G&dataId=absent                    | 200 | 20004 |
            GET /v3/admin/cs/config?groupName=G&dataId=absent                     | 404 | 20004 | not exist
            GET /v3/console/cs/config?groupName=G&dataId=absent                   | 200 | 0     |
            GET /v3/admin/cs/config/beta?groupName=G&dataId=absent                | 404 | 20004 | not in beta
            GET /v3/console/cs/config/beta?groupName=G&dataId=absent              | 200 | 0     |
            GET /v3/client/cs/config?groupName=G&dataId=a&namespaceId=a+b         | 400 | 20002 | namespaceId
            POST /v3/client/ns/instance?serviceName=s&ip=::1&port=1&clusterName=+a | 400 | 20002 | cluster
            POST /v3/admin/ns/instance?serviceName=s&ip=::1&port=65536            | 400 | 20002 | port
            PUT /v3/admin/ns/instance/metadata/batch?serviceName=s&metadata=a=1&instances=%5B%7B%22ip%22:%22::1%22,%22port%22:65536%7D%5D | 400 | 20002 | port
            """)
    void aFailureHasTheEnvelope(String call, int status, int code, String reason) {
        JsonNode body = http.exchange(call.split(" ", 2)[0], call.split(" ", 2)[1])
                .expect(status)
                .json();

        assertThat(body.required("code").asInt()).isEqualTo(code);
        assertThat(body.required("data").stringValue(null))
                .matches(data -> reason == null ? data == null : data.contains(reason));
    }

    @Test
    void aDenialHasTheEnvelope() {
        for (Http caller : List.of(http.anonymous(), http.newUser(name, "public:*:*", "r"))) {
            JsonNode body = caller.get(USER + "/list").expect(403).json();

            assertThat(body.required("code").asInt()).isEqualTo(10001);
            assertThat(body.required("data").asString()).containsAnyOf("needs a login", "missing role");
        }
    }

    @Test
    void aChangeMessageIsTheMessageOfTheHistory() {
        http.post(ENTRY + key, "content", "1", "changeMessage", "ticket 1").ok();
        try (ConfigClient client = ConfigClient.on(server, "G")) {
            client.publish(name, "2", "additionMap", Map.of("changeMessage", "ticket 2"));
            client.publish(name, "3", "additionMap", Map.of("changeMessage", "rollback, write 1 of 2"));
        }
        http.post(ENTRY + key, "content", "4", "changeMessage", "a", "message", "b")
                .expect(400);
        http.delete(ENTRY + key, "message", "ticket 5").ok();

        JsonNode rows = http.get("/v3/admin/cs/history/list" + key).data().path("pageItems");
        assertThat(rows.valueStream())
                .map(row -> http.get(
                                "/v3/admin/cs/history" + key,
                                "nid",
                                row.path("id").asString())
                        .data()
                        .path("changeMessage")
                        .asString())
                .containsExactly("ticket 5", "ticket 2", "ticket 1");
    }

    @ParameterizedTest
    @CsvSource({
        "/v3/admin/cs/config/clone, configId, sourceNamespaceId, namespaceId",
        "/v3/console/cs/config/clone, cfgId, namespaceId, targetNamespaceId"
    })
    void aCloneTakesOnlyEntriesOfItsSource(String path, String field, String source, String target) {
        http.post(ENTRY + key, "namespaceId", name, "content", "1").ok();
        String id = http.get(ENTRY + key, "namespaceId", name).data().path("id").asString();
        Http clone = http.json("[{\"" + field + "\":" + id + "}]");

        assertThat(clone.post(path, source, "other", target, name + "-copy")
                        .expect(200)
                        .body())
                .contains("\"code\":100005", "\"succCount\":0", "entries of the namespace other");
        http.get(ENTRY + key, "namespaceId", name + "-copy").expect(404);

        clone.post(path, source, name, target, name + "-copy").ok();
        http.get(ENTRY + key, "namespaceId", name + "-copy").ok();
    }

    @Test
    void publishersOfBothKindsAreListedUnlessOneIsNamed() {
        String instance = "?ip=127.0.7.2&port=80&serviceName=" + name;
        String list = "/ns/client/service/publisher/list" + instance;
        http.post("/v3/admin/ns/instance" + instance, "ephemeral", false).ok();

        assertThat(http.get("/v3/admin" + list).data()).hasSize(1);
        assertThat(http.get("/v3/admin" + list, "ephemeral", true).data()).isEmpty();
        assertThat(http.get("/v2" + list).data()).isEmpty();
    }

    @Test
    void aSetUpScriptCanBeRunAgain() {
        List<String> resources = List.of("*:*:config/*", "*:*:ai/*", "*:*:naming/*", "*:*:lock/*");
        for (int run = 0; run < 2; run++) {
            permission("DELETE", name, "*", "rw").ok();
            resources.forEach(each -> permission("DELETE", name, each, "rw").ok());
            http.delete(ROLE, "role", name, "username", name).ok();
            http.delete(USER, "username", name).ok();

            http.post(USER, "username", name, "password", "of the script").ok();
            http.post(ROLE, "role", name, "username", name).ok();
            resources.forEach(each -> permission("POST", name, each, "rw").ok());

            assertThat(http.get(PERMISSION + "/list", "role", name).data().findValuesAsString("resource"))
                    .containsExactlyInAnyOrderElementsOf(resources);
        }
    }

    @Test
    void aMistypedRevocationThatLeavesAccessIsRefused() {
        String upper = name.toUpperCase(Locale.ROOT);
        http.post(USER, "username", name, "password", "of the script").ok();
        http.post(ROLE, "role", name, "username", name).ok();
        permission("POST", name, "prod:*:config/*", "rw").ok();
        permission("POST", name, "*", "r").ok();

        assertThat(List.of(
                        permission("DELETE", name, "prd:*:config/*", "rw"),
                        permission("DELETE", name, "prod:*:config/*", "w"),
                        permission("DELETE", name, "*", "rw"),
                        permission("DELETE", upper, "prod:*:config/*", "rw"),
                        permission("DELETE", name + "s", "prod:*:config/*", "rw"),
                        permission("POST", name, "prod:*:confg/*", "rw"),
                        http.delete(ROLE, "role", name, "username", name.replace("third", "thrid")),
                        http.delete(ROLE, "role", name + "s", "username", name),
                        http.delete(ROLE, "role", name, "username", upper)))
                .allSatisfy(answer -> answer.expect(400));
    }

    @Test
    void revokingEverythingInAnotherSpellingIsRefused() {
        http.newUser(name, "*:*:*", "rw");

        permission("DELETE", name, "*", "rw").expect(400);
    }

    @Test
    void theFirstRunOfAScriptPassesBesideOthersWithTheSameRights() {
        http.newUser(name, "prod:*:*", "rw");

        for (String newcomer : List.of(name + "2", Unique.name("newcomer"))) {
            permission("DELETE", newcomer, "prod:*:*", "rw").ok();
            http.delete(ROLE, "role", name, "username", newcomer).ok();
        }
    }

    private Http.Response permission(String method, String role, String resource, String action) {
        return http.exchange(method, PERMISSION, "role", role, "resource", resource, "action", action);
    }
}
