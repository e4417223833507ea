package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("raft")
@Tag("slow")
class LargeEntryTest {

    @Test
    void aLargeChangeThroughAFollowerMayTakeLongerThanASmallOne(@TempDir Path directory) throws IOException {
        ConfigEdit edit = new ConfigEdit("x".repeat(6 << 20), "md5", null, "", null, "", null, null);
        var command = new ConfigCommand.PublishConfig(
                new ConfigKey("", "g", "large"), edit, Precondition.ANY, new WriteContext("", "", 1, 1, 30, 0));
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node follower = nodes.stream()
                    .filter(node -> !node.log().leads())
                    .findFirst()
                    .orElseThrow();
            // The two hops take 3 s.
            nodes.forEach(node -> node.proxy.throttle(4 << 20));

            assertThat(follower.log().propose(command).toCompletableFuture().join())
                    .isEqualTo(CommandResult.DONE);
        }
    }

    @Test
    void theLongestTextIsForwardedReplicatedAndReadAgainOverSlowLinks(@TempDir Path directory) throws IOException {
        ConfigKey key = new ConfigKey("", "g", "large");
        ConfigEdit edit = new ConfigEdit("x".repeat(10 << 20), "md5", null, "", null, "", null, null);
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node follower = nodes.stream()
                    .filter(node -> !node.log().leads())
                    .findFirst()
                    .orElseThrow();

            var command =
                    new ConfigCommand.PublishConfig(key, edit, Precondition.ANY, new WriteContext("", "", 1, 1, 30, 0));
            // Each hop takes two election timeouts, so the caller gets no answer in time.
            nodes.forEach(node -> node.proxy.throttle(2_500_000));
            AtomicLong proposedInTerm = new AtomicLong();
            Await.until("committed", GroupFixture.SOON, () -> {
                // Only an election loses it. A copy after each timeout would queue up faster than they are sent.
                long term = follower.log()
                        .member()
                        .machine()
                        .getLastAppliedTermIndex()
                        .getTerm();
                if (proposedInTerm.getAndSet(term) != term) {
                    var unused = follower.log().propose(command);
                }
                return follower.fixture().state().configuration().containsKey(key);
            });
            follower.stop();
            follower.launch();
            follower.awaitStarted();

            for (Node node : nodes) {
                Await.until(
                        "stored",
                        Duration.ofSeconds(60),
                        () -> node.fixture().store.state().configuration().containsKey(key));
                ConfigEntry entry = Objects.requireNonNull(
                        node.fixture().store.state().configuration().get(key));
                assertThat(entry.text().length()).isEqualTo(10 << 20);
            }
        }
    }
}
