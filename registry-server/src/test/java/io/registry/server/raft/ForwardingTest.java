package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.disk.DiskBudget;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of two members; the other never answers, so there is no leader, and all threads are busy. */
@Tag("raft")
@Tag("slow")
class ForwardingTest {

    private static final PeerSecret SECRET = new PeerSecret("test", "a secret of the tests");

    @TempDir
    Path directory;

    private final ScheduledExecutorService loopThread = Executors.newSingleThreadScheduledExecutor();
    private final RegistryLoop loop = new RegistryLoop(loopThread, 1_000);
    private final ExecutorService others = Executors.newCachedThreadPool();
    private final CountDownLatch busy = new CountDownLatch(1);

    /** As those of a node: what finds none free is refused. */
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS, new SynchronousQueue<>());

    private final ClusterMember self = member("self", Ports.free());
    private final ClusterMember other = member("other", Ports.free());
    private final RaftPortServer silent = new RaftPortServer(
            SECRET,
            null,
            GroupFixture.blankNode(),
            (kind, question) -> {
                throw new IOException("nothing to say");
            },
            others,
            System::nanoTime);
    private Group group;
    private RaftMember member;

    ForwardingTest() throws IOException {}

    @BeforeEach
    void open() throws IOException {
        int port = RaftPortClients.socketAddress(other.raft()).getPort();
        silent.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        GroupConfig several = new GroupConfig(
                new ListedMembers(List.of(self.http(), other.http())),
                -1_000,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                SECRET,
                null);
        RaftConfig config = new RaftConfig(directory.resolve("raft"), "test", self, 0, 20_000, several);
        group = new Group(config, several, new GroupMembership(config, loop), GroupFixture.HOSTS, System::nanoTime);
        StoreStateMachine machine = new StoreStateMachine(
                config,
                new PersistentStore(),
                loop,
                change -> {},
                new NoOpEvents(),
                new DiskBudget(config.directory(), 0, () -> 0));
        GroupTransport transport =
                new GroupTransport(group.clients, RaftPortClients.socketAddress(self.raft()), Runnable::run);
        transport.addMembers(List.of(self, other));
        member =
                RaftMember.open(config, RaftSettings.of(config), machine, List.of(self, other), transport, nanos -> {});
        threads.execute(() -> {
            try {
                busy.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @AfterEach
    void close() throws IOException {
        busy.countDown();
        member.close();
        group.close();
        silent.close();
        threads.shutdownNow();
        others.shutdownNow();
        loopThread.shutdownNow();
    }

    @Test
    void proposalsAreBroughtToTheLeaderAgainWhenThereAreThreads() {
        Forwarding forwarding = new Forwarding(
                group,
                new Forwarding.Log() {
                    @Override
                    public RaftMember member() {
                        return member;
                    }

                    @Override
                    public CompletableFuture<CommandResult> visible(long index) {
                        return new CompletableFuture<>();
                    }
                },
                loop,
                threads);
        byte[] entry = CommandCodec.encode(LogFixture.put(80));
        List<CompletableFuture<CommandResult>> refused =
                Stream.generate(() -> forwarding.propose(entry)).limit(8).toList();
        refused.forEach(proposal -> assertThat(proposal).failsWithin(Duration.ofSeconds(20)));

        busy.countDown();
        var unused = forwarding.propose(entry);

        Await.until("a thread brings it", Duration.ofSeconds(20), () -> threads.getCompletedTaskCount() > 1);
    }

    @Test
    void aChangeOfTheMembersWaitsForAThread() {
        ForwardedChanges changes =
                new ForwardedChanges(group, new GroupChanges(group, () -> 0), () -> null, loop, threads);
        loop.after(Duration.ofMillis(500), busy::countDown);

        assertThatThrownBy(() -> changes.remove("self"))
                .isInstanceOf(RegistryException.class)
                .hasMessageStartingWith("no leader");
    }

    static final class NoOpEvents implements StoreStateMachine.Events {
        @Override
        public void leading() {}

        @Override
        public void leader(String id) {}

        @Override
        public void members(long index, List<ClusterMember> members) {}

        @Override
        public void logFailed(Throwable cause) {}

        @Override
        public void unusable(String why) {}
    }

    private static ClusterMember member(String id, int port) {
        return new ClusterMember(
                new NodeId(id), "127.0.0.1:" + port, "127.0.0.1:" + (port + 1_001), "127.0.0.1:" + (port - 1_000));
    }
}
