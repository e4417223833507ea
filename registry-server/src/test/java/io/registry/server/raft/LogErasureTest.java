package io.registry.server.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentState;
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

@Tag("raft")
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

    @Test
    void aFormerLeaderThatReturnsToAnIdleClusterLosesItsUncommittedTextsToo() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node deposed = nodes.get(0);
            List<Node> others = nodes.subList(1, 3);
            leak(deposed.fixture());
            others.forEach(node -> node.proxy.cut());
            // More than the others will write, so that these outlast the installation of their snapshot.
            for (int i = 0; i < 300; i++) {
                deposed.fixture().submitRaw(CommandCodec.encode(LogFixture.text(MARKER, 1, i)));
            }
            assertThat(deposed.fixture().accepts(LogFixture.put(1))).isFalse();
            deposed.stop();
            others.forEach(node -> node.proxy.restore());
            purge(others.get(0).fixture(), KEY);
            others.forEach(node -> awaitErased(node.data));

            deposed.launch();

            awaitErased(deposed.data);
            awaitEqual(nodes);
            deposed.stop();
            deposed.launch();
            deposed.fixture().insist(LogFixture.put(2));
        }
    }

    @Test
    void aStandaloneServerTakesEveryWriteDuringAnErasure() {
        try (LogFixture log = LogFixture.open(directory)) {
            leak(log);
            purge(log, KEY);
            AtomicInteger ports = new AtomicInteger();

            Await.until("erased", STATED, () -> {
                log.propose(LogFixture.put(ports.incrementAndGet()));
                return FileSearch.holding(MARKER, directory).isEmpty();
            });

            assertThat(log.instances()).isEqualTo(ports.get());
            assertThat(log.state().configuration()).containsOnlyKeys(KEY);
        }
    }

    @Test
    void anErasureMayUseTheReserveOfTheDisk() {
        try (LogFixture log = LogFixture.open(directory)) {
            leak(log);
        }
        var tight = new RaftConfig(directory, "test", LogFixture.NODE, Long.MAX_VALUE / 2, 20_000, null);
        try (LogFixture log = LogFixture.open(tight)) {
            assertThat(log.accepts(LogFixture.put(1))).isFalse();

            purge(log, KEY);

            awaitErased(directory);
        }
    }

    /** Ratis pauses the state machine for a leader's snapshot, and then drops what its thread for files has queued. */
    @Test
    void noSnapshotIsInstalledWhileWorkOnTheFilesIsQueued() throws Exception {
        try (LogFixture log = LogFixture.open(directory)) {
            leak(log);
            StoreStateMachine machine = log.log.member().machine();
            var ratis =
                    log.log.member().server().getDivision(machine.getGroupId()).getRaftLog();
            Await.until("flushed", STATED, () -> ratis.getFlushIndex() == ratis.getNextIndex() - 1);

            // The thread needs this monitor to finish the first write, so the second stays queued.
            synchronized (field(field(ratis, "fileLogWorker"), "writeTasks")) {
                long first = ratis.getNextIndex();
                log.submitRaw(CommandCodec.encode(LogFixture.put(1)));
                log.submitRaw(CommandCodec.encode(LogFixture.put(2)));
                Await.until("appended", STATED, () -> ratis.getNextIndex() >= first + 2);

                assertThatThrownBy(machine::pause).hasMessageContaining("still being written");
            }
            log.insist(LogFixture.put(3));
            assertThat(log.instances()).isEqualTo(3);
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
            log.insist(new ConfigCommand.PublishConfig(
                    KEY, edit, Precondition.ANY, new WriteContext("", "", writes, writes, 30, 1 << 20)));
        }
    }

    private void purge(LogFixture log, ConfigKey key) {
        log.insist(new ConfigCommand.PurgeHistory(key, ++writes));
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
