package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the members of a Raft group do when some of them stop. */
@Tag("raft")
@Tag("slow")
class HandOverTest {

    @TempDir
    Path directory;

    @Test
    void theLeadGoesOnlyToAMemberThatKeepsRunning() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            RaftLog first = nodes.get(0).log();
            RaftLog last = nodes.get(2).log();
            first.announceStop();
            nodes.get(1).log().announceStop();
            var inFlight = IntStream.range(1, 30)
                    .mapToObj(n -> nodes.get(n % 3).log().propose(LogFixture.put(n)))
                    .toList();

            first.handOver();

            assertThat(last.leads()).isTrue();
            inFlight.forEach(write -> assertThat(write).succeedsWithin(SOON));

            last.announceStop();
            last.handOver();

            assertThat(last.leads()).as("when all stop").isTrue();
            assertThat(first.propose(LogFixture.put(80))).succeedsWithin(SOON);

            nodes.get(0).stop();
            nodes.get(1).stop();

            assertThat(CompletableFuture.runAsync(last::handOver))
                    .as("without a majority")
                    .succeedsWithin(SOON);
        }
    }

    @Test
    void aWriteThatReachesNoLeaderIsDefinitelyRefused() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 2, 0)) {
            List<Node> nodes = group.start();
            nodes.get(0).stop();

            assertThat(nodes.get(1).log().propose(LogFixture.put(80)))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageEndingWith(Refusal.noLeader().getMessage());
        }
    }
}
