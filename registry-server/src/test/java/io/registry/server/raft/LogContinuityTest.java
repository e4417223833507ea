package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.raft.disk.UnusableLogException;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose log has lost entries does not start under its id. */
@Tag("raft")
@Tag("slow")
class LogContinuityTest {

    @TempDir
    Path directory;

    private final LogFixture.Mark mark = new LogFixture.Mark();

    @Test
    void membersWithoutTheirLogsDoNotStartAndElectNobody() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            nodes.get(0).fixture().insist(LogFixture.put(1));
            nodes.forEach(Node::stop);
            // The directory of this one was last written by a version without marks.
            nodes.get(2).mark = new LogFixture.Mark();

            for (Node lost : nodes.subList(1, 3)) {
                Path aside = Files.move(lost.data.resolve("raft"), lost.data.resolve("aside"));
                lost.launch();
                assertRefused(lost.fixture(), "is missing, although");
                lost.stop();
                FileUtils.deleteFully(lost.data.resolve("raft"));
                Files.move(aside, lost.data.resolve("raft"));
            }

            assertThat(group.start())
                    .as("with the logs back in place")
                    .allSatisfy(node -> assertThat(node.fixture().instances()).isEqualTo(1));
        }
    }

    @Test
    void aStandaloneLogWithoutItsLastSegmentOpensOnlyWithoutTheMark() throws IOException {
        RaftConfig config = compactedLogWithout("log_inprogress");

        try (LogFixture log = LogFixture.launch(config, mark)) {
            assertRefused(log, "ends at entry");
        }
        try (LogFixture log = LogFixture.open(config)) {
            assertThat(log.instances()).isEqualTo(16);
        }
    }

    @ParameterizedTest(name = "it is marked: {0}")
    @ValueSource(booleans = {true, false})
    void aStandaloneLogWithoutItsSnapshotDoesNotOpen(boolean marked) throws IOException {
        RaftConfig config = compactedLogWithout("snapshot.");

        try (LogFixture log = LogFixture.launch(config, marked ? mark : new LogFixture.Mark())) {
            assertRefused(log, "lacks the entries 0 to");
        }
    }

    private RaftConfig compactedLogWithout(String deleted) throws IOException {
        RaftConfig config = new RaftConfig(directory, "test", LogFixture.NODE, 0, 20, null);
        // Each start closes a segment, which the snapshot then replaces.
        for (int start = 0; start < 2; start++) {
            try (LogFixture log = started(config)) {
                for (int port = 1; port <= 15; port++) {
                    log.propose(LogFixture.put(port));
                }
                if (start == 1) {
                    Await.until(
                            "purged",
                            SOON,
                            () -> LogFixture.files(directory, "log_0-").isEmpty());
                    log.propose(LogFixture.put(16));
                }
            }
        }
        started(config).close();

        for (Path file : LogFixture.files(directory, deleted)) {
            Files.delete(file);
        }
        return config;
    }

    @Test
    void aRunningLogIsMarkedWithoutBeingClosed() throws IOException {
        try (LogFixture log = started(LogFixture.config(directory))) {
            log.propose(LogFixture.put(1));

            Await.until("marked", SOON, () -> mark.reached().orElse(-1) >= 0);
        }
    }

    @ParameterizedTest(name = "it is marked: {0}")
    @ValueSource(booleans = {true, false})
    void anotherClusterNameIsRefusedAsThat(boolean marked) throws IOException {
        try (LogFixture log = started(LogFixture.config(directory))) {
            log.propose(LogFixture.put(1));
        }

        RaftConfig renamed = new RaftConfig(directory, "renamed", LogFixture.NODE, 0, 20_000, null);
        try (LogFixture log = LogFixture.launch(renamed, marked ? mark : new LogFixture.Mark())) {
            assertThat(log.started)
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .havingCause()
                    .withMessageStartingWith("registry.cluster.name: renamed, but the data in " + directory)
                    .withMessageNotContaining("missing")
                    .withMessageNotContaining("data directory");
        }
        try (LogFixture log = started(LogFixture.config(directory))) {
            assertThat(log.instances()).isEqualTo(1);
        }
    }

    private LogFixture started(RaftConfig config) throws IOException {
        LogFixture log = LogFixture.launch(config, mark);
        assertThat(log.started).succeedsWithin(SOON);
        return log;
    }

    private static void assertRefused(LogFixture log, String message) {
        assertThat(log.started)
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(UnusableLogException.class)
                .withMessageContaining(message)
                .withMessageContaining("keep this data directory; with a new one");
    }
}
