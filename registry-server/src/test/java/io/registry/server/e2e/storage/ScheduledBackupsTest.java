package io.registry.server.e2e.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.LateLog;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.BackupSchedule;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.ScheduledBackups;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("storage")
@Tag("slow")
class ScheduledBackupsTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String PROBLEMS = "/v3/admin/core/state/problems";

    @TempDir
    Path directory;

    private int hours;

    @Test
    void verifiedFilesAreRotatedAndAFailureIsAProblem() throws IOException {
        Path backups = directory.resolve("backups");
        Files.writeString(backups, "a file in the place of the directory");
        try (TestServer server = TestServer.start(
                "--registry.backup.directory=" + backups,
                "--registry.backup.interval=1s",
                "--registry.backup.keep=2")) {
            Http http = server.http();
            http.post("/v1/cs/configs?dataId=d&group=g&content=text").ok();
            Await.until("a problem", SOON, () -> http.get(PROBLEMS).ok().contains("the last attempt failed"));
            assertThat(http.get("/actuator/prometheus").ok()).contains("registry_backup_latest_timestamp_seconds 0.0");

            Files.delete(backups);
            Files.createDirectories(backups);
            Path foreign = Files.writeString(backups.resolve("registry-20200101T000000Z-00000000.backup"), "another's");
            Set<Path> seen = new HashSet<>(Set.of(foreign));
            Await.until("three backups", SOON, () -> seen.addAll(files(backups)) && seen.size() > 3);
            Await.until("no problem", SOON, () -> !http.get(PROBLEMS).ok().contains("backup"));
            Await.until("two are kept", SOON, () -> files(backups).size() == 3);
            server.stop();

            assertThat(foreign).exists();
            for (Path file : files(backups)) {
                if (!file.equals(foreign)) {
                    assertThat(Files.getPosixFilePermissions(file))
                            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
                    assertThat(BackupFile.check(file, "backup").counts().configuration())
                            .isEqualTo(1);
                }
            }
        }
    }

    @Test
    void aNewKeyForLoginsIsFollowedByABackup() {
        try (TestServer server = TestServer.start("--registry.backup.directory=" + directory)) {
            Await.until("the first backup", SOON, () -> !files(directory).isEmpty());

            String key = server.http().post("/v3/auth/key").data().asString();

            Await.until(
                    "a backup with the public half of that key",
                    SOON,
                    () -> files(directory).stream()
                            .anyMatch(file -> !FileSearch.holding(key, file).isEmpty()));
        }
    }

    @Test
    void backupsOfLostDataAreAProblemUntilItIsBack() {
        try (TestServer server = TestServer.start(
                "--registry.backup.directory=" + directory,
                "--registry.backup.interval=1s",
                "--registry.backup.keep=1")) {
            Http http = server.http();
            String entry = "/v1/cs/configs?dataId=d&group=g&content=text";
            http.post(entry).ok();
            Set<Path> seen = new HashSet<>(files(directory));
            int before = seen.size();
            Await.until(
                    "a backup with the entry", SOON, () -> seen.addAll(files(directory)) && seen.size() > before + 1);

            http.delete(entry).ok();
            Await.until("a problem", SOON, () -> http.get(PROBLEMS).ok().contains("backups-held"));

            http.post(entry).ok();
            Await.until("no problem", SOON, () -> !http.get(PROBLEMS).ok().contains("backups-held"));
        }
    }

    @ParameterizedTest
    @CsvSource({"new, 0", "new, 15", "new, 40", "old, 0", "old, 1"})
    void anEmptyStateOrANewLogRotatesNoBackupAway(String administratorHash, int entries) {
        PersistentStore store = holding("old", 20, 100);
        run(store, 3);
        List<Path> good = files(directory);

        PersistentStore next = holding(administratorHash, entries, 200);
        assertThat(run(next, 1).held()).isEqualTo(3);
        assertThat(run(next, 5).held()).isEqualTo(3);
        assertThat(files(directory)).containsAll(good).hasSize(6);
    }

    @Test
    void heldBackupsRotateAgainAfterARestore() {
        run(holding("old", 20, 100), 3);
        List<Path> good = files(directory);
        run(holding("new", 0, 200), 4);

        assertThat(run(holding("old", 20, 100), 1).held()).isZero();
        assertThat(files(directory)).hasSize(3).doesNotContainAnyElementsOf(good);
    }

    /** Entries are deleted and rewritten; or some are deleted, and the password changes. */
    @ParameterizedTest
    @CsvSource({"old, 200", "changed, 100"})
    void ordinaryChangesHoldNoBackup(String administratorHash, long firstWriteId) {
        run(holding("old", 20, 100), 3);

        assertThat(run(holding(administratorHash, 5, firstWriteId), 4).held()).isZero();
        assertThat(files(directory)).hasSize(3);
    }

    /** Without configuration entries, nothing shows that the log is the same once the password has changed. */
    @ParameterizedTest
    @CsvSource({"19, 0", "5, 3"})
    void afterANewPasswordOnlyTheLossOfMostInstancesHoldsBackups(int instances, int held) {
        run(withInstances("old", 20), 3);

        assertThat(run(withInstances("changed", instances), 4).held()).isEqualTo(held);
        assertThat(files(directory)).hasSize(3 + held);
    }

    @Test
    void aFileThatCannotBeReadDoesNotHurryTheRotation() throws IOException {
        PersistentStore store = holding("old", 1, 100);
        run(store, 1);
        Path unreadable = files(directory).get(0);
        Files.delete(unreadable);
        Files.createSymbolicLink(unreadable, unreadable);
        List<Duration> delays = new ArrayList<>();

        assertThat(run(store, 1, delays).problem()).contains(unreadable.toString());
        assertThat(delays).last().isEqualTo(Duration.ofHours(1));
    }

    private static PersistentStore withInstances(String administratorHash, int instances) {
        PersistentStore store = holding(administratorHash, 0, 0);
        for (int port = 1; port <= instances; port++) {
            store.apply(
                    new NamingCommand.PutInstance(new ServiceKey("public", "G", "db"), Instance.of("127.0.0.9", port)));
        }
        return store;
    }

    private static PersistentStore holding(String administratorHash, int entries, long firstWriteId) {
        PersistentStore store = new PersistentStore();
        store.apply(new AccountCommand.FoundAccess("nacos", administratorHash, new SigningKey("k", "b25l", 1, 0)));
        for (int i = 0; i < entries; i++) {
            store.apply(new ConfigCommand.PutConfig(
                    new ConfigKey("", "G", "e" + i),
                    new ConfigEntry("text", "md5", "text", "", "", 1, 1, firstWriteId + i),
                    Precondition.ANY));
        }
        return store;
    }

    /** Starts a node that always has the same id, and lets it write so many backups. */
    private ScheduledBackups run(PersistentStore store, int backups) {
        ScheduledBackups node = run(store, backups, new ArrayList<>());
        assertThat(node.problem()).isNull();
        return node;
    }

    private ScheduledBackups run(PersistentStore store, int backups, List<Duration> delays) {
        List<Runnable> due = new ArrayList<>();
        ScheduledBackups node = new ScheduledBackups(
                new BackupSchedule(directory, Duration.ofHours(1), 3, 0),
                new LateLog(store),
                store,
                () -> new BackupSource(Duration.ofHours(hours).toMillis(), "cluster", "node"),
                (delay, task) -> {
                    delays.add(delay);
                    due.add(task);
                    return () -> {};
                },
                Runnable::run);
        node.start();
        for (int i = 0; i < backups; i++) {
            hours++;
            due.get(i).run();
        }
        return node;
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
