package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.client.Transport;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.LoopbackNetwork;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No request starts a thread. On JDK 17 with one or two processors, that happens for each task that a {@code
 * CompletableFuture} runs without an executor.
 */
@Tag("raft")
@Tag("long")
class StartedThreadsIT {

    private static final int ROUNDS = 90;

    /** Pools may grow meanwhile. This is still less than a thread for each round that one member of three serves. */
    private static final int STARTED_MAX = ROUNDS / 3 - 5;

    private static TestCluster cluster;

    @TempDir
    private Path cache;

    @BeforeAll
    static void start() {
        AtomicInteger members = new AtomicInteger();
        cluster = TestCluster.forkOn(
                LoopbackNetwork.onOneHost(Ports::free),
                3,
                member -> member.withJvm(384, "-XX:ActiveProcessorCount=" + (1 + members.incrementAndGet() % 2)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void membersStartNoThreadsForWritesAndReadsOverHttp() {
        assertMembersStartNoThreads(round -> {
            var http = cluster.nodes().get(round % 3).http();
            http.post("/v1/cs/configs", "dataId", "http", "group", "g", "content", "text " + round)
                    .ok();
            assertThat(http.get("/v3/admin/cs/config", "dataId", "http", "groupName", "g", "consistent", true)
                            .ok())
                    .contains("text " + round);
            Object[] instance = {"serviceName", "stored", "ip", "127.0.0.9", "port", 1 + round, "ephemeral", false};
            http.post("/v1/ns/instance", instance).ok();
            http.delete("/v1/ns/instance", instance).ok();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void neitherMembersNorTheJavaClientStartThreadsForItsCalls(Transport transport) {
        RegistryClient builder =
                RegistryClient.builder().serverAddr(cluster.addresses()).cacheDirectory(cache);
        try (ConfigService configuration = builder.buildConfig();
                NamingService naming = builder.transport(transport).build()) {
            String name = "called-over-" + transport;
            naming.subscribe(name, change -> {});
            configuration.subscribe(name, "g", change -> {});
            IntConsumer calls = round -> {
                naming.registerInstance(name, "127.0.0.9", 1 + round);
                naming.getAllInstances(name, false);
                naming.deregisterInstance(name, "127.0.0.9", 1 + round);
                configuration.publishConfig(name, "g", "text " + round, "text");
                assertThat(configuration.getConfig(name, "g")).isPresent();
            };
            assertMembersStartNoThreads(calls);

            long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
            IntStream.range(0, ROUNDS).forEach(calls);

            assertThat(ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before)
                    .as("threads that the client has started")
                    .isLessThan(STARTED_MAX);
        }
    }

    private static void assertMembersStartNoThreads(IntConsumer calls) {
        IntStream.range(0, ROUNDS / 3).forEach(calls);
        List<Long> before =
                cluster.nodes().stream().map(StartedThreadsIT::started).toList();

        IntStream.range(0, ROUNDS).forEach(calls);

        for (int i = 0; i < before.size(); i++) {
            TestServer member = cluster.nodes().get(i);
            assertThat(started(member) - before.get(i))
                    .as("threads that %s has started", member.address())
                    .isLessThan(STARTED_MAX);
        }
    }

    private static long started(TestServer member) {
        return (long) Metrics.of(member).value("jvm_threads_started_threads_total");
    }
}
