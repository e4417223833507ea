package io.registry.server.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Replays the calls under {@code cs/history} as recorded with Nacos 1.4.8, 2.5.1 and 3.0.3. Where this server differs on
 * purpose, a row has {@code here} with the reason. In every row it may add fields, fills those that Nacos leaves null in
 * {@link #FILLED}, and keeps none of {@link #NOT_STORED}.
 */
@ExtendWith(SharedServer.class)
@Tag("node")
class RecordedHistoryTest {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Set<String> FILLED = Set.of("md5", "type", "encryptedDataKey");
    private static final Set<String> NOT_STORED = Set.of("effect", "c_use", "c_schema");

    private final TestServer server;
    private final Http http;

    RecordedHistoryTest(TestServer server) {
        this.server = server;
        http = server.http();
    }

    @TestFactory
    Stream<DynamicTest> answersAreAsRecorded() throws IOException {
        Map<String, Scene> scenes = new HashMap<>();
        return Files.readAllLines(Path.of("src/test/resources/config/history.jsonl")).stream()
                .map(line -> (ObjectNode) JSON.readTree(line))
                .map(row -> DynamicTest.dynamicTest(
                        row.path("id").asString(),
                        () -> scenes.computeIfAbsent(row.path("server").asString(), any -> new Scene())
                                .verify(row)));
    }

    /** The entries that each Nacos had, in namespaces of their own. */
    private final class Scene {

        private final String prefix = Unique.name("history") + "-";

        /** Our ids by the recorded ones. */
        private final Map<String, String> ids = new HashMap<>();

        Scene() {
            try (ConfigClient shop = new ConfigClient(SdkConnection.open(server.port()), "SHOP", "")) {
                // Without an application, which new entries would get.
                shop.connection().setup(SdkConnection.SETUP.replace("unknown", ""));
                shop.connection().awaitPush("SetupAckRequest");
                for (int limit = 1; limit <= 3; limit++) {
                    publish(
                            shop,
                            "dev",
                            "orders.yaml",
                            "limit: " + limit + "\n",
                            Map.of(
                                    "type",
                                    "yaml",
                                    "appName",
                                    "shop",
                                    "config_tags",
                                    "red,blue",
                                    "desc",
                                    limit == 1 ? "first words" : "order settings"));
                    ids.put(Integer.toString(limit), newest("orders.yaml"));
                }
                publish(shop, "dev", "flags", "plain", Map.of());
                publish(shop, "dev", "gone", "was here", Map.of());
                shop.ask("ConfigRemoveRequest", "gone", "tenant", prefix + "dev");
                Stream.of("14", "17").forEach(recorded -> ids.put(recorded, newest("gone")));
                Stream.of("one", "two", "two").forEach(text -> publish(shop, "bulk", "roll", text, Map.of()));
                publish(
                        new ConfigClient(shop.connection(), "DEFAULT_GROUP", ""),
                        "unlisted",
                        "stray",
                        "text",
                        Map.of());
            }
            String entry =
                    get("/v3/admin/cs/config", "orders.yaml").at("/data/id").asString();
            Stream.of("1110742318123585536", "1110733691530776576", "1110740461741412352")
                    .forEach(recorded -> ids.put(recorded, entry));
            // A shared server may have reached the recorded one.
            ids.put("999999", Long.toString(Long.MAX_VALUE));
        }

        private void publish(
                ConfigClient client, String namespace, String dataId, String text, Map<String, String> more) {
            assertThat(client.publish(dataId, text, "tenant", prefix + namespace, "additionMap", more)
                            .resultCode())
                    .isEqualTo(200);
        }

        private String newest(String dataId) {
            return get("/v2/cs/history/list", dataId).at("/data/pageItems/0/id").asString();
        }

        private JsonNode get(String path, String dataId) {
            return http.get(path + "?group=SHOP&tenant=" + prefix + "dev&dataId=" + dataId)
                    .json();
        }

        /** Translates a recorded value. */
        private String ours(String name, String recorded) {
            return switch (name) {
                case "tenant", "namespaceId" -> prefix + recorded;
                case "id", "nid" -> Objects.requireNonNull(ids.get(recorded), recorded);
                default -> recorded;
            };
        }

        void verify(ObjectNode row) {
            StringJoiner sent = new StringJoiner("&");
            row.path(row.has("form") ? "form" : "query")
                    .forEachEntry((name, value) -> sent.add(name + "=" + ours(name, value.asString())));
            Response answer = http.exchange(
                    row.path("method").asString(),
                    row.path("path").asString().substring("/nacos".length()) + "?" + sent);

            ObjectNode expected = row.deepCopy().setAll(row.deepCopy().withObjectProperty("here"));
            assertThat(answer.statusCode())
                    .as(answer.body())
                    .isEqualTo(expected.path("status").intValue());
            assertThat(answer.header("Content-Type"))
                    .isEqualTo(expected.path("content_type").asString());
            if (expected.has("body_summary")) {
                assertThat(answer.json().findValue("pageItems"))
                        .zipSatisfy(
                                expected.path("body_summary"),
                                (item, summary) -> assertThat(
                                                item.path("opType").asString().strip() + " "
                                                        + item.path("publishType")
                                                                .asString())
                                        .startsWith(summary.asString()));
            } else if (expected.path("body").isString()) {
                assertThat(answer.body()).isEqualTo(expected.path("body").asString());
            } else {
                compare("", expected.path("body"), answer.json());
            }
        }

        private void compare(String name, JsonNode recorded, JsonNode actual) {
            if (recorded.isNull() && FILLED.contains(name)) {
                assertThat(actual.isString()).as(name).isTrue();
                return;
            }
            assertThat(actual.getNodeType()).as(name).isEqualTo(recorded.getNodeType());
            if (recorded.isObject()) {
                recorded.forEachEntry((field, value) -> compare(field, value, actual.path(field)));
            } else if (recorded.isArray()) {
                assertThat(actual).zipSatisfy(recorded, (item, expected) -> compare(name, expected, item));
            } else {
                compareValue(name, recorded, actual);
            }
        }

        private void compareValue(String name, JsonNode recorded, JsonNode actual) {
            switch (name) {
                case "createdTime", "lastModifiedTime" ->
                    assertThat(actual.asString())
                            .matches(recorded.asString()
                                    .replaceAll("\\d", "\\\\d")
                                    .replace("+", "\\+"));
                case "createTime", "modifyTime", "lastModified" ->
                    assertThat(actual.longValue()).isPositive();
                case "extInfo" ->
                    assertThat(JSON.readTree(actual.asString()))
                            .isEqualTo(((ObjectNode) JSON.readTree(recorded.asString())).remove(NOT_STORED));
                default -> assertThat(actual.asString("")).as(name).isEqualTo(ours(name, recorded.asString("")));
            }
        }
    }
}
