package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.AdminHttp;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.TestServer;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** The configuration where everybody has to log in. */
class ConfigAccessIT {
    @Test
    void permissionCoversItsGroupOnlyAndUntilItIsRevoked() {
        try (TestServer server = TestServer.start("--registry.access.mode=required");
                ConfigClient nobody = ConfigClient.on(server, "SPEC")) {
            AdminHttp http = new AdminHttp(server);
            assertThat(List.of(nobody.query("a"), nobody.publish("a", "x"), nobody.listen("", "a")))
                    .as("CFG-61, CR-05, CR-06, CR-07")
                    .allMatch(answer -> answer.errorCode() == 403)
                    .extracting(Message::type)
                    .containsExactly("ConfigQueryResponse", "ConfigPublishResponse", "ConfigChangeBatchListenResponse");
            assertThat(status(server, "GET", "?dataId=a&group=SPEC")).isEqualTo(403);
            long begun = System.nanoTime();
            assertThat(status(server, "POST", "/listener?Listening-Configs=a%02SPEC%02%01"))
                    .isEqualTo(403);
            assertThat(Duration.ofNanos(System.nanoTime() - begun))
                    .as("CFG-57")
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(2));

            Object[] user = {"username", "alice", "password", "a password of alice"};
            Object[] permission = {"role", "spec", "resource", ":SPEC:config/*", "action", "rw"};
            http.send("POST", "/v1/auth/users", user);
            http.send("POST", "/v1/auth/roles", "role", "spec", "username", "alice");
            http.send("POST", "/v1/auth/permissions", permission);
            String token = JsonMapper.shared()
                    .readTree(http.send("POST", "/v1/auth/login", user))
                    .path("accessToken")
                    .asString();
            ConfigClient alice = new ConfigClient(nobody.connection(), "SPEC", token);
            assertThat(List.of(
                            alice.listen("", "a"),
                            new ConfigClient(alice.connection(), "OTHER", token).listen("", "a"),
                            alice.watch("public>>SPEC>>*"),
                            alice.watch("public>>*>>*")))
                    .as("CFG-62")
                    .extracting(Message::errorCode)
                    .containsExactly(0, 403, 0, 403);
            String own = "?dataId=a&group=SPEC&content=x&accessToken=" + token;
            assertThat(List.of(
                            status(server, "POST", own),
                            status(server, "POST", own + "&import=true"),
                            status(server, "GET", own + "&export=true")))
                    .containsExactly(200, 403, 403);
            callsAcrossNamespacesStayWithinThePermissions(server, token);

            http.send("DELETE", "/v1/auth/permissions", permission);
            assertThat(alice.connection().awaitEnd(Duration.ofSeconds(30)).isOk())
                    .isFalse();
        }
    }

    /** The caller may change its group in {@code public}, and here gets to read {@code dev}. */
    private static void callsAcrossNamespacesStayWithinThePermissions(TestServer server, String token) {
        AdminHttp http = new AdminHttp(server);
        http.send("POST", "/v1/auth/permissions", "role", "spec", "resource", "dev:*:config/*", "action", "r");
        String readable = publish(http, "dev", "readable");
        String secret = publish(http, "prod", "secret");
        String own = publish(http, "public", "own");
        BiFunction<String, String, HttpResponse<String>> alice = (request, body) -> {
            String[] words = request.split(" ", 2);
            return http.anonymous(HttpRequest.newBuilder(server.url(words[1]))
                    .header("Authorization", "Bearer " + token)
                    .header("Content-Type", "application/json")
                    .method(words[0], HttpRequest.BodyPublishers.ofString(body)));
        };
        String clone = "POST /v1/cs/configs?clone=true&tenant=";
        String remove = "DELETE /v1/cs/configs?delType=ids&ids=";

        assertThat(List.of(
                        alice.apply(clone, "[{\"cfgId\":" + readable + "},{\"cfgId\":" + secret + "}]"),
                        alice.apply(
                                clone, "[{\"cfgId\":" + readable + "},{\"cfgId\":" + own + ",\"group\":\"OTHER\"}]"),
                        alice.apply(clone + "dev", "[{\"cfgId\":" + own + "}]"),
                        alice.apply(clone + "&import=true", ""),
                        alice.apply(remove + own + "," + readable, ""),
                        alice.apply("GET /v1/cs/configs?search=blur&tenant=*&exportV2=true", "")))
                .extracting(HttpResponse::statusCode)
                .containsOnly(403);
        assertThat(http.send("GET", "/v3/admin/cs/config/list")).contains("own").doesNotContain("readable");
        assertThat(status(server, "GET", "?search=blur&tenant=*")).isEqualTo(403);
        assertThat(alice.apply("GET /v1/cs/configs?search=blur&tenant=*", "").body())
                .contains("\"totalCount\":1,", "readable");

        try (ConfigClient listener =
                new ConfigClient(ConfigClient.on(server, "").connection(), "OTHER", administratorToken(http))) {
            listener.listen("", "hidden");
            assertThat(http.send("GET", "/v1/cs/listener", "ip", "127.0.0.1")).contains("hidden+OTHER");
            assertThat(alice.apply("GET /v1/cs/listener?ip=127.0.0.1", "").body())
                    .contains("a+SPEC")
                    .doesNotContain("hidden");
        }

        assertThat(List.of(alice.apply(clone, "[{\"cfgId\":" + readable + "}]"), alice.apply(remove + own, "")))
                .extracting(HttpResponse::statusCode)
                .containsOnly(200);
        assertThat(http.send("GET", "/v3/admin/cs/config/list"))
                .contains("readable")
                .doesNotContain("own");
    }

    private static String administratorToken(AdminHttp http) {
        return JsonMapper.shared()
                .readTree(http.send("POST", "/v1/auth/login", "username", "nacos", "password", Administrator.PASSWORD))
                .path("accessToken")
                .asString();
    }

    /** Returns the id of the new entry. */
    private static String publish(AdminHttp http, String namespace, String dataId) {
        Object[] entry = {"namespaceId", namespace, "groupName", "SPEC", "dataId", dataId, "content", "x"};
        http.send("POST", "/v3/admin/cs/config", entry);
        return JsonMapper.shared()
                .readTree(http.send("GET", "/v3/admin/cs/config", entry))
                .at("/data/id")
                .asString();
    }

    private static int status(TestServer server, String method, String rest) {
        return new AdminHttp(server)
                .anonymous(HttpRequest.newBuilder(server.url("/v1/cs/configs" + rest))
                        .method(method, HttpRequest.BodyPublishers.noBody()))
                .statusCode();
    }
}
