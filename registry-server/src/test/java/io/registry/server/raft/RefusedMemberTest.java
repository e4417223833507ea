package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.net.PeerSecret;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that starts without a leader serves its own state after a while, but not if half of the members refuse it. */
@Tag("raft")
@Tag("slow")
class RefusedMemberTest {

    @TempDir
    private Path directory;

    @Test
    void aRefusedMemberDoesNotFinishItsStartUntilTheRefusalEnds() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node refused = nodes.get(2);
            refused.stop();
            refused.secret = new PeerSecret("test", "another secret of the tests");

            refused.launch();

            Await.until("two refusals", SOON, () -> refused.log().refusals().size() == 2);
            assertThat(refused.log().refusals().get(nodes.get(0).member.http())).contains("registry.cluster.secret");
            refused.fixture().skippedNanos.addAndGet(Duration.ofMinutes(5).toNanos());
            assertThat(refused.fixture().started).failsWithin(Duration.ofSeconds(3));
            assertThat(refused.fixture().started).isNotDone();
            assertThat(nodes.get(0).log().staleness().isBehind()).isFalse();

            // Their proxies still accept connections, and end them.
            nodes.get(0).stop();
            nodes.get(1).stop();

            Await.until("the start ends", SOON, () -> {
                refused.fixture().skippedNanos.addAndGet(Duration.ofSeconds(5).toNanos());
                return refused.fixture().started.isDone();
            });
            refused.awaitStarted();
        }
    }

    @Test
    void oneMemberWithAWrongSecretDoesNotKeepAnotherFromStarting() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node right = nodes.get(0);
            Node wrong = nodes.get(2);
            nodes.forEach(Node::stop);
            wrong.secret = new PeerSecret("test", "another secret of the tests");

            wrong.launch();
            right.launch();

            Await.until("the refusal", SOON, () -> right.log().refusals().containsKey(wrong.member.http()));
            Await.until("the start ends", SOON, () -> {
                right.fixture().skippedNanos.addAndGet(Duration.ofSeconds(5).toNanos());
                return right.fixture().started.isDone();
            });
            right.awaitStarted();
        }
    }
}
