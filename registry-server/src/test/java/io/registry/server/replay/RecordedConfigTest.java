package io.registry.server.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replays configuration traffic over gRPC as recorded with Nacos 2.5.1: by itself (CG), of nacos-client (CC) and of Dubbo
 * (CD). Where this server differs on purpose, a row also has {@code recorded}. Its messages may continue the recorded
 * ones, and its pushes always name the tenant.
 */
@ExtendWith(SharedServer.class)
class RecordedConfigTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @TestFactory
    Stream<DynamicTest> answersAndPushesAreAsRecorded(TestServer server) throws IOException {
        List<String> rows = Files.readAllLines(Path.of("src/test/resources/config/grpc.jsonl"));
        // With the label of a naming connection, which must make no difference.
        ConfigClient client = new ConfigClient(SdkConnection.register(server.port()), Unique.name("marker"), "");
        client.listen("", "marker");
        return rows.stream()
                .map(JSON::readTree)
                .map(row -> DynamicTest.dynamicTest(row.path("id").asString(), () -> verify(client, row)))
                .onClose(client::close);
    }

    private static void verify(ConfigClient client, JsonNode row) {
        if (row.path("push").isNull()) {
            // Pushes keep their order, so there was none if the next is that of a later change.
            client.publish("marker", row.path("id").asString());
            assertThat(client.awaitChange().text("dataId")).isEqualTo("marker");
        } else if (row.has("push")) {
            assertThat(JsonDifference.between(
                            row.path("push"), client.awaitChange().body(), Map.of("/requestId", "free")))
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
}
