package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.AdminHttp;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.net.http.HttpResponse;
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
    private final AdminHttp http;

    DrainApiTest(TestServer server) {
        http = new AdminHttp(server);
    }

    @Test
    void aClientIsPreviewedDrainedListedAndRestored() {
        String ip = "127.24.0.1";
        String client = ip + ":80#true";
        String drain = "{\"id\":\"client:127.24.0.1:80#true\",\"addresses\":[\"127.24.0.1:80\"]}";
        http.send("POST", "/v1/ns/instance", "serviceName", service, "ip", ip, "port", 80);

        assertThat(http.send("GET", PATH + "/preview", "clientId", client))
                .isEqualTo(success(
                        "{\"instances\":1,\"services\":1,\"emptiedCount\":1,\"emptied\":[{\"namespaceId\":\"public\","
                                + "\"groupName\":\"DEFAULT_GROUP\",\"serviceName\":\"" + service + "\"}]}"));
        assertThat(http.send("PUT", PATH, "clientId", client)).isEqualTo(success(drain));
        assertThat(instances()).doesNotContain(ip);
        assertThat(http.send("GET", "/v3/admin/ns/instance", "serviceName", service, "ip", ip, "port", 80))
                .contains("\"enabled\":false");
        assertThat(http.send("GET", PATH + "/list", "ip", ip)).contains("\"totalCount\":1", drain);
        assertThat(http.send("GET", PATH + "/list", "ip", ip + "0")).contains("\"totalCount\":0");

        assertThat(http.send("DELETE", PATH, "id", "client:" + client)).isEqualTo(success("true"));
        assertThat(instances()).contains(ip);
        assertThat(http.send("DELETE", PATH, "clientId", client)).isEqualTo(success("false"));
        assertAudited(ip, "removed");
    }

    @Test
    void theExpiryOfAHostIsAudited() {
        assertThat(http.send("PUT", PATH, "ip", "127.24.0.2", "expiresAfterSeconds", 1))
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
        HttpResponse<String> response = http.form("PUT", PATH, form);

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(message);
        assertThat(http.send("GET", PATH + "/list")).doesNotContain("127.24.0.3", "nobody");
    }

    private void assertAudited(String ip, String cause) {
        String audit = "/v3/admin/core/ops/flight";
        Await.until(
                "the end is audited",
                Duration.ofSeconds(20),
                () -> http.send("GET", audit, "ip", ip, "port", 80).contains("drain-ended"));
        assertThat(http.send("GET", audit, "ip", ip))
                .containsOnlyOnce("\"kind\":\"drained\"")
                .containsOnlyOnce("\"kind\":\"drain-ended\"")
                .contains("\"cause\":\"" + cause + "\"")
                .doesNotContain("operated");
    }

    private String instances() {
        return http.send("GET", "/v1/ns/instance/list", "serviceName", service);
    }

    private static String success(String data) {
        return "{\"code\":0,\"message\":\"success\",\"data\":" + data + "}";
    }
}
