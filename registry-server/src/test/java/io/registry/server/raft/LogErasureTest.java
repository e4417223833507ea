package io.registry.server.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.persistent.ConfigEdit;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.Stamp;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.FileSearch;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LogErasureTest {

    /** What the manual promises. */
    private static final Duration STATED = Duration.ofMinutes(1);

    private static final ConfigKey KEY = new ConfigKey("", "g", "db");
    private static final String MARKER = "leaked-marker";

    @TempDir
    Path directory;

    private long writes;

    @Test
    void aPurgedTextLeavesAllMembersAlsoOneThatWasDownAndOneThatRestarts() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            LogFixture leader = nodes.get(0).fixture();
            leak(leader);
            for (Node node : nodes) {
                Await.until(
                        "stored",
                        STATED,
                        () -> !FileSearch.holding(MARKER, node.data).isEmpty());
            }
            nodes.get(2).stop();

            purge(leader, KEY);
            nodes.get(1).stop();
            nodes.get(1).launch();
            awaitErased(nodes.get(0).data);
            awaitErased(nodes.get(1).data);
            nodes.get(2).launch();
            awaitErased(nodes.get(2).data);

            leader.insist(LogFixture.put(1));
            awaitEqual(nodes);
            assertThat(leader.state().configuration())
                    .extractingByKey(KEY)
                    .hasFieldOrPropertyWithValue("text", "changed");
        }
    }

    @Test
    @Tag("long")
    void purgesAmidWritesLoseNothingAndMembersWithEmptyLogsElectALeader() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            AtomicInteger ports = new AtomicInteger();
            for (Node node : nodes) {
                leak(node.fixture());
                purge(node.fixture(), KEY);
                Await.until("erased", STATED, () -> {
                    nodes.forEach(each -> each.fixture().insist(LogFixture.put(ports.incrementAndGet())));
                    return FileSearch.holding(MARKER, directory).isEmpty();
                });
            }
            leak(nodes.get(0).fixture());
            purge(nodes.get(0).fixture(), KEY);
            awaitErased(directory);

            nodes.forEach(Node::stop);
            group.start();

            nodes.get(0).fixture().insist(LogFixture.put(ports.incrementAndGet()));
            awaitEqual(nodes);
            assertThat(nodes.get(0).fixture().instances()).isEqualTo(ports.get());
        }
    }

    @Test
    @Tag("long")
    void whatACrashOrABrokenTransferLeavesIsErasedToo() throws IOException {
        Path root = RaftMember.directory(LogFixture.config(directory));
        Path mark = root.resolve("last-purge");
        Path snapshot;
        byte[] bytes;
        PersistentState state;
        try (LogFixture log = LogFixture.open(directory)) {
            leak(log);
            purge(log, new ConfigKey("", "g", "another"));
            Await.until("a snapshot", STATED, () -> Files.exists(mark));
            snapshot = FileSearch.holding(MARKER, root.resolve("sm")).get(0);
            bytes = Files.readAllBytes(snapshot);
            Files.write(Files.createDirectories(root.resolve("tmp/broken")).resolve("part"), bytes);

            purge(log, KEY);

            awaitErased(directory);
            state = log.state();
        }
        Files.write(snapshot, bytes);
        Files.delete(mark);

        try (LogFixture log = LogFixture.open(directory)) {
            awaitErased(directory);
            assertThat(log.state()).isEqualTo(state);
        }
    }

    @Test
    @Tag("long")
    void aSeriesOfPurgesDoesNotReplaceTheLogWithoutPause() throws IOException {
        try (LogFixture log = LogFixture.open(directory)) {
            long began = System.nanoTime();
            for (int i = 0; i < 2; i++) {
                leak(log);
                purge(log, KEY);
                awaitErased(directory);
            }

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(10));
        }
    }

    /** Takes the steps of Ratis for a leader's snapshot, while its thread for files is behind. */
    @Test
    void aSnapshotThatArrivesDuringAnErasureLeavesNoSegmentBehind() throws Exception {
        try (LogFixture log = LogFixture.open(directory)) {
            leak(log);
            RaftMember member = (RaftMember) field(field(log.log, "current"), "member");
            var division = member.server().getDivision(member.machine().getGroupId());
            Segments segments = new Segments(member.server(), member.machine().getGroupId());
            long last = segments.lastIndex();
            // No snapshot is loaded here, so Ratis would look for a deleted entry without end.
            Await.until(
                    "applied",
                    STATED,
                    () -> member.machine().getLastAppliedTermIndex().getIndex() >= last);
            Thread install = new Thread(() -> {
                synchronized (division) {
                    member.machine().pause();
                    var unused = division.getRaftLog().onSnapshotInstalled(last);
                }
            });

            // The thread needs this monitor to finish the closing of a segment.
            synchronized (field(field(division.getRaftLog(), "fileLogWorker"), "writeTasks")) {
                segments.closeOpen();
                segments.deleteUpTo(last);
                install.start();
                Await.until(
                        "installed, or waiting",
                        STATED,
                        () -> !install.isAlive() || install.getState() == Thread.State.TIMED_WAITING);
            }
            install.join();

            awaitErased(RaftMember.directory(LogFixture.config(directory)).resolve("current"));
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return requireNonNull(field.get(owner));
    }

    private void leak(LogFixture log) {
        for (String text : List.of("password: " + MARKER, "changed")) {
            var edit = new ConfigEdit(text, "md5-" + ++writes, null, "", null, "", null, null);
            log.insist(new PersistentCommand.PublishConfig(
                    KEY, edit, null, new Stamp("", "", writes, writes, 30, 1 << 20)));
        }
    }

    private void purge(LogFixture log, ConfigKey key) {
        log.insist(new PersistentCommand.PurgeHistory(key, ++writes));
    }

    private static void awaitErased(Path data) {
        Await.until(
                "erased from " + data,
                STATED,
                () -> FileSearch.holding(MARKER, data).isEmpty());
    }

    private static void awaitEqual(List<Node> nodes) {
        Await.until(
                "equal states",
                STATED,
                () -> nodes.stream()
                                .map(node -> node.fixture().state())
                                .distinct()
                                .count()
                        == 1);
    }
}
