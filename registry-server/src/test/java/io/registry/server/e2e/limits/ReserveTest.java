package io.registry.server.e2e.limits;

import static io.registry.server.testkit.WireAssert.ok;
import static io.registry.server.testkit.WireAssert.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Envelope;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** One application has filled each shared limit. Its neighbours and the operator get through, and learn who it is. */
@Tag("capacity")
@Tag("slow")
class ReserveTest {

    private static final String TOO_MUCH = "; this client itself holds too much of that: ";
    private static final String LOOK_FIRST = "Check the largest holder for a leak before you raise the limit. ";
    private static final int CONNECTIONS = 100;

    private static final List<SdkConnection> opened = new ArrayList<>();
    private static MockReceiver hook;
    private static MockReceiver chat;
    private static TestServer server;

    /** The limits per address and per application equal the total, as they do by default. */
    @BeforeAll
    static void start() {
        hook = new MockReceiver("hook", "json");
        chat = new MockReceiver("chat", "wecom");
        List<String> options = MockReceiver.options(hook, chat);
        options.addAll(List.of(
                hook.option("events", "cluster"),
                chat.option("events", "cluster"),
                chat.option("language", "zh"),
                "--registry.notify.problem-after=1s",
                "--registry.access.trusted-proxies=127.0.0.1",
                "--registry.limits.connections=" + CONNECTIONS,
                "--registry.limits.connections-per-address=" + CONNECTIONS,
                "--registry.limits.connections-per-application=" + CONNECTIONS,
                "--registry.limits.subscriptions=1MB",
                "--registry.limits.services=100",
                "--registry.limits.configuration-entries=20"));
        server = TestServer.start(options.toArray(String[]::new));
        while (opened.size() < CONNECTIONS) {
            connect("127.0.0.66", "leaking");
        }
        for (int i = 0; i < 100; i++) {
            from("127.0.0.67")
                    .form("serviceName", "job" + i, "ip", "127.0.1." + i, "port", 80, "metadata", forLong())
                    .post("/v1/ns/instance")
                    .ok();
        }
        for (SdkConnection replica : opened.subList(0, 9)) {
            for (int i = 0; i < 225; i++) {
                naming(replica).subscribe("path" + i);
            }
        }
        for (int i = 0; i < 20; i++) {
            server.http()
                    .form("group", i < 19 ? "reports" : "orders", "dataId", "e" + i, "content", "text")
                    .post("/v1/cs/configs")
                    .ok();
        }
    }

    private static String forLong() {
        return "{\"preserved.ip.delete.timeout\":\"3600000\",\"preserved.heart.beat.timeout\":\"3600000\"}";
    }

    @AfterAll
    static void stop() {
        opened.forEach(SdkConnection::close);
        server.close();
        hook.close();
        chat.close();
    }

    @Test
    void aNeighbourBehindTheSameProxyConnectsAndTheLeakDoesNot() {
        ok("HealthCheckResponse", connect("127.0.0.5", "leaking").healthCheck());

        try (SdkConnection further = SdkConnection.open(server.port())) {
            assertThat(refused("ErrorResponse", 300, check(further, "127.0.0.66"))
                            .text("message"))
                    .endsWith("(expected: fewer than 100)" + TOO_MUCH + 100);
        }
    }

    @Test
    void aNeighbourSubscribesAndTheLeakDoesNot() {
        ok("SubscribeServiceResponse", naming(connect("127.0.0.6", "stock")).subscribe("orders-and-payments"));

        assertThat(naming(opened.get(8)).subscribe("a-further-path").text("message"))
                .startsWith("subscriptions of this node")
                .contains(TOO_MUCH);
    }

    @Test
    void neighboursAddServicesOverEveryProtocolAndTheLeakDoesNot() {
        String eureka = "{\"instance\":{\"hostName\":\"h\",\"app\":\"%s\",\"ipAddr\":\"127.0.0.8\",\"port\":{\"$\":80},"
                + "\"dataCenterInfo\":{\"name\":\"MyOwn\"}}}";
        String root = "http://" + server.address();

        ok("InstanceResponse", naming(connect("127.0.0.7", "orders")).register("orders", "127.0.0.7", 80));
        from("127.0.0.8")
                .form("serviceName", "stock", "ip", "127.0.0.8", "port", 80)
                .post("/v1/ns/instance")
                .ok();
        from("127.0.0.8")
                .to(root)
                .json(eureka.formatted("SHOP"))
                .post("/eureka/apps/SHOP")
                .expect(204);

        assertThat(from("127.0.0.67")
                        .form("serviceName", "job100", "ip", "127.0.2.1", "port", 80)
                        .post("/v1/ns/instance")
                        .expect(429)
                        .body())
                .endsWith("(expected: fewer than 100 to add one)" + TOO_MUCH + 100);
        assertThat(from("127.0.0.67")
                        .to(root)
                        .json(eureka.formatted("JOB"))
                        .post("/eureka/apps/JOB")
                        .body())
                .contains(TOO_MUCH);
    }

    @Test
    void theProblemsTheLogAndTheNotificationsNameTheLargestHolder() {
        String leaking = "The largest holder is leaking at 127.0.0.66, with 100% of the limit.";

        assertThat(full("connection-limit").path("text").asString()).endsWith(leaking);
        assertThat(full("connection-limit").path("advice").asString()).startsWith(LOOK_FIRST + "Add members");
        assertThat(full("subscription-limit").path("text").asString())
                .endsWith("The largest holder is leaking at 127.0.0.66, with 11% of the limit.");
        assertThat(full("service-limit").path("text").asString())
                .endsWith("The largest holder is a provider of job0 at 127.0.0.67, with 100% of the limit.");
        assertThat(full("entry-limit").path("text").asString())
                .endsWith("The largest holder is the group public/reports, with 95% of the limit.");
        assertThat(server.log()).contains(leaking + " " + LOOK_FIRST);
        assertThat(hook.await(leaking).data("advice")).startsWith(LOOK_FIRST);
        assertThat(chat.await("位于 127.0.0.66 的 leaking").text()).contains("请先检查占用最多的一方");
    }

    /** Each of the leaked connections holds less than 1% of the subscriptions and of the services. */
    @Test
    void theConnectionsOfAHostThatLeaksThemCountTogether() {
        List<SdkConnection> leaked = new ArrayList<>();
        try (TestServer other = TestServer.start(
                "--registry.limits.connections=200",
                "--registry.limits.subscriptions=1MB",
                "--registry.limits.services=100")) {
            List<String> refusals = new ArrayList<>();
            while (leaked.size() < 150) {
                leaked.add(connect(other, "127.0.0.66", "leaking"));
                NamingClient client = naming(leaked.get(leaked.size() - 1));
                Stream.concat(
                                Stream.of(client.register("job" + leaked.size(), "127.0.0.66", 80)),
                                IntStream.range(0, 14).mapToObj(i -> client.subscribe("s" + i)))
                        .filter(answer -> answer.resultCode() != 200)
                        .forEach(answer -> refusals.add(answer.text("message")));
            }
            leaked.add(connect(other, "127.0.0.66", "orders"));
            NamingClient neighbour = naming(leaked.get(150));

            ok("SubscribeServiceResponse", neighbour.subscribe("orders-and-payments"));
            ok("InstanceResponse", neighbour.register("orders", "127.0.0.66", 81));
            assertThat(refusals).isNotEmpty().allMatch(message -> message.contains(TOO_MUCH));
            assertThat(full(other, "service-limit").path("text").asString())
                    .endsWith("The largest holder is leaking at 127.0.0.66, with 90% of the limit.");
        } finally {
            leaked.forEach(SdkConnection::close);
        }
    }

    private static JsonNode full(String limit) {
        return full(server, limit);
    }

    private static JsonNode full(TestServer node, String limit) {
        List<JsonNode> found = new ArrayList<>();
        Await.until(limit + " is full", Duration.ofSeconds(30), () -> {
            found.addAll(node.http()
                    .get("/v3/admin/core/state/problems")
                    .data()
                    .valueStream()
                    .filter(problem -> problem.path("subject").asString().equals(limit)
                            && problem.path("severity").asString().equals("critical"))
                    .toList());
            return !found.isEmpty();
        });
        return found.get(0);
    }

    private static Http from(String address) {
        return server.http().header("X-Forwarded-For", address);
    }

    private static NamingClient naming(SdkConnection connection) {
        return new NamingClient(connection, NamingClient.NAMESPACE, NamingClient.GROUP);
    }

    private static Message check(SdkConnection connection, String declared) {
        return connection.request(
                Envelope.of("ServerCheckRequest", Map.of(), declared, "{}").encoded());
    }

    /** All connections come from one address, as through a proxy. */
    private static SdkConnection connect(String declared, String application) {
        SdkConnection connection = connect(server, declared, application);
        opened.add(connection);
        return connection;
    }

    private static SdkConnection connect(TestServer node, String declared, String application) {
        SdkConnection connection = SdkConnection.open(node.port());
        ok("ServerCheckResponse", check(connection, declared));
        connection.openStream();
        String setup = SdkConnection.SETUP.replace("unknown", application);
        connection.send(
                Envelope.of("ConnectionSetupRequest", Map.of(), declared, setup).encoded());
        connection.awaitPush("SetupAckRequest");
        return connection;
    }
}
