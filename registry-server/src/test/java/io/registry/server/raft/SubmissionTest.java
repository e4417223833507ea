package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.disk.DiskBudget;
import io.registry.server.raft.disk.DiskSpaceCheck;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.raft.port.Refusal;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader steps down with an entry that its only follower has not confirmed. */
@Tag("raft")
@Tag("long")
class SubmissionTest {
    private static final PeerSecret SECRET = new PeerSecret("test", "a secret of the tests");
    private static final Duration SOON = Duration.ofSeconds(60);

    private record Pair(RaftMember leader, RaftMember follower) {}

    @TempDir
    Path directory;

    private final ScheduledExecutorService loopThread = Executors.newSingleThreadScheduledExecutor();
    private final RegistryLoop loop = new RegistryLoop(loopThread, 1_000);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<RaftMember, Group> groups = new HashMap<>();
    private final AtomicInteger lostReplies = new AtomicInteger();
    private volatile boolean repliesAreLost;

    /** Once a reply is lost the leader sends only heartbeats, so an earlier loss would keep the entry from the follower. */
    private volatile boolean lossBeginsWithAnEntry;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        threads.shutdownNow();
        loopThread.shutdownNow();
    }

    @Test
    void entryThatOutlivesItsLeaderIsReportedAsCommitted() throws Exception {
        Pair pair = electedPair();
        byte[] entry = CommandCodec.encode(LogFixture.put(80));
        assertThat(Refusal.isNotTaken(
                        Refusal.of(pair.follower().submit(entry).get().getException())))
                .isTrue();

        lossBeginsWithAnEntry = true;

        assertCommittedAfterStepDown(pair.leader(), entry);
    }

    /** The follower's log is too short to win an election, so nothing commits until the former leader stands again. */
    @Test
    void entryThatOnlyTheFormerLeaderHasIsReportedAsCommitted() throws Exception {
        Pair pair = electedPair();
        byte[] entry = CommandCodec.encode(LogFixture.put(80));

        repliesAreLost = true;
        Await.until("a reply is lost", SOON, () -> lostReplies.get() > 0);

        assertCommittedAfterStepDown(pair.leader(), entry);
    }

    @Test
    void entryOfALeaderThatClosesIsNotSentAgain() throws Exception {
        RaftMember leader = electedPair().leader();
        AtomicInteger attempts = new AtomicInteger();
        Forwarding.Log local = new Forwarding.Log() {
            @Override
            public RaftMember member() {
                attempts.incrementAndGet();
                return leader;
            }

            @Override
            public CompletableFuture<CommandResult> visible(long index) {
                return new CompletableFuture<>();
            }
        };
        Forwarding forwarding = new Forwarding(Objects.requireNonNull(groups.get(leader)), local, loop, threads);
        var log = leader.server()
                .getDivision(leader.server().getGroupIds().iterator().next())
                .getRaftLog();
        long index = log.getNextIndex();

        repliesAreLost = true;
        CompletableFuture<CommandResult> write = forwarding.propose(CommandCodec.encode(LogFixture.put(80)));
        Await.until("the entry is stored", SOON, () -> log.getFlushIndex() >= index);
        leader.close();

        assertThat(write).failsWithin(SOON).withThrowableThat().withMessageContaining("may still be committed");
        assertThat(attempts).hasValue(1);
    }

    private void assertCommittedAfterStepDown(RaftMember leader, byte[] entry) throws IOException {
        CompletableFuture<RaftClientReply> reply = leader.submit(entry);
        Await.until("the leader steps down", SOON, () -> !leads(leader));
        repliesAreLost = false;

        assertThat(reply).succeedsWithin(SOON).matches(RaftClientReply::isSuccess, "committed, so not to be retried");
    }

    private Pair electedPair() throws IOException {
        List<ClusterMember> all = List.of(member("a"), member("b"));
        RaftMember a = open(all.get(0), all);
        RaftMember b = open(all.get(1), all);
        Await.until("a leader", SOON, () -> leads(a) || leads(b));
        return leads(a) ? new Pair(a, b) : new Pair(b, a);
    }

    private static boolean carriesCommand(int kind, byte[] request) throws IOException {
        return kind == RaftPortMessages.APPEND
                && AppendEntriesRequestProto.parseFrom(request).getEntriesList().stream()
                        .anyMatch(LogEntryProto::hasStateMachineLogEntry);
    }

    private static boolean leads(RaftMember member) {
        try {
            return member.leadsReady();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RaftMember open(ClusterMember self, List<ClusterMember> all) throws IOException {
        InetSocketAddress address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                RaftPortClients.socketAddress(self.raft()).getPort());
        GroupConfig several = new GroupConfig(
                new ListedMembers(all.stream().map(ClusterMember::http).toList()), -1_000, address, SECRET, null);
        RaftConfig config = new RaftConfig(directory.resolve(self.id().value()), "test", self, 0, 20_000, several);
        GroupMembership membership = new GroupMembership(config, loop);
        Group group = new Group(config, several, membership, GroupFixture.HOSTS, System::nanoTime);
        opened.push(group);
        GroupTransport transport = new GroupTransport(group.clients, address, Runnable::run);
        transport.addMembers(all);
        StoreStateMachine machine = new StoreStateMachine(
                config,
                new PersistentStore(),
                loop,
                change -> {},
                new ForwardingTest.NoOpEvents(),
                new DiskBudget(config.directory(), 0, () -> 0));
        RaftMember member = RaftMember.open(config, RaftSettings.of(config), machine, all, transport, nanos -> {});
        opened.push(member);
        groups.put(member, group);
        GroupRequestHandler handler = new GroupRequestHandler(
                self,
                group,
                membership,
                new GroupChanges(group, () -> 0),
                new DiskSpaceCheck(new DiskBudget(config.directory(), 0, () -> 0), new PersistentStore()),
                () -> member);
        RaftPortServer server = new RaftPortServer(
                SECRET,
                null,
                GroupFixture.blankNode(),
                (kind, request) -> {
                    byte[] reply = handler.answer(kind, request);
                    if (lossBeginsWithAnEntry && carriesCommand(kind, request)) {
                        lossBeginsWithAnEntry = false;
                        repliesAreLost = true;
                    }
                    if (repliesAreLost) {
                        lostReplies.incrementAndGet();
                        throw new IOException("reply lost");
                    }
                    return reply;
                },
                threads,
                System::nanoTime);
        server.open(address);
        opened.push(server);
        return member;
    }

    static ClusterMember member(String id) {
        int port = Ports.free();
        return new ClusterMember(
                new NodeId(id), "127.0.0.1:" + port, "127.0.0.1:" + (port + 1_001), "127.0.0.1:" + (port - 1_000));
    }
}
