package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The one heartbeat thread of a 1.x client waits at a member that is frozen. */
@Tag("faults")
@Tag("long")
class FrozenMemberIT {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final String LIVE = "live";
    private static final String DEAD = "dead";
    private static final Duration SOON = Duration.ofSeconds(30);

    /** Longer than the delete timeout. */
    private static final Duration FROZEN = Duration.ofSeconds(35);

    /** Too few for mass-loss protection. */
    private static final List<Host> HOSTS = IntStream.rangeClosed(1, 8)
            .mapToObj(port -> Host.of("127.0.0.9", port))
            .toList();

    @Test
    void noPushShowsALiveInstanceUnhealthyAndDeadOnesAreRemoved() {
        try (TestCluster cluster = TestCluster.fork(3);
                NacosClient provider =
                        NacosClient.start(ClientVersion.V1_4, cluster.addresses(), "namingClientBeatThreadCount=1");
                NacosClient dying = NacosClient.start(ClientVersion.V1_4, cluster.addresses());
                NacosClient consumer =
                        NacosClient.start(ClientVersion.SDK, cluster.node(1).address())) {
            for (Host host : HOSTS) {
                provider.register(GROUP, LIVE, host);
                dying.register(GROUP, DEAD, host);
            }
            for (String service : List.of(LIVE, DEAD)) {
                Await.until(
                        service + " is complete",
                        SOON,
                        () -> consumer.select(GROUP, service, "", true).size() == HOSTS.size());
            }
            consumer.subscribe(GROUP, LIVE, "", LIVE);
            TestServer frozen = cluster.node(0);

            dying.kill();
            frozen.pause();
            passUntil(System.nanoTime() + FROZEN.toNanos());
            frozen.resume();

            // The member that was frozen removes its own share last, 30 s later at most.
            Await.until(
                    "the dead instances are removed",
                    SOON.multipliedBy(2),
                    () -> consumer.query(GROUP, DEAD, "").isEmpty());
            assertThat(consumer.lists(LIVE))
                    .isNotEmpty()
                    .allSatisfy(list -> assertThat(list).hasSameSizeAs(HOSTS).allMatch(Host::healthy));
        }
    }

    private static void passUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(nanos - System.nanoTime());
        }
    }
}
