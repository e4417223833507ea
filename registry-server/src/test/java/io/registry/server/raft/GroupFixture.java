package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.net.MemberHosts;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.port.ForeignNodes;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SteadyWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/** Real Raft logs in this JVM. What a member receives passes a proxy of its own, which can delay or hold it. */
final class GroupFixture implements AutoCloseable {

    static final PeerSecret SECRET = new PeerSecret("test", "a secret of the tests");
    static final MemberHosts HOSTS = new MemberHosts(Runnable::run, InetAddress::getByName);
    static final Duration SOON = Duration.ofSeconds(60);

    private final Path directory;
    private final long diskReserve;
    private final List<Node> nodes = new ArrayList<>();

    /** One member, whose log can be closed and opened again. */
    final class Node {
        final int port = Ports.free();
        final CutProxy proxy = CutProxy.to(port);
        final Path data = directory.resolve("node" + nodes.size());
        ClusterMember member = member("node" + nodes.size());
        LogFixture.Mark mark = new LogFixture.Mark();
        PeerSecret secret = SECRET;
        private volatile @Nullable LogFixture running;

        private ClusterMember member(String id) {
            String http = "127.0.0.1:" + (proxy.port() + 1_000);
            return new ClusterMember(new NodeId(id), http, http, proxy.address());
        }

        LogFixture fixture() {
            return Objects.requireNonNull(running);
        }

        RaftLog log() {
            return fixture().log;
        }

        SteadyWriter writer() {
            return LogFixture.writer(this::fixture);
        }

        InetSocketAddress listen() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        }

        RaftConfig config() {
            List<String> all = nodes.stream().map(node -> node.member.http()).toList();
            var group = new GroupConfig(new ListedMembers(all), -1_000, listen(), secret, null);
            return new RaftConfig(data.resolve("raft"), "test", member, diskReserve, 20_000, group);
        }

        void launch() throws IOException {
            running = LogFixture.launch(config(), mark);
        }

        void awaitStarted() {
            assertThat(fixture().started).succeedsWithin(SOON);
        }

        void stop() {
            if (running != null) {
                running.close();
                running = null;
            }
            proxy.drop();
        }

        /** Stops this member, and leaves a node with another id and no data in its place. */
        void wipe() throws IOException {
            stop();
            FileUtils.deleteFully(data);
            member = member(member.id() + "-next");
            mark = new LogFixture.Mark();
        }
    }

    /** Prepares the members without starting them. */
    GroupFixture(Path directory, int size, long diskReserve) {
        this.directory = directory;
        this.diskReserve = diskReserve;
        for (int i = 0; i < size; i++) {
            add();
        }
    }

    /** Stands for a node that knows no cluster, and so refuses none. */
    static ForeignNodes blankNode() {
        return new ForeignNodes(LogFixture.NODE, () -> KnownMembers.NOTHING, System::nanoTime);
    }

    /** See {@link SteadyWriter#check}. */
    static void check(SteadyWriter writer, Node... members) {
        writer.check(Stream.of(members)
                .<Predicate<String>>map(member -> member.fixture()::has)
                .toList());
    }

    Node add() {
        Node node = new Node();
        nodes.add(node);
        return node;
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Starts all members; returns them with the leader first. */
    List<Node> start() throws IOException {
        for (Node node : nodes) {
            node.launch();
        }
        nodes.forEach(Node::awaitStarted);
        Await.until(
                "one leader",
                SOON,
                () -> nodes.stream().filter(node -> node.log().leads()).count() == 1);
        return nodes.stream()
                .sorted(Comparator.comparing(node -> !node.log().leads()))
                .toList();
    }

    @Override
    public void close() {
        for (Node node : nodes) {
            node.proxy.close();
            node.stop();
        }
    }
}
