package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two real logs; without one of them there is no majority. */
@Tag("raft")
@Tag("slow")
class CatchUpTest {

    private static final PeerSecret SECRET = new PeerSecret("test", "a secret of the tests");
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final List<ClusterMember> all = List.of(SubmissionTest.member("a"), SubmissionTest.member("b"));

    @Test
    void aMemberIsCaughtUpOnlyWhileALeaderConfirmsIt() throws IOException {
        var opening = CompletableFuture.supplyAsync(() -> open(all.get(1)));
        try (LogFixture stays = open(all.get(0));
                RaftPortClients clients =
                        new RaftPortClients(GroupFixture.HOSTS, SECRET, null, GroupFixture.blankNode())) {
            try (LogFixture leaves = opening.join()) {
                Await.until(
                        "both have caught up",
                        SOON,
                        () -> stays.log.staleness().isCurrent()
                                && leaves.log.staleness().isCurrent());
            }
            Await.until("stale", SOON, () -> !stays.log.staleness().isCurrent());
            byte[] response = clients.to(all.get(0).raft())
                    .call(RaftPortMessages.COMMIT_INDEX, new byte[0], (int) SOON.toMillis());
            assertThat(RaftPortMessages.outcomes(response).get(0).code()).isEqualTo("NO_LEADER");

            try (LogFixture back = open(all.get(1))) {
                Await.until(
                        "both have caught up again",
                        SOON,
                        () -> stays.log.staleness().isCurrent()
                                && back.log.staleness().isCurrent());
            }
        }
    }

    private LogFixture open(ClusterMember self) {
        var listen = new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                RaftPortClients.socketAddress(self.raft()).getPort());
        var group = new GroupConfig(
                new ListedMembers(all.stream().map(ClusterMember::http).toList()), -1_000, listen, SECRET, null);
        // The list of members is stored beside the log's directory.
        Path log = directory.resolve(self.id().value()).resolve("raft");
        return LogFixture.open(new RaftConfig(log, "test", self, 0, 20_000, group));
    }
}
