package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.AdminHttp;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class DrainClusterIT {

    private static final String PATH = "/v3/admin/ns/drain";
    private static final String IP = "127.0.0.7";
    private static final Duration SOON = Duration.ofSeconds(60);

    @Test
    void aDrainIsReplicatedSurvivesARestartAndExpiresWithoutAMajority() {
        try (TestCluster cluster = TestCluster.start(3)) {
            List<AdminHttp> members =
                    cluster.nodes().stream().map(AdminHttp::new).toList();
            AdminHttp first = members.get(0);
            first.send("POST", "/v1/ns/instance", "serviceName", "orders", "ip", IP, "port", 1, "ephemeral", false);
            for (int i = 0; i < members.size(); i++) {
                AdminHttp next = members.get((i + 1) % members.size());
                members.get(i).send("PUT", PATH, "ip", IP);
                assertThat(serves(members.get(i))).isFalse();
                assertThat(next.send("DELETE", PATH, "ip", IP)).contains("\"data\":true");
                assertThat(serves(next)).isTrue();
            }

            cluster.node(2).stop();
            Await.until(
                    "two members accept a drain",
                    SOON,
                    () -> first.exchange("PUT", PATH, "ip", IP).statusCode() == 200);
            cluster.node(2).restart();
            Await.until("the third catches up", SOON, () -> !serves(members.get(2)));
            cluster.node(0).stop();
            cluster.node(0).restart();
            assertThat(serves(first)).isFalse();

            cluster.node(2).stop();
            Await.until(
                    "the drain gets an expiry",
                    SOON,
                    () -> first.exchange("PUT", PATH, "ip", IP, "expiresAfterSeconds", 15)
                                    .statusCode()
                            == 200);
            cluster.node(1).stop();
            Await.until("the drain expires", SOON, () -> serves(first));
        }
    }

    private static boolean serves(AdminHttp member) {
        return member.send("GET", "/v1/ns/instance/list", "serviceName", "orders")
                .contains(IP);
    }
}
