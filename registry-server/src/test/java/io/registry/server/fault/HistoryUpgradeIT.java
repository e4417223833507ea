package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.ReleasedServer;
import io.registry.server.fault.HistoryWriter.Entry;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.LoopbackNetwork;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three members with a full history go from a release to this version, back, up again and through the finalization, which
 * changes the rules of eviction. After each step, all take writes that evict, and must keep the same versions.
 */
@Tag("storage")
@Tag("long")
class HistoryUpgradeIT {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String SIZE = "--registry.config.history.size=128KB";

    private static final Entry EDITED = new Entry("public", "G", "edited", 5_000);
    private static final Entry DELETED = new Entry("public", "G", "deleted", 5_000);

    /** One version of each is more than the history holds. */
    private static final List<Entry> DEFINITIONS = IntStream.range(0, 24)
            .mapToObj(i -> new Entry(
                    "public", "dubbo", "com.example.Stock" + i + ":::provider:shop", i % 4 == 0 ? 20_000 : 2_500))
            .toList();

    /** The writes of one step, and what must be left of them. */
    private interface Workload {
        void run(String step, List<TestServer> members, boolean finalized);
    }

    private final HistoryWriter writer = new HistoryWriter();
    private int previews;

    @Test
    void fromLevelElevenDubboStopsDisplacingPeopleAtTheFinalization() {
        upgrade(ReleasedVersion.V1_4_0, this::redeployDubbo);
    }

    @Test
    void fromLevelTwelveTheLatestDeletionsStayAfterTheFinalization() {
        upgrade(ReleasedVersion.V1_5_0, this::deleteByMistake);
    }

    private void upgrade(ReleasedVersion release, Workload workload) {
        Path released = ReleasedServer.startScript(release);
        List<TestServer> upgraded = new ArrayList<>();
        try (TestCluster cluster = TestCluster.forkOn(
                new LoopbackNetwork(Ports::free),
                3,
                node -> {
                    upgraded.add(node);
                    return node.startedBy(released);
                },
                SIZE)) {
            List<TestServer> old = List.copyOf(cluster.nodes());
            workload.run(release.toString(), cluster.nodes(), false);

            for (List<TestServer> successors : List.of(upgraded, old, upgraded)) {
                for (int i = 0; i < 3; i++) {
                    cluster.node(i).stop();
                    cluster.replace(cluster.node(i), successors.get(i));
                    successors.get(i).restart();
                    workload.run((successors.equals(old) ? "downgrade " : "upgrade ") + i, cluster.nodes(), false);
                }
            }

            cluster.node(0)
                    .http()
                    .post("/v3/admin/core/cluster/upgrade/finalize")
                    .ok();
            workload.run("finalization", cluster.nodes(), true);

            cluster.node(1).stop();
            cluster.node(1).restart();
            workload.run("restart", cluster.nodes(), true);

            assertARestoredServerEvictsAlike(cluster.node(0));
        }
    }

    /** People change and delete an entry, and Dubbo is redeployed. */
    private void redeployDubbo(String step, List<TestServer> members, boolean finalized) {
        writer.publish(addresses(members), EDITED);
        comeAndGo(members, List.of(DELETED));
        DEFINITIONS.forEach(definition -> writer.publish(addresses(members), definition));
        DEFINITIONS.forEach(definition -> writer.publish(addresses(members), definition));

        Map<Entry, List<String>> versions = agreedVersions(step, members);
        if (finalized) {
            assertThat(versions.get(EDITED)).as(step).isNotEmpty();
            assertThat(versions.get(DELETED)).as(step).isNotEmpty();
        } else {
            assertThat(versions.get(DELETED)).as(step).isEmpty();
        }
    }

    /** Previews fill the history. Three entries of production are deleted, and more previews come and go. */
    private void deleteByMistake(String step, List<TestServer> members, boolean finalized) {
        comeAndGo(members, nextPreviews(Math.max(0, 70 - previews)));
        List<Entry> mistakes = IntStream.range(0, 3)
                .mapToObj(i -> new Entry("prod", "G", "orders-" + writer.writes() + "-" + i, 1_500))
                .toList();
        comeAndGo(members, mistakes);
        comeAndGo(members, nextPreviews(6));

        Map<Entry, List<String>> versions = agreedVersions(step, members);
        assertThat(mistakes.stream().map(versions::get).noneMatch(List.of()::equals))
                .as("all three can be restored after %s", step)
                .isEqualTo(finalized);
    }

    private void assertARestoredServerEvictsAlike(TestServer member) {
        byte[] backup =
                member.http().get("/v3/admin/core/ops/backup").expect(200).bytes();
        try (TestServer restored = TestServer.fork(SIZE)) {
            restored.http()
                    .body(HttpRequest.BodyPublishers.ofByteArray(backup))
                    .post("/v3/admin/core/ops/restore")
                    .ok();
            List<Entry> later = nextPreviews(40);

            comeAndGo(List.of(member), later);
            comeAndGo(List.of(restored), later);

            agreedVersions("restore", List.of(member, restored));
        }
    }

    private List<Entry> nextPreviews(int count) {
        previews += count;
        return IntStream.range(previews - count, previews)
                .mapToObj(i -> new Entry("preview-" + i, "G", "app", 200))
                .toList();
    }

    private void comeAndGo(List<TestServer> members, List<Entry> entries) {
        for (Entry entry : entries) {
            writer.publish(addresses(members), entry);
            writer.delete(addresses(members), entry);
        }
    }

    /** Returns the ids of each entry's versions, which must be the same on all these servers. */
    private Map<Entry, List<String>> agreedVersions(String step, List<TestServer> servers) {
        List<Map<Entry, List<String>>> all =
                servers.stream().map(this::versions).toList();
        assertThat(all).as(step).containsOnly(all.get(0));
        assertThat(all.get(0).values())
                .as("the history is full after %s", step)
                .anyMatch(List::isEmpty)
                .anyMatch(ids -> !ids.isEmpty());
        System.out.println(step + ": " + all.get(0).values());
        return all.get(0);
    }

    private Map<Entry, List<String>> versions(TestServer member) {
        // The read lets the member catch up.
        member.http()
                .get(ENTRY, "groupName", "G", "dataId", "absent", "consistent", true)
                .expect(404);
        return writer.versions(member.address());
    }

    private static List<String> addresses(List<TestServer> servers) {
        return servers.stream().map(TestServer::address).toList();
    }
}
