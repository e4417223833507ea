package io.registry.server.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Replays configuration traffic over gRPC as recorded with Nacos 2.5.1: by itself (CG), of nacos-client (CC) and of Dubbo
 * (CD). Where this server differs on purpose, a row also has {@code recorded}. Its messages may continue the recorded
 * ones, and its pushes always name the tenant.
 */
@Tag("node")
class RecordedConfigTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** A new one, because a server takes an absent entry for lost only in its first minutes. */
    @AutoClose
    private final TestServer server = TestServer.start();

    private final Http http = server.http();
    private ConfigClient client;
    private String lastPushId = "";

    RecordedConfigTest() {
        // With the label of a naming connection, which must make no difference.
        client = new ConfigClient(SdkConnection.register(server.port()), Unique.name("marker"), "");
    }

    @TestFactory
    Stream<DynamicTest> answersAndPushesAreAsRecorded() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("src/test/resources/config/grpc.jsonl"));
        client.listen("", "marker");
        return rows.stream()
                .map(JSON::readTree)
                .map(row -> DynamicTest.dynamicTest(row.path("id").asString(), () -> verify(row)))
                .onClose(() -> client.close());
    }

    private void verify(JsonNode row) {
        if (row.has("setup")) {
            reconnect(row);
        } else if (row.has("ack")) {
            acknowledge(row.path("ack"));
        } else if (row.path("push").isNull()) {
            // Pushes keep their order, so there was none if the next is that of a later change.
            client.publish("marker", row.path("id").asString());
            assertThat(client.awaitChange().text("dataId")).isEqualTo("marker");
        } else if (row.has("push")) {
            Message push = client.awaitChange();
            lastPushId = push.text("requestId");
            assertThat(JsonDifference.between(row.path("push"), push.body(), Map.of("/requestId", "free")))
                    .isNull();
        } else {
            Map<String, String> headers = new HashMap<>();
            row.at("/request/headers").forEachEntry((name, value) -> headers.put(name, value.asString()));
            Message answer = client.connection()
                    .request(
                            row.at("/request/type").asString(),
                            row.at("/request/body").toString(),
                            headers);
            JsonNode expected = row.at("/expected/body");
            String message = "/" + Pattern.quote(expected.path("message").asString("")) + ".*/";
            assertThat(answer.type()).isEqualTo(row.at("/expected/type").asString());
            assertThat(JsonDifference.between(
                            expected, answer.body(), Map.of("/lastModified", "free", "/message", message)))
                    .isNull();
            assertThat(answer.body()).as("CFG-36").noneMatch(JsonNode::isNull);
            assertThat(answer.body().path("success").booleanValue()).isEqualTo(answer.resultCode() == 200);
        }
    }

    /** Continues on a new connection, which sends only the recorded acknowledgements. */
    private void reconnect(JsonNode row) {
        client.close();
        SdkConnection connection = SdkConnection.open(server.port()).acks(SdkConnection.Acks.NONE);
        client = new ConfigClient(connection, client.group(), "");
        connection.check();
        connection.setup(row.path("setup").toString());

        assertThat(connection.awaitPush("SetupAckRequest").body()).isEqualTo(row.path("expected"));
    }

    private void acknowledge(JsonNode ack) {
        double before = acceptedAcks();
        client.connection()
                .send(
                        ack.path("type").asString(),
                        ((ObjectNode) ack.path("body"))
                                .put("requestId", lastPushId)
                                .toString());

        Await.until("the acknowledgement is accepted", Duration.ofSeconds(20), () -> acceptedAcks() > before);
        assertThat(client.connection().healthCheck().resultCode()).isEqualTo(200);
    }

    private double acceptedAcks() {
        return Metrics.of(http).sum("registry_grpc_events_total{event=\"ack\"}");
    }
}
