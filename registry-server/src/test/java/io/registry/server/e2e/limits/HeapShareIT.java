package io.registry.server.e2e.limits;

import static io.registry.server.testkit.NamingClient.instance;
import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Envelope;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.LoopbackNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One application registers under ever new names, far below the limits on services and instances. */
@Tag("capacity")
@Tag("long")
class HeapShareIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final int BATCH = 100;

    @Test
    void oneClientCannotFillTheHeapEvenByRegisteringAgainAfterItsMemberDied() {
        try (TestCluster cluster = TestCluster.forkOn(
                        LoopbackNetwork.onOneHost(Ports::free), 3, member -> member.withJvm(160, "-XX:+UseG1GC"));
                NamingClient leak = NamingClient.on(cluster.node(0).port());
                NamingClient successor = NamingClient.on(cluster.node(1).port());
                NamingClient neighbour = NamingClient.on(cluster.node(2).port())) {
            assertThat(List.of(leak, successor, neighbour))
                    .as("the numbers of each member's first connection")
                    .map(each -> each.connection().check().text("connectionId").replaceFirst(".*-", ""))
                    .doesNotHaveDuplicates();

            int services = fill(leak);

            List<TestServer> others = cluster.nodes().subList(1, 3);
            awaitInstances(others, services * BATCH);
            awaitProblem(cluster.node(2), "The largest holder is a provider of job0 at ");
            cluster.node(0).kill();
            assertThat(fill(successor)).isEqualTo(services);
            ok("InstanceResponse", neighbour.register("orders", "127.0.0.5", 80));
            awaitInstances(others, 2 * services * BATCH + 1);
            assertThat(others).allMatch(TestServer::isReady);
        }
    }

    @Test
    void manySmallClientsOfAllMembersAreRefusedAndNamedByTheirService() {
        List<NamingClient> replicas = new ArrayList<>();
        try (TestCluster cluster = TestCluster.forkOn(
                LoopbackNetwork.onOneHost(Ports::free), 3, member -> member.withJvm(128, "-XX:+UseG1GC"))) {
            for (int i = 0; i < 300; i++) {
                replicas.add(connect(cluster.node(i % 3), "127.0." + (1 + i / 100) + "." + (1 + i % 100)));
                ok("InstanceResponse", replicas.get(i).register("shop", "127.0.0.66", 1 + i));
            }

            int services = 0;
            Message answer;
            do {
                answer = patiently(replicas.get(services % 300), "job" + services, batch(services, 5));
            } while (answer.resultCode() == 200 && ++services < 10_000);

            assertThat(answer.text("message")).contains("a share of the heap", "all clients together");
            awaitInstances(cluster.nodes(), 300 + 5 * services);
            for (int i = 0; i < services; i++) {
                cluster.node(0)
                        .http()
                        .get("/v1/ns/instance/list", "serviceName", "job" + i)
                        .ok();
            }
            awaitProblem(cluster.node(2), "The largest holder is the application that provides shop,");
            assertThat(cluster.nodes()).allMatch(TestServer::isReady);
        } finally {
            replicas.forEach(NamingClient::close);
        }
    }

    /** Many connections of one host would count together. */
    private static NamingClient connect(TestServer member, String host) {
        SdkConnection connection = SdkConnection.open(member.port());
        ok(
                "ServerCheckResponse",
                connection.request(
                        Envelope.of("ServerCheckRequest", Map.of(), host, "{}").encoded()));
        connection.openStream();
        connection.send(Envelope.of("ConnectionSetupRequest", Map.of(), host, SdkConnection.SETUP)
                .encoded());
        connection.awaitPush("SetupAckRequest");
        return new NamingClient(connection, NamingClient.NAMESPACE, NamingClient.GROUP);
    }

    /** Returns how many services were accepted. */
    private static int fill(NamingClient client) {
        for (int service = 0; ; service++) {
            Message answer = patiently(client, "job" + service, batch(service, BATCH));
            if (answer.resultCode() != 200) {
                assertThat(answer.text("message")).contains("a share of the heap", "holds too much");
                return service;
            }
        }
    }

    private static List<Map<String, Object>> batch(int service, int size) {
        String text = service + "x".repeat(7_000);
        return IntStream.rangeClosed(1, size)
                .mapToObj(port -> instance("127.0.0.66", port, "metadata", Map.of("methods", port + text)))
                .toList();
    }

    /** Repeats a batch while it has to wait for copies. */
    private static Message patiently(NamingClient client, String service, List<Map<String, Object>> batch) {
        List<Message> answers = new ArrayList<>();
        Await.until("the batch is decided", SOON, () -> {
            Message answer = client.batch(service, batch);
            answers.add(answer);
            return answer.resultCode() == 200 || !answer.text("message").contains("try again later");
        });
        return answers.get(answers.size() - 1);
    }

    private static void awaitProblem(TestServer member, String text) {
        Await.until(
                "a problem that names the application",
                SOON,
                () -> member.http().get("/v3/admin/core/state/problems").ok().contains(text));
    }

    private static void awaitInstances(List<TestServer> members, int count) {
        Await.until(
                count + " registrations on each member",
                SOON,
                () -> members.stream().allMatch(each -> Metrics.of(each).value("registry_instances") == count));
    }
}
