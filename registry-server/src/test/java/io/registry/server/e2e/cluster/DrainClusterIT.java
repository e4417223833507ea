package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("routing")
@Tag("long")
class DrainClusterIT {

    private static final String PATH = "/v3/admin/ns/drain";
    private static final String IP = "127.0.0.7";
    private static final Duration SOON = Duration.ofSeconds(60);

    @Test
    void aDrainIsReplicatedSurvivesARestartAndExpiresWithoutAMajority() {
        try (TestCluster cluster = TestCluster.start(3)) {
            List<Http> members = cluster.nodes().stream().map(TestServer::http).toList();
            Http first = members.get(0);
            first.post("/v1/ns/instance", "serviceName", "orders", "ip", IP, "port", 1, "ephemeral", false)
                    .ok();
            for (int i = 0; i < members.size(); i++) {
                Http next = members.get((i + 1) % members.size());
                members.get(i).put(PATH, "ip", IP).ok();
                assertThat(serves(members.get(i))).isFalse();
                assertThat(next.delete(PATH, "ip", IP).ok()).contains("\"data\":true");
                assertThat(serves(next)).isTrue();
            }

            cluster.node(2).stop();
            Await.until(
                    "two members accept a drain",
                    SOON,
                    () -> first.put(PATH, "ip", IP).statusCode() == 200);
            cluster.node(2).restart();
            Await.until("the third catches up", SOON, () -> !serves(members.get(2)));
            cluster.node(0).stop();
            cluster.node(0).restart();
            assertThat(serves(first)).isFalse();

            cluster.node(2).stop();
            Await.until(
                    "the drain gets an expiry",
                    SOON,
                    () -> first.put(PATH, "ip", IP, "expiresAfterSeconds", 15).statusCode() == 200);
            cluster.node(1).stop();
            Await.until("the drain expires", SOON, () -> serves(first));
        }
    }

    private static boolean serves(Http member) {
        return member.get("/v1/ns/instance/list", "serviceName", "orders").ok().contains(IP);
    }
}
