package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client has the text of an entry that the server lacks. While the server recovers, that marks the entry as lost. */
@Tag("configuration")
@Tag("node")
class LostEntriesTest {

    private static final String MD5 = ConfigOperator.md5("limit=5");
    private static final String CONFIGS = "/v1/cs/configs";
    private static final int ABSENT = 300;

    private final String group = Unique.name("G");

    /** Not the shared server, whose recovery ends while the tests run. */
    private static TestServer shared;

    @BeforeAll
    static void start() {
        shared = TestServer.start();
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @Test
    void aListenerKeepsItsTextUntilTheEntryIsPublished() {
        try (ConfigClient holder = ConfigClient.on(shared, group);
                ConfigClient newcomer = ConfigClient.on(shared, group)) {
            assertThat(stale(holder, "lost")).isEmpty();
            assertThat(holder.query("lost").errorCode()).isEqualTo(500);
            assertThat(holder.query("lost").text("message")).contains(group, "a restore, an import");
            assertThat(newcomer.query("lost").text("message")).contains("registry config lost --accept");
            assertThat(newcomer.query("other").errorCode()).isEqualTo(ABSENT);

            newcomer.publish("lost", "limit=6");

            assertThat(holder.awaitChange().text("dataId")).isEqualTo("lost");
            assertThat(holder.query("lost").text("content")).isEqualTo("limit=6");
        }
    }

    @Test
    void theCommandDeletesALostEntryAndNoOther() {
        Shell operator = new Shell(Map.of(ServerOptions.SERVER, shared.address()));
        try (ConfigClient holder = ConfigClient.on(shared, group)) {
            assertThat(stale(holder, "lost", "other")).isEmpty();
            operator.run("config delete", group + "/mistyped").is(1);

            assertThat(operator.ok("config delete", group + "/lost")).contains("deleted");

            assertThat(holder.awaitChange().text("dataId")).isEqualTo("lost");
            assertThat(stale(holder, "lost", "other")).containsExactly("lost");
            assertThat(holder.query("lost").errorCode()).isEqualTo(ABSENT);
            operator.ok("config delete", group + "/other");
        }
    }

    @Test
    void theEndOfAGrayReleaseTakesNoLastCopy() {
        Shell operator = new Shell(Map.of(ServerOptions.SERVER, shared.address()));
        try (ConfigClient holder = ConfigClient.on(shared, group)) {
            assertThat(stale(holder, "lost")).isEmpty();

            operator.ok("config gray start", group + "/lost", "canary", "--addresses=127.0.0.9", "--text=limit=5");
            assertThat(operator.run("config gray stop", group + "/lost", "canary")
                            .is(0)
                            .err())
                    .contains("is lost", "config lost");

            assertThat(stale(holder, "lost")).isEmpty();
            assertThat(holder.query("lost").errorCode()).isEqualTo(500);
        }
    }

    /** When one entry arrives, as in an import, Spring reads all of its entries again before it polls again. */
    @Test
    void aPollingClientKeepsItsTextBetweenTwoPolls() {
        Http shop = shared.http().header("Client-AppName", "shop");
        shared.http()
                .post(CONFIGS, "group", group, "dataId", "imported", "content", "new")
                .ok();

        assertThat(poll(shop, "imported", "lost").join().ok())
                .contains("imported")
                .doesNotContain("lost");

        assertThat(shop.get(CONFIGS, "group", group, "dataId", "lost")
                        .expect(409)
                        .body())
                .contains("a restore, an import");
        shop.get("/v2/cs/config", "group", group, "dataId", "lost").expect(409);
        shared.http().get(CONFIGS, "group", group, "dataId", "lost").expect(409);

        CompletableFuture<Http.Response> waiting = poll(shop, "lost");
        Await.until(
                "the poll waits",
                Duration.ofSeconds(10),
                () -> shared.http()
                                .get("/v3/admin/cs/config/listeners", "groupName", group, "dataId", "lost")
                                .data()
                                .at("/listeners/totalCount")
                                .asInt()
                        == 1);
        shared.http().delete(CONFIGS, "group", group, "dataId", "lost").ok();

        assertThat(waiting.join().ok()).contains("lost");
        shop.get(CONFIGS, "group", group, "dataId", "lost").expect(404);
    }

    /** Behind a load balancer, the read goes to any member. */
    @Test
    @Tag("slow")
    void everyMemberKnowsWhatAPollingClientHas() {
        try (TestCluster cluster = TestCluster.start(3)) {
            Http first = cluster.node(0).http().header("Long-Pulling-Timeout-No-Hangup", "true");

            Await.until("all members refuse the read", Duration.ofSeconds(30), () -> {
                poll(first, "lost").join().ok();
                return cluster.nodes().stream()
                        .allMatch(member -> member.http()
                                        .get(CONFIGS, "group", group, "dataId", "lost")
                                        .statusCode()
                                == 409);
            });
        }
    }

    @Test
    void aFuzzyWatchKeepsALostEntryUntilItIsDeleted() {
        try (ConfigClient watcher = ConfigClient.on(shared, group)) {
            watcher.publish("deleted", "text");
            watcher.ask("ConfigRemoveRequest", "deleted");
            List<String> known = List.of("a-lost+" + group + "+public", "deleted+" + group + "+public");

            watcher.ask(
                    "ConfigFuzzyWatchRequest",
                    "",
                    "groupKeyPattern",
                    "public>>" + group + ">>*",
                    "watchType",
                    "WATCH",
                    "receivedGroupKeys",
                    known);

            assertThat(nextGone(watcher)).isEqualTo(known.get(1));
            watcher.ask("ConfigRemoveRequest", "a-lost");
            assertThat(nextGone(watcher)).isEqualTo(known.get(0));
        }
    }

    @Test
    void theEndOfAnEntrysOnlyGrayReleaseIsADeletion() {
        Http http = shared.http();
        http.header("betaIps", "127.0.0.9")
                .post(CONFIGS, "group", group, "dataId", "beta", "content", "limit=5")
                .ok();
        try (ConfigClient holder = ConfigClient.on(shared, group)) {
            assertThat(stale(holder, "beta")).as("it has left the release").containsExactly("beta");

            http.delete(CONFIGS, "group", group, "dataId", "beta", "beta", true).ok();

            assertThat(stale(holder, "beta")).containsExactly("beta");
        }
    }

    @Test
    @Tag("slow")
    void theProblemOutlastsListenersAndRestartsUntilOneCommandAcceptsTheLoss() {
        try (TestServer server = TestServer.start()) {
            Shell operator = new Shell(Map.of(ServerOptions.SERVER, server.address()));
            try (ConfigClient holder = ConfigClient.on(server, group)) {
                holder.listen(MD5, "connected", "published");
                holder.listen("", "never-there");
                poll(server.http().header("Long-Pulling-Timeout-No-Hangup", "true"), "polled")
                        .join()
                        .ok();
                Await.until(
                        "all are named",
                        Duration.ofSeconds(30),
                        () -> lost(server).size() == 3);
            }
            operator.ok("config put", group + "/published", "--text", "limit=6");
            server.stop();
            server.restart();

            Await.until(
                    "two are named", Duration.ofSeconds(30), () -> lost(server).size() == 2);
            assertThat(operator.run("status").is(1).out())
                    .contains("connected", "polled", "Restore a backup", "config delete")
                    .contains(group + " of the namespace public")
                    .doesNotContain("never-there");
            assertThat(operator.run("config lost").is(1).out()).contains("connected", "polled", "nothing");
            try (ConfigClient holder = ConfigClient.on(server, group)) {
                assertThat(stale(holder, "connected")).isEmpty();

                assertThat(operator.ok("config lost", "--accept")).contains("2 entries");

                assertThat(holder.awaitChange().text("dataId")).isEqualTo("connected");
                assertThat(holder.query("connected").errorCode()).isEqualTo(ABSENT);
                assertThat(stale(holder, "connected", "late")).containsExactly("connected", "late");
            }
            operator.ok("config lost");
            Await.until(
                    "none is left", Duration.ofSeconds(30), () -> lost(server).isEmpty());
        }
    }

    @Test
    @Tag("slow")
    void aMissedDeletionArrivesWithoutAHistoryAndAfterAPurgeAndARestart() {
        try (TestServer server = TestServer.start("--registry.config.history.versions=0")) {
            for (String dataId : List.of("deleted", "purged")) {
                server.http()
                        .post(CONFIGS, "group", group, "dataId", dataId, "content", "limit=5")
                        .ok();
                server.http().delete(CONFIGS, "group", group, "dataId", dataId).ok();
            }
            // A purge also replaces the log with a snapshot.
            server.http()
                    .delete("/v3/admin/cs/history", "groupName", group, "dataId", "purged")
                    .ok();
            server.stop();
            server.restart();

            try (ConfigClient holder = ConfigClient.on(server, group)) {
                assertThat(stale(holder, "deleted", "purged", "lost")).containsExactly("deleted", "purged");
            }
        }
    }

    @Test
    @Tag("slow")
    void aRestoreTakesNoLaterEditBackAndBringsNoDeletedEntry() {
        byte[] backup;
        try (TestServer before = TestServer.start();
                ConfigClient writer = ConfigClient.on(before, group)) {
            writer.publish("deleted", "limit=5");
            writer.ask("ConfigRemoveRequest", "deleted");
            writer.publish("edited", "limit=4");
            writer.publish("same", "limit=5");
            backup = before.http().get("/v3/admin/core/ops/backup").expect(200).bytes();
        }
        try (TestServer server = TestServer.start();
                ConfigClient holder = ConfigClient.on(server, group)) {
            Shell operator = new Shell(Map.of(ServerOptions.SERVER, server.address()));
            assertThat(stale(holder, "same")).isEmpty();
            server.http()
                    .body("application/octet-stream", backup)
                    .post("/v3/admin/core/ops/restore")
                    .ok();

            assertThat(stale(holder, "deleted", "edited", "later", "same")).containsExactly("deleted");
            assertThat(holder.query("edited").text("content")).isEqualTo("limit=4");
            assertThat(operator.run("config lost").is(1).out())
                    .containsPattern("edited +the backup's content")
                    .containsPattern("later +nothing")
                    .doesNotContain("same");

            operator.ok("config put", group + "/edited", "--text=limit=4");

            assertThat(stale(holder, "edited", "later")).containsExactly("edited");
        }
    }

    @Test
    @Tag("slow")
    void aClusterBelowTheBaselineTellsDeletedEntriesFromLostOnesAtOnce() throws IOException {
        try (TestServer server = ReleasedData.open(ReleasedVersion.V1_7_0);
                ConfigClient holder = ConfigClient.on(server, group)) {
            holder.publish("after", "limit=5");
            holder.ask("ConfigRemoveRequest", "after");
            assertThat(stale(holder, "after", "lost")).containsExactly("after");
        }
    }

    /** Listens with a text of each entry, and returns those that the server tells the client to read. */
    @Test
    @Tag("slow")
    void aPutOrAnImportOfTheBackupsContentReachesTheListeners() {
        byte[] backup;
        try (TestServer before = TestServer.start();
                ConfigClient writer = ConfigClient.on(before, group)) {
            List.of("put", "imported").forEach(name -> writer.publish(name, "limit=4"));
            backup = before.http().get("/v3/admin/core/ops/backup").expect(200).bytes();
        }
        try (TestServer server = TestServer.start();
                ConfigClient holder = ConfigClient.on(server, group)) {
            Http http = server.http();
            http.body("application/octet-stream", backup)
                    .post("/v3/admin/core/ops/restore")
                    .ok();
            assertThat(stale(holder, "put", "imported")).isEmpty();
            Shell operator = new Shell(Map.of(ServerOptions.SERVER, server.address()));
            byte[] archive = http.get(CONFIGS, "exportV2", true, "group", group, "dataId", "imported")
                    .expect(200)
                    .bytes();

            operator.ok("config put", group + "/put", "--text=limit=4");
            http.body("application/zip", archive)
                    .post("/v3/admin/cs/config/import?policy=OVERWRITE")
                    .ok();

            assertThat(stale(holder, "put", "imported")).containsExactlyInAnyOrder("put", "imported");
        }
    }

    private static List<String> stale(ConfigClient client, String... dataIds) {
        return client.listen(MD5, dataIds).body().required("changedConfigs").findValuesAsString("dataId");
    }

    private CompletableFuture<Http.Response> poll(Http client, String... dataIds) {
        StringBuilder lines = new StringBuilder();
        for (String dataId : dataIds) {
            lines.append(String.join("\u0002", dataId, group, MD5)).append('\u0001');
        }
        return client.header("Long-Pulling-Timeout", "30000")
                .form("Listening-Configs", lines)
                .start("POST", CONFIGS + "/listener");
    }

    private static String nextGone(ConfigClient watcher) {
        return watcher.connection()
                .awaitPush("ConfigFuzzyWatchChangeNotifyRequest")
                .text("groupKey");
    }

    private static List<String> lost(TestServer server) {
        return server.http()
                .get("/v3/admin/core/state/problems")
                .data()
                .valueStream()
                .filter(problem -> problem.required("kind").asString().equals("config-lost"))
                .map(problem -> problem.required("subject").asString())
                .toList();
    }
}
