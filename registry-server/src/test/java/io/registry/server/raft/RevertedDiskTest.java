package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.persistent.Staleness;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Each test begins with three members that have restarted since their disks were saved, and taken five writes. */
@Tag("raft")
@Tag("slow")
class RevertedDiskTest {

    private GroupFixture group;
    private List<Node> nodes;

    @BeforeEach
    void saveDisksAndGoOn(@TempDir Path directory) throws IOException {
        group = new GroupFixture(directory, 3, 0);
        for (Node node : group.start()) {
            Await.until(
                    "a cluster id",
                    SOON,
                    () -> !node.log().membership().clusterId().isEmpty());
        }
        group.nodes().forEach(Node::stop);
        for (Node node : group.nodes()) {
            FileSystemUtils.copyRecursively(node.data, saved(node));
        }
        nodes = group.start();
        write(nodes.get(2), 1, 5);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aFollowerCatchesUpWhileNobodyWrites() throws IOException {
        Node follower = nodes.get(2);
        follower.stop();

        revert(follower);

        follower.awaitStarted();
        assertThat(follower.fixture().instances()).isEqualTo(5);
    }

    /** Both logs usually have the same terms at the same indexes, which is all that Raft compares. */
    @Test
    void aMissedMemberIsSupersededByALongerLogAndRejoinsEmpty() throws IOException {
        Node missed = revertTheOthersAndWrite(20);

        missed.wipe();
        missed.launch();

        missed.awaitStarted();
        assertThat(missed.fixture().instances()).isEqualTo(20);
    }

    @Test
    @Tag("long")
    void aMissedMemberIsSupersededWhileNobodyWrites() throws IOException {
        revertTheOthersAndWrite(0);
    }

    @Test
    @Tag("long")
    void aMissedMemberWithALaterTermDoesNotUndoTheRollback() throws IOException {
        for (int i = 0; i < 3; i++) {
            nodes.forEach(Node::stop);
            group.start();
        }

        revertTheOthersAndWrite(1);
    }

    private Node revertTheOthersAndWrite(int writes) throws IOException {
        Node missed = nodes.get(2);
        Node reverted = nodes.get(0);
        nodes.forEach(Node::stop);
        revert(reverted);
        revert(nodes.get(1));
        reverted.awaitStarted();
        write(reverted, 100, writes);

        missed.launch();

        missed.awaitStarted();
        assertThat(missed.log().staleness().state()).isEqualTo(Staleness.State.SUPERSEDED);
        assertThat(missed.fixture().accepts(LogFixture.put(999))).isFalse();
        reverted.fixture().insist(LogFixture.text("later", 1, 1));
        assertThat(reverted.fixture().instances()).isEqualTo(writes);
        Await.until(
                "reported",
                SOON,
                () -> nodes.stream().anyMatch(node -> node.log().foreignNodes().contains(missed.member.http())));
        return missed;
    }

    private static void write(Node through, int firstPort, int count) {
        for (int i = 0; i < count; i++) {
            through.fixture().insist(LogFixture.put(firstPort + i));
        }
    }

    private static void revert(Node node) throws IOException {
        FileSystemUtils.deleteRecursively(node.data);
        FileSystemUtils.copyRecursively(saved(node), node.data);
        node.mark = new LogFixture.Mark();
        node.launch();
    }

    private static Path saved(Node node) {
        return Path.of(node.data + ".saved");
    }
}
