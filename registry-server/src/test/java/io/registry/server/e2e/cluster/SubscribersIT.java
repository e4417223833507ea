package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The subscriber list of a service across a real cluster. */
@Tag("replication")
@Tag("long")
class SubscribersIT {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Pattern APP = Pattern.compile("\"app(?:Name)?\":\"([a-z]+)\"");
    private static final Pattern CLIENT = Pattern.compile("\"clientId\":\"([^\"]+)\"");

    private final List<NamingService> clients = new ArrayList<>();

    private void subscribe(TestCluster cluster, int node, String application) {
        NamingService client = RegistryClient.builder()
                .serverAddr(cluster.node(node).address())
                .appName(application)
                .build();
        clients.add(client);
        client.subscribe("orders", change -> {});
    }

    private static List<String> all(Pattern pattern, String body) {
        return pattern.matcher(body)
                .results()
                .map((MatchResult found) -> found.group(1))
                .toList();
    }

    @Test
    void listCoversAllMembersAndNamesUnreachableOnes() {
        try (TestCluster cluster = TestCluster.fork(3)) {
            subscribe(cluster, 0, "billing");
            subscribe(cluster, 0, "shop");
            subscribe(cluster, 1, "shop");
            subscribe(cluster, 1, "stock");

            for (int node = 0; node < 3; node++) {
                Http http = cluster.node(node).http();
                for (String path : List.of("/v1/ns/service/subscribers", "/v3/admin/ns/service/subscribers")) {
                    Await.until(
                            "one row an application",
                            SOON,
                            () -> all(
                                            APP,
                                            http.get(path, "serviceName", "orders")
                                                    .ok())
                                    .equals(List.of("billing", "shop", "stock")));
                    assertThat(all(
                                    APP,
                                    http.get(path, "serviceName", "orders", "pageNo", 2, "pageSize", 2)
                                            .ok()))
                            .containsExactly("stock");
                }
                String first = http.get("/v1/ns/service/subscribers", "serviceName", "orders", "pageSize", 1)
                        .ok();
                assertThat(first)
                        .contains("\"addrStr\":\"127.0.0.1\"", "\"port\":0,", "\"count\":3}")
                        .doesNotContain("unreachable");
            }
            Http any = cluster.node(0).http();
            assertThat(all(
                            APP,
                            any.get("/v1/ns/service/subscribers", "serviceName", "order")
                                    .ok()))
                    .as("Nacos matches a part of the name only in its first API")
                    .hasSize(3);
            assertThat(all(
                            APP,
                            any.get("/v3/admin/ns/service/subscribers", "serviceName", "order")
                                    .ok()))
                    .isEmpty();
            oneMemberAlone(cluster);
            connections(cluster);

            Http http = cluster.node(2).http();
            String named = "\"unreachable\":[\"" + cluster.node(1).address() + "\"]}";
            cluster.node(1).pause();
            assertThat(http.get("/v1/ns/service/subscribers", "serviceName", "orders")
                            .ok())
                    .contains("\"app\":\"billing\"")
                    .endsWith(named);
            cluster.node(1).kill();

            String left = http.get("/v1/ns/service/subscribers", "serviceName", "orders", "pageSize", 1)
                    .ok();
            assertThat(left).endsWith(named);
            for (String path : List.of(
                    "/v3/admin/ns/service/subscribers",
                    "/v2/ns/client/service/subscriber/list",
                    "/v3/admin/ns/client/service/subscriber/list")) {
                assertThat(http.get(path, "serviceName", "orders").ok()).endsWith(named);
            }
        } finally {
            clients.forEach(NamingService::close);
        }
    }

    private static void oneMemberAlone(TestCluster cluster) {
        String path = "/v1/ns/service/subscribers";
        Http second = cluster.node(1).http();
        Http third = cluster.node(2).http();

        assertThat(all(
                        APP,
                        second.get(path, "serviceName", "orders", "aggregation", false)
                                .ok()))
                .containsExactly("shop", "stock");
        assertThat(third.get(path, "serviceName", "orders", "aggregation", false)
                        .ok())
                .isEqualTo("{\"subscribers\":[],\"count\":0}");
        assertThat(third.get(path, "serviceName", "orders", "aggregation", "perhaps")
                        .statusCode())
                .isEqualTo(400);
    }

    /** Every connection is listed where clients are asked for, and its subscriptions wherever it is connected. */
    private static void connections(TestCluster cluster) {
        Http third = cluster.node(2).http();
        String path = "/v3/admin/ns/client";

        List<String> ids = all(
                CLIENT,
                third.get(path + "/service/subscriber/list", "serviceName", "orders")
                        .ok());

        assertThat(ids).hasSize(4).doesNotHaveDuplicates();
        for (String id : ids) {
            assertThat(third.get(path + "/subscribe/list", "clientId", id).ok())
                    .contains("\"serviceName\":\"orders\"")
                    .doesNotContain("unreachable");
        }
        assertThat(third.get(path + "/subscribe/list", "clientId", "nobody").statusCode())
                .isEqualTo(404);
    }
}
