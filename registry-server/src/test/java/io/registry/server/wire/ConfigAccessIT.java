package io.registry.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.TestServer;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** The configuration where everybody has to log in. */
class ConfigAccessIT {
    @Test
    void permissionCoversItsGroupOnlyAndUntilItIsRevoked() {
        try (TestServer server = TestServer.start("--registry.access.mode=required");
                ConfigClient nobody = ConfigClient.on(server, "SPEC")) {
            Http http = new Http(server);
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

            http.send("DELETE", "/v1/auth/permissions", permission);
            assertThat(alice.connection().awaitEnd(Duration.ofSeconds(30)).isOk())
                    .isFalse();
        }
    }

    private static int status(TestServer server, String method, String rest) {
        return new Http(server)
                .anonymous(HttpRequest.newBuilder(server.url("/v1/cs/configs" + rest))
                        .method(method, HttpRequest.BodyPublishers.noBody()))
                .statusCode();
    }
}
