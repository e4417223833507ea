package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The configuration where everybody has to log in. */
@Tag("access")
class ConfigAccessIT {
    @Test
    void permissionCoversItsGroupOnlyAndUntilItIsRevoked() {
        try (TestServer server = TestServer.start("--registry.access.mode=required");
                ConfigClient nobody = ConfigClient.on(server, "SPEC")) {
            Http http = server.http();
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
            http.post("/v1/auth/users", user).ok();
            http.post("/v1/auth/roles", "role", "spec", "username", "alice").ok();
            http.post("/v1/auth/permissions", permission).ok();
            String token = http.post("/v1/auth/login", user)
                    .expect(200)
                    .json()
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
            ConfigClient astray = new ConfigClient(alice.connection(), "OTHER", token);
            assertThat(List.of(astray.query("a"), astray.listen("", "a")))
                    .extracting(answer -> answer.text("message"))
                    .containsOnly("authorization failed! (missing permission: discover on public:OTHER:config/a)");
            String own = "?dataId=a&group=SPEC&content=x&accessToken=" + token;
            assertThat(List.of(
                            status(server, "POST", own),
                            status(server, "POST", own + "&import=true&tenant=prod"),
                            status(server, "GET", own + "&export=true")))
                    .containsExactly(200, 403, 200);
            callsAcrossNamespacesStayWithinThePermissions(server, token);

            http.delete("/v1/auth/permissions", permission).ok();
            assertThat(alice.connection().awaitEnd(Duration.ofSeconds(30)).isOk())
                    .isFalse();
        }
    }

    /** The caller may change its group in {@code public}, and here gets to read {@code dev}. */
    private static void callsAcrossNamespacesStayWithinThePermissions(TestServer server, String token) {
        Http http = server.http();
        http.post("/v1/auth/permissions", "role", "spec", "resource", "dev:*:config/*", "action", "r")
                .ok();
        String readable = publish(http, "dev", "readable");
        String secret = publish(http, "prod", "secret");
        String own = publish(http, "public", "own");
        BiFunction<String, String, Response> alice = (request, body) -> {
            String[] words = request.split(" ", 2);
            return server.http().bearer(token).json(body).exchange(words[0], words[1]);
        };
        String clone = "POST /v1/cs/configs?clone=true&tenant=";
        String remove = "DELETE /v1/cs/configs?delType=ids&ids=";

        assertThat(List.of(
                        alice.apply(clone, "[{\"cfgId\":" + readable + "},{\"cfgId\":" + secret + "}]"),
                        alice.apply(
                                clone, "[{\"cfgId\":" + readable + "},{\"cfgId\":" + own + ",\"group\":\"OTHER\"}]"),
                        alice.apply(clone + "dev", "[{\"cfgId\":" + own + "}]"),
                        alice.apply(clone + "dev&import=true", ""),
                        alice.apply(remove + own + "," + readable, ""),
                        alice.apply("GET /v1/cs/configs?search=blur&tenant=prod&exportV2=true", "")))
                .extracting(Response::statusCode)
                .containsOnly(403);
        assertThat(http.get("/v3/admin/cs/config/list").ok()).contains("own").doesNotContain("readable");
        assertThat(status(server, "GET", "?search=blur&tenant=*")).isEqualTo(403);
        assertThat(alice.apply("GET /v1/cs/configs?search=blur&tenant=*", "").body())
                .contains("\"totalCount\":3,", "readable")
                .doesNotContain("secret");

        try (ConfigClient listener =
                new ConfigClient(ConfigClient.on(server, "").connection(), "OTHER", administratorToken(http))) {
            listener.listen("", "hidden");
            assertThat(http.get("/v1/cs/listener", "ip", "127.0.0.1").ok()).contains("hidden+OTHER");
            assertThat(alice.apply("GET /v1/cs/listener?ip=127.0.0.1", "").body())
                    .contains("a+SPEC")
                    .doesNotContain("hidden");
        }

        assertThat(List.of(alice.apply(clone, "[{\"cfgId\":" + readable + "}]"), alice.apply(remove + own, "")))
                .extracting(Response::statusCode)
                .containsOnly(200);
        assertThat(http.get("/v3/admin/cs/config/list").ok())
                .contains("readable")
                .doesNotContain("own");
    }

    private static String administratorToken(Http http) {
        return http.post("/v1/auth/login", "username", "nacos", "password", Administrator.PASSWORD)
                .expect(200)
                .json()
                .path("accessToken")
                .asString();
    }

    /** Returns the id of the new entry. */
    private static String publish(Http http, String namespace, String dataId) {
        Object[] entry = {"namespaceId", namespace, "groupName", "SPEC", "dataId", dataId, "content", "x"};
        http.post("/v3/admin/cs/config", entry).ok();
        return http.get("/v3/admin/cs/config", entry)
                .expect(200)
                .json()
                .at("/data/id")
                .asString();
    }

    private static int status(TestServer server, String method, String rest) {
        return server.http()
                .anonymous()
                .exchange(method, "/v1/cs/configs" + rest)
                .statusCode();
    }
}
