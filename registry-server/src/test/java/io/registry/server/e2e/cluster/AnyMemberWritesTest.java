package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.BackupSource;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one member has just acknowledged reaches the callers of another. Each round changes the member. */
@Tag("replication")
@Tag("slow")
class AnyMemberWritesTest {

    private static final int ROUNDS = 30;
    private static final Duration SOON = Duration.ofSeconds(60);

    private static final String USERS = "/v3/auth/user/list?pageNo=1&pageSize=1";
    private static final int NO_SUCH_ENTRY = 300;

    /** A creation, a change and a deletion. */
    private static final List<String> LIFE_OF_AN_ENTRY = List.of("first", "second", "");

    private static TestCluster cluster;
    private static List<Http> members;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3);
        members = cluster.nodes().stream().map(TestServer::http).toList();
        for (Http member : members) {
            Await.until("the administrator", SOON, () -> member.get(USERS).statusCode() == 200);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Http at(int round) {
        return members.get(round % members.size());
    }

    @Test
    void anInstanceIsRegisteredDisabledEnabledAndRemoved() {
        for (int round = 0; round < ROUNDS; round++) {
            String service = "serviceName=" + Unique.name("orders");
            String instance = "/v1/ns/instance?" + service + "&ip=127.0.0.9&port=9";
            at(round).post(instance + "&ephemeral=false").ok();
            at(round + 1).put(instance + "&ephemeral=false&enabled=false").ok();
            at(round + 2).put(instance + "&ephemeral=false&enabled=true").ok();
            assertThat(at(round + 2)
                            .get("/v3/admin/ns/override/list?" + service)
                            .ok())
                    .doesNotContain("\"enabled\":false");

            at(round).delete(instance).ok();
            at(round + 1).delete("/v1/ns/service?" + service).ok();
        }
    }

    @Test
    void aDeletedServiceIsGoneFromEveryMember() {
        for (int round = 0; round < ROUNDS; round++) {
            String service = "/v1/ns/service?serviceName=" + Unique.name("orders");
            at(round).post(service).ok();
            assertThat(at(round + 1).post(service).body()).contains("already exists");
            at(round + 2).delete(service).ok();

            for (Http member : members) {
                assertThat(member.put(service + "&protectThreshold=0.5").body()).contains("not found");
                assertThat(member.get(service).body()).contains("not found");
            }
        }
    }

    @Test
    void aDrainIsRemovedOnce() {
        String drain = "/v3/admin/ns/drain?ip=127.0.0.8";
        for (int round = 0; round < ROUNDS; round++) {
            at(round).put(drain).ok();

            assertThat(at(round + 1).delete(drain).ok()).contains("\"data\":true");
            assertThat(at(round + 2).delete(drain).ok()).contains("\"data\":false");
        }
    }

    @Test
    void aConsistentReadShowsEveryAcknowledgedWrite() {
        List<String> reads = List.of(
                "/v3/client/cs/config",
                "/v3/admin/cs/config",
                "/v3/console/cs/config",
                "/v3/admin/cs/config/list",
                "/v3/console/cs/config/list");
        for (String read : reads) {
            for (int round = 0; round < ROUNDS; round++) {
                String dataId = Unique.name("read");
                publish(round, dataId, "text");

                assertThat(at(round + 1)
                                .get(read, "groupName", "G", "dataId", dataId, "consistent", true)
                                .body())
                        .as("%s through another member", read)
                        .contains("\"dataId\":\"" + dataId + "\"");
            }
        }
    }

    @Test
    void aBackupHoldsEveryAcknowledgedWrite() {
        for (int round = 0; round < ROUNDS; round++) {
            String text = Unique.name("saved");
            publish(round, "saved", text);

            byte[] backup =
                    at(round + 1).get("/v3/admin/core/ops/backup").expect(200).bytes();

            assertThat(new String(backup, StandardCharsets.ISO_8859_1))
                    .withFailMessage("the backup through another member lacks the text %s", text)
                    .contains(text);
        }
    }

    /** A marker follows each change, so a missing notification shows without a timeout. */
    @Test
    void aListenerIsNotifiedOfTheChangesThroughEveryMember() {
        try (ConfigClient listener = ConfigClient.on(cluster.node(0), "G")) {
            listener.listen("", "heard");
            for (int member = 0; member < members.size(); member++) {
                for (String text : LIFE_OF_AN_ENTRY) {
                    String marker = Unique.name("marker");
                    listener.listen("", marker);

                    change(member, "heard", text);
                    publish(member, marker, "marker");

                    List<String> notified = new ArrayList<>();
                    while (!notified.contains(marker)) {
                        notified.add(listener.awaitChange().text("dataId"));
                    }
                    assertThat(notified)
                            .as("notifications of the change to '%s' through member %d", text, member)
                            .contains("heard");
                    if (text.isEmpty()) {
                        assertThat(listener.query("heard").errorCode()).isEqualTo(NO_SUCH_ENTRY);
                    } else {
                        assertThat(listener.query("heard").text("content")).isEqualTo(text);
                    }
                }
            }
        }
    }

    @Test
    void aLongPollIsAnsweredForTheChangesThroughEveryMember() {
        Http own = members.get(0);
        String md5 = "";
        for (int member = 0; member < members.size(); member++) {
            for (String text : LIFE_OF_AN_ENTRY) {
                CompletableFuture<Response> poll = own.header("Long-Pulling-Timeout", "30000")
                        .form("Listening-Configs", "polled\2G\2" + md5 + "\1")
                        .start("POST", "/v1/cs/configs/listener");
                Await.until(
                        "the poll is held",
                        SOON,
                        () -> own.get("/v1/cs/listener?ip=127.0.0.1").ok().contains("polled+G"));

                change(member, "polled", text);

                assertThat(poll.join().ok())
                        .as("the answer to the change to '%s' through member %d", text, member)
                        .isEqualTo("polled%02G%01\n");
                Response read = own.get("/v1/cs/configs?group=G&dataId=polled");
                if (text.isEmpty()) {
                    read.expect(404);
                } else {
                    assertThat(read.ok()).isEqualTo(text);
                }
                md5 = text.isEmpty() ? "" : ConfigOperator.md5(text);
            }
        }
    }

    /** The wait for a push is shorter than any grace period. */
    @Test
    void anInstanceLeavesEveryMemberWithItsConnection() {
        for (TestServer member : cluster.nodes()) {
            String service = Unique.name("closed");
            try (NamingClient consumer = NamingClient.on(member.port());
                    NamingClient stays = NamingClient.on(cluster.node(0).port())) {
                try (NamingClient leaves = NamingClient.on(cluster.node(0).port())) {
                    leaves.register(service, "127.0.9.1", 80);
                    stays.register(service, "127.0.9.2", 80);
                    consumer.subscribe(service);
                    consumer.awaitNotify(service, "127.0.9.1:80", "127.0.9.2:80");
                }

                consumer.awaitNotify(service, "127.0.9.2:80");
                assertThat(consumer.query(service).addresses()).containsExactly("127.0.9.2:80");
            }
        }
    }

    /** An empty text deletes the entry. */
    private static void change(int round, String dataId, String text) {
        if (text.isEmpty()) {
            at(round).delete("/v1/cs/configs", "group", "G", "dataId", dataId).ok();
        } else {
            publish(round, dataId, text);
        }
    }

    private static void publish(int round, String dataId, String text) {
        at(round)
                .post("/v1/cs/configs", "group", "G", "dataId", dataId, "content", text)
                .ok();
    }

    @Test
    void onlyOneConcurrentNamespaceCreationSucceeds() {
        ExecutorService callers = Executors.newCachedThreadPool();
        try {
            for (int round = 0; round < ROUNDS; round++) {
                String id = "space-" + round;
                List<CompletableFuture<String>> answers = members.stream()
                        .map(member -> CompletableFuture.supplyAsync(
                                () -> member.post(
                                                "/v1/console/namespaces", "customNamespaceId", id, "namespaceName", id)
                                        .ok(),
                                callers))
                        .toList();
                assertThat(answers.stream().map(CompletableFuture::join))
                        .containsExactlyInAnyOrder("true", "false", "false");

                at(round).delete("/v1/console/namespaces", "namespaceId", id).ok();
                at(round + 1)
                        .put("/v1/console/namespaces", "namespace", id, "namespaceShowName", "late")
                        .ok();
                assertThat(at(round + 1).get("/v1/console/namespaces").ok()).doesNotContain(id);
            }
        } finally {
            callers.shutdownNow();
        }
    }

    @Test
    void aUserGetsARoleAndAPermissionAndIsDeleted() {
        for (int round = 0; round < 6; round++) {
            String name = "leaver" + round;
            at(round)
                    .post("/v3/auth/user", "username", name, "password", "not a real password")
                    .ok();
            at(round + 1).post("/v3/auth/role", "role", name, "username", name).ok();
            at(round + 2)
                    .post("/v3/auth/permission", "role", name, "resource", "dev:*:*", "action", "r")
                    .ok();
            at(round).delete("/v3/auth/user", "username", name).ok();

            assertThat(at(round + 1)
                            .post("/v3/auth/role", "role", name, "username", name)
                            .body())
                    .contains("not found");
        }
    }

    @Test
    void aRestoreThroughAnyMemberBringsAllRolesAndPermissions(@TempDir Path directory) throws IOException {
        PersistentStore saved = new PersistentStore();
        for (int i = 0; i < 40; i++) {
            saved.apply(new AccountCommand.PutUser("user" + i, "hash", ""));
            saved.apply(new AccountCommand.BindRole("role" + i, "user" + i));
            saved.apply(new AccountCommand.Grant(new Permission("role" + i, "dev:*:*", "r")));
        }
        Path file = directory.resolve("accounts.backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            BackupFile.write(new BackupSource(1, "c", "n"), saved.state(), BackupFile.stateBytes(saved.state()), out);
        }
        try (TestCluster fresh = TestCluster.start(3)) {
            for (TestServer node : fresh.nodes()) {
                Http http = node.http();
                Await.until("the administrator", SOON, () -> http.get(USERS).statusCode() == 200);

                Response response = node.http()
                        .body(HttpRequest.BodyPublishers.ofFile(file))
                        .post("/v3/admin/core/ops/restore");

                assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
                assertThat(http.get("/v3/auth/permission/list?pageNo=1&pageSize=1")
                                .ok())
                        .contains("\"totalCount\":40");
                for (int i = 0; i < 40; i++) {
                    http.delete("/v3/auth/user", "username", "user" + i).ok();
                }
            }
        }
    }
}
