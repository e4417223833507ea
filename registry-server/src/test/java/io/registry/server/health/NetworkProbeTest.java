package io.registry.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.persistent.HealthCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NetworkProbeTest {

    /** What is to be looked up, and never is. */
    private final Queue<Runnable> names = new ConcurrentLinkedQueue<>();

    private final NetworkProbe probe =
            new NetworkProbe(AllowedNetworks.of(List.of()), CheckHeaders.DEFAULT, names::add);

    @AfterEach
    void close() {
        probe.close();
    }

    @Test
    void namesThatAreNotFoundOutHoldUpNoCheckOfAnAddress() throws IOException {
        try (ServerSocket there = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<HealthProbe.Result> result = new CompletableFuture<>();
            probe.after(Duration.ZERO, () -> {
                for (int i = 0; i < NetworkProbe.SOCKETS_MAX; i++) {
                    probe.check(new HealthProbe.Target("name-" + i, 80, HealthCheck.TCP), unused -> {});
                }
                String address = there.getInetAddress().getHostAddress();
                probe.check(new HealthProbe.Target(address, there.getLocalPort(), HealthCheck.TCP), result::complete);
            });

            assertThat(result).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(HealthProbe.Result.SUCCESS);
        }
        assertThat(names).hasSize(NetworkProbe.SOCKETS_MAX);
    }
}
