package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortMessages.Hello;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes that a group of one member refuses; the other node only answers the hello. */
@Tag("raft")
@Tag("slow")
class GroupChangesTest {

    private static final PeerSecret SECRET = new PeerSecret("test", "a secret of the tests");

    private static final ClusterMember SELF = member("self", Ports.free());

    /** Shared, since no change is accepted. */
    private static LogFixture fixture;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ClusterMember other = member("other", Ports.free());
    private final List<RaftPortServer> nodes = new ArrayList<>();

    @BeforeAll
    static void open(@TempDir Path directory) {
        GroupConfig group = new GroupConfig(
                new ListedMembers(List.of(SELF.http())),
                -1_000,
                RaftPortClients.socketAddress(SELF.raft()),
                SECRET,
                null);
        InetSocketAddress listen = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), group.listen().getPort());
        fixture = LogFixture.open(new RaftConfig(
                directory.resolve("raft"),
                "test",
                SELF,
                0,
                20_000,
                new GroupConfig(group.lookup(), -1_000, listen, SECRET, null)));
    }

    @AfterAll
    static void closeLog() {
        fixture.close();
    }

    @AfterEach
    void close() throws IOException {
        for (RaftPortServer node : nodes) {
            node.close();
        }
        threads.shutdownNow();
    }

    @Test
    void aGroupOfOneFoundsItselfAndWrites() {
        fixture.propose(LogFixture.put(1));

        assertThat(fixture.log.membership().members()).containsExactly(SELF);
        assertThat(fixture.log.membership().leader()).contains(SELF.id());
    }

    @Test
    void oneChangeAtATime() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        answering(other, (kind, question) -> {
            asked.countDown();
            await(goOn);
            throw new IOException("for reasons of its own");
        });
        CompletableFuture<Void> first =
                CompletableFuture.runAsync(() -> fixture.log.changes().add(other.http()), threads);
        await(asked);

        assertRefused(other.http(), "another membership change is in progress (expected: one at a time;");

        goOn.countDown();
        assertThat(first).failsWithin(Duration.ofSeconds(20));
    }

    @Test
    void unreachableNodeIsNotAdded() {
        assertRefused(
                other.http(), "address: " + other.http() + ", which does not answer on its Raft port " + other.raft());
    }

    @Test
    void existingMemberIsNotAdded() {
        assertRefused(SELF.http(), "address: " + SELF.http() + " (expected: not that of a member:");
    }

    @Test
    void removedMemberWithOldDataIsNotAdded() throws IOException {
        saying(other, new KnownMembers(7, List.of(SELF), true));

        assertRefused(other.http(), "a member that was removed (expected: a node with a new data directory)");
    }

    @Test
    void memberOfAnotherClusterIsNotAdded() throws IOException {
        saying(other, new KnownMembers(7, List.of(other), false));

        assertRefused(other.http(), "which belongs to a cluster already (expected: a node that waits)");
    }

    @Test
    void nodeThatHasNotFoundTheClusterIsNotAdded() throws IOException {
        saying(other, KnownMembers.NOTHING);

        assertRefused(other.http(), "which has not found this cluster yet");
    }

    @Test
    void nodeAdvertisingAnotherAddressIsNotAdded() throws IOException {
        ClusterMember elsewhere = new ClusterMember(other.id(), "10.0.0.1:8848", "", other.raft());
        saying(elsewhere, new KnownMembers(7, List.of(SELF), false));

        assertRefused(other.http(), "but the node there advertises 10.0.0.1:8848");
    }

    @Test
    void theLastMemberIsNotRemoved() {
        assertThatThrownBy(() -> fixture.log.changes().remove(SELF.id().value()))
                .hasMessageContaining(
                        "without which 0 members are left, of whom 0 answer (expected: at least 1, a majority)");
    }

    @Test
    void removingANonMemberFails() {
        assertThatThrownBy(() -> fixture.log.changes().remove("10.0.0.9:8848"))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND))
                .hasMessageStartingWith("member: 10.0.0.9:8848 (expected: one of [" + SELF.http());
    }

    @Test
    void anAddressHasAHostAndAPort() {
        for (String wrong : List.of("10.0.0.1", "10.0.0.1:", "a b:1", ":8848", "http://10.0.0.1:8848")) {
            assertThatThrownBy(() -> fixture.log.changes().add(wrong))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_PARAMETER))
                    .hasMessage("address: " + wrong + " (expected: host:port)");
        }
    }

    private void assertRefused(String address, String message) {
        assertThatThrownBy(() -> fixture.log.changes().add(address))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ILLEGAL_STATE))
                .hasMessageContaining(message);
    }

    private void saying(ClusterMember node, KnownMembers known) throws IOException {
        answering(node, (kind, question) -> RaftPortMessages.encode(new Hello(node, known, 0, List.of())));
    }

    private void answering(ClusterMember node, RaftPortServer.Handler answers) throws IOException {
        RaftPortServer server =
                new RaftPortServer(SECRET, null, GroupFixture.blankNode(), answers, threads, System::nanoTime);
        nodes.add(server);
        int port = RaftPortClients.socketAddress(node.raft()).getPort();
        server.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            if (!latch.await(20, TimeUnit.SECONDS)) {
                throw new IOException("never told");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private static ClusterMember member(String id, int port) {
        return new ClusterMember(
                new NodeId(id), "127.0.0.1:" + port, "127.0.0.1:" + (port + 1_001), "127.0.0.1:" + (port - 1_000));
    }
}
