package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.SteadyWriter;
import io.registry.server.testkit.SteadyWriter.Outcome;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.WireAssert;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Three real servers with one Raft log. Each test leaves all of them running. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("raft")
class RaftClusterIT {

    private static final Duration SOON = Duration.ofSeconds(20);

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        // Nothing listens at the addresses of the other tests, and they are not checked.
        cluster = TestCluster.fork(
                3, "--registry.health-check.networks=127.0.0.0/8", "--registry.access.admin-password=");
        Await.until("a password is shown", SOON, () -> !passwordsShown().isEmpty());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aWriteOnAnyNodeIsVisibleThereAtOnceAndSoonOnAll() {
        for (int i = 0; i < 3; i++) {
            String service = "written-on-" + i;

            register(cluster.node(i), service, 1);

            assertThat(shown(cluster.node(i), service)).isEqualTo(1);
            awaitOnAll(service, 1);
        }
    }

    @Test
    void withoutAMajorityOnlyPersistentWritesFail() {
        Await.until(
                "a write is taken",
                SOON,
                () -> exchange(cluster.node(0), "elected", 1).statusCode() == 200);
        TestServer leader = cluster.leader();
        try (SteadyWriter writer = SteadyWriter.through(leader)) {
            loseAndRegainTheMajority(leader, writer);
            writer.checkOn(cluster.nodes());
        }
    }

    private static void loseAndRegainTheMajority(TestServer left, SteadyWriter writer) {
        List<TestServer> lost =
                cluster.nodes().stream().filter(node -> !node.equals(left)).toList();
        String entry = "/v1/cs/configs?group=G&dataId=majority";
        left.http().post(entry + "&content=kept").ok();
        register(left, "majority", 1);
        awaitOnAll("majority", 1);
        writer.await(Outcome.ACKNOWLEDGED);
        lost.forEach(TestServer::kill);

        Response refused = exchange(left, "majority", 2);

        assertThat(refused.statusCode()).isEqualTo(500);
        assertThat(refused.body()).startsWith("errCode: 500, errMsg: no leader: a majority of the members ");
        writer.await(Outcome.REFUSED);
        assertThat(Metrics.of(left).value("registry_leader")).isZero();
        // Only a member that has been without a leader for some seconds stops reporting entries as missing.
        Await.until(
                "the member doubts its state",
                SOON,
                () -> left.http().get(entry + "-absent").statusCode() == 500);
        assertThat(left.http().post(entry + "&content=refused").body()).contains("no leader");
        assertThat(left.http().delete(entry).body()).contains("no leader");
        assertThat(left.http().get(entry).ok()).isEqualTo("kept");
        assertThat(shown(left, "majority")).isEqualTo(1);
        WireAssert.ephemeralTrafficGoesOn(left);

        lost.forEach(TestServer::launch);
        lost.forEach(TestServer::awaitReady);
        Await.until(
                "a write is taken again",
                SOON,
                () -> exchange(left, "majority", 3).statusCode() == 200);
        assertThat(left.log()).doesNotContain("\tat ");
    }

    @Test
    @Order(1) // Another test wipes a data directory, which may hold the password file.
    void oneMemberShowsTheFirstPasswordAndItIsRightOnAll() {
        List<String> shown = passwordsShown();

        assertThat(shown).hasSize(1);
        for (TestServer node : cluster.nodes()) {
            // Whose log has not come so far does not know the administrator yet.
            Await.until(
                    "logged in on " + node.address(),
                    SOON,
                    () -> node.http()
                            .post("/v3/auth/user/login", "username", "nacos", "password", shown.get(0))
                            .ok()
                            .contains("\"globalAdmin\":true"));
        }
    }

    @Test
    @Tag("long")
    void aRestartedMemberCatchesUp() {
        register(cluster.node(0), "restart", 1);
        cluster.node(2).kill();
        Await.until(
                "written by the others",
                SOON,
                () -> exchange(cluster.node(0), "restart", 2).statusCode() == 200);

        cluster.node(2).restart();

        assertThat(shown(cluster.node(2), "restart")).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void wipedMemberRejoinsAndCountsForTheMajority() {
        try (SteadyWriter writer = SteadyWriter.through(cluster.node(0))) {
            register(cluster.node(0), "blank", 1);
            cluster.node(1).kill();
            cluster.node(1).deleteData();

            cluster.node(1).restart();

            assertThat(shown(cluster.node(1), "blank")).isEqualTo(1);
            cluster.node(2).kill();
            Await.until(
                    "written by a majority with the new member",
                    SOON,
                    () -> exchange(cluster.node(1), "blank", 2).statusCode() == 200);
            cluster.node(2).restart();
            assertThat(shown(cluster.node(2), "blank")).isEqualTo(2);
            writer.checkOn(cluster.nodes());
        }
    }

    @Test
    @Tag("long")
    void healthChecksFailOverWithTheLeader() throws IOException {
        int port;
        try (ServerSocket open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            port = open.getLocalPort();
            Http http = cluster.node(1).http();
            http.post(
                            "/v1/ns/instance",
                            "serviceName",
                            "checked",
                            "ip",
                            "127.0.0.1",
                            "port",
                            port,
                            "ephemeral",
                            false,
                            "healthy",
                            false)
                    .ok();
            awaitHealth("checked", true);
        }
        awaitHealth("checked", false);

        // Whichever member led, one of two restarts has taken it away.
        for (int i = 0; i < 2; i++) {
            cluster.node(i).kill();
            cluster.node(i).restart();
        }
        try (ServerSocket open = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            assertThat(open.isBound()).isTrue();
            awaitHealth("checked", true);
        }
    }

    private static void awaitHealth(String service, boolean healthy) {
        for (TestServer node : cluster.nodes()) {
            Await.until(
                    service + " healthy=" + healthy + " on " + node.address(),
                    Duration.ofSeconds(40),
                    () -> node.http()
                            .get("/v1/ns/instance/list", "serviceName", service)
                            .ok()
                            .contains("\"healthy\":" + healthy));
        }
    }

    @Test
    void raftPortClosesUnauthenticatedConnections() throws IOException {
        int raftPort = cluster.node(0).port() - 1000;
        for (String said : List.of("GET / HTTP/1.1\r\nHost: x\r\n\r\n", "registry-raft-1\n" + "x".repeat(48))) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), raftPort)) {
                socket.setSoTimeout(10_000);
                socket.getOutputStream().write(said.getBytes(StandardCharsets.US_ASCII));
                InputStream in = socket.getInputStream();

                assertThat(in.readNBytes(1_000))
                        .as("its mark and its nonce, and no proof of the secret")
                        .hasSizeLessThanOrEqualTo(32);
            }
        }
    }

    private static List<String> passwordsShown() {
        return cluster.nodes().stream()
                .filter(node -> node.log().contains("log in as nacos with the password in "))
                .map(node -> passwordIn(node.dataDirectory().resolve("admin-password")))
                .toList();
    }

    private static String passwordIn(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void register(TestServer node, String service, int number) {
        Response answer = exchange(node, service, number);
        assertThat(answer.body()).as(node.log()).isEqualTo("ok");
    }

    private static Response exchange(TestServer node, String service, int number) {
        return node.http()
                .post(
                        "/v1/ns/instance",
                        "serviceName",
                        service,
                        "ip",
                        "10.0.0." + number,
                        "port",
                        80,
                        "ephemeral",
                        false);
    }

    private static int shown(TestServer node, String service) {
        String list =
                node.http().get("/v1/ns/instance/list", "serviceName", service).ok();
        return list.split("\"instanceId\"", -1).length - 1;
    }

    private static void awaitOnAll(String service, int count) {
        for (TestServer node : cluster.nodes()) {
            Await.until(service + " on " + node.address(), SOON, () -> shown(node, service) == count);
        }
    }
}
