package io.registry.distro;

import static io.registry.distro.DistroFixture.A;
import static io.registry.distro.DistroFixture.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroTransport;
import io.registry.distro.testkit.Parts;
import io.registry.distro.testkit.PartsPort;
import io.registry.distro.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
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
    @CsvSource({"false, 5", "true, 30"})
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
