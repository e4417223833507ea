package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.LogCapture;
import io.registry.server.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member announces if its published Raft port does not lead to it. */
class PublishedPortsTest {

    private final int bound = Ports.free();
    private final int advertised = Ports.free();

    @TempDir
    Path data;

    @Test
    void anotherProgramAtTheShiftedPortDoesNotCount() throws IOException {
        try (ServerSocket other = new ServerSocket()) {
            other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), advertised - 1000));

            assertThat(announced(bound - 1000)).isEqualTo(withPortsOf(bound));
        }
    }

    @Test
    void aMemberThatCannotReachItselfWarnsAndKeepsWhatItAnnounced() throws IOException {
        int unreached = Ports.free();
        try (LogCapture log = LogCapture.of(PublishedPorts.class)) {
            assertThat(announced(unreached)).isEqualTo(withPortsOf(bound));
            assertThat(log.warnings())
                    .singleElement()
                    .asString()
                    .contains(":" + (advertised - 1000), ":" + (bound - 1000));
        }

        new MembersFile(data.resolve("raft")).write(new KnownMembers(1, List.of(withPortsOf(advertised)), false));
        assertThat(announced(unreached)).isEqualTo(withPortsOf(advertised));
    }

    @Test
    void aMemberKeepsItsBoundPortsWhileTheyWork() throws IOException {
        InetSocketAddress raft = new InetSocketAddress(InetAddress.getLoopbackAddress(), bound - 1000);
        CutProxy proxy = CutProxy.publishing(advertised - 1000, raft);
        try (proxy) {
            assertThat(announced(raft.getPort())).isEqualTo(withPortsOf(advertised));

            new MembersFile(data.resolve("raft")).write(new KnownMembers(1, List.of(withPortsOf(bound)), false));
            assertThat(announced(raft.getPort())).isEqualTo(withPortsOf(bound));
        }
    }

    private ClusterMember announced(int listenPort) throws IOException {
        GroupConfig group = new GroupConfig(
                new ListedMembers(List.of()),
                0,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), listenPort),
                new PeerSecret("test", "a secret of the tests"),
                null);
        return PublishedPorts.follow(
                        new RaftConfig(data.resolve("raft"), "test", withPortsOf(bound), 0, 100, group), bound)
                .self();
    }

    private ClusterMember withPortsOf(int port) {
        return new ClusterMember(
                new NodeId("one"),
                "127.0.0.1:" + advertised,
                "127.0.0.1:" + (port + 1001),
                "127.0.0.1:" + (port - 1000));
    }
}
