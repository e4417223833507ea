package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.LateLog;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.raft.disk.DiskBudget;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SmallDisk;
import io.registry.server.testkit.SteadyWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Raft log's files stay bounded in bytes, and a disk without room heals. */
@Tag("raft")
@Tag("slow")
class DiskBudgetTest {

    private static final int MB = 1 << 20;

    @TempDir
    Path directory;

    private static RaftConfig config(Path directory, int reserve) {
        return new RaftConfig(directory.resolve("raft"), "test", LogFixture.NODE, reserve, 20_000, null);
    }

    @Test
    void aNewLogThatIsNotOpenYetReportsNoFullDisk() throws IOException {
        try (LogFixture log = LogFixture.launchStalled(config(directory, MB))) {
            assertThat(log.log.writeProblem()).isNull();
            assertThat(log.started).isNotDone();
        }
    }

    @ParameterizedTest(name = "a reserve of {0}")
    @ValueSource(ints = {0, MB})
    void aDeletedDirectoryIsReportedAsGone(int reserve) throws IOException {
        try (LogFixture log = LogFixture.open(config(directory.resolve("data"), reserve))) {
            // In one step, because the log keeps writing.
            Files.move(directory.resolve("data"), directory.resolve("trash"));

            assertThat(log.log.writeProblem()).contains(directory.resolve("data/raft") + " is gone");
            assertThat(log.accepts(LogFixture.put(1))).isFalse();
        }
    }

    @Test
    void theFilesStayWithinAMultipleOfTheState() {
        PersistentState last;
        try (LogFixture log = LogFixture.open(config(directory, 0))) {
            for (int version = 0; version < 100; version++) {
                log.propose(LogFixture.text("entry" + version % 4, 900_000, version));
                assertThat(LogFixture.bytes(directory)).isLessThan(log.store.bytes() * 5 / 2 + 40 * MB);
            }
            last = log.state();
        }
        try (LogFixture again = LogFixture.open(config(directory, 0))) {
            assertThat(again.state()).isEqualTo(last);
        }
    }

    @Test
    void rewritingDoesNotFillADiskAndRemovalsMakeRoom() throws IOException {
        try (SmallDisk disk = SmallDisk.of(directory.resolve("disk"), 64 * MB);
                LogFixture log = LogFixture.open(config(disk.path(), 32 * MB))) {
            for (int version = 0; version < 80; version++) {
                log.insist(LogFixture.text("same", 900_000, version));
            }
            // The last rewrite may have taken the room, which returns only with the compaction that follows it.
            log.insist(LogFixture.text("entry0", 900_000, 0));
            int entries = 1;
            while (log.accepts(LogFixture.text("entry" + entries, 900_000, 0))) {
                entries++;
            }

            for (int i = 0; i < entries; i++) {
                assertThat(log.propose(new ConfigCommand.RemoveConfig(new ConfigKey("", "g", "entry" + i))))
                        .isEqualTo(CommandResult.DONE);
            }

            log.insist(LogFixture.text("next", 900_000, 0));
        }
    }

    /** Takes the minute that a shortage must last, twice. */
    @Test
    @Tag("long")
    void historyGivesWayOnAllMembersOnlyOnceAMajorityIsShort() throws IOException {
        try (SmallDisk first = SmallDisk.of(directory.resolve("node0"), 48 * MB);
                SmallDisk second = SmallDisk.of(directory.resolve("node1"), 160 * MB);
                GroupFixture group = new GroupFixture(directory, 3, 16 * MB)) {
            assertThat(group.nodes().get(0).data).isEqualTo(first.path());
            group.start();
            LogFixture small = group.nodes().get(0).fixture();
            LogFixture roomy = group.nodes().get(2).fixture();
            for (int version = 0; version < 4; version++) {
                roomy.insist(versioned(version, roomy));
            }
            Await.until(
                    "it has asked the others",
                    SOON.multipliedBy(3),
                    () -> small.log.historyBytesMax() < Long.MAX_VALUE);
            small.insist(versioned(4, small));
            assertThat(small.state().history().size()).isEqualTo(5);

            Files.write(second.path().resolve("ballast"), new byte[112 * MB]);
            Await.until(
                    "versions give way",
                    SOON.multipliedBy(3),
                    () -> roomy.state().history().bytes() <= MB);
            Await.until("its writes carry the bound", SOON, () -> small.log.historyBytesMax() <= MB);

            for (int version = 5; version < 60; version++) {
                small.insist(versioned(version, small));
                assertThat(small.state().history().bytes()).isLessThanOrEqualTo(MB);
            }
            Await.until("the same state", SOON, () -> roomy.state().equals(small.state()));
        }
    }

    /** The other members have plenty of room, or as much as two of the three versions take. */
    @ParameterizedTest
    @CsvSource({
        "'', 0",
        "plenty, 3",
        "plenty plenty, 3",
        "two plenty, 2",
        "two plenty plenty, 3",
        "two two plenty plenty, 2"
    })
    void historyGivesWayOnlyAsFarAsAMajorityNeeds(String others, int versions) throws IOException {
        List<Long> rooms = Pattern.compile("\\w+")
                .matcher(others)
                .results()
                .map(room -> room.group().equals("two") ? 2_000_000 : Long.MAX_VALUE)
                .toList();
        try (SmallDisk disk = SmallDisk.of(directory.resolve("disk"), 4 * MB)) {
            PersistentStore store = edited(3);
            HistoryRoom room = room(disk.path(), store, rooms);

            check(room, DiskBudget.MEASUREMENTS_OF_A_SHORTAGE - 1);
            assertThat(room.bytesMax()).as("just after a start").isEqualTo(Long.MAX_VALUE);
            assertThat(store.state().history().size()).isEqualTo(3);

            check(room, 1);
            assertThat(store.state().history().size()).isEqualTo(versions);
            assertThat(room.bytesMax())
                    .isGreaterThanOrEqualTo(store.state().history().bytes());
        }
    }

    @Test
    void aCheckThatFindsNoThreadIsRepeated() throws IOException {
        try (SmallDisk disk = SmallDisk.of(directory.resolve("disk"), 4 * MB)) {
            PersistentStore store = edited(3);
            AtomicBoolean busy = new AtomicBoolean(true);
            HistoryRoom room = new HistoryRoom(
                    new DiskBudget(disk.path(), MB, () -> 0),
                    store,
                    new LateLog(store),
                    () -> CompletableFuture.supplyAsync(List::of, task -> {
                        if (busy.get()) {
                            throw new RejectedExecutionException("all threads are busy");
                        }
                        task.run();
                    }));

            check(room, DiskBudget.MEASUREMENTS_OF_A_SHORTAGE);
            assertThat(store.state().history().size()).isEqualTo(3);

            busy.set(false);
            check(room, 1);
            assertThat(store.state().history().size()).isZero();
        }
    }

    @Test
    void historyStaysIfDroppingItWouldNotMakeRoom() throws IOException {
        try (SmallDisk disk = SmallDisk.of(directory.resolve("disk"), 4 * MB)) {
            assertThat(new DiskBudget(disk.path(), MB, () -> 0).historyMax()).isLessThan(MB);
            assertThat(new DiskBudget(disk.path(), 8 * MB, () -> 0).historyMax())
                    .isEqualTo(Long.MAX_VALUE);
        }
    }

    @Test
    void historyGivesWayOnlyToAShortageThatLasts() throws IOException {
        try (SmallDisk disk = SmallDisk.of(directory.resolve("disk"), 64 * MB)) {
            PersistentStore store = edited(1);
            HistoryRoom room = room(Files.createDirectory(disk.path().resolve("raft")), store, List.of());
            check(room, DiskBudget.MEASUREMENTS_OF_A_SHORTAGE);

            Files.write(disk.path().resolve("ballast"), new byte[24 * MB]);
            check(room, DiskBudget.MEASUREMENTS_OF_A_SHORTAGE - 1);
            assertThat(room.bytesMax()).isGreaterThan(store.state().history().bytes());
            assertThat(store.state().history().size()).isEqualTo(1);

            check(room, 1);
            assertThat(store.state().history().size()).isZero();
        }
    }

    private static HistoryRoom room(Path raft, PersistentStore store, List<Long> others) {
        return new HistoryRoom(
                new DiskBudget(raft, MB, () -> 0),
                store,
                new LateLog(store),
                () -> CompletableFuture.completedFuture(others));
    }

    private static void check(HistoryRoom room, int times) {
        for (int i = 0; i < times; i++) {
            room.check();
        }
    }

    private static PersistentStore edited(int times) {
        PersistentStore store = new PersistentStore();
        for (int version = 0; version < times; version++) {
            store.apply(versioned(version, Long.MAX_VALUE));
        }
        return store;
    }

    private static PersistentCommand versioned(int version, LogFixture through) {
        return versioned(version, through.log.historyBytesMax());
    }

    private static PersistentCommand versioned(int version, long bytesMax) {
        String text = version + "x".repeat(900_000);
        return new ConfigCommand.PublishConfig(
                new ConfigKey("", "g", "entry"),
                new ConfigEdit(text, "md5-" + version, null, "", null, "", null, null),
                Precondition.ANY,
                new WriteContext("", "", version, version, 1_000, bytesMax, HistoryRules.LEVEL_5));
    }

    @Test
    void partialSnapshotIsDeletedAtStart() throws IOException {
        try (LogFixture log = LogFixture.open(config(directory, 0))) {
            log.propose(LogFixture.put(1));
        }
        Path left = RaftMember.directory(config(directory, 0)).resolve("sm/snapshot.1_20000.tmp");
        Files.writeString(left, "half a snapshot");

        try (LogFixture again = LogFixture.open(config(directory, 0))) {
            assertThat(again.instances()).isEqualTo(1);
            assertThat(left).doesNotExist();
        }
    }

    @Test
    void aStandaloneNodeOnAFullDiskServesWhatItHasAndHeals() throws IOException, InterruptedException {
        try (SmallDisk disk = SmallDisk.of(directory.resolve("disk"), 24 * MB)) {
            try (LogFixture log = LogFixture.open(config(disk.path(), 8 * MB))) {
                log.register(1, 100);
                log.propose(new AdminCommand.SetSwitch("check", "true"));
            }
            // Enough for a lock file and a vote, but not for a segment.
            Path spare = Files.write(disk.path().resolve("spare"), new byte[16 << 10]);
            Path ballast = disk.fill();
            Files.delete(spare);

            try (LogFixture again = LogFixture.open(config(disk.path(), 8 * MB))) {
                assertThat(again.instances()).isEqualTo(100);
                assertThat(again.accepts(LogFixture.put(200))).isFalse();

                Files.delete(ballast);
                again.insist(LogFixture.put(200));
                assertThat(again.log.staleness().isCurrent()).isTrue();
            }
        }
    }

    @Test
    void aMemberThatMeetsAnElectionOnAFullDiskHealsAlsoAfterARestart() throws IOException {
        List<SmallDisk> disks = new ArrayList<>();
        try (GroupFixture group = new GroupFixture(directory, 3, MB)) {
            for (Node node : group.nodes()) {
                disks.add(SmallDisk.of(node.data, 16 * MB));
            }
            List<Node> nodes = group.start();
            Node full = nodes.get(0);
            Path vote = RaftMember.directory(full.config()).resolve("current/raft-meta");
            Path ballast = disks.get(group.nodes().indexOf(full)).fill();

            Await.until("the new term does not fit", SOON, () -> vote.toFile().length() == 0);
            nodes.get(1).fixture().insist(LogFixture.put(1));
            full.stop();
            Files.delete(ballast);
            full.launch();

            full.awaitStarted();
            assertThat(full.fixture().instances()).isEqualTo(1);
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }

    /** The leader sends 12 entries from its log, and most of 30 in a snapshot. */
    @ParameterizedTest
    @ValueSource(ints = {12, 30})
    void addingAServerWithoutRoomFailsAndBlocksNoOtherChange(int entries) throws IOException {
        List<SmallDisk> disks = new ArrayList<>();
        try (GroupFixture group = new GroupFixture(directory, 1, 0)) {
            Node leader = group.start().get(0);
            for (int i = 0; i < entries; i++) {
                leader.fixture().insist(LogFixture.text("entry" + i, 900_000, 0));
            }
            Node small = group.add();
            disks.add(SmallDisk.of(small.data, 8 * MB));
            Node roomy = group.add();
            for (Node waiting : List.of(small, roomy)) {
                waiting.launch();
                Await.until("it waits", SOON, () -> Files.exists(RaftMember.directory(waiting.config())));
            }

            try (SteadyWriter writer = leader.writer()) {
                assertThatThrownBy(() -> leader.log().changes().add(small.member.http()))
                        .hasMessageContaining("has made no progress");

                leader.log().changes().add(roomy.member.http());
                roomy.awaitStarted();
                GroupFixture.check(writer, leader, roomy);
            }
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }

    @Test
    void aLeaderWithoutRoomGivesUpTheLead() throws IOException {
        List<SmallDisk> disks = new ArrayList<>();
        try (GroupFixture group = new GroupFixture(directory, 3, 16 * MB)) {
            for (Node node : group.nodes()) {
                disks.add(SmallDisk.of(node.data, 32 * MB));
            }
            List<Node> nodes = group.start();
            Node leader = nodes.get(0);

            Files.write(leader.data.resolve("ballast"), new byte[20 * MB]);

            Await.until("another leader", SOON, () -> !leader.log().leads());
            nodes.get(1).fixture().insist(LogFixture.put(1));
            assertThat(leader.log().writeProblem()).contains("bytes left");
            Await.until(
                    "it follows within its reserve",
                    SOON,
                    () -> leader.fixture().instances() == 1);
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }
}
