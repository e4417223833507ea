package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.ReleasedServer;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.LoopbackNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three members with a full history go from 1.4.0 to this version, back, up again and through the finalization, which
 * changes the rules of eviction. After each step, all take writes that evict, and must keep the same versions.
 */
@Tag("storage")
@Tag("long")
class HistoryUpgradeIT {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final Duration SETTLED = Duration.ofSeconds(60);

    private record Entry(String group, String dataId, int length) {}

    private static final Entry EDITED = new Entry("G", "edited", 5_000);
    private static final Entry DELETED = new Entry("G", "deleted", 5_000);

    /** One version of each is more than the history holds. */
    private static final List<Entry> DEFINITIONS = IntStream.range(0, 24)
            .mapToObj(
                    i -> new Entry("dubbo", "com.example.Stock" + i + ":::provider:shop", i % 4 == 0 ? 20_000 : 2_500))
            .toList();

    private int writes;

    @Test
    void membersKeepTheSameVersionsAtEveryStep() {
        Path released = ReleasedServer.startScript(ReleasedVersion.V1_4_0);
        List<TestServer> upgraded = new ArrayList<>();
        try (TestCluster cluster = TestCluster.forkOn(
                new LoopbackNetwork(Ports::free),
                3,
                node -> {
                    upgraded.add(node);
                    return node.startedBy(released);
                },
                "--registry.config.history.size=128KB")) {
            List<TestServer> old = List.copyOf(cluster.nodes());
            assertOlderRules("1.4.0", cluster);

            for (List<TestServer> successors : List.of(upgraded, old, upgraded)) {
                for (int i = 0; i < 3; i++) {
                    cluster.node(i).stop();
                    cluster.replace(cluster.node(i), successors.get(i));
                    successors.get(i).restart();
                    assertOlderRules((successors.equals(old) ? "downgrade " : "upgrade ") + i, cluster);
                }
            }

            cluster.node(0)
                    .http()
                    .post("/v3/admin/core/cluster/upgrade/finalize")
                    .ok();
            assertNewRules("finalization", cluster);

            cluster.node(1).stop();
            cluster.node(1).restart();
            assertNewRules("restart", cluster);
        }
    }

    private void assertOlderRules(String step, TestCluster cluster) {
        assertThat(versionsAfterWrites(step, cluster).get(DELETED)).as(step).isEmpty();
    }

    private void assertNewRules(String step, TestCluster cluster) {
        Map<Entry, List<String>> versions = versionsAfterWrites(step, cluster);
        assertThat(versions.get(EDITED)).as(step).isNotEmpty();
        assertThat(versions.get(DELETED)).as(step).isNotEmpty();
    }

    /** People change and delete an entry, and Dubbo is redeployed. Returns the versions on which all members agree. */
    private Map<Entry, List<String>> versionsAfterWrites(String step, TestCluster cluster) {
        publish(cluster, EDITED);
        publish(cluster, DELETED);
        write(cluster, http -> http.delete(ENTRY, "groupName", DELETED.group(), "dataId", DELETED.dataId()));
        DEFINITIONS.forEach(definition -> publish(cluster, definition));
        DEFINITIONS.forEach(definition -> publish(cluster, definition));

        List<Map<Entry, List<String>>> all =
                cluster.nodes().stream().map(HistoryUpgradeIT::versions).toList();
        assertThat(all).as(step).containsOnly(all.get(0));
        assertThat(DEFINITIONS.stream().map(definition -> all.get(0).get(definition)))
                .as("the history is full after %s", step)
                .anyMatch(List::isEmpty)
                .anyMatch(ids -> !ids.isEmpty());
        System.out.println(step + ": " + all.get(0).values());
        return all.get(0);
    }

    private static Map<Entry, List<String>> versions(TestServer member) {
        // The read lets the member catch up.
        member.http()
                .get(ENTRY, "groupName", EDITED.group(), "dataId", EDITED.dataId(), "consistent", true)
                .ok();
        Map<Entry, List<String>> ids = new LinkedHashMap<>();
        Stream.concat(Stream.of(EDITED, DELETED), DEFINITIONS.stream())
                .forEach(entry -> ids.put(
                        entry,
                        member.http()
                                .get("/v3/admin/cs/history/list", "groupName", entry.group(), "dataId", entry.dataId())
                                .data()
                                .required("pageItems")
                                .valueStream()
                                .map(version -> version.required("id").asString())
                                .toList()));
        return ids;
    }

    private void publish(TestCluster cluster, Entry entry) {
        String text = writes + "x".repeat(entry.length());
        Object[] form = {"groupName", entry.group(), "dataId", entry.dataId(), "content", text};
        write(cluster, http -> http.form(form).post(ENTRY));
    }

    /** The members take turns, so that commands of both versions evict. */
    private void write(TestCluster cluster, Function<Http, Http.Response> call) {
        TestServer member = cluster.node(writes++ % 3);
        Await.until(
                "a write through " + member.address(),
                SETTLED,
                () -> call.apply(member.http()).statusCode() == 200);
    }
}
