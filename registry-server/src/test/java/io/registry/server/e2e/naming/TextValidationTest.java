package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A text is validated under whichever name or protocol it arrives. */
@ExtendWith(SharedServer.class)
@Tag("node")
class TextValidationTest {
    private final TestServer server;
    private final Http http;

    TextValidationTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    @ParameterizedTest
    @CsvSource({"POST, /v1/ns/instance, ''", "PUT, /v1/ns/instance/beat, &beat=%7B%7D"})
    void emptyClusterNameDoesNotHideALongCluster(String method, String path, String more) {
        String service = Unique.name("svc");
        String form = "serviceName=" + service + "&ip=127.0.0.9&port=1&clusterName=" + more + "&cluster=";

        Response answer = http.body(Http.FORM, form + "a".repeat(2_000_000)).exchange(method, path);

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("Param 'cluster' is illegal, the param length should not exceed 64.");
        assertThat(http.get("/v1/ns/instance/list", "serviceName", service).ok())
                .contains("\"hosts\":[]");
        assertThat(http.body(Http.FORM, form + "a".repeat(64))
                        .exchange(method, path)
                        .statusCode())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ключ", "é", "a\r\nb", "a\u007fb"})
    void encryptedDataKeyMustFitInAHeader(String key) {
        String group = Unique.name("G");
        try (ConfigClient client = ConfigClient.on(server, group)) {
            Response answer =
                    http.post("/v1/cs/configs", "dataId", "a", "group", group, "content", "x", "encryptedDataKey", key);

            assertThat(answer.statusCode()).isEqualTo(400);
            assertThat(answer.body()).contains("encryptedDataKey", "printable ASCII");
            assertThat(client.publish("a", "x", "additionMap", Map.of("encryptedDataKey", key))
                            .errorCode())
                    .isEqualTo(400);
            assertThat(client.query("a").errorCode()).isEqualTo(300);
        }
    }
}
