package io.registry.distro;

import static io.registry.distro.DistroFixture.A;
import static io.registry.distro.DistroFixture.B;
import static io.registry.distro.DistroFixture.LINK;
import static io.registry.distro.DistroFixture.ORDERS;
import static io.registry.distro.DistroFixture.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroTransport;
import io.registry.distro.testkit.Parts;
import io.registry.distro.testkit.PartsPort;
import io.registry.distro.testkit.VirtualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BootstrapTest {

    private record OneWay(boolean connected) implements DistroTransport<String, Parts> {

        @Override
        public void send(NodeId peer, DistroMessage<String, Parts> message) {}

        @Override
        public boolean isConnected(NodeId peer) {
            return connected;
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 5", "true, 60"})
    void waitsLongerForASilentPeerThatItReaches(boolean connected, int seconds) {
        VirtualTime time = new VirtualTime();
        var ports = new DistroPorts<>(new PartsPort(), new OneWay(connected), time, time, bound -> 0, client -> false);
        var node = new DistroProtocol<>(A, 1, DistroConfig.defaults(), ports, change -> {});
        node.start(List.of(A, B), List.of());

        time.pass(Duration.ofSeconds(seconds - 1));
        assertThat(node.status().state().isReady()).isFalse();

        time.pass(Duration.ofSeconds(2));
        assertThat(node.status().state().isReady()).isTrue();
    }

    /** Its answers go to this node's former address, for the 30 s of Kubernetes's DNS cache and a reconnection. */
    @Test
    void loadsFromAPeerThatIsHeardOnlyAfterTheDeadline() {
        VirtualTime time = new VirtualTime();
        Map<NodeId, DistroProtocol<String, Parts>> nodes = new HashMap<>();
        long resolvedAtMillis = time.monotonicMillis() + 39_000;
        var network = new DistroTransport<String, Parts>() {
            @Override
            public void send(NodeId peer, DistroMessage<String, Parts> message) {
                DistroProtocol<String, Parts> to = nodes.get(peer);
                if (to != null && (peer.equals(B) || time.monotonicMillis() >= resolvedAtMillis)) {
                    var unused = time.after(Duration.ofSeconds(1), () -> to.onMessage(message));
                }
            }

            @Override
            public boolean isConnected(NodeId peer) {
                return true;
            }
        };
        var ports = new DistroPorts<>(new PartsPort(), network, time, time, bound -> 0, client -> false);
        var node = new DistroProtocol<>(A, 1, DistroConfig.defaults(), ports, change -> {});
        var peer = new DistroProtocol<>(B, 1, DistroConfig.defaults(), ports, change -> {});
        nodes.putAll(Map.of(A, node, B, peer));
        peer.start(List.of(B), List.of());
        assertThat(peer.publish(LINK, ClientKind.CONNECTION, UP, ORDERS)).isTrue();
        peer.members(List.of(A, B));

        node.start(List.of(A, B), List.of());
        for (int step = 0; step < 600 && !node.isReady(); step++) {
            time.pass(Duration.ofMillis(100));
        }

        assertThat(node.isReady()).isTrue();
        assertThat(node.record(LINK)).isNotNull();
    }

    @Test
    void aNodeThatExpectsAMajorityIsReadyAloneBeforeTheDeadline() {
        DistroFixture a = expectingAMajority();

        a.time.pass(Duration.ofSeconds(24));
        assertThat(a.node.isReady()).isFalse();

        a.time.pass(Duration.ofSeconds(2));
        assertThat(a.node.isReady()).isTrue();
    }

    @Test
    void aNodeThatNoLongerExpectsAMajorityIsReadyAtOnce() {
        DistroFixture a = expectingAMajority();
        a.time.pass(Duration.ofSeconds(20));

        a.node.expectMajority(false);

        assertThat(a.node.isReady()).isTrue();
    }

    @Test
    void theWaitForTheLastPeerBeginsWhenTheMajorityIsHeard() {
        DistroFixture a = expectingAMajority();
        a.time.pass(Duration.ofSeconds(20));

        for (int second = 0; second < 5; second++) {
            assertThat(a.node.isReady()).isFalse();
            a.digestOfB();
            a.node.onMessage(new DistroMessage.BucketSync<>(B, 1, second, 0, Buckets.ALL, List.of()));
            a.time.pass(Duration.ofSeconds(1));
        }
        a.node.onMessage(new DistroMessage.BucketSync<>(B, 1, 5, 0, Buckets.ALL, List.of()));

        assertThat(a.node.isReady()).isTrue();
    }

    private static DistroFixture expectingAMajority() {
        DistroFixture a = new DistroFixture();
        a.node.expectMajority(true);
        a.node.start(List.of(A, B, new NodeId("c")), List.of());
        return a;
    }
}
