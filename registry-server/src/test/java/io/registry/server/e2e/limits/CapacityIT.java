package io.registry.server.e2e.limits;

import static io.registry.server.testkit.RawConnections.get;
import static io.registry.server.testkit.RawConnections.head;
import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.RawConnections;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients use up one shared resource after another on a member with a small heap, while a second member restarts. The
 * members replicate over the HTTP port, where they compete with the clients. Long polls come last, because the server
 * holds them after their clients have gone.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("capacity")
@Tag("long")
class CapacityIT {

    private static final int HEAP_MEGABYTES = 300;
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final List<String> PROBES = List.of("/actuator/health/liveness", "/actuator/health/readiness");
    private static final List<TestServer> MEMBERS = new ArrayList<>();

    @TempDir
    private static Path hostsFiles;

    private TestServer exhausted;
    private TestServer restarted;
    private TestServer bystander;
    private RawConnections clients;

    /** Connected before anything is short. */
    private NamingClient application;

    /** The exhausted member's metrics before the test, because an earlier one may have left the same log line. */
    private String metricsBefore;

    @BeforeAll
    static void start() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        String addresses = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int port : ports) {
            Files.writeString(hostsFile(port), "127.0.0.1 localhost\n");
            MEMBERS.add(TestServer.prepare(
                    port,
                    HEAP_MEGABYTES,
                    "-Djdk.net.hosts.file=" + hostsFile(port),
                    "--registry.cluster.members=" + addresses,
                    "--registry.cluster.secret=a secret of the tests",
                    "--registry.distro.transport=http",
                    // A caller that reads nothing can hold one thread, but not all of several.
                    "--server.tomcat.threads.max=1",
                    // No timeout may free a resource before the restart is over.
                    "--server.tomcat.connection-timeout=5m",
                    "--registry.connection.setup-timeout=1m"));
        }
        MEMBERS.forEach(TestServer::launch);
        MEMBERS.forEach(TestServer::awaitReady);
    }

    @AfterAll
    static void stop() {
        MEMBERS.forEach(TestServer::close);
    }

    /** The leader is the one to be exhausted: it also runs the health checks. */
    @BeforeEach
    void chooseMembers() {
        List<TestServer> others = new ArrayList<>(MEMBERS);
        Await.until("a leader", SOON, () -> others.removeIf(CapacityIT::leads));
        exhausted = MEMBERS.stream()
                .filter(member -> !others.contains(member))
                .findFirst()
                .orElseThrow();
        restarted = others.get(0);
        bystander = others.get(1);
        metricsBefore = metrics(exhausted);
        clients = new RawConnections(exhausted.port());
        application = NamingClient.on(exhausted.port());
    }

    @AfterEach
    void disconnect() {
        clients.close();
        application.close();
    }

    @Test
    @Order(1)
    void slowNames() throws IOException, InterruptedException {
        Http http = exhausted.http().ownConnections();
        try (SlowHostsFile dns = new SlowHostsFile(hostsFile(exhausted.port()))) {
            for (int i = 0; i < 24; i++) {
                http.post(
                                "/v1/ns/instance",
                                "serviceName",
                                "db",
                                "ip",
                                "db" + i + ".test",
                                "port",
                                1,
                                "ephemeral",
                                false)
                        .ok();
            }
            awaitLog("check-resolver");

            survives("check-resolver", dns::assertRunning);
        }
    }

    /** Connections that were cheap while idle all begin a request, and then as many again arrive. */
    @Test
    @Order(2)
    void unfinishedRequests() {
        clients.open(3_000, "");
        clients.sendToAll(RawConnections.UNFINISHED_BODY);
        clients.open(3_000, RawConnections.UNFINISHED_HEAD);

        survives("http-connections", () -> clients.open(20, RawConnections.UNFINISHED_HEAD));
    }

    @Test
    @Order(3)
    void unfinishedBodies() {
        String almost = RawConnections.form("/v1/ns/instance", 2_000_000) + "x".repeat(1_100_000);
        clients.open(60, almost);

        survives("http-buffers", () -> clients.open(almost));
    }

    /** A thread blocks once its connection's pipelined responses have filled the socket. */
    @Test
    @Order(4)
    void threads() throws IOException {
        exhausted
                .http()
                .ownConnections()
                .post("/v1/cs/configs", "dataId", "d", "group", "g", "content", "x".repeat(12_000))
                .ok();
        clients.open(4, get("/v1/cs/configs?dataId=d&group=g").repeat(800));

        survives("http-threads", () -> {});

        Socket client = clients.open(get("/v1/ns/operator/metrics"));
        PROBES.forEach(this::assertAnswers);
        assertThat(client.getInputStream().available())
                .as("the thread is still held")
                .isZero();
    }

    @Test
    @Order(5)
    void grpcConnections() {
        try (RawConnections grpc = new RawConnections(exhausted.port() + 1000)) {
            grpc.open(2_000, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0");

            survives("grpc-connections", () -> {});
        }
    }

    @Test
    @Order(6)
    void grpcCalls() {
        List<UnendedCalls> connections = new ArrayList<>();
        try {
            for (int i = 0; i < 160; i++) {
                UnendedCalls calls = UnendedCalls.open(exhausted.port());
                connections.add(calls);
                IntStream.range(0, 250).forEach(call -> calls.begin());
            }

            survives("grpc-buffers", () -> {});
        } finally {
            connections.forEach(UnendedCalls::close);
        }
    }

    @Test
    @Order(7)
    void longPollsAndStreams() {
        clients.open(1_000, RawConnections.POLL);
        clients.open(1_000, RawConnections.STREAM);

        survives("long-polls", () -> clients.open(20, RawConnections.POLL));
        awaitLog("change-streams");
    }

    /** Restarts a member. Meanwhile, every 250 ms, renews the pressure on the exhausted one and asks its probes. */
    private void survives(String resource, Runnable pressure) {
        Runnable meanwhile = () -> {
            pressure.run();
            PROBES.forEach(this::assertAnswers);
            LockSupport.parkNanos(Duration.ofMillis(250).toNanos());
        };
        restarted.kill();
        ok("InstanceResponse", application.register(resource, "127.0.0.11", 1));
        bystander
                .http()
                .ownConnections()
                .post(
                        "/v1/ns/instance",
                        "serviceName",
                        resource + "-persistent",
                        "ip",
                        "127.0.0.12",
                        "port",
                        1,
                        "ephemeral",
                        false)
                .ok();
        restarted.launch();
        await("ready again", meanwhile, restarted::isReady);

        ok("InstanceResponse", application.register(resource + "-later", "127.0.0.13", 1));
        await(
                "caught up",
                meanwhile,
                () -> lists(resource, "127.0.0.11")
                        && lists(resource + "-persistent", "127.0.0.12")
                        && lists(resource + "-later", "127.0.0.13"));
        try (NamingClient other = NamingClient.on(restarted.port())) {
            ok("InstanceResponse", other.register(resource + "-back", "127.0.0.14", 1));
            await(
                    "heard by the exhausted member",
                    meanwhile,
                    () -> application.query(resource + "-back").toString().contains("127.0.0.14"));
        }

        await("the log names " + resource, meanwhile, () -> exhausted.log().contains("resource=" + resource));
        assertThat(timesReached(resource, metrics(exhausted))).isGreaterThan(timesReached(resource, metricsBefore));
        assertAnswers("/v3/admin/core/state/problems");
        assertThat(bystander
                        .http()
                        .ownConnections()
                        .get("/v3/admin/core/state/problems")
                        .ok())
                .contains(exhausted.address() + " " + resource);
        assertThat(exhausted.log()).doesNotContain("OutOfMemoryError", " ERROR ");
    }

    private static void await(String what, Runnable meanwhile, BooleanSupplier condition) {
        Await.until(what, SOON, () -> {
            meanwhile.run();
            return condition.getAsBoolean();
        });
    }

    private void awaitLog(String resource) {
        Await.until("the log names " + resource, SOON, () -> exhausted.log().contains("resource=" + resource));
    }

    private void assertAnswers(String path) {
        try (RawConnections probe = new RawConnections(exhausted.port())) {
            assertThat(head(probe.open(get(path)))).as(path).startsWith("HTTP/1.1 200");
        }
    }

    private boolean lists(String service, String ip) {
        String group = service.endsWith("-persistent") ? "DEFAULT_GROUP" : NamingClient.GROUP;
        return restarted
                .http()
                .ownConnections()
                .get("/v1/ns/instance/list", "serviceName", service, "groupName", group)
                .body()
                .contains(ip);
    }

    private static boolean leads(TestServer member) {
        return metrics(member).contains("\nregistry_leader 1");
    }

    private static String metrics(TestServer member) {
        return member.http().ownConnections().get("/actuator/prometheus").ok();
    }

    private static double timesReached(String resource, String metrics) {
        return new Metrics(metrics).sum("registry_limit_reached_total{resource=\"" + resource + "\"} ");
    }

    private static Path hostsFile(int port) {
        return hostsFiles.resolve("hosts-" + port);
    }
}
