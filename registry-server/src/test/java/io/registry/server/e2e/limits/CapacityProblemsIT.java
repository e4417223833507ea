package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What operators see while the persistent state, the connections and the subscriptions fill up. */
@Tag("capacity")
class CapacityProblemsIT {

    private static final Duration SOON = Duration.ofSeconds(30);

    /** That of a forked member. */
    private static final long HEAP_BYTES = 384 << 20;

    private static final String ENTRIES = "/v1/cs/configs";
    private static final String UNDO = "/v3/admin/cs/history/undo";

    @Test
    @Tag("long")
    void aFullStateIsOneProblemOfTheClusterUntilThereIsRoomAgain() {
        try (MockReceiver hook = new MockReceiver("hook", "json");
                TestCluster cluster = start(hook)) {
            Http http = cluster.node(0).http();
            hook.await("target.added");
            String text = "x".repeat(50_000);
            String deletion = deleteInASet(http, text.repeat(2));
            long nearlyFull = HEAP_BYTES / 100 * 85 / 100;
            int count = 0;
            while (Metrics.of(http).value("registry_persistent_bytes") < nearlyFull) {
                publish(http, count++, text).ok();
            }
            assertThat(hook.await("state-limit").data("severity")).isEqualTo("warning");

            Http.Response response = publish(http, count, text);
            while (response.statusCode() == 200) {
                response = publish(http, ++count, text);
            }

            assertThat(response.expect(429).body()).contains("persistent state");
            assertThat(http.get(UNDO, "id", deletion).expect(429).body()).contains("persistent state");
            JsonNode full = await(http, "state-limit", "critical", 2);
            assertThat(response.body())
                    .contains("at most " + full.at("/values/max").asString());
            assertThat(full.path("advice").asString()).contains("registry.limits.persistent-percent");
            hook.await("critical");

            remove(http, count * 85 / 100, count);

            // A member may have measured in the middle of the removals.
            Await.until(
                    "the warning has the new use",
                    SOON,
                    () -> await(http, "state-limit", "warning", 2)
                            .path("text")
                            .asString()
                            .contains(" bytes (8"));

            remove(http, count * 75 / 100, count * 85 / 100);

            Await.until(
                    "there is room", SOON, () -> problems(http, "state-limit").isEmpty());
            http.get(UNDO, "id", deletion).ok();
            hook.await("problem.ended");
            assertThat(hook.accepted().stream()
                            .filter(call -> call.data("subject").equals("state-limit")))
                    .map(call -> call.type() + call.id().substring(call.id().lastIndexOf('_')))
                    .containsExactly("problem.started_started", "problem.started_full", "problem.ended_ended");
        }
    }

    @Test
    void theConnectionsAndSubscriptionsOfAMemberWarnBeforeTheyAreRefused() {
        List<NamingClient> clients = new ArrayList<>();
        try (TestServer server =
                TestServer.start("--registry.limits.connections=10", "--registry.limits.subscriptions=1MB")) {
            while (clients.size() < 7) {
                subscribeUntilRefused(server, clients);
            }
            clients.add(NamingClient.on(server.port()));

            await(server.http(), "subscription-limit", "warning", 1);
            assertThat(await(server.http(), "connection-limit", "warning", 1)
                            .path("text")
                            .asString())
                    .contains(server.address() + ": 8 of at most 10");

            subscribeUntilRefused(server, clients);
            subscribeUntilRefused(server, clients);

            await(server.http(), "subscription-limit", "critical", 1);
            await(server.http(), "connection-limit", "critical", 1);
            assertThat(Metrics.of(server).value("registry_problem_severity{kind=\"capacity\"}"))
                    .isEqualTo(3);
        } finally {
            clients.forEach(NamingClient::close);
        }
    }

    /** Connects a further client. One client may take an eighth of the room for subscriptions. */
    private static void subscribeUntilRefused(TestServer server, List<NamingClient> clients) {
        NamingClient client = NamingClient.on(server.port());
        clients.add(client);
        int count = 0;
        while (client.subscribe("s" + count).resultCode() == 200) {
            count++;
        }
    }

    private static TestCluster start(MockReceiver hook) {
        List<String> options = MockReceiver.options(hook);
        options.addAll(List.of(
                hook.option("events", "cluster"),
                "--registry.notify.problem-after=1s",
                "--registry.limits.persistent-percent=1"));
        return TestCluster.fork(2, options.toArray(String[]::new));
    }

    private static Http.Response publish(Http http, int number, String text) {
        return http.form("group", "G", "dataId", "e" + number, "content", text).post(ENTRIES);
    }

    /** Publishes and deletes an entry, and returns the id of the deletion's change set. */
    private static String deleteInASet(Http http, String text) {
        publish(http, -1, text).ok();
        String set = "{\"entries\":[{\"groupName\":\"G\",\"dataId\":\"e-1\",\"delete\":true,\"expectedMd5\":\""
                + ConfigOperator.md5(text) + "\"}]}";
        return http.body("application/json", set.getBytes(StandardCharsets.UTF_8))
                .post("/v3/admin/cs/config/changes")
                .data()
                .required("id")
                .asString();
    }

    private static void remove(Http http, int from, int to) {
        for (int number = from; number < to; number++) {
            http.delete(ENTRIES, "group", "G", "dataId", "e" + number).ok();
        }
    }

    private static JsonNode await(Http http, String limit, String severity, int members) {
        List<JsonNode> found = new ArrayList<>();
        Await.until(limit + " is " + severity, SOON, () -> {
            found.clear();
            found.addAll(problems(http, limit));
            return found.size() == 1
                    && found.get(0).path("severity").asString().equals(severity)
                    && found.get(0).path("members").size() == members;
        });
        return found.get(0);
    }

    private static List<JsonNode> problems(Http http, String limit) {
        return http.get("/v3/admin/core/state/problems")
                .data()
                .valueStream()
                .filter(problem -> problem.path("subject").asString().equals(limit))
                .toList();
    }
}
