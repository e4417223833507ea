package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.api.model.PreservedMetadata;
import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A 1.x client sends heartbeats to three members, one of which is cut off from the others for 40 s. */
@Tag("faults")
@Tag("long")
class HealedPartitionIT {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final int INSTANCES = 20;
    private static final int ALONE = 2;
    private static final Duration POLL = Duration.ofMillis(100);

    /** With these, the majority receives a heartbeat of every instance well within its timeout. */
    private static final Map<String, String> FREQUENT_HEARTBEATS =
            Map.of(PreservedMetadata.HEART_BEAT_INTERVAL, "2000");

    @ParameterizedTest(name = "inbound lost: {0}, outbound lost: {1}")
    @CsvSource({"true, true", "true, false", "false, true"})
    void theMajorityNeverMissesAnInstance(boolean inbound, boolean outbound) {
        String service = Unique.name("healed");
        try (TestCluster cluster = TestCluster.forkBreakable(3)) {
            assumeTrue(cluster.network().breaks(), "needs network namespaces");
            // The third member gets one call in nine, so that it misses enough heartbeats for timeouts.
            String addresses =
                    (cluster.node(0).address() + "," + cluster.node(1).address() + ",").repeat(4)
                            + cluster.node(ALONE).address();
            try (NacosClient provider = NacosClient.start(
                            ClientVersion.V1_4, addresses, "namingClientBeatThreadCount=" + INSTANCES);
                    NacosClient first = NacosClient.start(
                            ClientVersion.V1_4, cluster.node(0).address());
                    NacosClient second = NacosClient.start(
                            ClientVersion.V1_4, cluster.node(1).address())) {
                List<NacosClient> consumers = List.of(first, second);
                for (int port = 1; port <= INSTANCES; port++) {
                    provider.register(
                            GROUP,
                            service,
                            new Host("127.0.0.9", port, "DEFAULT", 1, true, true, true, "", FREQUENT_HEARTBEATS));
                }
                for (NacosClient consumer : consumers) {
                    Await.until(
                            "all instances are listed",
                            Duration.ofSeconds(30),
                            () -> consumer.select(GROUP, service, "", true).size() == INSTANCES);
                }

                for (int other = 0; other < ALONE; other++) {
                    if (inbound) {
                        cluster.network().deafen(ALONE, other);
                    }
                    if (outbound) {
                        cluster.network().deafen(other, ALONE);
                    }
                }
                assertAllHealthy(consumers, service, Duration.ofSeconds(40), "the cut");
                cluster.network().heal();

                assertAllHealthy(consumers, service, Duration.ofSeconds(30), "healing");
            }
        }
    }

    private static void assertAllHealthy(List<NacosClient> consumers, String service, Duration time, String since) {
        long start = System.nanoTime();
        for (Duration passed = Duration.ZERO;
                passed.compareTo(time) < 0;
                passed = Duration.ofNanos(System.nanoTime() - start)) {
            for (NacosClient consumer : consumers) {
                assertThat(consumer.select(GROUP, service, "", true).size())
                        .as("healthy instances %d ms after %s", passed.toMillis(), since)
                        .isEqualTo(INSTANCES);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
