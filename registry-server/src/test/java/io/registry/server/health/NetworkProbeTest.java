package io.registry.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.testkit.RawConnections;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkProbeTest {

    /** What is to be looked up, and never is. */
    private final Queue<Runnable> names = new ConcurrentLinkedQueue<>();

    private final NetworkProbe probe = new NetworkProbe(
            AllowedNetworks.of(List.of()),
            CheckHeaders.DEFAULT,
            new CheckResolver(names::add, names::add, name -> InetAddress.getLoopbackAddress(), System::nanoTime));

    @AfterEach
    void close() {
        probe.close();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.1", "::ffff:127.0.0.1, [::ffff:127.0.0.1]", "[::ffff:127.0.0.1], [::ffff:127.0.0.1]"
    })
    void theHostHeaderHasAnIpv6AddressInOnePairOfBrackets(String host, String expected) throws IOException {
        try (ServerSocket there = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            there.setSoTimeout(20_000);
            HealthCheck check = new HealthCheck(HealthCheck.Type.HTTP, "/", "", 200);
            HealthProbe.Target target = new HealthProbe.Target(host, there.getLocalPort(), check);

            probe.after(Duration.ZERO, () -> probe.check(target, unused -> {}));

            try (Socket checked = there.accept()) {
                assertThat(RawConnections.head(checked).lines())
                        .contains("host: " + expected + ":" + there.getLocalPort());
            }
        }
    }

    @Test
    void slowDnsLookupsDoNotBlockChecksOfIpAddresses() throws IOException {
        try (ServerSocket there = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<HealthProbe.Result> result = new CompletableFuture<>();
            probe.after(Duration.ZERO, () -> {
                for (int i = 0; i < NetworkProbe.SOCKETS_MAX; i++) {
                    probe.check(new HealthProbe.Target("name-" + i, 80, HealthCheck.TCP), unused -> {});
                }
                String address = there.getInetAddress().getHostAddress();
                probe.check(
                        new HealthProbe.Target(address, there.getLocalPort(), HealthCheck.TCP),
                        outcome -> result.complete(outcome.result()));
            });

            assertThat(result).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(HealthProbe.Result.SUCCESS);
        }
        assertThat(names).hasSize(NetworkProbe.SOCKETS_MAX);
    }
}
