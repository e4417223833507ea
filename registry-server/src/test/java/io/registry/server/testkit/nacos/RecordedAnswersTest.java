package io.registry.server.testkit.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Holds the stand-in to what Nacos 3.3.2 answered to the calls that the mirror, the import and the export make. It must give
 * the recorded status, and may leave out fields, but give none that Nacos did not give with that value.
 *
 * <p>To add a call, add its line to the recording. Then run this with {@code -Dtests.nacos.record} beside a new
 * {@linkplain Nacos real Nacos} with login.
 */
@Tag("migration")
@Tag("slow")
class RecordedAnswersTest {

    private static final Path RECORDING = Path.of("src/test/resources/transfer/nacos-3.3.2.txt");

    /** Only the types of these fields are recorded, since their values differ between runs, or are prose. */
    private static final Set<String> VARYING = Set.of(
            "id",
            "createTime",
            "modifyTime",
            "timestamp",
            "message",
            "accessToken",
            "password",
            "instanceId",
            "appName",
            "agent",
            "port",
            "address",
            "remotePort",
            "connectionId",
            "lastActiveTime",
            "extendInfo");

    private final String namespace = "recorded-" + UUID.randomUUID();

    /** The id of the newest version that was listed. */
    private String version = "";

    @Test
    void theStandInAnswersAsNacos332Did() throws IOException {
        boolean records = System.getProperty("tests.nacos.record") != null;
        List<String> lines = new ArrayList<>();
        List<String> recorded = Files.readAllLines(RECORDING);
        try (Nacos nacos = Nacos.withLogin();
                Application application = Application.at(nacos).in(namespace)) {
            assertThat(nacos.isReal() || !records)
                    .as("a recording needs a real Nacos")
                    .isTrue();
            application.register("orders", "127.0.5.1");
            application.subscribe("orders");
            Await.until("the instance is listed", Duration.ofMinutes(1), () -> application.count("orders") == 1);
            for (int i = 0; i < recorded.size(); i++) {
                String line = recorded.get(i);
                if (!line.startsWith("< ")) {
                    lines.add(line);
                }
                if (line.startsWith("> ")) {
                    JsonNode answer = call(nacos, line.substring(2));
                    lines.add("< " + answer);
                    assertThat(records
                                    || isPartOf(
                                            answer,
                                            Node.JSON.readTree(
                                                    recorded.get(i + 1).substring(2))))
                            .as("%s%nis answered with%n%s", line, answer)
                            .isTrue();
                }
            }
        }
        if (records) {
            Files.write(RECORDING, lines);
        }
    }

    /** Takes a method, a URL and any headers as {@code name:value}. Returns the status and the body. */
    private JsonNode call(Nacos nacos, String line) {
        List<String> words = List.of(line.replace("$ENTRY", "namespaceId=$NS&groupName=G&dataId=a")
                .replace("$SERVICE", "namespaceId=$NS&groupName=DEFAULT_GROUP&serviceName=orders")
                .replace("$PAGE", "pageNo=1&pageSize=100")
                .replace("$NS", namespace)
                .replace("$VERSION", version)
                .replace("$PASSWORD", nacos.password())
                .split(" ", -1));
        Http http = nacos.http();
        for (String header : words.subList(2, words.size())) {
            http = header.equals("anonymous") ? http.anonymous() : http.headers(header.split(":", 2));
        }
        Http.Response response = http.exchange(words.get(0), words.get(1));
        JsonNode body = Node.JSON.readTree(response.body().replace(namespace, "$NS"));
        if (line.contains("/history/list")) {
            version = body.at("/data/pageItems/0/id").asString();
        }
        if (response.statusCode() != 200
                && body instanceof ObjectNode refusal
                && refusal.path("data").isString()) {
            refusal.put("data", "STRING");
        }
        return Node.JSON.createObjectNode().put("status", response.statusCode()).set("body", steady(body));
    }

    private static JsonNode steady(JsonNode json) {
        if (json.isArray()) {
            return Node.JSON
                    .createArrayNode()
                    .addAll(json.valueStream().map(RecordedAnswersTest::steady).toList());
        }
        ObjectNode object = Node.JSON.createObjectNode();
        json.forEachEntry((name, value) -> {
            if (VARYING.contains(name)) {
                object.put(name, value.getNodeType().name());
            } else {
                object.set(value.has("metaInfo") ? "a connection" : name, steady(value));
            }
        });
        return json.isObject() ? object : json;
    }

    private static boolean isPartOf(JsonNode part, JsonNode whole) {
        if (part.isArray()) {
            return whole.isArray()
                    && part.size() == whole.size()
                    && part.valueStream().allMatch(one -> whole.valueStream().anyMatch(any -> isPartOf(one, any)));
        }
        return part.isObject()
                ? whole.isObject()
                        && part.propertyStream().allMatch(each -> isPartOf(each.getValue(), whole.path(each.getKey())))
                : part.equals(whole);
    }
}
