package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.LoopbackNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store and a history that are full of texts just above half a region of G1, which wastes the most on those. */
@Tag("capacity")
@Tag("long")
class FullStoreIT {

    private static final Duration SOON = Duration.ofMinutes(2);

    private static String text(int version) {
        return Integer.toString(version).repeat(530_000);
    }

    /** Returns false if the store is full. Repeats a write that meets an election. */
    private static boolean publish(TestServer member, int entry, int version) {
        Http http = member.http().form("dataId", "e" + entry, "group", "G", "content", text(version));
        List<String> bodies = new ArrayList<>();
        Await.until("the write is decided", SOON, () -> {
            String body = http.post("/v1/cs/configs").body();
            bodies.add(body);
            return body.equals("true") || body.contains("bytes of persistent state");
        });
        return bodies.contains("true");
    }

    @Test
    void aMemberReturnsAfterEveryTextHasChanged() {
        try (TestCluster cluster = TestCluster.forkOn(
                LoopbackNetwork.onOneHost(Ports::free), 3, member -> member.withJvm(256, "-XX:+UseG1GC"))) {
            TestServer leader = cluster.leader();
            TestServer absent = cluster.node(cluster.node(0).equals(leader) ? 1 : 0);
            int entries = 0;
            while (publish(leader, entries, 1)) {
                assertThat(publish(leader, entries++, 2)).isTrue();
            }
            assertThat(entries).as("a quarter of the heap").isGreaterThan(120);
            absent.stop();
            for (int i = 0; i < entries; i++) {
                assertThat(publish(leader, i, 3)).isTrue();
            }

            absent.launch();
            Await.until("it has caught up", SOON, () -> !absent.isAlive() || absent.isReady());

            assertThat(cluster.nodes()).allMatch(TestServer::isAlive);
            for (int i = 0; i < entries; i++) {
                assertThat(absent.http()
                                .get("/v1/cs/configs", "dataId", "e" + i, "group", "G")
                                .ok())
                        .isEqualTo(text(3));
            }
        }
    }
}
