package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.raft.port.Refusal;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SteadyWriter;
import io.registry.server.testkit.SteadyWriter.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that is slow, hangs, or misses what the leader has purged. */
@Tag("raft")
@Tag("slow")
class FollowerTest {

    @TempDir
    Path directory;

    private GroupFixture group;
    private Node leader;
    private Node other;
    private Node follower;
    private final List<SteadyWriter> writers = new ArrayList<>();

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
        writers.forEach(SteadyWriter::close);
        group.close();
    }

    private SteadyWriter writeThrough(Node node) {
        SteadyWriter writer = node.writer();
        writers.add(writer);
        return writer;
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
        SteadyWriter writer = writeThrough(leader);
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
        GroupFixture.check(writer, leader, other, follower, fourth);
    }

    @Test
    void anAdditionWhoseServerDiesEndsWhileWritesGoOn() throws IOException {
        SteadyWriter writer = writeThrough(leader);
        leader.fixture().insist(LogFixture.text("big", 900_000, 1));
        Node fourth = group.add();
        fourth.proxy.throttle(100_000);
        fourth.launch();
        awaitMemberList(fourth);
        var adding = CompletableFuture.runAsync(() -> leader.log().changes().add(fourth.member.http()));
        Await.until(
                "it hears the leader",
                SOON,
                () -> fourth.log().membership().leader().isPresent());

        fourth.wipe();

        assertThat(adding).failsWithin(SOON).withThrowableThat().withMessageContaining("has made no progress");
        fourth.proxy.throttle(Long.MAX_VALUE);
        fourth.launch();
        awaitMemberList(fourth);
        leader.log().changes().add(fourth.member.http());
        leader.log().changes().remove(follower.member.http());
        leader.log().handOver();
        assertThat(leader.log().leads()).isFalse();
        GroupFixture.check(writer, leader, other, fourth);
    }

    private static void awaitMemberList(Node node) {
        Await.until(
                "told the members",
                SOON,
                () -> !node.log().membership().members().isEmpty());
    }

    @Test
    @Tag("long")
    void anAdditionWhoseSnapshotAlwaysFailsEnds() throws IOException {
        failEverySnapshot(new CountDownLatch(0));
    }

    /** The timeout of a chunk and the leader's own wait together take as long as an addition may make no progress. */
    @Test
    void aNewServerThatHangsInItsSnapshotGetsFurtherAttempts() throws IOException {
        assertThat(failEverySnapshot(new CountDownLatch(1))).isGreaterThanOrEqualTo(3);
    }

    /** Adds a server that fails each second chunk once the latch is open, and returns how many transfers began. */
    private int failEverySnapshot(CountDownLatch failure) throws IOException {
        AtomicInteger transfers = new AtomicInteger();
        SteadyWriter writer = writeThrough(leader);
        writeASnapshotOfSeveralChunks();
        Node fourth = group.add();
        List<ClusterMember> four =
                group.nodes().stream().map(node -> node.member).toList();
        ExecutorService threads = Executors.newCachedThreadPool();
        RaftPortServer.Handler onlyFirstChunks = (kind, request) -> {
            if (kind == RaftPortMessages.APPEND) {
                return AppendEntriesReplyProto.newBuilder()
                        .setResult(AppendEntriesReplyProto.AppendResult.INCONSISTENCY)
                        .build()
                        .toByteArray();
            }
            if (InstallSnapshotRequestProto.parseFrom(request)
                            .getSnapshotChunk()
                            .getRequestIndex()
                    > 0) {
                try {
                    failure.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                throw new IOException("not this chunk");
            }
            transfers.incrementAndGet();
            return InstallSnapshotReplyProto.newBuilder()
                    .setResult(InstallSnapshotResult.SUCCESS)
                    .build()
                    .toByteArray();
        };
        try (RaftPortServer port = new RaftPortServer(
                GroupFixture.SECRET, null, GroupFixture.blankNode(), onlyFirstChunks, threads, System::nanoTime)) {
            port.open(fourth.listen());

            // The large writes, or any stall of this JVM, can end the leader's term. Its successor is then asked.
            Await.until("a leader outlasts the addition", SOON, () -> {
                transfers.set(0);
                return Stream.of(leader, other, follower)
                        .filter(node -> node.log().leads() && hasSnapshot(node))
                        .anyMatch(node -> givesUpAdding(node, four, threads));
            });
        } finally {
            threads.shutdownNow();
        }
        GroupFixture.check(writer, leader, other, follower);
        return transfers.get();
    }

    /** Returns false if the node has lost its leadership meanwhile. */
    private static boolean givesUpAdding(Node node, List<ClusterMember> members, ExecutorService threads) {
        Throwable failure = assertThat(threads.submit(() -> {
                    node.log().member().reconfigure(members);
                    return members;
                }))
                .failsWithin(SOON)
                .withThrowableOfType(ExecutionException.class)
                .actual();
        if (Refusal.unknown().getMessage().equals(Refusal.root(failure).getMessage())) {
            return false;
        }
        assertThat(failure).hasMessageContaining("has made no progress");
        return true;
    }

    private static boolean hasSnapshot(Node node) {
        return node.log().member().machine().getLatestSnapshot() != null;
    }

    private void writeASnapshotOfSeveralChunks() {
        for (int version = 0; version < 40; version++) {
            leader.fixture().insist(LogFixture.text("big" + version % 5, 900_000, version));
        }
        Await.until("a snapshot", SOON, () -> hasSnapshot(leader));
    }

    @Test
    @Tag("long")
    void aLeaderStepsDownInTheMiddleOfASnapshot() throws IOException {
        SteadyWriter writer = writeThrough(other);
        follower.stop();
        writeASnapshotOfSeveralChunks();
        follower.proxy.throttle(1_000_000);
        follower.launch();
        Path transfers = RaftMember.directory(follower.config()).resolve("tmp");
        Await.until("a chunk", SOON, () -> LogFixture.bytes(transfers) > 0);
        RaftServer.Division division = division(leader);

        // Fails if Ratis gives up waiting for the appenders.
        var reply = division.getRaftServer()
                .transferLeadership(new TransferLeadershipRequest(
                        ClientId.randomId(),
                        division.getId(),
                        division.getGroup().getGroupId(),
                        1,
                        null,
                        SOON.toMillis()));

        assertThat(reply.isSuccess()).isTrue();
        follower.proxy.throttle(Long.MAX_VALUE);
        GroupFixture.check(writer, leader, other, follower);
    }

    @Test
    void aFollowerThatMissedPurgedEntriesIsAskedAtIntervalsAndGetsASnapshot() throws IOException {
        SteadyWriter writer = writeThrough(leader);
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
        try (RaftPortServer port = new RaftPortServer(
                GroupFixture.SECRET, null, GroupFixture.blankNode(), refusing, threads, System::nanoTime)) {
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

        GroupFixture.check(writer, leader, other, follower);
        Await.until(
                "the same state",
                SOON,
                () -> follower.fixture().state().equals(leader.fixture().state()));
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
    void aFollowerThatGotAChunkTwiceStillStandsForElection() throws IOException {
        SteadyWriter writer = writeThrough(follower);
        writer.await(Outcome.ACKNOWLEDGED);
        long term = division(leader).getInfo().getCurrentTerm();
        send(chunk(term, 1_000_000, 0));
        send(chunk(term, 1_000_000, 1));

        assertThatThrownBy(() -> send(chunk(term, 1_000_000, 1))).isInstanceOf(RaftPortClient.Refused.class);

        other.stop();
        writer.await(Outcome.ACKNOWLEDGED);
        leader.stop();
        other.launch();
        GroupFixture.check(writer, follower, other);
    }

    @Test
    void aLateChunkDoesNotBringBackEarlierMembers() throws IOException {
        follower.fixture().insist(LogFixture.put(1));
        long term = division(leader).getInfo().getCurrentTerm();
        var earlier = LogEntryProto.newBuilder()
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RaftMember.peer(leader.member).getRaftPeerProto()));

        assertThat(send(chunk(term, 1, 0).setLastRaftConfigurationLogEntryProto(earlier)))
                .isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
        assertThat(follower.log().member().members()).hasSize(3);

        assertThatThrownBy(() -> send(chunk(term - 1, 1_000_000, 0).setLastRaftConfigurationLogEntryProto(earlier)))
                .hasMessageContaining("term");
        assertThat(follower.log().member().members()).hasSize(3);
    }

    /** Returns a chunk of the leader for the follower, which is not the last of its snapshot. */
    private InstallSnapshotRequestProto.Builder chunk(long term, long snapshotIndex, int number) throws IOException {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(division(leader).getId().toByteString())
                        .setReplyId(division(follower).getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                division(leader).getGroup().getGroupId())))
                .setLeaderTerm(term)
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setRequestId("transfer")
                        .setRequestIndex(number)
                        .setTermIndex(TermIndex.valueOf(term, snapshotIndex).toProto()));
    }

    private InstallSnapshotResult send(InstallSnapshotRequestProto.Builder chunk) throws IOException {
        try (RaftPortClient client = new RaftPortClient(
                follower.listen(), GroupFixture.HOSTS, GroupFixture.SECRET, null, GroupFixture.blankNode())) {
            byte[] reply =
                    client.call(RaftPortMessages.INSTALL_SNAPSHOT, chunk.build().toByteArray(), (int) SOON.toMillis());
            return InstallSnapshotReplyProto.parseFrom(reply).getResult();
        }
    }

    private static RaftServer.Division division(Node node) throws IOException {
        RaftServer server = node.log().member().server();
        return server.getDivision(server.getGroupIds().iterator().next());
    }

    /** An exception at the wrong moment would leave Ratis in a transfer that never ends. */
    @Test
    void aSuccessorThatIsGoneCountsAsOneThatDeclines() throws IOException {
        follower.stop();
        var request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setReplyId(RaftMember.peer(follower.member).getId().toByteString()))
                .build();

        var reply = leader.log().member().server().getServerRpc().startLeaderElection(request);

        assertThat(reply.getServerReply().getSuccess()).isFalse();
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
