package io.registry.server.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class UnacknowledgedTest {

    private static final int LENGTH = 50_000;
    private static final int BYTES_MAX = 1_000_000;

    private final CoreFixture core = new CoreFixture();
    private final List<String> again = new ArrayList<>();
    private final AtomicInteger givenUp = new AtomicInteger();
    private final Unacknowledged waits = new Unacknowledged(
            core.loop,
            core.time::monotonicMillis,
            BYTES_MAX,
            (to, datagram) ->
                    again.add(to.getPort() + " " + datagram.topic.service().name()),
            givenUp::incrementAndGet);
    private long references;

    private Datagram datagram(String name) {
        ServiceKey service = CoreFixture.service(name);
        ServiceAnswer answer = new ServiceAnswer(
                service, "", core.services.viewOrAbsent(service).payload(Selection.ALL), 1);
        return new Datagram(answer, ++references, core.time.monotonicMillis(), 10_000);
    }

    private static InetSocketAddress subscriber(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Test
    void pendingBytesAreBoundedAndTheOldestAreEvicted() {
        for (int i = 1; i <= 100; i++) {
            Datagram datagram = datagram("s" + i);
            waits.await(subscriber(1), datagram);
            waits.made(datagram, LENGTH);
            assertThat(waits.bytes()).isLessThanOrEqualTo(BYTES_MAX);
        }
        core.time.advance(Duration.ofSeconds(11));

        int kept = BYTES_MAX / (LENGTH + 256);
        assertThat(givenUp).hasValue(100 - kept);
        assertThat(again).hasSize(kept).startsWith("1 s" + (101 - kept)).endsWith("1 s100");
    }

    @Test
    void sharedDatagramIsStoredOnceUntilAllAcknowledge() {
        Datagram datagram = datagram("orders");
        for (int port = 1; port <= 100; port++) {
            waits.await(subscriber(port), datagram);
        }
        waits.made(datagram, LENGTH);
        assertThat(waits.bytes()).isLessThan(2 * LENGTH);

        for (int port = 1; port <= 100; port++) {
            waits.acknowledged(subscriber(port), datagram.reference);
        }
        core.time.advance(Duration.ofSeconds(30));

        assertThat(waits.bytes()).isZero();
        assertThat(again).isEmpty();
        assertThat(givenUp).hasValue(0);
    }
}
