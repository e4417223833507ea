package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.StallingDisk;
import io.registry.server.testkit.SteadyWriter;
import io.registry.server.testkit.SteadyWriter.Outcome;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.server.testkit.network.LoopbackNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What servers acknowledge, and who leads, while disks complete no sync. */
@NullMarked
@Tag("raft")
class StalledDiskIT {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String LOG_FAILED = "the Raft log cannot be written";
    private static final String HANDED_OVER = "leadership transferred, because the disk of this member has stalled";
    private static final String LEADER_CHANGES = "registry_leader_changes_total";
    private static final String UNSYNCED = "/v1/cs/configs?group=g&dataId=unsynced";

    @Test
    void aServerAcknowledgesNoWriteBeforeItIsSynced() {
        try (TestServer server = StallingDisk.under(TestServer.prepare(Ports.free(), 256, ""))) {
            server.restart();
            awaitWrite(server);
            StallingDisk.stall(server);

            CompletableFuture<Http.Response> write = startWrite(server);

            Await.until("a sync is held", PATIENCE, () -> StallingDisk.holdsASync(server));
            awaitProblemWithDisk(server, server);
            assertThat(write).isNotDone();
            StallingDisk.resume(server);
            assertThat(write).succeedsWithin(PATIENCE).matches(response -> response.statusCode() == 200);
            assertThat(Metrics.of(server).value("registry_raft_sync_seconds_sum"))
                    .as("the problem appears only after a sync has been held for seconds")
                    .isGreaterThan(1);
        }
    }

    @Test
    void aClusterAcknowledgesNoWriteBeforeAMajorityHasSyncedIt() {
        try (TestCluster cluster = cluster()) {
            TestServer leader = cluster.leader();
            List<TestServer> followers = others(cluster, leader);
            try (SteadyWriter writer = SteadyWriter.through(leader)) {
                StallingDisk.stall(followers.get(0));
                awaitWrite(leader);
                int logged = leader.log().length();

                StallingDisk.stall(followers.get(1));

                assertThat(write(leader).statusCode()).isEqualTo(500);
                Await.until("a sync is held", PATIENCE, () -> StallingDisk.holdsASync(followers.get(1)));
                writer.await(Outcome.REFUSED);
                awaitFailedWrite(leader, "no-leader");
                StallingDisk.resume(followers.get(0));
                writer.checkOn(List.of(leader, followers.get(0)));
                assertThat(leader.log().substring(logged))
                        .as("an election would have failed further writes")
                        .doesNotContain("Raft leader elected");
            }
        }
    }

    /** The leader repeats the entry, which the follower has in its memory, and in its file when it reopens the log. */
    @Test
    @Tag("long")
    void aFollowerWhoseSyncFailsDoesNotCountForTheMajority() {
        try (TestCluster cluster = cluster()) {
            TestServer leader = cluster.leader();
            List<TestServer> followers = others(cluster, leader);
            followers.get(1).kill();
            awaitWrite(leader);

            StallingDisk.fail(followers.get(0));

            Http http = leader.http().anonymous();
            http.post(UNSYNCED, "content", "text").expect(500);
            Await.until(
                    "the log says why", PATIENCE, () -> followers.get(0).log().contains(LOG_FAILED));
            assertThat(write(leader).statusCode()).isEqualTo(500);
            Await.until(
                    "the follower does not reopen a log that it cannot sync",
                    PATIENCE,
                    () -> followers.get(0).log().contains("cannot reopen the Raft log"));
            assertThat(followers.get(0).log()).doesNotContain("Raft log reopened");
            // Some seconds after it has lost its majority, a member no longer says that an entry is missing.
            assertThat(http.get(UNSYNCED).body()).containsAnyOf("config data not exist", "has not caught up");
            StallingDisk.resume(followers.get(0));
            awaitWrite(leader);
        }
    }

    @Test
    @Tag("long")
    void aLeaderWhoseDiskStallsGivesUpTheLead() {
        try (TestCluster cluster = cluster()) {
            TestServer leader = cluster.leader();
            List<TestServer> followers = others(cluster, leader);
            double changes = Metrics.of(followers.get(0)).value(LEADER_CHANGES);

            StallingDisk.stall(leader);

            assertThat(write(leader).expect(500).body())
                    .contains("the disk of member " + leader.address() + " is too slow", "may still be committed");
            awaitFailedWrite(leader, "slow-disk");
            followers.forEach(StalledDiskIT::awaitWrite);
            assertThat(Metrics.of(followers.get(0)).value(LEADER_CHANGES)).isGreaterThan(changes);
            Await.until("the log says why", PATIENCE, () -> leader.log().contains(HANDED_OVER));
            awaitProblemWithDisk(followers.get(0), leader);

            StallingDisk.resume(leader);

            awaitWrite(leader);
            Await.until("the problem ends", PATIENCE, () -> !problems(leader).contains("The disk of"));
        }
    }

    @Test
    @Tag("long")
    void aLeaderKeepsTheLeadIfTheOthersCannotGoOnWithoutIt() {
        try (TestCluster cluster = cluster()) {
            TestServer leader = cluster.leader();
            List<TestServer> followers = others(cluster, leader);
            followers.get(1).kill();

            StallingDisk.stall(leader);

            write(leader).expect(500);
            awaitProblemWithDisk(leader, leader);
            assertThat(write(followers.get(0)).expect(500).body())
                    .contains("the disk of member " + leader.address() + " is too slow");
            StallingDisk.resume(leader);
            awaitWrite(followers.get(0));
            assertThat(leader.log()).doesNotContain(HANDED_OVER);
        }
    }

    @Test
    @Tag("long")
    void theLeadIsNotHandedRoundWhileAllDisksStall() {
        try (TestCluster cluster = cluster()) {
            TestServer leader = cluster.leader();

            cluster.nodes().forEach(StallingDisk::stall);

            write(leader).expect(500);
            cluster.nodes().forEach(member -> awaitProblemWithDisk(member, member));
            others(cluster, leader).forEach(StallingDisk::resume);
            StallingDisk.resume(leader);
            cluster.nodes().forEach(StalledDiskIT::awaitWrite);
            assertThat(cluster.nodes()).noneMatch(member -> member.log().contains(HANDED_OVER));
        }
    }

    private static TestCluster cluster() {
        TestCluster cluster = TestCluster.forkOn(LoopbackNetwork.onOneHost(Ports::free), 3, StallingDisk::under);
        try {
            cluster.nodes().forEach(StalledDiskIT::awaitWrite);
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private static List<TestServer> others(TestCluster cluster, TestServer member) {
        return cluster.nodes().stream().filter(each -> !each.equals(member)).toList();
    }

    private static CompletableFuture<Http.Response> startWrite(TestServer server) {
        return server.http()
                .anonymous()
                .timeout(PATIENCE)
                .start("POST", "/v1/cs/configs", "dataId", Unique.name("entry"), "group", "g", "content", "text");
    }

    private static Http.Response write(TestServer server) {
        return startWrite(server).join();
    }

    private static void awaitWrite(TestServer server) {
        Await.until(
                "a write through " + server.address(),
                PATIENCE,
                () -> write(server).statusCode() == 200);
    }

    private static void awaitFailedWrite(TestServer server, String cause) {
        String series = "registry_persistent_write_failures_total{cause=\"" + cause + "\"}";
        Await.until(series + " rises", PATIENCE, () -> Metrics.of(server).value(series) > 0);
    }

    private static void awaitProblemWithDisk(TestServer asked, TestServer stalled) {
        String problem = "The disk of " + stalled.address() + " does not answer.";
        Await.until(problem, PATIENCE, () -> problems(asked).contains(problem));
    }

    private static String problems(TestServer asked) {
        return asked.http().get("/v3/admin/core/state/problems").body();
    }
}
