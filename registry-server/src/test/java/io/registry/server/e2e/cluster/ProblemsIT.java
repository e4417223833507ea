package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One call and one command say what is wrong in a cluster, whichever member is asked. */
@Tag("replication")
class ProblemsIT {

    private static final String PROBLEMS = "/v3/admin/core/state/problems";

    /** A push waits 10 s for its acknowledgement, and a subscriber may be behind for another 10 s. */
    private static final Duration SOON = Duration.ofSeconds(60);

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(
                3, "--registry.distro.owner-lease=8s", "--registry.health-check.networks=127.0.0.0/8");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void allMembersReportMisbehavingCallersAndUnhealthyServices() {
        Http asked = cluster.node(0).http();
        Http other = cluster.node(1).http();
        try (SdkConnection deaf = SdkConnection.register(cluster.node(2).port())) {
            other.post("/v1/ns/instance", "serviceName", "ill", "ip", "127.0.0.9", "port", 9, "ephemeral", false)
                    .ok();
            deaf.acks(SdkConnection.Acks.NONE);
            deaf.request("SubscribeServiceRequest", """
                    {"headers":{},"namespace":"public","serviceName":"ill","groupName":"DEFAULT_GROUP",\
                    "subscribe":true,"clusters":"","module":"naming"}""");
            assertThat(other.anonymous().get("/v3/auth/user/list").statusCode()).isEqualTo(403);

            for (String text : List.of(
                    "Unhealthy instances: 1 of 1 in public@@DEFAULT_GROUP@@ill: 127.0.0.9:9.",
                    "does not acknowledge changes of public@@DEFAULT_GROUP@@ill,",
                    "Denied calls: 1 from 127.0.0.1. The last: GET /v3/auth/user/list (")) {
                Await.until(text, SOON, () -> asked.get(PROBLEMS).ok().contains(text));
            }
            assertThat(asked.get(PROBLEMS).ok())
                    .as("who sees it")
                    .contains("\"kind\":\"unhealthy\"", "\"" + cluster.node(1).address() + "\"");
            assertThat(cluster.nodes().stream()
                            .map(TestServer::log)
                            .anyMatch(log -> log.contains("instance unhealthy: service=public@@DEFAULT_GROUP@@ill")))
                    .isTrue();
            assertThat(asked.get("/actuator/prometheus").ok())
                    .contains("registry_problems{kind=\"unhealthy\"} 1.0", "registry_instances_unhealthy 1.0");
        }

        other.delete("/v1/ns/instance", "serviceName", "ill", "ip", "127.0.0.9", "port", 9, "ephemeral", false)
                .ok();

        Await.until("it is gone", SOON, () -> !asked.get(PROBLEMS).ok().contains("@@ill"));
    }

    @Test
    @Tag("long")
    void membersThatAreDownAreNamedByTheCommandTheWorstFirst() throws IOException, InterruptedException {
        Ended before = status(cluster.node(0).address());
        assertThat(before.output()).doesNotContain("CRITICAL", "WARNING  member");

        cluster.node(2).stop();
        String third = "Member " + cluster.node(2).address() + " is unreachable.";
        Await.until(
                "the third is missed",
                SOON,
                () -> cluster.node(0).http().get(PROBLEMS).ok().contains(third));
        cluster.node(1).stop();
        Await.until(
                "the majority is missed",
                SOON,
                () -> cluster.node(0).http().get(PROBLEMS).ok().contains("\"no-majority\""));

        Ended ended = status(cluster.node(0).address());
        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.output())
                .startsWith("CRITICAL since ")
                .contains(cluster.node(0).address() + " reaches fewer than 2 of the 3 members", third);
        assertThat(status(cluster.node(1).address()).status())
                .as("of who does not answer")
                .isEqualTo(2);

        cluster.node(1).launch();
        cluster.node(2).launch();
        cluster.node(1).awaitReady();
        cluster.node(2).awaitReady();
        Await.until(
                "nobody is missed",
                SOON,
                () -> !cluster.node(0).http().get(PROBLEMS).ok().matches(".*(member-down|no-majority).*"));
    }

    private record Ended(int status, String output) {}

    private static Ended status(String server) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(TestServer.script(256));
        command.addAll(List.of("status", "--server=" + server));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("REGISTRY_ACCESS_ADMIN_PASSWORD", Administrator.PASSWORD);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }
}
