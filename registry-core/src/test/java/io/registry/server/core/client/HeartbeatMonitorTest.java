package io.registry.server.core.client;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.Timeouts;
import io.registry.server.core.ManualTime;
import io.registry.server.core.event.RegistryLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Failure isolation and cost of heartbeat checks. */
class HeartbeatMonitorTest {

    private final ManualTime time = new ManualTime();
    private final RegistryLoop loop = new RegistryLoop(time, 1_000);
    private final HeartbeatMonitor monitor = new HeartbeatMonitor(loop, time);
    private final ServiceKey orders = service("orders");
    private final List<String> unhealthy = new ArrayList<>();
    private final List<String> expired = new ArrayList<>();

    /** The port of the instance whose silence cannot be dealt with; 0 for none. */
    private int broken;

    private Timeouts times = new Timeouts(15_000, 30_000, false);
    private int looks;
    private Duration cost = Duration.ZERO;

    @Test
    void failedExpiryIsRetriedAndDelaysNoOther() {
        monitor.setListener(new Silence());
        for (int port = 1; port <= 4; port++) {
            monitor.registered(HeartbeatIds.of(orders, "127.0.0.1", port), orders, "127.0.0.1", port);
        }

        broken = 2;
        time.advance(Duration.ofSeconds(16));
        assertThat(unhealthy).containsExactly("127.0.0.1:1", "127.0.0.1:3", "127.0.0.1:4");
        time.advance(Duration.ofSeconds(15));
        assertThat(expired).containsExactly("127.0.0.1:1", "127.0.0.1:3", "127.0.0.1:4");
        assertThat(loop.failures()).as("each is a bug, and counted").isPositive();
        broken = 0;
        time.advance(Duration.ofSeconds(10));

        assertThat(expired).hasSize(4).endsWith("127.0.0.1:2");
        assertThat(monitor.size()).isZero();
    }

    @Test
    void heartbeatsThatExpireTogetherAreHandledInSlices() {
        monitor.setListener(new Silence());
        for (int port = 1; port <= 1_000; port++) {
            monitor.registered(HeartbeatIds.of(orders, "127.0.0.1", port), orders, "127.0.0.1", port);
        }
        List<Integer> afterTurns = new ArrayList<>();
        loop.afterEachTurn(() -> afterTurns.add(unhealthy.size()));
        cost = Duration.ofMillis(1);

        time.advance(Duration.ofSeconds(20));

        assertThat(afterTurns).startsWith(20, 40).endsWith(1_000);
    }

    @Test
    void checkRateIsBoundedForAnyTimeoutsAndRegistrations() {
        List<Timeouts> all = List.of(
                new Timeouts(15_000, 30_000, true),
                new Timeouts(999_999_999_999_999_999L, 999_999_999_999_999_999L, false),
                new Timeouts(3_600_000, 7_200_000, false));
        monitor.setListener(new Silence());
        for (Timeouts each : all) {
            times = each;
            for (int i = 0; i < 1_000; i++) {
                monitor.registered(HeartbeatIds.of(orders, "127.0.0.1", 1), orders, "127.0.0.1", 1);
            }
            looks = 0;

            time.advance(Duration.ofMinutes(30));

            assertThat(looks).as("looks in 30 min, %s", each).isBetween(10, 100);
        }
        assertThat(loop.failures()).isZero();
    }

    private final class Silence implements HeartbeatMonitor.ExpirationListener {

        @Override
        public Timeouts times(ClientId client) {
            looks++;
            return times;
        }

        @Override
        public void unhealthy(ClientId client) {
            time.pause(cost);
            note(client, unhealthy);
        }

        @Override
        public boolean mayExpire() {
            return true;
        }

        @Override
        public void expired(ClientId client) {
            note(client, expired);
        }

        private void note(ClientId client, List<String> what) {
            if (HeartbeatIds.port(client) == broken) {
                throw new IllegalStateException("broken: " + client);
            }
            what.add(HeartbeatIds.ip(client) + ":" + HeartbeatIds.port(client));
        }
    }
}
