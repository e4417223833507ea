package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.HostPort;
import io.registry.server.net.MemberHosts;
import io.registry.server.raft.port.ForeignNodes;
import io.registry.server.raft.port.Introduction;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.raft.port.Lineage;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.raft.port.RaftPortSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests on the Raft port between nodes that know the same secret. */
@Tag("raft")
@Tag("slow")
class ForeignNodesTest {

    private static final int PATIENCE_MILLIS = 20_000;

    private final ClusterMember a = SubmissionTest.member("a");
    private final ClusterMember b = SubmissionTest.member("b");
    private final ClusterMember c = SubmissionTest.member("c");
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicReference<KnownMembers> callerKnows = new AtomicReference<>(KnownMembers.NOTHING);
    private final AtomicReference<KnownMembers> calleeKnows = new AtomicReference<>(KnownMembers.NOTHING);
    private final ForeignNodes caller = new ForeignNodes(a, callerKnows::get, nanos::get);
    private final ForeignNodes callee = new ForeignNodes(b, calleeKnows::get, nanos::get);
    private final List<Integer> handled = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @ParameterizedTest(name = "the caller joins last: {0}")
    @ValueSource(booleans = {true, false})
    void anOpenConnectionServesNoRequestOnceItsEndsBelongToDifferentClusters(boolean callerLast) throws IOException {
        RaftPortServer.Handler handler = (kind, request) -> {
            handled.add(kind);
            return request;
        };
        try (RaftPortServer server = new RaftPortServer(SECRET, null, callee, handler, threads, System::nanoTime);
                RaftPortClient client = new RaftPortClient(address(b), GroupFixture.HOSTS, SECRET, null, caller)) {
            server.open(address(b));
            (callerLast ? calleeKnows : callerKnows).set(new KnownMembers(0, List.of(a, b), false, "one"));
            client.call(RaftPortMessages.STATUS, new byte[0], PATIENCE_MILLIS);

            (callerLast ? callerKnows : calleeKnows).set(new KnownMembers(0, List.of(a, b), false, "another"));

            assertThatThrownBy(() -> client.callOnce(RaftPortMessages.PROPOSE, () -> new byte[0], PATIENCE_MILLIS))
                    .isInstanceOf(RaftPortClient.ForeignNode.class);
            assertThatThrownBy(() -> client.call(RaftPortMessages.COMMIT_INDEX, new byte[0], PATIENCE_MILLIS))
                    .isInstanceOf(RaftPortClient.ForeignNode.class);
            assertThat(handled).containsExactly(RaftPortMessages.STATUS);
            assertThat(caller.addresses()).containsExactly(b.http());
            assertThat(callee.addresses()).containsExactly(a.http());

            nanos.addAndGet(Duration.ofSeconds(61).toNanos());
            assertThat(caller.addresses()).as("a minute after the last call").isEmpty();
        }
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"reg1", "reg2"})
    void theLastAddressOfANameServesOnlyTheMemberOfThatName(String name) throws IOException {
        AtomicBoolean down = new AtomicBoolean();
        MemberHosts hosts = new MemberHosts(Runnable::run, any -> {
            if (down.get()) {
                throw new UnknownHostException(any);
            }
            return InetAddress.getLoopbackAddress();
        });
        hosts.resolve(name).join();
        down.set(true);
        ClusterMember named = new ClusterMember(b.id(), "REG1:8848", b.cluster(), b.raft());
        ForeignNodes asNamed = new ForeignNodes(named, calleeKnows::get, nanos::get);
        var address =
                InetSocketAddress.createUnresolved(name, HostPort.of(b.raft()).port());
        try (RaftPortServer server = new RaftPortServer(
                        SECRET, null, asNamed, (kind, request) -> request, threads, System::nanoTime);
                RaftPortClient client = new RaftPortClient(address, hosts, SECRET, null, caller)) {
            server.open(address(b));

            if (name.equals("reg1")) {
                assertThat(client.call(RaftPortMessages.STATUS, new byte[] {7}, PATIENCE_MILLIS))
                        .containsExactly(7);
            } else {
                assertThatThrownBy(() -> client.call(RaftPortMessages.STATUS, new byte[0], PATIENCE_MILLIS))
                        .isInstanceOf(RaftPortClient.Unreached.class)
                        .hasMessage("reg2 does not resolve, and REG1:8848 has its last address");
            }
        }
    }

    @Test
    void aCalleeThatKnowsNoIntroductionIsRefused() throws IOException {
        callerKnows.set(new KnownMembers(0, List.of(a, c), false, "one"));
        try (ServerSocket port = new ServerSocket();
                RaftPortClient client = new RaftPortClient(address(b), GroupFixture.HOSTS, SECRET, null, caller)) {
            port.bind(address(b));
            var unused = threads.submit(() -> refuseIntroduction(port));

            assertThatThrownBy(() -> client.call(RaftPortMessages.STATUS, new byte[0], PATIENCE_MILLIS))
                    .isInstanceOf(RaftPortClient.Unreached.class);
            assertThat(client.refusal()).contains("upgrade all members to 2.0.0 first");
        }
    }

    @Test
    void aCallerWithoutAnIntroductionIsRefused(@TempDir Path directory) throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 1, 0)) {
            GroupFixture.Node member = group.start().get(0);

            try (RaftPortSocket caller = RaftPortSocket.connect(member.listen(), SECRET, null)) {
                caller.send(new RaftPortSocket.Frame(RaftPortMessages.COMMIT_INDEX, new byte[0]));
                RaftPortSocket.Frame response = caller.receive(PATIENCE_MILLIS);
                assertThat(response.kind()).isEqualTo(RaftPortServer.REFUSED);
                assertThat(response.content()).asString().contains("upgrade all members to 2.0.0 first");
            }
        }
    }

    @Test
    void oneForeignNodeAmongThreeMembersIsNoMajority() {
        callerKnows.set(new KnownMembers(0, List.of(a, b, c), false, "one"));

        caller.recognize(new Introduction(b.http(), "another", List.of(), Lineage.UNKNOWN));
        caller.recognize(new Introduction("127.0.0.9:8848", "another", List.of(), Lineage.UNKNOWN));
        assertThat(caller.holdMajority()).isFalse();

        caller.recognize(new Introduction(c.http(), "another", List.of(), Lineage.UNKNOWN));
        assertThat(caller.holdMajority()).isTrue();
    }

    private static void refuseIntroduction(ServerSocket port) {
        try (Socket socket = port.accept()) {
            RaftPortSocket peer = RaftPortSocket.accept(socket, SECRET, null);
            assertThat(peer.receive(PATIENCE_MILLIS).kind()).isEqualTo(RaftPortMessages.INTRODUCE);
            peer.send(new RaftPortSocket.Frame(RaftPortServer.REFUSED, new byte[0]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InetSocketAddress address(ClusterMember member) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                RaftPortClients.socketAddress(member.raft()).getPort());
    }
}
