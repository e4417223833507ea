package io.registry.distro;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.testkit.Parts;
import io.registry.distro.testkit.PartsPort;
import io.registry.distro.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A record with few but large parts is replicated over a transport that limits the message size. */
class OversizedRecordTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final DistroConfig CONFIG = DistroConfig.defaults();

    private final VirtualTime time = new VirtualTime();
    private final DistroProtocol<String, Parts> a = node(A);
    private final DistroProtocol<String, Parts> b = node(B);

    @Test
    void aRecordWithTooFewPartsForDeltasIsSplitBySize() {
        a.start(List.of(A, B), List.of());
        b.start(List.of(A, B), List.of());
        time.pass(Duration.ofSeconds(10));
        ClientId client = new ClientId("large");
        Parts data = Parts.EMPTY;
        for (int i = 1; i < CONFIG.sync().deltaFrom(); i++) {
            data = data.with("service " + i, "x".repeat(CONFIG.sync().batchBytesMax() / 3));
        }

        a.publish(client, ClientKind.CONNECTION, data, data.values().keySet());
        time.pass(Duration.ofSeconds(2));

        assertThat(b.record(client)).isNotNull().extracting(DistroRecord::data).isEqualTo(data);
    }

    private DistroProtocol<String, Parts> node(NodeId self) {
        DistroPorts<String, Parts> ports =
                new DistroPorts<>(new PartsPort(), this::send, time, time, bound -> 0, client -> true);
        return new DistroProtocol<>(self, 1, CONFIG, ports, change -> {});
    }

    private void send(NodeId to, DistroMessage<String, Parts> message) {
        if (message.toString().length() <= CONFIG.sync().batchBytesMax()) {
            time.after(Duration.ofMillis(1), () -> (to.equals(A) ? a : b).onMessage(message));
        }
    }
}
