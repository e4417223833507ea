package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that is slow, hangs, or misses what the leader has purged. */
@Tag("storage")
@Tag("slow")
class FollowerTest {

    @TempDir
    Path directory;

    private GroupFixture group;
    private Node leader;
    private Node other;
    private Node follower;

    @BeforeEach
    void start() throws IOException {
        group = new GroupFixture(directory, 3, 0);
        List<Node> nodes = group.start();
        leader = nodes.get(0);
        other = nodes.get(1);
        follower = nodes.get(2);
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void aDistantFollowerReceivesEntriesWhileWritesGoOn() {
        follower.proxy.delay(Duration.ofMillis(100));

        int written = 0;
        while (written < 3_000 && follower.fixture().instances() < 100) {
            leader.fixture().insist(LogFixture.put(++written));
        }

        assertThat(follower.fixture().instances()).isGreaterThanOrEqualTo(100);
    }

    @Test
    void aFollowerLearnsTheResultOfWhatItForwards() {
        Namespace namespace = new Namespace("dev", "Development", "");
        follower.proxy.delay(Duration.ofMillis(100));

        assertThat(leader.fixture().propose(new AdminCommand.CreateNamespace(namespace)))
                .isEqualTo(CommandResult.DONE);
        assertThat(follower.fixture().propose(new AdminCommand.CreateNamespace(namespace)))
                .isEqualTo(CommandResult.CONFLICT);
        assertThat(follower.fixture().propose(new AdminCommand.RemoveNamespace("dev")))
                .isEqualTo(CommandResult.DONE);
        assertThat(other.fixture().propose(new AdminCommand.UpdateNamespace(namespace)))
                .isEqualTo(CommandResult.ABSENT);

        leader.fixture().insist(LogFixture.put(1));
        assertThat(follower.log()
                        .whenCurrent(() -> CompletableFuture.completedFuture(
                                follower.fixture().instances())))
                .succeedsWithin(SOON)
                .isEqualTo(1);
    }

    @Test
    @Tag("long")
    void aFollowerThatHangsIsBehindAndBlocksNoAddition() throws IOException {
        Node fourth = group.add();
        fourth.launch();
        follower.proxy.silence();
        leader.fixture().insist(LogFixture.put(1));
        Await.until("behind", SOON, () -> follower.log().staleness().isBehind());
        assertThat(follower.log().whenCurrent(() -> CompletableFuture.completedFuture(true)))
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("behind the leader");

        leader.log().changes().add(fourth.member.http());
        leader.fixture().insist(LogFixture.put(2));
        follower.proxy.restore();

        Await.until("current", SOON, () -> follower.log().staleness().isCurrent());
        Await.until("both writes", SOON, () -> follower.fixture().instances() == 2);
        assertThat(leader.log().leads()).isTrue();
        assertThat(follower.log().membership().members()).hasSize(4);
    }

    @Test
    void aFollowerThatMissedPurgedEntriesIsAskedAtIntervalsAndGetsASnapshot() throws IOException {
        follower.stop();
        for (int version = 0; version < 40; version++) {
            leader.fixture().insist(LogFixture.text("big", 900_000, version));
        }
        AtomicInteger requests = new AtomicInteger();
        ExecutorService threads = Executors.newCachedThreadPool();
        RaftPortServer.Handler refusing = (kind, request) -> {
            if (kind == RaftPortMessages.APPEND || kind == RaftPortMessages.INSTALL_SNAPSHOT) {
                requests.incrementAndGet();
            }
            throw new IOException("not now");
        };
        try (RaftPortServer port =
                new RaftPortServer(GroupFixture.SECRET, null, GroupFixture.blankNode(), refusing, threads)) {
            long begin = System.nanoTime();
            port.open(follower.listen());
            Await.until("retries", SOON, () -> requests.get() > 10);
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(900));
        } finally {
            threads.shutdownNow();
        }
        Path transfer = RaftMember.directory(follower.config()).resolve("tmp/snapshot-0");
        Path broken = Files.createDirectories(transfer).resolve("part");
        Files.writeString(broken, "left by a broken transfer");

        follower.launch();
        follower.awaitStarted();

        assertThat(follower.fixture().state()).isEqualTo(leader.fixture().state());
        assertThat(LogFixture.files(follower.data, "snapshot.")).isNotEmpty();
        assertThat(broken).doesNotExist();
    }

    @Test
    void aRequestThatWasOvertakenIsRefused() throws IOException {
        RaftServer server = leader.log().member().server();
        RaftGroupId id = server.getGroupIds().iterator().next();
        leader.fixture().insist(LogFixture.put(1));
        Await.until("applied", SOON, () -> follower.fixture().instances() == 1);
        AppendEntriesRequestProto late = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(server.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(id))
                        .setCallId(0))
                .setLeaderTerm(server.getDivision(id).getInfo().getCurrentTerm())
                .build();

        assertThatThrownBy(() -> follower.log().member().append(late)).hasMessageContaining("overtaken");
    }

    @Test
    void aLeaderConfirmsNothingByAnswersFromBeforeTheQuestion() {
        leader.fixture().insist(LogFixture.put(1));
        other.proxy.silence();
        follower.proxy.silence();

        assertThat(leader.log().catchUp()).failsWithin(SOON);
    }

    @Test
    void aLogThatRatisHasClosedIsOpenedAgain() throws IOException {
        RaftServer server = follower.log().member().server();
        server.getDivision(server.getGroupIds().iterator().next()).close();

        leader.fixture().insist(LogFixture.put(1));

        Await.until("applied", SOON, () -> follower.fixture().instances() == 1);
    }
}
