package io.registry.server.e2e.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.util.DigestUtils;

/**
 * Opens files that the jars of releases wrote: a data directory, a backup of the same state, and that server's
 * responses. Each release has a directory in {@code src/test/resources/upgrade}. Never regenerate them with a
 * newer server.
 *
 * <p>The namespace and user "snapshot" exist only in the Raft snapshot, because their log segment was compacted. Those
 * named "tail" exist only in the log after it, which also removes one instance of the snapshot. From 0.1-second on, each
 * of the two parts also has configuration entries and a drain without expiry, and the log removes an entry of the
 * snapshot. With 1.0.0-first, each part has versions, descriptions, tags, a rollback and a rewind, and the log fills the
 * history, so that its replay must drop the same versions as that server did. With 1.0.0-second, each part has every kind
 * of record, among them tokens, a directory user, import marks, gray releases, zones and traffic rules; a purge made the
 * snapshot.
 *
 * <p>1.1.0 opened the directory of 1.0.0-second and finalized the upgrade. Before and after a snapshot of its own, it
 * stored entries, an instance, a description alone, a token with its creator, a user with groups, and revoked JWTs.
 * 1.2.0, which has no new kind of record, opened that directory. It stored entries and an instance before and after a
 * snapshot of its own, and 1.3.0 did the same with the result.
 *
 * <p>So did 1.4.0, which also had the webhook "hook". Its snapshot says that the webhook was told of an outage of the
 * service "lost". Its log says that the webhook got every change but the last, which created the entry "not-yet-sent".
 *
 * <p>1.5.0 opened that directory and finalized the upgrade, to level 12. Before and after its snapshot, it filled the
 * history with Dubbo's entries, edits, and the deleted entries of many namespaces. So a replay of its log must evict the
 * same versions, which leaves three of the eight entries that were deleted last, in the namespace "prod".
 *
 * <p>1.6.0 opened that directory, finalized the upgrade to level 13, and restored a backup of its own. Its snapshot has the
 * record of that restore. Before and after the snapshot, it overfilled the history with the deleted entries of 90
 * namespaces. A replay must evict the oldest 43 of them, and keep all eight that were deleted in "prod" near the end.
 * It also saved one ephemeral instance, with gzip.
 *
 * <p>1.7.0, which has no new kind of record, opened that directory. It stored an entry and an instance before and after
 * a snapshot of its own.
 *
 * <p>2.0.0 opened that directory and finalized the upgrade, to level 14. Before and after its snapshot, it filled three
 * namespaces alike: with change sets, a healing undo, rollback and deletion, and a gray release without a base text. It was
 * killed between the two writes of a second undo, rollback and deletion, whose entries are named "half-". The namespaces
 * "-halted" stayed so. It rewound "-rewound" across all of that, and "-between" to a moment between the writes of the
 * finished deletion. The history of "erased.yaml" is purged, so only its tombstone tells that it was deleted. Backups
 * have no tombstones.
 */
@Tag("restarts")
@Tag("slow")
class UpgradeTest {
    private static final String RELEASED_LOGIN = Http.basic("nacos", "password of the release");

    @ParameterizedTest
    @EnumSource
    void aReleasedDataDirectoryOpensWhole(ReleasedVersion release) throws IOException {
        try (TestServer server = ReleasedData.open(release)) {
            assertReleasedState(server, release);
            assertThat(get(server, "/v3/admin/core/ops/flight?kind=gone"))
                    .as("audit log")
                    .contains("127.0.1.4");
            server.http().header("Authorization", RELEASED_LOGIN).post("/v1/ns/service?serviceName=upgraded");
            assertThat(get(server, "/v1/ns/service?serviceName=upgraded")).contains("\"name\":\"upgraded\"");
            assertThat(get(server, "/v3/admin/core/state/summary")).contains("\"featureLevel\":14,");
            if (release.isAtLeast(ReleasedVersion.V2_0_0)) {
                assertDeletedAndNotLost(
                        server, "snapshot-halted", "added", "removed", "deleted", "erased", "gray-only");
                assertDeletedAndNotLost(server, "tail-halted", "added", "removed", "deleted", "gray-only");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aReleasedBackupIsRestoredWhole(ReleasedVersion release) throws IOException {
        assertRestoredWhole(ReleasedData.file(release, "state.backup"), release);
    }

    /** The directory of the last release has every kind of record, and the backup is this server's. */
    @Test
    void aBackupOfEveryKindOfStateIsRestoredWhole() throws IOException {
        ReleasedVersion release = ReleasedVersion.latest();
        byte[] backup;
        try (TestServer server = ReleasedData.open(release)) {
            backup = server.http()
                    .header("Authorization", RELEASED_LOGIN)
                    .get("/v3/admin/core/ops/backup")
                    .expect(200)
                    .bytes();
        }

        assertRestoredWhole(backup, release);
    }

    @Test
    void theRecordOfAReleasedRestoreIsNoObstacleToTheNextRestore() throws IOException {
        ReleasedVersion release = ReleasedVersion.V1_6_0;
        try (TestServer server = ReleasedData.open(release)) {
            server.http()
                    .header("Authorization", RELEASED_LOGIN)
                    .body(HttpRequest.BodyPublishers.ofByteArray(ReleasedData.file(release, "state.backup")))
                    .post("/v3/admin/core/ops/restore?confirmed=true")
                    .ok();

            assertReleasedState(server, release);
        }
    }

    @Test
    void notificationsContinueWhereTheReleaseStopped() throws IOException {
        try (MockReceiver hook = new MockReceiver("hook", "json")) {
            List<String> settings = MockReceiver.options(hook);
            settings.add("--registry.notify.problem-after=3s");
            try (TestServer server = ReleasedData.open(ReleasedVersion.V1_4_0, settings.toArray(String[]::new))) {
                assertThat(hook.await("not-yet-sent").data("afterGap")).isEqualTo("false");
                assertThat(hook.await("problem.ended").data("serviceName")).isEqualTo("lost");
                server.stop();
            }

            assertThat(hook.calls())
                    // The server that made way for the released data may have sent a greeting.
                    .filteredOn(call -> !call.type().equals("target.added"))
                    .map(MockReceiver.Call::type)
                    .containsExactlyInAnyOrder("config.created", "problem.ended");
        }
    }

    private static void assertRestoredWhole(byte[] backup, ReleasedVersion release) throws IOException {
        try (TestServer server = TestServer.start(ReleasedData.NO_EXPIRY)) {
            Response restored = server.http()
                    .body(HttpRequest.BodyPublishers.ofByteArray(backup))
                    .post("/v3/admin/core/ops/restore");

            assertThat(restored.statusCode()).as(restored.body()).isEqualTo(200);
            assertReleasedState(server, release);
        }
    }

    private static void assertReleasedState(TestServer server, ReleasedVersion release) throws IOException {
        assertThat(new String(ReleasedData.file(release, "responses.txt"), StandardCharsets.UTF_8).lines())
                .isNotEmpty()
                .allSatisfy(line -> {
                    String[] pathAndBody = line.split(" ", 2);
                    assertThat(withoutTime(get(server, pathAndBody[0])))
                            .isEqualTo(withoutTime(withNacosRuleType(withEntryCounts(release, pathAndBody[1]))));
                });
        for (String user : List.of("snapshot", "tail")) {
            assertThat(server.http()
                            .body(Http.FORM, "username=" + user + "&password=password+of+" + user)
                            .post("/v1/auth/login")
                            .body())
                    .contains("accessToken");
        }
        if (release.isAtLeast(ReleasedVersion.V1_0_0_SECOND)) {
            assertOnlyKeptTokensWork(server, release);
        }
        if (release.isAtLeast(ReleasedVersion.V1_1_0)) {
            assertThat(get(server, "/v3/admin/core/ops/backup"))
                    .as("subjects of revoked JWTs")
                    .contains("snapshot-leaver", "tail-leaver");
        }
    }

    /** A listener that has the text of the stopped gray release is told of these entries, and not of one that never existed. */
    private static void assertDeletedAndNotLost(TestServer server, String namespace, String... names) {
        String md5 = DigestUtils.md5DigestAsHex("limit: gray\n".getBytes(StandardCharsets.UTF_8));
        String lines = Stream.concat(Stream.of(names), Stream.of("never"))
                .map(name -> String.join("\u0002", name + ".yaml", "DEFAULT_GROUP", md5, namespace) + "\u0001")
                .collect(Collectors.joining());

        String changed = server.http()
                .header("Authorization", RELEASED_LOGIN)
                .form("Listening-Configs", lines)
                .post("/v1/cs/configs/listener")
                .ok();

        assertThat(List.of(changed.strip().split("%01")))
                .map(line -> line.replaceFirst("\\.yaml%02.*", ""))
                .containsExactly(names);
    }

    private static void assertOnlyKeptTokensWork(TestServer server, ReleasedVersion release) throws IOException {
        assertThat(new String(ReleasedData.file(release, "tokens.txt"), StandardCharsets.UTF_8).lines())
                .hasSize(4)
                .allSatisfy(line -> {
                    String[] userNameAndToken = line.split(" ", 3);
                    Response own = server.http().bearer(userNameAndToken[2]).get("/v3/auth/token/list");
                    assertThat(own.statusCode())
                            .as(own.body())
                            .isEqualTo(userNameAndToken[1].equals("kept") ? 200 : 403);
                });
    }

    /** 0.1-second wrongly showed every namespace without configuration entries. */
    private static String withEntryCounts(ReleasedVersion release, String body) {
        return release == ReleasedVersion.V0_1_SECOND
                ? body.replaceAll("(about snapshot[^}]*configCount.:)0", "$12")
                        .replaceAll("(about tail[^}]*configCount.:)0", "$13")
                : body;
    }

    /** Up to 2.0.0, Nacos's form of a rule by labels had a type of our own. */
    private static String withNacosRuleType(String body) {
        return body.replaceAll("labels(?=\\W+version\\W+1\\.0\\.0)", "tagv2");
    }

    private static String withoutTime(String body) {
        return body.strip().replaceAll("\"lastRefTime\":\\d+", "");
    }

    private static String get(TestServer server, String path) {
        return server.http().header("Authorization", RELEASED_LOGIN).get(path).body();
    }
}
