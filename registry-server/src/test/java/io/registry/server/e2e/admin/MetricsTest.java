package io.registry.server.e2e.admin;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.RawConnections;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node's metrics, and the switch for Prometheus discovery. */
@Tag("node")
class MetricsTest {

    @Test
    void metricsTrackClientsAndPrometheusDiscoveryCanBeDisabled() {
        try (TestServer server = TestServer.start("--registry.prometheus-sd.enabled=false");
                NamingClient client = NamingClient.on(server.port())) {
            Http http = server.http();
            ok("InstanceResponse", client.register("orders", "192.0.2.7", 80));
            client.connection().request(new byte[] {0x1a, 0x00});

            assertThat(http.get("/actuator/prometheus").ok().lines())
                    .contains(
                            "registry_grpc_requests_total{type=\"InstanceRequest\"} 1.0",
                            "registry_grpc_rejections_total{reason=\"unknown-type\"} 1.0",
                            "registry_grpc_events_total{event=\"setup\"} 1.0",
                            "# HELP registry_health_checks Distinct targets of active health checks.",
                            "registry_instances 1.0",
                            "registry_connections 1.0",
                            "nacos_monitor{module=\"naming\",name=\"ipCount\"} 1.0");
            assertThat(http.get("/prometheus").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void writesAndTheirSyncsAreMeasuredAlsoAfterARestart() {
        try (TestServer server = TestServer.start()) {
            server.stop();
            server.restart();
            Metrics before = Metrics.of(server);

            server.http()
                    .post("/v1/cs/configs", "group", "G", "dataId", "orders", "content", "a=1")
                    .ok();

            awaitValue(
                    server,
                    "registry_persistent_write_seconds_count",
                    before.value("registry_persistent_write_seconds_count") + 1);
            Metrics after = Metrics.of(server);
            assertThat(List.of(
                            "registry_persistent_write_seconds_sum",
                            "registry_raft_sync_seconds_count",
                            "registry_raft_sync_seconds_sum"))
                    .allSatisfy(
                            series -> assertThat(after.value(series)).as(series).isGreaterThan(before.value(series)));
            assertThat(after.value("registry_leader_changes_total")).isEqualTo(1);
            assertThat(after.sum("registry_persistent_write_failures_total")).isZero();
        }
    }

    @Test
    void aWriteAboveALimitOrWithAFailedConditionCountsAsFailed() {
        try (TestServer server =
                TestServer.start("--registry.limits.configuration-entries=1", "--registry.limits.configuration=1KB")) {
            Http http = server.http();
            String path = "/v1/cs/configs";
            http.post(path, "group", "G", "dataId", "a", "content", "1").ok();

            http.post(path, "group", "G", "dataId", "a", "content", "x".repeat(2_000))
                    .expect(400);
            http.post(path, "group", "G", "dataId", "b", "content", "1").expect(429);
            http.header("casMd5", "other")
                    .post(path, "group", "G", "dataId", "a", "content", "2")
                    .expect(500);

            awaitValue(server, "registry_persistent_write_failures_total{cause=\"limit\"}", 2);
            awaitValue(server, "registry_persistent_write_failures_total{cause=\"conflict\"}", 1);
        }
    }

    @Test
    void httpRequestsAreCountedInAFixedSetOfSeries() {
        try (TestServer server = TestServer.start()) {
            Http http = server.http().anonymous();
            List<String> series = httpSeries(server);
            double others = Metrics.of(server).value(requests("other", "4xx"));

            http.get("/v1/ns/instance/list", "serviceName", "orders").ok();
            http.get("/v1/cs/configs", "group", "G", "dataId", "missing").expect(404);
            http.header("Long-Pulling-Timeout", "30000")
                    .post("/v1/cs/configs/listener", "Listening-Configs", "missing\2G\2outdated\1")
                    .ok();
            http.get("/v3/auth/user/list").expect(403);
            http.get("/eureka/apps/MISSING").expect(404);
            http.get("/v3/no/such/call").expect(404);
            http.get("/actuator/no-such-endpoint");
            http.get("/no-such-page").expect(404);

            awaitValue(server, requests("naming", "2xx"), 1);
            awaitValue(server, requests("config", "4xx"), 1);
            awaitValue(server, requests("config", "2xx"), 1);
            awaitValue(server, requests("auth", "4xx"), 1);
            awaitValue(server, requests("eureka", "4xx"), 1);
            awaitValue(server, requests("admin", "4xx"), 1);
            awaitValue(server, requests("monitoring", "4xx"), 1);
            awaitValue(server, requests("other", "4xx"), others + 1);
            assertThat(httpSeries(server)).hasSize(40).isEqualTo(series);
        }
    }

    @Test
    void aChangeStreamThatItsCallerClosesIsNoServerError() {
        try (TestServer server = TestServer.start()) {
            try (RawConnections callers = new RawConnections(server.port())) {
                assertThat(RawConnections.head(callers.open(RawConnections.STREAM)))
                        .startsWith("HTTP/1.1 200");
            }

            Await.until("the server notices it when it writes", Duration.ofSeconds(30), () -> {
                server.http()
                        .put("/v3/admin/ns/drain", "ip", "127.0.0.7", "reason", Unique.name("reason"))
                        .ok();
                return Metrics.of(server).sum("registry_http_requests_total{kind=\"admin\"") > 0;
            });
            assertThat(Metrics.of(server).value(requests("admin", "aborted"))).isEqualTo(1);
            assertThat(Metrics.of(server).value(requests("admin", "5xx"))).isZero();
        }
    }

    private static String requests(String kind, String status) {
        return "registry_http_requests_total{kind=\"" + kind + "\",status=\"" + status + "\"}";
    }

    private static List<String> httpSeries(TestServer server) {
        return Metrics.of(server)
                .text()
                .lines()
                .filter(line -> line.startsWith("registry_http_requests_total"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .toList();
    }

    /** A call is counted after its response has left. */
    private static void awaitValue(TestServer server, String series, double value) {
        Await.until(
                series + " is " + value,
                Duration.ofSeconds(30),
                () -> Metrics.of(server).value(series) == value);
    }

    @Test
    void configurationEntriesAndDrainsAreCountedUntilRemoved() {
        try (TestServer server = TestServer.start()) {
            Http http = server.http();

            http.post("/v1/cs/configs", "group", "G", "dataId", "orders", "content", "a=1")
                    .ok();
            assertThat(http.get("/actuator/prometheus").ok().lines()).contains("registry_configuration_entries 1.0");

            http.post("/v1/cs/configs", "group", "G", "dataId", "orders", "content", "a=2", "tag", "blue")
                    .ok();
            assertThat(http.get("/actuator/prometheus").ok().lines())
                    .contains("registry_configuration_entries 1.0", "registry_config_gray_releases 1.0");

            http.delete("/v1/cs/configs", "group", "G", "dataId", "orders").ok();
            assertThat(http.get("/actuator/prometheus").ok().lines())
                    .contains("registry_configuration_entries 0.0", "registry_config_gray_releases 0.0");

            http.put("/v3/admin/ns/drain", "ip", "127.0.0.7").ok();
            assertThat(http.get("/actuator/prometheus").ok().lines()).contains("registry_drains 1.0");

            http.delete("/v3/admin/ns/drain", "ip", "127.0.0.7").ok();
            assertThat(http.get("/actuator/prometheus").ok().lines()).contains("registry_drains 0.0");
        }
    }
}
