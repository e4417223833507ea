package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Drains cover all services, so each test has an address that no other user of the shared server has. */
@ExtendWith(SharedServer.class)
@Tag("node")
class DrainApiTest {

    private static final String PATH = "/v3/admin/ns/drain";

    private final String service = Unique.name("drain");
    private final Http http;

    DrainApiTest(TestServer server) {
        http = server.http();
    }

    @Test
    void aClientIsPreviewedDrainedListedAndRestored() {
        String ip = "127.24.0.1";
        String client = ip + ":80#true";
        String drain = "{\"id\":\"client:127.24.0.1:80#true\",\"addresses\":[\"127.24.0.1:80\"]}";
        http.post("/v1/ns/instance", "serviceName", service, "ip", ip, "port", 80)
                .ok();

        assertThat(http.get(PATH + "/preview", "clientId", client).ok())
                .isEqualTo(success(
                        "{\"instances\":1,\"services\":1,\"emptiedCount\":1,\"emptied\":[{\"namespaceId\":\"public\","
                                + "\"groupName\":\"DEFAULT_GROUP\",\"serviceName\":\"" + service + "\"}]}"));
        assertThat(http.put(PATH, "clientId", client).ok()).isEqualTo(success(drain));
        assertThat(instances()).doesNotContain(ip);
        assertThat(http.get("/v3/admin/ns/instance", "serviceName", service, "ip", ip, "port", 80)
                        .ok())
                .contains("\"enabled\":false");
        assertThat(http.get(PATH + "/list", "ip", ip).ok()).contains("\"totalCount\":1", drain);
        assertThat(http.get(PATH + "/list", "ip", ip + "0").ok()).contains("\"totalCount\":0");

        assertThat(http.delete(PATH, "id", "client:" + client).ok()).isEqualTo(success("true"));
        assertThat(instances()).contains(ip);
        assertThat(http.delete(PATH, "clientId", client).ok()).isEqualTo(success("false"));
        assertAudited(ip, "removed");
    }

    @Test
    void theExpiryOfAHostIsAudited() {
        assertThat(http.put(PATH, "ip", "127.24.0.2", "expiresAfterSeconds", 1).ok())
                .contains("\"addresses\":[\"127.24.0.2\"],\"expiresAtMillis\":");

        assertAudited("127.24.0.2", "expired");
    }

    @ParameterizedTest
    @CsvSource({
        "port=80, 400, clientId",
        "ip=127.24.0.3:80, 400, 127.24.0.3:80",
        "ip=127.24.0.3/8, 400, 127.24.0.3/8",
        "ip=127.24.0.3&port=-1, 400, port",
        "ip=127.24.0.3&port=65536, 400, port",
        "ip=127.24.0.3&clientId=a, 400, none beside clientId",
        "ip=127.24.0.3&serviceName=a, 400, covers all services",
        "ip=127.24.0.3&expiresAfterSeconds=0, 400, expiresAfterSeconds",
        "clientId=nobody, 404, publishes nothing"
    })
    void badInputChangesNothing(String form, int status, String message) {
        Response response = http.body(Http.FORM, form).put(PATH);

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(message);
        assertThat(http.get(PATH + "/list").ok()).doesNotContain("127.24.0.3", "nobody");
    }

    private void assertAudited(String ip, String cause) {
        String audit = "/v3/admin/core/ops/flight";
        Await.until(
                "the end is audited",
                Duration.ofSeconds(20),
                () -> http.get(audit, "ip", ip, "port", 80).ok().contains("drain-ended"));
        assertThat(http.get(audit, "ip", ip).ok())
                .containsOnlyOnce("\"kind\":\"drained\"")
                .containsOnlyOnce("\"kind\":\"drain-ended\"")
                .contains("\"cause\":\"" + cause + "\"")
                .doesNotContain("operated");
    }

    private String instances() {
        return http.get("/v1/ns/instance/list", "serviceName", service).ok();
    }

    private static String success(String data) {
        return "{\"code\":0,\"message\":\"success\",\"data\":" + data + "}";
    }
}
