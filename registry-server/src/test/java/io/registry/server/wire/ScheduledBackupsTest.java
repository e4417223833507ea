package io.registry.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.LateLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.BackupSchedule;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.ScheduledBackups;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduledBackupsTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String PROBLEMS = "/v3/admin/core/state/problems";

    @TempDir
    Path directory;

    @Test
    void verifiedFilesAreRotatedAndAFailureIsAProblem() throws IOException {
        Path backups = directory.resolve("backups");
        Files.writeString(backups, "a file in the place of the directory");
        try (TestServer server = TestServer.start(
                "--registry.backup.directory=" + backups,
                "--registry.backup.interval=1s",
                "--registry.backup.keep=2")) {
            Http http = new Http(server);
            http.send("POST", "/v1/cs/configs?dataId=d&group=g&content=text");
            Await.until("a problem", SOON, () -> http.send("GET", PROBLEMS).contains("the last attempt failed"));
            assertThat(http.send("GET", "/actuator/prometheus"))
                    .contains("registry_backup_latest_timestamp_seconds 0.0");

            Files.delete(backups);
            Files.createDirectories(backups);
            Path foreign = Files.writeString(backups.resolve("registry-20200101T000000Z-00000000.backup"), "another's");
            Set<Path> seen = new HashSet<>(Set.of(foreign));
            Await.until("three backups", SOON, () -> seen.addAll(files(backups)) && seen.size() > 3);
            Await.until("no problem", SOON, () -> !http.send("GET", PROBLEMS).contains("backup"));
            Await.until("two are kept", SOON, () -> files(backups).size() == 3);
            server.stop();

            assertThat(foreign).exists();
            for (Path file : files(backups)) {
                if (!file.equals(foreign)) {
                    assertThat(BackupFile.check(file, "backup").counts().configuration())
                            .isEqualTo(1);
                }
            }
        }
    }

    @Test
    void aRestartContinuesTheSchedule() {
        AtomicLong now = new AtomicLong(Duration.ofDays(1).toMillis());
        List<Duration> delays = new ArrayList<>();
        List<Runnable> due = new ArrayList<>();
        Supplier<ScheduledBackups> node = () -> new ScheduledBackups(
                new BackupSchedule(directory, Duration.ofHours(1), 1, 0),
                new LateLog(new PersistentStore()),
                new PersistentStore(),
                () -> new BackupSource(now.get(), "cluster", "node"),
                (delay, task) -> {
                    delays.add(delay);
                    due.add(task);
                    return () -> {};
                },
                Runnable::run);
        node.get().start();
        due.get(0).run();

        now.addAndGet(Duration.ofMinutes(20).toMillis());
        node.get().start();

        assertThat(delays).containsExactly(Duration.ZERO, Duration.ofHours(1), Duration.ofMinutes(40));
        assertThat(files(directory)).hasSize(1);
    }

    @Test
    void backupsThatDoNotEndAreStale() {
        AtomicLong now = new AtomicLong(1_000);
        ScheduledBackups backups = new ScheduledBackups(
                new BackupSchedule(directory, Duration.ofHours(1), 1, 0),
                new LateLog(new PersistentStore()),
                new PersistentStore(),
                () -> new BackupSource(now.get(), "cluster", "node"),
                (delay, task) -> () -> {},
                hangs -> {});
        backups.start();

        now.addAndGet(Duration.ofHours(2).toMillis());
        assertThat(backups.problem()).isNull();
        now.addAndGet(Duration.ofMinutes(2).toMillis());
        assertThat(backups.problem()).isEqualTo("none has been completed for 7320 s");
    }

    private static List<Path> files(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> file.toString().endsWith(".backup")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
