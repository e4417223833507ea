package io.registry.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any member takes any call, whichever member is responsible for the instance. */
@Tag("replication")
@Tag("long")
class EurekaClusterTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final List<Integer> PORTS =
            IntStream.rangeClosed(1, 12).boxed().toList();

    @Test
    void leasesAndOverridesWorkThroughEveryMemberAndOutlastOne() {
        try (TestCluster cluster = TestCluster.start(3)) {
            TestServer first = cluster.node(0);
            TestServer second = cluster.node(1);
            TestServer third = cluster.node(2);
            PORTS.forEach(port -> assertThat(register(first, port)).isEqualTo(204));
            for (TestServer member : cluster.nodes()) {
                awaitHash(member, "UP_12_");
                assertThat(PORTS).allMatch(port -> status(member, "PUT", port, "") == 200);
            }

            assertThat(PORTS).allMatch(port -> status(second, "PUT", port, "/status?value=OUT_OF_SERVICE") == 200);
            awaitHash(third, "OUT_OF_SERVICE_12_");
            awaitHash(first, "OUT_OF_SERVICE_12_");
            assertThat(ListsTest.rows(
                            RecordJson.MAPPER.readTree(
                                    send(third, "GET", "/delta", "").body()),
                            "status",
                            "actionType"))
                    .hasSize(12)
                    .containsOnly("OUT_OF_SERVICE MODIFIED");

            third.stop();
            for (int port : PORTS) {
                Await.until("a heartbeat for " + port, SOON, () -> {
                    int status = status(first, "PUT", port, "");
                    assertThat(status).isIn(200, 404, 503);
                    if (status == 404) {
                        assertThat(register(first, port)).isIn(204, 503);
                    }
                    return status == 200;
                });
            }
            awaitHash(second, "OUT_OF_SERVICE_12_");
            assertThat(PORTS).allMatch(port -> status(second, "DELETE", port, "/status") == 200);
            awaitHash(first, "UP_12_");

            assertThat(PORTS).allMatch(port -> status(first, "DELETE", port, "") == 200);
            awaitHash(second, "");
        }
    }

    @Test
    void replicasAtOneAddressOutlastARestartOfAllMembers() {
        try (TestCluster cluster = TestCluster.start(3)) {
            List<Integer> replicas = List.of(0, 1, 2);
            replicas.forEach(
                    each -> assertThat(register(cluster.node(each), each, 80)).isEqualTo(204));
            awaitHash(cluster.node(0), "UP_3_");
            assertThat(status(cluster.node(0), "PUT", 2, "/status?value=OUT_OF_SERVICE"))
                    .isEqualTo(200);
            cluster.nodes().forEach(member -> awaitHash(member, "OUT_OF_SERVICE_1_UP_2_"));

            cluster.nodes().forEach(TestServer::stop);
            cluster.nodes().forEach(TestServer::launch);
            cluster.nodes().forEach(TestServer::awaitReady);

            for (int each : replicas) {
                TestServer member = cluster.node(each);
                awaitHash(member, "OUT_OF_SERVICE_1_UP_2_");
                Await.until("a heartbeat for " + each, SOON, () -> {
                    int status = status(member, "PUT", each, "");
                    if (status == 404) {
                        assertThat(register(member, each, 80)).isIn(204, 503);
                    }
                    return status == 200;
                });
            }
            assertThat(status(cluster.node(2), "DELETE", 1, "")).isEqualTo(200);
            cluster.nodes().forEach(member -> awaitHash(member, "OUT_OF_SERVICE_1_UP_1_"));
        }
    }

    private void awaitHash(TestServer member, String hash) {
        Await.until(
                hash + " on " + member.address(),
                SOON,
                () -> send(member, "GET", "", "").body().contains("\"apps__hashcode\":\"" + hash + "\""));
    }

    private int register(TestServer member, int port) {
        return register(member, port, port);
    }

    private int register(TestServer member, int number, int port) {
        var instance = EurekaMember.instance("orders", "i" + number, "web", port);
        instance.putObject("leaseInfo").put("durationInSecs", 3_600);
        return send(member, "POST", "/ORDERS", EurekaMember.body(instance)).statusCode();
    }

    private int status(TestServer member, String method, int number, String rest) {
        return send(member, method, "/ORDERS/i" + number + rest, "").statusCode();
    }

    private Response send(TestServer member, String method, String path, String body) {
        return Http.at("http://" + member.address())
                .header("Accept", "application/json")
                .json(body)
                .timeout(SOON)
                .exchange(method, "/eureka/apps" + path);
    }
}
