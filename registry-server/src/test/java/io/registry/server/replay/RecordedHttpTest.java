package io.registry.server.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replays recorded requests in their order and compares the answers. Each is a test of its own, named by the id of its
 * recording; a later one may need what an earlier one left.
 */
@Tag("protocols")
@Tag("node")
class RecordedHttpTest {

    private static final List<String> FIRST_AND_SECOND_API =
            List.of("1-v1.jsonl", "2-catalog.jsonl", "3-operate.jsonl", "4-v2.jsonl", "5-odd.jsonl");
    private static final List<String> THIRD_API = List.of("6-v3.jsonl");
    private static final List<String> REAL_CLIENTS = List.of("7-clients.jsonl");
    private static final List<String> STACK_TRACES =
            List.of("\tat ", "Exception", "io.registry", "org.springframework");
    private static final String HTTP_DATE = "\\w{3}, \\d\\d \\w{3} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT";
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    @TestFactory
    Stream<DynamicTest> answersOfTheFirstAndSecondApiAreAsRecorded() {
        return replay(FIRST_AND_SECOND_API);
    }

    @TestFactory
    Stream<DynamicTest> answersOfTheThirdApiAreAsRecorded() {
        return replay(THIRD_API);
    }

    /** The calls that real clients were seen to make, in a namespace for each client, where the answers matter to them. */
    @TestFactory
    Stream<DynamicTest> callsOfRealClientsAreServed() {
        return replay(REAL_CLIENTS);
    }

    @TestFactory
    Stream<DynamicTest> configurationIsAsRecorded() {
        return replay(List.of("8-config.jsonl"));
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> longPollTimesOutAsRecorded() {
        return replay(List.of("9-config-timeout.jsonl"));
    }

    private static Stream<DynamicTest> replay(List<String> files) {
        TestServer server = TestServer.start();
        Http client = server.http().to("http://" + server.address());
        return files.stream()
                .flatMap(file -> Recording.load(file, server.port()).stream())
                .map(r -> DynamicTest.dynamicTest(r.id(), () -> verify(client, r)))
                .onClose(server::close);
    }

    /** Sends the query as recorded, and as the administrator unless the recording names a caller. */
    private static Response send(Http admin, Recording recording) {
        String body = recording.body();
        Http http = body == null ? admin : admin.body(BodyPublishers.ofString(body));
        for (Map.Entry<String, String> header : recording.headers().entrySet()) {
            http = http.header(header.getKey(), header.getValue());
        }
        String query = withoutToken(recording.query());
        return http.exchange(recording.method(), recording.path() + (query == null ? "" : "?" + query));
    }

    private static void verify(Http client, Recording recording) {
        long deadline = System.nanoTime() + recording.within().toNanos();
        while (true) {
            Response answer = send(client, recording);
            String difference = difference(recording.expected(), answer);
            if (difference == null) {
                return;
            }
            if (System.nanoTime() - deadline >= 0) {
                assertThat(difference).as("%s answered %s", recording, answer).isNull();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** The token that clients had from the recorded server; here it is the administrator who calls. */
    private static @Nullable String withoutToken(@Nullable String query) {
        return query == null ? null : query.replace("accessToken=tok", "accessToken=");
    }

    private static @Nullable String difference(Recording.Expected expected, Response answer) {
        if (answer.statusCode() != expected.status()) {
            return "status " + answer.statusCode() + " (expected " + expected.status() + ")";
        }
        String contentType = expected.contentType();
        String actualType = answer.headers().firstValue("Content-Type").orElse(null);
        if (!Objects.equals(contentType, "any") && !Objects.equals(normal(contentType), normal(actualType))) {
            return "content type " + actualType + " (expected " + contentType + ")";
        }
        for (Map.Entry<String, String> header : expected.headers().entrySet()) {
            List<String> values = answer.headers().allValues(header.getKey());
            String pattern = header.getKey().equals("Last-Modified") ? HTTP_DATE : Pattern.quote(header.getValue());
            if (values.size() != 1 || !values.get(0).matches(pattern)) {
                return "header " + values + " (expected " + header + ")";
            }
        }
        JsonNode json = expected.json();
        if (json != null) {
            return jsonDifference(json, answer.body(), expected);
        }
        String text = expected.text();
        if (text != null && !isAs(text, answer.body())) {
            return "body " + answer.body() + " (expected " + text + ")";
        }
        if (expected.refusal()) {
            return STACK_TRACES.stream()
                    .filter(answer.body()::contains)
                    .findFirst()
                    .map(s -> "body holds " + s)
                    .orElse(null);
        }
        String series = answer.body().replace(",}", "}");
        return expected.series().stream()
                .filter(s -> !series.contains("\n" + s + " "))
                .findFirst()
                .map(s -> "series " + s + " is missing")
                .orElse(null);
    }

    /** An expected text that ends in an ellipsis or blames illegal characters is the beginning; ours goes on with what to do. */
    private static boolean isAs(String text, @Nullable String body) {
        if (text.endsWith("should not appear in the param.\r\n")) {
            return body != null && body.startsWith(text.stripTrailing()) && body.endsWith("\r\n");
        }
        return text.endsWith("…")
                ? body != null && body.startsWith(text.substring(0, text.length() - 1))
                : text.equals(body);
    }

    private static @Nullable String jsonDifference(JsonNode json, String body, Recording.Expected expected) {
        try {
            JsonNode actual = JsonMapper.shared().readTree(body);
            return JsonDifference.between(json, actual, expected.rules());
        } catch (JacksonException e) {
            return "not JSON: " + body;
        }
    }

    private static @Nullable String normal(@Nullable String contentType) {
        return contentType == null ? null : contentType.replace(" ", "").toLowerCase(Locale.ROOT);
    }
}
