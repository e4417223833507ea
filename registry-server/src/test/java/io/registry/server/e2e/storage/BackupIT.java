package io.registry.server.e2e.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import io.registry.server.core.persistent.StateCodec;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of real servers, made and restored with the jar's own commands. */
@Tag("storage")
class BackupIT {

    private static final int SERVICES = 50;
    private static final int INSTANCES = 20;
    private static final String CONFIG = "/v3/admin/cs/config";
    private static final String RELEASED = "?groupName=G&dataId=released";
    private static final String RESTORE = "/v3/admin/core/ops/restore";

    @TempDir
    private Path directory;

    @Test
    void aNewServerGetsAllOfIt() throws IOException, InterruptedException {
        Path file = directory.resolve("first.backup");
        Path again = directory.resolve("again.backup");
        try (TestServer old = TestServer.start();
                TestServer fresh = TestServer.fork()) {
            fill(old.http());

            Ended saved = command("backup", "--server=" + old.address(), file.toString());
            assertThat(saved.status).as(saved.output).isZero();
            assertThat(Files.getPosixFilePermissions(file))
                    .containsExactlyInAnyOrder(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
            assertThat(saved.output)
                    .contains("backup: " + Files.size(file) + " of " + Files.size(file) + " bytes")
                    .contains("50 services, 1000 instances, 20 overrides, 2 namespaces, 1 switches, 1 users")
                    .contains("sha-256 " + checksum(file) + ", whole");
            Ended verified = command("verify-backup", file.toString());
            assertThat(verified.status).as(verified.output).isZero();
            assertThat(verified.output).contains("1000 instances").contains(checksum(file));

            Ended restored = command("restore", "--server=" + fresh.address(), file.toString());
            assertThat(restored.status).as(restored.output).isZero();
            assertThat(restored.output)
                    .containsPattern("restore: (\\d+) of \\1 changes")
                    .contains("passwords of the backup apply")
                    .contains("warning: what was revoked", "0 API tokens and 2 gray releases");
            assertSame(old, fresh);
            fresh.kill();
            fresh.restart();
            assertSame(old, fresh);
            assertThat(command("backup", "--server=" + fresh.address(), again.toString()).status)
                    .isZero();
            assertThat(state(again)).isEqualTo(state(file));
            restartFromASnapshot(fresh);
            assertSame(old, fresh);

            // What was there before stays where the name is taken.
            assertThat(command("backup", "--server=" + old.address(), file.toString()).status)
                    .isEqualTo(1);
            refusals(old, fresh, file);
        }
    }

    /** A purge replaces the log by a snapshot. */
    private static void restartFromASnapshot(TestServer server) {
        Http http = server.http();
        String entry = "?groupName=G&dataId=purged";
        http.post(CONFIG + entry + "&content=only-in-the-log").ok();
        http.delete(CONFIG + entry).ok();
        http.delete("/v3/admin/cs/history" + entry).ok();
        Await.until(
                "the log is gone",
                Duration.ofSeconds(30),
                () -> FileSearch.holding("only-in-the-log", server.dataDirectory())
                        .isEmpty());
        server.kill();
        server.restart();
    }

    /** The text takes two bytes in memory and three in the file, which comes to half of the heap. */
    @Test
    @Tag("long")
    void aFullServerRestoresItsOwnBackupAndASmallerOneSaysWhatItNeeds() throws IOException, InterruptedException {
        try (TestServer server = TestServer.forkWithHeap(256, "--registry.limits.persistent-percent=35")) {
            Http http = server.http();
            String content = "&content=" + "%E9%85%8D".repeat(100_000);
            int entries = 0;
            while (http.body(Http.FORM, "group=G&dataId=e" + entries + content)
                            .post("/v1/cs/configs")
                            .statusCode()
                    == 200) {
                entries++;
            }
            byte[] backup = download(server);
            assertThat(backup.length).isGreaterThan(128 << 20);
            server.stop();
            server.deleteData();
            server.restart();

            Response restored = post(server, backup);

            assertThat(restored.statusCode()).as(restored.body()).isEqualTo(200);
            assertThat(http.get("/v3/admin/cs/config/list?pageSize=1").ok()).contains("\"totalCount\":" + entries);
            server.stop();
            try (TestServer smaller = TestServer.forkWithHeap(160)) {
                Response refused = post(smaller, backup);
                assertThat(refused.statusCode()).isEqualTo(413);
                assertThat(refused.body()).contains("bytes in memory", "registry.limits.persistent-percent");
            }
        }
    }

    private void refusals(TestServer old, TestServer fresh, Path file) throws IOException, InterruptedException {
        byte[] whole = Files.readAllBytes(file);
        byte[] damaged = whole.clone();
        damaged[whole.length / 2] ^= 1;
        Path bad = Files.write(directory.resolve("bad.backup"), damaged);
        fresh.http()
                .post("/v1/console/namespaces", "customNamespaceId", "mine", "namespaceName", "mine")
                .ok();

        Ended occupied = command("restore", "--server=" + fresh.address(), file.toString());
        assertThat(occupied.status).isEqualTo(1);
        assertThat(occupied.output)
                .contains("status 409")
                .contains(
                        "persistent state: 50 services, 3 namespaces, 1 switches, 1 configuration entries, 2 gray releases,"
                                + " not all of them from this backup");
        assertThat(command("restore", "--server=" + fresh.address(), bad.toString()).output)
                .contains("restore failed: " + bad + ": damaged (expected: content that fits its checksum)");
        Response call = post(fresh, damaged);
        assertThat(call.statusCode()).isEqualTo(400);
        assertThat(call.body()).contains("backup: damaged (expected: content that fits its checksum)");
        assertThat(post(fresh, "hello".getBytes(StandardCharsets.UTF_8)).body())
                .contains("backup: not a backup (expected: a file that backup has written)");
        assertThat(post(fresh, Arrays.copyOf(whole, whole.length / 2)).body()).contains("it is cut off");
        assertSame(old, fresh);
        assertThat(fresh.dataDirectory().resolve("restore.tmp")).doesNotExist();
        assertThat(command("restore", "--server=127.0.0.1:1", file.toString()).status)
                .isEqualTo(1);
        assertThat(command("backup").status).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aWholeClusterGetsItThroughOneOfItsMembers() throws IOException, InterruptedException {
        Path file = directory.resolve("alone.backup");
        try (TestServer old = TestServer.start();
                TestCluster cluster = TestCluster.start(3)) {
            for (int i = 0; i < 100; i++) {
                register(old.http(), "orders", i);
            }
            assertThat(command("backup", "--server=" + old.address(), file.toString()).status)
                    .isZero();

            Ended restored = command("restore", "--server=" + cluster.node(1).address(), file.toString());

            assertThat(restored.status).as(restored.output).isZero();
            for (TestServer node : cluster.nodes()) {
                Await.until(
                        "all instances on " + node.address(),
                        Duration.ofSeconds(20),
                        () -> node.http()
                                .get("/v1/ns/instance/list", "serviceName", "orders")
                                .ok()
                                .contains("\"ip\":\"10.0.0.99\""));
            }
        }
    }

    /** One writer, two services in turn: of every state there ever was, the second has as many as the first or one less. */
    @Test
    void aBackupAmidWritesIsOfOneMoment() throws IOException, InterruptedException {
        try (TestServer server = TestServer.start()) {
            Http http = server.http();
            AtomicBoolean over = new AtomicBoolean();
            Thread writer = new Thread(() -> {
                for (int i = 0; i < 250 && !over.get(); i++) {
                    register(http, "first", i);
                    register(http, "second", i);
                }
            });
            writer.start();
            int last = 0;
            for (int i = 0; i < 20; i++) {
                String content = new String(download(server), StandardCharsets.ISO_8859_1);
                int first = content.split("of first", -1).length - 1;
                int second = content.split("of second", -1).length - 1;

                assertThat(first - second).isBetween(0, 1);
                assertThat(first).isGreaterThanOrEqualTo(last);
                last = first;
            }
            over.set(true);
            writer.join();
            assertThat(last).isPositive();
        }
    }

    private static void fill(Http http) {
        for (int s = 0; s < SERVICES; s++) {
            for (int i = 0; i < INSTANCES; i++) {
                register(http, "s" + s, i);
            }
        }
        http.post(CONFIG + RELEASED + "&content=plain").ok();
        http.post(CONFIG + RELEASED + "&content=tagged&tag=blue").ok();
        http.put(CONFIG + "/gray" + RELEASED + "&content=gray&grayName=near&addresses=127.0.0.0/8")
                .ok();
        http.post("/v1/console/namespaces", "customNamespaceId", "n1", "namespaceName", "one")
                .ok();
        http.post("/v1/console/namespaces", "customNamespaceId", "n2", "namespaceName", "größer")
                .ok();
        http.put("/v1/ns/operator/switches", "entry", "pushCacheMillis", "value", "12000", "debug", "false")
                .ok();
        http.put("/v1/ns/service", "serviceName", "s1", "protectThreshold", "0.25", "metadata", "{\"a\":\"b\"}")
                .ok();
        http.put(
                        "/v1/ns/cluster",
                        "serviceName",
                        "s2",
                        "clusterName",
                        "DEFAULT",
                        "checkPort",
                        81,
                        "useInstancePort4Check",
                        false,
                        "healthChecker",
                        "{\"type\":\"NONE\"}")
                .ok();
        http.put(
                        "/v1/ns/instance/metadata/batch",
                        "namespaceId",
                        "public",
                        "serviceName",
                        "DEFAULT_GROUP@@s3",
                        "consistencyType",
                        "persist",
                        "metadata",
                        "{\"set\":\"by an operator\"}")
                .ok();
    }

    private static void register(Http http, String service, int number) {
        http.post(
                        "/v1/ns/instance",
                        "serviceName",
                        service,
                        "ip",
                        "10.0.0." + number,
                        "port",
                        8080,
                        "weight",
                        number % 5 + 1,
                        "metadata",
                        "{\"number\":\"" + number + " of " + service + "\"}",
                        "ephemeral",
                        false)
                .ok();
    }

    private static void assertSame(TestServer one, TestServer other) {
        for (int s = 0; s < SERVICES; s++) {
            assertThat(hosts(other, "s" + s)).isEqualTo(hosts(one, "s" + s));
        }
        assertThat(other.http().get("/v1/ns/service", "serviceName", "s1").ok())
                .isEqualTo(one.http().get("/v1/ns/service", "serviceName", "s1").ok());
        for (String path : List.of(CONFIG, CONFIG + "/gray", "/v3/admin/cs/history/list")) {
            assertThat(other.http().get(path + RELEASED).ok())
                    .isEqualTo(one.http().get(path + RELEASED).ok());
        }
        assertThat(other.http().get("/v1/cs/configs" + RELEASED).ok()).isEqualTo("gray");
        assertThat(hosts(other, "s3")).contains("by an operator");
        assertThat(other.http().get("/v1/ns/operator/switches").ok()).contains("\"defaultPushCacheMillis\":12000");
    }

    private static String hosts(TestServer server, String service) {
        String answer = server.http()
                .get("/v1/ns/instance/list", "serviceName", service)
                .ok();
        // The time of the last change is each server's own.
        return answer.replaceAll("\"lastRefTime\":\\d+", "");
    }

    /** Returns the records of a backup, but for the public keys, to which each cluster adds its own. */
    private static List<StoredRecord<?, ?>> state(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            in.skipNBytes(Long.BYTES + Integer.BYTES + Long.BYTES);
            assertThat(in.readUTF()).isEqualTo("registry");
            assertThat(in.readUTF()).isNotEmpty();
            byte[] state = in.readNBytes((int) in.readLong());
            assertThat(state).hasSizeGreaterThan(SERVICES * INSTANCES);
            return StateCodec.read(new ByteArrayInputStream(state))
                    .records()
                    .filter(record -> !(record.value() instanceof VerifyingKey))
                    .toList();
        }
    }

    private static String checksum(Path file) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(whole, 0, whole.length - digest.getDigestLength());
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] download(TestServer server) {
        return server.http().get("/v3/admin/core/ops/backup").expect(200).bytes();
    }

    private static Response post(TestServer server, byte[] body) {
        return server.http()
                .timeout(Duration.ofMinutes(5))
                .body(HttpRequest.BodyPublishers.ofByteArray(body))
                .post(RESTORE);
    }

    private record Ended(int status, String output) {}

    private static Ended command(String... args) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(TestServer.script(512));
        command.addAll(List.of(args));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("REGISTRY_ACCESS_ADMIN_PASSWORD", Administrator.PASSWORD);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }
}
