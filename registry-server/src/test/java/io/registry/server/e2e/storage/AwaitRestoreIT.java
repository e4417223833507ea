package io.registry.server.e2e.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.BackupSource;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.Place;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** When a server awaits a restore, and what it answers before, during and after that. */
@Tag("storage")
class AwaitRestoreIT {

    private static final String AWAIT = "--registry.backup.await-restore=true";
    private static final String RESTORE = "/v3/admin/core/ops/restore";
    private static final String PROBLEMS = "/v3/admin/core/state/problems";
    private static final String ENTRY = "/v1/cs/configs?group=G&dataId=rules";
    private static final Duration SOON = Duration.ofSeconds(60);

    /** Enough for a restore to last until a test has seen its progress. */
    private static final int MANY = 20_000;

    private static final List<String> LISTS = List.of(
            "/v1/ns/instance/list?serviceName=",
            "/v2/ns/instance/list?serviceName=",
            "/v3/client/ns/instance/list?serviceName=");

    private final int dnsPort = Ports.free();

    @Test
    void noProtocolCallsAnythingAbsentUntilTheProvidersHadTimeToReturn() throws IOException {
        byte[] backup;
        try (TestServer lost = TestServer.start()) {
            lost.http().post(ENTRY + "&content=saved").ok();
            lost.http()
                    .post("/v1/ns/service?serviceName=defined&ephemeral=true")
                    .ok();
            backup = lost.http().get("/v3/admin/core/ops/backup").expect(200).bytes();
        }
        try (TestServer server = TestServer.prepared(
                false,
                onLoopback(),
                List.of(AWAIT, "--registry.dns.port=" + dnsPort, "--registry.dns.domain=registry"))) {
            launchAwaiting(server);
            assertNothingIsServed(server);

            upload(server, backup).join().ok();
            server.awaitReady();

            assertThat(server.http().get(ENTRY).ok()).isEqualTo("saved");
            assertThat(server.http().get(PROBLEMS).data()).isEmpty();
            assertAnOlderClientWaitsForAProvider(server);
            assertOnlyInstancesAreListed(server);
            server.stop();
            server.restart();
            server.http().get(LISTS.get(0) + "absent").expect(503);
        }
    }

    private void assertNothingIsServed(TestServer server) {
        Http http = server.http();
        assertThat(server.passesProbe("liveness")).isTrue();
        assertThat(server.isReady()).isFalse();
        assertThat(server.bean(Routes.class).all())
                .filteredOn(route -> route.path().matches(".*/(ns|cs|eureka|prometheus)(/.*)?")
                        && !route.path().endsWith("/switches"))
                .hasSizeGreaterThan(200)
                .filteredOn(route -> !isUnavailable(http, route))
                .extracting(route -> route.method() + " " + route.path())
                .isEmpty();
        http.put("/v1/ns/operator/switches?entry=pushEnabled&value=false&debug=false")
                .expect(503);
        http.post("/v1/console/namespaces?customNamespaceId=n&namespaceName=n").expect(503);
        http.post("/v3/auth/user?username=ann&password=the-password-of-ann").expect(503);
        assertThat(http.get("/v3/admin/core/ops/backup").expect(503).body()).contains("awaits the restore");
        assertThat(http.login("nacos", Administrator.PASSWORD)).isNotEmpty();
        http.anonymous()
                .form("username", "shop", "password", "restored-later")
                .post("/v1/auth/login")
                .expect(503);
        try (SdkConnection connection = SdkConnection.open(server.port())) {
            assertThat(connection.check().errorCode()).isEqualTo(300);
            connection.setup(SdkConnection.SETUP);
            assertThat(new ConfigClient(connection, "G", "").query("rules").type())
                    .isEqualTo("ErrorResponse");
        }
        assertThatThrownBy(() -> resolve("absent", Type.A)).isInstanceOf(IOException.class);
    }

    private static boolean isUnavailable(Http http, Route route) {
        return http.exchange(route.method(), route.path().replaceAll("\\{[^}]+}", "any"))
                        .statusCode()
                == 503;
    }

    private static void assertAnOlderClientWaitsForAProvider(TestServer server) {
        try (NamingClient provider = NamingClient.on(server.port());
                SdkConnection older = SdkConnection.open(server.port())) {
            older.check();
            older.setup(SdkConnection.SETUP.replace("v2.5.1", "v2.4.2"));
            String subscription = provider.body("late", "subscribe", true, "clusters", "");

            assertThat(older.request("SubscribeServiceRequest", subscription).type())
                    .as("the type after which the client asks again")
                    .isEqualTo("ErrorResponse");
            CompletableFuture<Message> again = older.requestAsync("SubscribeServiceRequest", subscription);
            older.healthCheck();
            provider.register("late", "127.0.0.6", 80);

            assertThat(again.join().addresses()).containsExactly("127.0.0.6:80");
        }
    }

    private void assertOnlyInstancesAreListed(TestServer server) throws IOException {
        Http http = server.http();
        try (NamingClient client = NamingClient.on(server.port()).group("DEFAULT_GROUP")) {
            assertThat(client.register("orders", "127.0.0.5", 80).resultCode()).isEqualTo(200);

            assertThat(client.subscribe("orders").addresses()).containsExactly("127.0.0.5:80");
            assertThat(List.of(
                            client.query("absent"),
                            client.subscribe("defined"),
                            client.subscribe("orders", "other-cluster"),
                            client.list(1, 10),
                            client.fuzzyWatch("public>>*>>*", "WATCH", true, List.of())))
                    .allSatisfy(refusal -> assertThat(refusal.text("message")).contains("after a restore"))
                    .extracting(Message::type)
                    .as("after this type, nacos-client would give up its connection")
                    .doesNotContain("ErrorResponse");
            for (String list : LISTS) {
                assertThat(http.get(list + "orders").ok()).contains("127.0.0.5");
                http.get(list + "defined").expect(503);
            }
            for (String path : List.of(
                    "/v1/ns/service/list?pageNo=1&pageSize=9",
                    "/v2/ns/service/list",
                    "/v1/ns/service/names",
                    "/eureka/apps",
                    "/prometheus")) {
                http.get(path).expect(503);
            }
            assertThat(resolve("orders", Type.A)).isEqualTo(Rcode.NOERROR);
            assertThat(resolve("orders", Type.AAAA)).isEqualTo(Rcode.NOERROR);
            assertThatThrownBy(() -> resolve("absent", Type.A)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> resolve("defined", Type.A)).isInstanceOf(IOException.class);
        }
    }

    @Test
    @Tag("long")
    void theWaitOutlastsAnInterruptedRestoreAndARestart() throws IOException {
        byte[] backup = largeBackup();
        try (TestServer server = TestServer.prepared(true, onLoopback(), List.of(AWAIT))) {
            killDuringARestore(server, backup);
            launchAwaiting(server);

            server.http().get(ENTRY).expect(503);
            upload(server, backup).join().ok();
            server.awaitReady();
            server.http().get(ENTRY).expect(404);
        }
    }

    @Test
    void aServerThatHasDataServesAtOnce() {
        try (TestServer before = TestServer.start()) {
            before.http().post(ENTRY + "&content=kept").ok();
            before.stop();
            try (TestServer server = before.with(AWAIT)) {
                server.restart();

                assertThat(server.http().get(ENTRY).ok()).isEqualTo("kept");
                server.http().post(ENTRY + "&content=changed").ok();
                server.http().get(LISTS.get(0) + "absent").ok();
            }
        }
    }

    @Test
    @Tag("long")
    void aStartWithoutTheSettingEndsTheWaitForGood() throws IOException {
        try (TestServer waiting = TestServer.prepared(true, onLoopback(), List.of(AWAIT))) {
            killDuringARestore(waiting, largeBackup());
            try (TestServer without = waiting.with()) {
                without.restart();
                without.http().post(ENTRY + "&content=mine").ok();
                without.stop();
            }

            waiting.restart();

            assertThat(waiting.http().get(ENTRY).ok()).isEqualTo("mine");
        }
    }

    @Test
    void aServerWaitsBesideBackupsThatProveALossUntilTheyAreMovedAway(@TempDir Path files) throws IOException {
        Path backups = files.resolve("backups");
        try (TestServer server = TestServer.start(scheduled(backups))) {
            Await.until("an empty backup", SOON, () -> !backups(backups, "").isEmpty());
            server.stop();
            server.deleteData();
            server.restart();
            server.http().post(ENTRY + "&content=saved").ok();
            Await.until(
                    "a backup with the entry",
                    SOON,
                    () -> !backups(backups, "saved").isEmpty());
            server.stop();
            Path newest = Collections.max(backups(backups, "saved"));
            Files.writeString(backups.resolve("registry-99990101T000000Z-00000000.backup"), "cut off");
            server.deleteData();

            launchAwaiting(server);

            server.http().get(ENTRY).expect(503);
            assertThat(server.http().get(PROBLEMS).ok())
                    .contains(newest.getFileName().toString(), "To begin anew");
            server.stop();
            Files.move(backups, files.resolve("moved"));
            server.restart();
            server.http().get(ENTRY).expect(404);
        }
    }

    @Test
    void backupsProveNoLossOfWhatWasDeletedOrOfAnotherCluster(@TempDir Path backups) {
        String instance = "/v1/ns/instance?serviceName=db&ip=127.0.0.7&port=80&ephemeral=false";
        try (TestServer server = TestServer.start(scheduled(backups))) {
            server.http().post(instance).ok();
            Await.until(
                    "a backup with the instance",
                    SOON,
                    () -> !backups(backups, "127.0.0.7").isEmpty());
            server.http().delete(instance).ok();
            server.http().delete("/v1/ns/service?serviceName=db");
            server.stop();

            server.restart();

            server.http().get(LISTS.get(0) + "db").ok();
        }
        try (TestServer staging =
                TestServer.start("--registry.backup.directory=" + backups, "--registry.cluster.name=staging")) {
            staging.http().get(ENTRY).expect(404);
        }
    }

    @Test
    @Tag("long")
    void theBackupsOfOneMemberMakeAllWaitButNotOneThatRejoins(@TempDir Path backups) throws IOException {
        try (TestCluster cluster = TestCluster.start(3)) {
            cluster.node(0).http().post(ENTRY + "&content=saved").ok();
            cluster.node(0).stop();
            cluster.replace(cluster.node(0), cluster.changed(cluster.node(0), scheduled(backups)));
            TestServer saving = cluster.node(0);
            saving.restart();
            Await.until(
                    "a backup with the entry",
                    SOON,
                    () -> !backups(backups, "saved").isEmpty());
            saving.stop();
            saving.deleteData();
            saving.restart();
            assertThat(saving.http().get(ENTRY).ok()).isEqualTo("saved");

            cluster.nodes().forEach(TestServer::stop);
            cluster.nodes().forEach(TestServer::deleteData);
            cluster.nodes().forEach(TestServer::launch);

            cluster.nodes().forEach(AwaitRestoreIT::awaitWaiting);
            upload(cluster.node(1), Files.readAllBytes(Collections.max(backups(backups, "saved"))))
                    .join()
                    .ok();
            for (TestServer member : cluster.nodes()) {
                member.awaitReady();
                assertThat(member.http().get(ENTRY).ok()).isEqualTo("saved");
            }
        }
    }

    private static String[] scheduled(Path backups) {
        return new String[] {
            "--registry.backup.directory=" + backups, "--registry.backup.interval=1s", "--registry.backup.keep=1000"
        };
    }

    /** Returns the finished backups that contain a text. */
    private static List<Path> backups(Path directory, String text) {
        return FileSearch.holding(text, directory).stream()
                .filter(file -> file.toString().endsWith(".backup"))
                .toList();
    }

    private static byte[] largeBackup() throws IOException {
        PersistentStore saved = new PersistentStore();
        for (int i = 0; i < MANY; i++) {
            saved.apply(new AdminCommand.PutNamespace(new Namespace("n" + i, "n" + i, "")));
        }
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        BackupFile.write(
                new BackupSource(1, "registry", "lost"), saved.state(), BackupFile.stateBytes(saved.state()), backup);
        return backup.toByteArray();
    }

    private static void killDuringARestore(TestServer server, byte[] backup) {
        launchAwaiting(server);
        var unused = upload(server, backup);
        Await.until(
                "the restore has begun",
                SOON,
                Duration.ofMillis(10),
                () -> server.http().get(RESTORE).data().required("done").asInt() > 0);
        server.kill();
    }

    private static Place onLoopback() {
        return Place.onLoopback(Ports.free());
    }

    private static void launchAwaiting(TestServer server) {
        server.launch();
        awaitWaiting(server);
    }

    private static void awaitWaiting(TestServer server) {
        Await.until(
                "the server says what it awaits",
                SOON,
                () -> server.http().succeeds(PROBLEMS)
                        && server.http().get(PROBLEMS).ok().contains("awaits the restore of a backup"));
    }

    private static CompletableFuture<Http.Response> upload(TestServer server, byte[] backup) {
        return server.http()
                .timeout(Duration.ofMinutes(5))
                .body("application/octet-stream", backup)
                .start("POST", RESTORE);
    }

    /** Asks over TCP, where a server that withholds its answer closes the connection. */
    private int resolve(String service, int type) throws IOException {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), dnsPort));
        resolver.setTCP(true);
        Record question = Record.newRecord(Name.fromString(service + ".registry."), type, DClass.IN);
        return resolver.send(org.xbill.DNS.Message.newQuery(question)).getRcode();
    }
}
