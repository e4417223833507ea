package io.registry.server.boot;

import static io.registry.server.testkit.RawConnections.form;
import static io.registry.server.testkit.RawConnections.get;
import static io.registry.server.testkit.RawConnections.head;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.event.RegistryLoop;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.RawConnections;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever clients do on the HTTP port, probes and diagnosis are answered, and they tell what is short. */
@Tag("limits")
@Tag("slow")
class HttpCapacityTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final int CONNECTIONS = 40;
    private static final int THREADS = 4;
    private static final String PROBLEMS = "/v3/admin/core/state/problems";
    private static final String METRICS = "/actuator/prometheus";
    private static final List<String> RESERVED = List.of(
            "/actuator/health/liveness",
            "/actuator/health/readiness",
            "/v1/console/health/readiness",
            METRICS,
            PROBLEMS);

    private static TestServer server;

    private RawConnections clients;

    /** The long timeout keeps unfinished requests open for the whole of a test. */
    @BeforeAll
    static void start() {
        server = TestServer.start(
                "--registry.limits.http-connections=" + CONNECTIONS,
                "--server.tomcat.threads.max=" + THREADS,
                "--server.tomcat.connection-timeout=2m");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connect() {
        clients = new RawConnections(server.port());
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "head", "body", "idle"})
    void theConnectionsThatHaveWaitedLongestMakeRoom(String sent) {
        String text = switch (sent) {
            case "head" -> RawConnections.UNFINISHED_HEAD;
            case "body" -> RawConnections.UNFINISHED_BODY;
            case "idle" -> get("/v1/ns/operator/metrics");
            default -> "";
        };
        Socket oldest = clients.open(RawConnections.UNFINISHED_HEAD);
        clients.open(CONNECTIONS, "");

        clients.open(2 * CONNECTIONS, text);

        assertReservedPathsAnswer(server);
        Await.until("the oldest is closed", SOON, () -> RawConnections.isClosed(oldest));
        assertThat(clients.countOpen()).isLessThanOrEqualTo(CONNECTIONS);
        awaitShortage(server, "http-connections");
    }

    /** Together the bodies are several times the budget for all of them. */
    @Test
    void anEvictedRequestReturnsTheMemoryOfItsBody() {
        String request = form("/v1/ns/instance?serviceName=large&ip=127.0.0.9&port=1", 2_000_000) + "a=";
        for (int round = 0; round < 4; round++) {
            clients.open(CONNECTIONS / 2, request + "x".repeat(1_100_000));
            clients.open(2 * CONNECTIONS, "");
        }

        assertThat(head(clients.open(request + "x".repeat(1_999_998)))).startsWith("HTTP/1.1 200");
    }

    @Test
    void nearTheLimitConnectionsAreNotKeptAlive() {
        clients.open(CONNECTIONS, "");

        assertThat(head(clients.open(get("/v1/ns/operator/metrics"))))
                .startsWith("HTTP/1.1 200")
                .contains("Connection: close");

        clients.close();
        Await.until(
                "kept alive again",
                SOON,
                () -> !head(clients.open(get("/v1/ns/operator/metrics"))).contains("Connection: close"));
    }

    @Test
    void pollsAndStreamsLeaveConnectionsToOthersAndAreNotEvicted() {
        try (TestServer own = TestServer.start("--registry.limits.http-connections=" + CONNECTIONS);
                RawConnections held = new RawConnections(own.port())) {
            Socket stream = held.open(RawConnections.STREAM);
            assertThat(head(stream)).startsWith("HTTP/1.1 200");
            Socket poll = held.open(RawConnections.POLL);
            Await.until(
                    "the poll waits",
                    SOON,
                    () -> send(own, "GET", "/v3/admin/cs/config/listeners?dataId=absent&groupName=g")
                            .body()
                            .contains("127.0.0.1\""));

            // In turn, since later connections can displace those whose requests are not read yet.
            held.open(CONNECTIONS, RawConnections.POLL);
            Await.until("the log names the polls", SOON, () -> own.log().contains("resource=long-polls"));
            held.open(CONNECTIONS, RawConnections.STREAM);
            Await.until("the log names the streams", SOON, () -> own.log().contains("resource=change-streams"));
            held.open(CONNECTIONS, RawConnections.UNFINISHED_HEAD);

            assertThat(head(held.open(get("/actuator/health/liveness")))).startsWith("HTTP/1.1 200");
            assertThat(RawConnections.isClosed(stream)).isFalse();
            assertThat(send(own, "POST", "/v1/cs/configs?dataId=absent&group=g&content=x")
                            .body())
                    .isEqualTo("true");
            assertThat(head(poll)).startsWith("HTTP/1.1 200");
        }
    }

    /** On the shared server, the connections that other tests have left open could have a waiting request evicted. */
    @Test
    void requestsThatHoldAllThreadsDelayOnlyOtherClients() {
        try (TestServer own = TestServer.start("--server.tomcat.threads.max=" + THREADS);
                RawConnections writers = new RawConnections(own.port())) {
            // The first calls load classes, for which the writes need not wait.
            assertReservedPathsAnswer(own);
            CompletableFuture<Boolean> resume = blockLoop(own);
            List<Socket> writes;
            try {
                writes = IntStream.range(0, 3 * THREADS)
                        .mapToObj(i ->
                                writers.open(form("/v1/ns/instance?serviceName=s&ip=127.0.0.9&port=" + (i + 1), 0)))
                        .toList();

                Await.until(
                        "requests wait for a thread",
                        SOON,
                        () -> metric(own, "registry_limit_reached_total{resource=\"http-threads\"}") > 0);
                assertReservedPathsAnswer(own);
            } finally {
                resume.complete(true);
            }

            assertThat(writes).allSatisfy(write -> assertThat(head(write)).startsWith("HTTP/1.1 200"));
            awaitShortage(own, "http-threads");
        }
    }

    /** Each asks for more than its socket holds, and one of the four threads may wait for a reader. */
    @ParameterizedTest
    @CsvSource({"/console/console.css, 400", "/actuator/prometheus, 150"})
    void callersThatReadNothingLeaveThreadsToOthers(String path, int requests) throws IOException {
        String cutOff = "registry_limit_reached_total{resource=\"http-buffers\"}";
        double before = metric(server, cutOff);
        String pipelined = get(path).repeat(requests - 1) + get(path).replace("Host:", "Connection: close\r\nHost:");
        clients.open(pipelined);
        awaitBlockedWrite();

        Socket last = clients.open(pipelined);

        Await.until("the first is cut off", SOON, () -> metric(server, cutOff) == before + 1);
        assertThat(send(server, "GET", "/v1/ns/operator/metrics").statusCode()).isEqualTo(200);
        last.setSoTimeout((int) SOON.toMillis());
        String late = new String(last.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(late.split("HTTP/1.1 200", -1).length - 1)
                .as("responses to the last one")
                .isEqualTo(requests);
        assertThat(server.log()).doesNotContain(" ERROR ");
    }

    private static void awaitBlockedWrite() {
        Await.until(
                "a thread waits for its reader",
                SOON,
                () -> Thread.getAllStackTraces().values().stream()
                        .anyMatch(stack -> Arrays.toString(stack).matches(".*Object\\.wait.*PortSocket\\.doWrite.*")));
    }

    @Test
    void theReserveAlsoServesProbesOverTls(@TempDir Path directory) {
        TestCertificates.Pair pair = TestCertificates.in(directory).issue("server");
        try (TestServer own = TestServer.start(
                        "--server.tomcat.threads.max=" + THREADS,
                        "--registry.limits.http-connections=" + CONNECTIONS,
                        "--registry.tls.http=required",
                        "--registry.tls.certificate=" + pair.certificate(),
                        "--registry.tls.private-key=" + pair.key());
                RawConnections handshakes = new RawConnections(own.port())) {
            // The first bytes of a TLS record.
            handshakes.open(2 * CONNECTIONS, "\026\003");
            CompletableFuture<Boolean> resume = blockLoop(own);
            List<CompletableFuture<Response>> writes;
            try {
                writes = IntStream.range(0, 2 * THREADS)
                        .mapToObj(i -> begin(own, "POST", "/v1/ns/instance?serviceName=s&ip=127.0.0.9&port=" + (i + 1)))
                        .toList();

                Await.until(
                        "requests wait for a thread, and the metrics answer",
                        SOON,
                        () -> metric(own, "registry_limit_reached_total{resource=\"http-threads\"}") > 0);
            } finally {
                resume.complete(true);
            }

            assertThat(writes)
                    .allSatisfy(write -> assertThat(write.join().body()).isEqualTo("ok"));
        }
    }

    @Test
    void aFormThatNeverArrivesAtTheActuatorHoldsNoThread() {
        for (int i = 0; i < 2 * THREADS; i++) {
            assertThat(head(clients.open(form("/actuator/health", 100)))).startsWith("HTTP/1.1 405");
        }
    }

    @Test
    void aHeadThatDripsMissesItsDeadline() {
        try (TestServer own = TestServer.start("--server.tomcat.connection-timeout=1s");
                RawConnections slow = new RawConnections(own.port())) {
            Socket keptAlive = slow.open(get("/v1/console/health/liveness"));
            assertThat(head(keptAlive)).startsWith("HTTP/1.1 200");
            Socket line = slow.open(RawConnections.UNFINISHED_HEAD);
            Socket header = slow.open("GET /nacos/x HTTP/1.1\r\nName: ");
            Socket blankLines = slow.open("\r\n");

            Await.until(
                    "all three are closed",
                    SOON,
                    () -> !List.of(
                                    RawConnections.send(line, "x"),
                                    RawConnections.send(header, "x"),
                                    RawConnections.send(blankLines, "\r\n"))
                            .contains(true));

            assertThat(RawConnections.isClosed(keptAlive)).as("an idle one").isFalse();
        }
    }

    @Test
    void theReadyGaugeFollowsTheReadinessProbe() {
        String status = "/v1/ns/operator/switches?entry=overriddenServerStatus&value=";
        assertThat(metric(server, "registry_ready")).isEqualTo(1);

        assertThat(send(server, "PUT", status + "DOWN").body()).isEqualTo("ok");
        try {
            assertThat(server.isReady()).isFalse();
            assertThat(metric(server, "registry_ready")).isZero();
        } finally {
            send(server, "PUT", status + "null");
        }
    }

    @Test
    @Tag("long")
    void aStuckLoopShowsInProbesMetricsAndProblems() {
        try (TestServer own = TestServer.start()) {
            CompletableFuture<Boolean> resume = blockLoop(own);
            try {
                // Nobody asks until then, so these are the first probes since the loop has stopped.
                Await.until("the log says so", SOON, () -> own.log().contains("event loop is stuck"));
                assertThat(own.passesProbe("liveness")).isFalse();
                assertThat(own.isReady()).isFalse();
                assertThat(metric(own, "registry_ready")).isZero();

                assertThat(send(own, "GET", "/v1/console/health/liveness").statusCode())
                        .isEqualTo(500);
                assertThat(metric(own, "registry_problems{kind=\"not-serving\"}"))
                        .isEqualTo(1);
                assertThat(send(own, "GET", PROBLEMS).body()).contains("event loop");
            } finally {
                resume.complete(true);
            }

            Await.until("alive and ready", SOON, () -> own.passesProbe("liveness") && own.isReady());
        }
    }

    /** Blocks the loop until the result is completed. */
    static CompletableFuture<Boolean> blockLoop(TestServer node) {
        RegistryLoop loop = node.bean(RegistryNode.class).core().local().loop();
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        var unused = loop.after(Duration.ofMillis(1), () -> {
            blocked.complete(true);
            resume.join();
        });
        assertThat(blocked).succeedsWithin(SOON);
        return resume;
    }

    /** Each on a new connection, as a kubelet asks. */
    private static void assertReservedPathsAnswer(TestServer node) {
        for (String path : RESERVED) {
            try (RawConnections probe = new RawConnections(node.port())) {
                assertThat(head(probe.open(get(path)))).as(path).startsWith("HTTP/1.1 200");
            }
        }
    }

    private static void awaitShortage(TestServer node, String resource) {
        Await.until(
                "a problem names " + resource,
                SOON,
                () -> send(node, "GET", PROBLEMS).body().contains(resource));
        assertThat(node.log()).contains("resource=" + resource);
        assertThat(metric(node, "registry_problems{kind=\"at-limit\"}")).isPositive();
        assertThat(metric(node, "registry_http_connections")).isPositive();
    }

    private static double metric(TestServer node, String series) {
        return new Metrics(send(node, "GET", METRICS).body()).value(series);
    }

    private static Response send(TestServer node, String method, String path) {
        return begin(node, method, path).join();
    }

    /** On a new connection, which the server cannot have evicted. */
    private static CompletableFuture<Response> begin(TestServer node, String method, String path) {
        return node.http().ownConnections().timeout(SOON).start(method, path);
    }
}
