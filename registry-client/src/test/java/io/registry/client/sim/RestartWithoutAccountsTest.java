package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.client.SimulatedServices;
import io.registry.client.Transport;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.distro.sim.engine.SimProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server restarts without data and denies all requests until an operator restores the permissions. */
@Tag("simulation")
@Tag("slow")
class RestartWithoutAccountsTest {

    private static final int SEEDS = 25;
    private static final long STEP_MILLIS = 100;

    @ParameterizedTest
    @CsvSource({"GRPC, GRPC", "GRPC, HTTP", "HTTP, GRPC", "HTTP, HTTP"})
    void consumersKeepLiveProvidersAndDropTerminatedOnes(Transport provider, Transport consumer) {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Restart(seed).check(provider, consumer, 10_000, 30_000);
            // After a long denial, the consumer's own backoff is 10 s longer.
            new Restart(seed).check(provider, consumer, 120_000, 40_000);
        }
    }

    /** In some seeds only the consumer reconnects, while the provider keeps backing off. */
    @Test
    void aNewConnectionRemembersTheDenials() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Restart restart = new Restart(seed);
            restart.reconnects = true;
            restart.check(Transport.GRPC, Transport.GRPC, 120_000, 40_000);
        }
    }

    private static final class Restart {
        private final SimLoop time = new SimLoop();
        private final long seed;
        private final Chance chance;
        private final SimRegistry registry;
        private final SimAccess access;
        private final SimServer server;
        private boolean reconnects;

        Restart(long seed) {
            this.seed = seed;
            chance = new Chance(seed);
            registry = new SimRegistry(
                    time,
                    SimRegistry.Make.OURS,
                    chance.of("registry"),
                    (service, address) -> {},
                    (service, address) -> {});
            access = new SimAccess(time, chance.of("access"));
            server = new SimServer(time, registry, access, "10.0.0.1");
        }

        void check(Transport ofProvider, Transport ofConsumer, int deniedMillisMax, int settledMillis) {
            server.start();
            client(ofProvider, "10.1.0.1").registerInstance("s", "10.1.0.1", 80);
            NamingService leaving = client(ofProvider, "10.1.0.2");
            leaving.registerInstance("s", "10.1.0.2", 80);
            time.pass(chance.upTo(10_000));
            NamingService consumer = client(ofConsumer, "10.1.0.3");
            assertThat(consumer.getAllInstances("s")).hasSize(2);
            time.pass(10_000 + chance.upTo(10_000));

            server.kill(0, false);
            registry.loseAll();
            access.changeKey();
            access.grant(false);
            leaving.close();
            time.pass(chance.upTo(15_000));
            registry.wasAway();
            server.start();
            time.pass(chance.upTo(deniedMillisMax));
            if (reconnects) {
                server.resetOldestConnection();
            }
            access.grant(true);

            for (long millis = 0; millis < settledMillis; millis += STEP_MILLIS) {
                time.pass(STEP_MILLIS);
                assertThat(consumer.getAllInstances("s").stream()
                                .map(Instance::ip)
                                .toList())
                        .as("seed %d after %d ms", seed, millis)
                        .contains("10.1.0.1");
            }
            assertThat(consumer.getAllInstances("s")).as("seed %d", seed).hasSize(1);
        }

        private NamingService client(Transport transport, String ip) {
            RegistryClient builder = RegistryClient.builder()
                    .serverAddr(server.host())
                    .transport(transport)
                    .clientIp(ip)
                    .cacheDirectory(Path.of("never-written"));
            if (access.isRequired()) {
                builder.credentials("me", "secret");
            }
            return new SimulatedServices(() -> new SimRuntime(
                            time,
                            new SimProcess(time),
                            chance.of("threads " + ip),
                            loop -> new SimNetwork(time, chance.of("network " + ip), loop, List.of(server))))
                    .build(builder);
        }
    }
}
