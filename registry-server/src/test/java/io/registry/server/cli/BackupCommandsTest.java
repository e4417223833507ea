package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code backup} and {@code restore} ask and tell the operator. */
@Tag("storage")
@Tag("slow")
class BackupCommandsTest {

    private static final String LOGIN = "--registry.access.mode=required";
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void aClusterInUseSaysWhatWouldReturnAndAsks() {
        Path file = directory.resolve("nightly.backup");
        try (TestCluster cluster = TestCluster.start(3)) {
            Shell first = shell(cluster.node(0));
            first.ok("config put G/kept --text a");
            first.ok("config put G/deleted --text b");
            first.ok("drain 127.0.0.5");
            String token = first.ok("token create pipeline").strip();
            first.ok("backup", file);
            first.ok("config delete G/deleted");
            first.ok("undrain 127.0.0.5");
            first.ok("token revoke pipeline");
            cluster.node(0)
                    .http()
                    .put("/v3/auth/user", "username", "nacos", "newPassword", "another-password")
                    .ok();
            Shell other = shell(cluster.node(1)).with(ServerOptions.PASSWORD, "another-password");
            Http revoked = cluster.node(1).http().bearer(token);
            Await.until(
                    "the new password applies",
                    SOON,
                    () -> other.run("token list").code() == 0);

            assertThat(other.run("restore", file).is(1).out())
                    .contains(
                            "The cluster is in use, and the restore would:",
                            "  bring back the former password of nacos",
                            "  bring back token pipeline of nacos",
                            "  bring back entry public@@G@@deleted",
                            "  bring back drain ",
                            "  erase 1 of the versions in the history",
                            "(expected: --yes); nothing was changed")
                    .doesNotContain("G@@kept");
            assertThat(other.atTerminal("n\n", "restore", file).is(1).out()).contains("not confirmed");
            revoked.get("/v3/auth/token/list").expect(403);

            assertThat(other.atTerminal("y\n", "restore", file).is(0).out()).contains("restored: " + file);
            revoked.get("/v3/auth/token/list").ok();

            shell(cluster.node(1)).ok("config delete G/deleted");
            assertThat(shell(cluster.node(1)).ok("restore --yes", file)).contains("bring back entry", "restored: ");
            assertThat(shell(cluster.node(1)).ok("config get G/deleted")).isEqualTo("b");
        }
    }

    @Test
    void aRefusalNamesTheRecordsInTheWayAlsoIfItIsConfirmed() {
        Path file = directory.resolve("old.backup");
        try (TestServer server = TestServer.start()) {
            Shell shell = shell(server);
            shell.ok("config put G/changed --text a");
            shell.ok("backup", file);
            shell.ok("config put G/changed --text b");
            for (int i = 0; i < 6; i++) {
                shell.ok("config put G/" + "long-name".repeat(10) + i + " --text c");
            }

            assertThat(shell.run("restore --yes", file).is(1).out())
                    .contains("status 409", "In the way: entry public@@G@@changed, entry ", "long-name3 and 2 more");
            assertThat(shell.ok("config get G/changed")).isEqualTo("b");
        }
    }

    @Test
    void aBackupGoesThroughPipes() throws ExecutionException, InterruptedException {
        try (TestServer old = TestServer.start();
                TestServer fresh = TestServer.start()) {
            shell(old).ok("config put G/a --text größer");
            ByteArrayOutputStream pipe = new ByteArrayOutputStream();

            assertThat(shell(old).begin(pipe, "backup -").get().is(0).err())
                    .contains("1 configuration entries", ", whole");
            byte[] backup = pipe.toByteArray();
            assertThat(shell(old).piped(backup, "verify-backup -").is(0).out()).contains(", whole");
            assertThat(shell(fresh)
                            .piped(Arrays.copyOf(backup, backup.length - 1), "restore -")
                            .is(1)
                            .out())
                    .contains("it is cut off");
            shell(fresh).piped(backup, "restore -").is(0);

            assertThat(shell(fresh).ok("config get G/a")).isEqualTo("größer");
            assertThat(Path.of("-")).doesNotExist();
            Shell.Ended denied = shell(old)
                    .with(ServerOptions.PASSWORD, "wrong")
                    .run("backup -")
                    .is(1);
            assertThat(denied.out()).isEmpty();
            assertThat(denied.err()).contains("backup failed");
            assertThat(shell(old).atTerminal("", "backup -").is(1).err()).contains("standard output is a terminal");
            assertThat(shell(old).atTerminal("", "restore -").is(1).out()).contains("standard input is a terminal");
            assertThat(shell(old).run("verify-backup -").is(1).out()).contains("-: not a backup");
        }
    }

    @Test
    void loginsSurviveARestoreUntilTheyAreEnded() {
        Path file = directory.resolve("lost.backup");
        try (TestServer lost = TestServer.start(LOGIN);
                TestServer fresh = TestServer.start(LOGIN)) {
            shell(lost).ok("backup", file);
            Http application = fresh.http().bearer(lost.http().login("nacos", Administrator.PASSWORD));

            assertThat(shell(fresh).ok("restore", file)).contains("the backup is empty");
            fresh.stop();
            fresh.restart();

            application.get("/v1/ns/instance/list", "serviceName", "orders").expect(200);
            assertThat(fresh.http().get("/v3/auth/key").data()).hasSize(2);

            fresh.http().post("/v3/auth/key?keep=false").ok();
            application.get("/v1/ns/instance/list", "serviceName", "orders").expect(403);
            Await.until("status warns", SOON, () -> shell(fresh).run("status").code() == 1);
            assertThat(shell(fresh).run("status").out())
                    .contains("WARNING", "a login that this cluster has not signed", "restart the application");
        }
    }

    @Test
    void anEmptyBackupIsCalledSoAndAScheduledOneFollowsTheRightOne() {
        Path scheduled = directory.resolve("scheduled");
        Path file = directory.resolve("right.backup");
        try (TestServer old = TestServer.start();
                TestServer fresh = TestServer.start("--registry.backup.directory=" + scheduled)) {
            shell(old).ok("config put G/a --text a");
            shell(old).ok("backup", file);
            Await.until(
                    "the first scheduled backup",
                    SOON,
                    () -> !backups(scheduled).isEmpty());

            assertThat(shell(fresh).ok("restore", newest(scheduled))).contains("warning: the backup is empty");
            assertThat(shell(fresh).ok("restore", file)).doesNotContain("is empty");

            Await.until(
                    "the newest backup has the entry",
                    SOON,
                    () -> shell(fresh).ok("verify-backup", newest(scheduled)).contains("1 configuration entries"));
        }
    }

    private static Path newest(Path directory) {
        List<Path> all = backups(directory);
        return all.get(all.size() - 1);
    }

    private static List<Path> backups(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".backup"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Shell shell(TestServer server) {
        return new Shell(
                Map.of(ServerOptions.SERVER, server.address(), ServerOptions.PASSWORD, Administrator.PASSWORD));
    }
}
