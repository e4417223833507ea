package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SteadyWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A former leader installs a snapshot that ends before its own uncommitted entries do, and leads again. */
@Tag("raft")
@Tag("long")
class AbandonedEntriesTest {

    @Test
    void aMemberThatLacksTheirIndexesGetsTheSnapshot(@TempDir Path directory) throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 5, 0)) {
            List<Node> nodes = group.start();
            Node former = nodes.get(0);
            List<Node> majority = nodes.subList(1, 4);
            Node late = nodes.get(4);
            abandonEntries(former, nodes.subList(1, 5));
            for (Node node : majority) {
                node.launch();
            }
            majority.forEach(Node::awaitStarted);
            for (int version = 0; version < 40; version++) {
                majority.get(0).fixture().insist(LogFixture.text("big", 900_000, version));
            }
            former.launch();
            former.awaitStarted();

            try (SteadyWriter writer = former.writer()) {
                writer.await(SteadyWriter.Outcome.ACKNOWLEDGED);
                for (Node node : majority) {
                    if (node.log().leads()) {
                        node.log().member().transferLeadership(List.of(former.member.id()));
                    }
                }
                Await.until("it leads again", SOON, () -> former.log().leads());
                TermIndex snapshot = Objects.requireNonNull(
                                former.log().member().machine().getLatestSnapshot())
                        .getTermIndex();
                assertThat(log(former).getTermIndex(snapshot.getIndex()))
                        .as("an abandoned entry")
                        .isNotNull()
                        .isNotEqualTo(snapshot);

                late.launch();

                late.awaitStarted();
                assertThat(late.fixture().instances()).as("abandoned instances").isZero();
                assertThat(late.fixture().has("big")).isTrue();
                GroupFixture.check(writer, nodes.toArray(Node[]::new));
            }
        }
    }

    private static void abandonEntries(Node leader, List<Node> followers) throws IOException {
        followers.forEach(follower -> follower.fixture().insist(LogFixture.text("first", 1, 1)));
        followers.forEach(follower -> follower.proxy.cut());
        var log = log(leader);
        long end = log.getNextIndex() + 200;
        for (int port = 1; port <= 200; port++) {
            leader.fixture().submitRaw(CommandCodec.encode(LogFixture.put(port)));
        }
        Await.until("the entries are stored", SOON, () -> log.getFlushIndex() >= end - 1);
        leader.stop();
        followers.forEach(Node::stop);
        followers.forEach(follower -> follower.proxy.restore());
    }

    private static org.apache.ratis.server.raftlog.RaftLog log(Node node) throws IOException {
        RaftServer server = node.log().member().server();
        return server.getDivision(server.getGroupIds().iterator().next()).getRaftLog();
    }
}
