package io.registry.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator checks ephemeral instances that have real ports. */
@Tag("routing")
@Tag("slow")
class CheckCommandsTest {

    private static final String CHECK = "/v3/admin/ns/check";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Answers {@code /ready} with a status, and other paths with 404. */
    private static final class Provider implements AutoCloseable {
        final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        volatile int status = 200;

        Provider() throws IOException {
            server.createContext("/ready", exchange -> {
                exchange.sendResponseHeaders(status, -1);
                exchange.close();
            });
            server.start();
        }

        int port() {
            return server.getAddress().getPort();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    @Test
    void aCheckIsTriedSetKeptOverAMoveAndRemoved() throws IOException {
        try (TestCluster cluster = TestCluster.start(3, "--registry.health-check.networks=127.0.0.1/32");
                Provider well = new Provider();
                Provider sick = new Provider();
                NamingClient first = NamingClient.on(cluster.node(0).port());
                NamingClient second = NamingClient.on(cluster.node(1).port());
                NamingClient moved = NamingClient.on(cluster.node(2).port())) {
            Shell shell = shell(cluster.node(2));
            Map<String, Object> managed = NamingClient.instance(
                    "127.0.0.1", 1, "metadata", Map.of("management.port", Integer.toString(sick.port())));
            first.register("orders", "127.0.0.1", well.port());
            second.register("orders", managed);
            sick.status = 503;

            Shell.Ended wrong = shell.run("check set G1@@orders --http /raedy").is(1);
            assertThat(wrong.out()).contains("HTTP 404", "probed 2 of 2: 0 healthy, 0 unhealthy, 2 not judged");
            assertThat(wrong.err()).contains("Nothing was set");
            assertThat(shell.ok("check set-default --http /ready --dry-run"))
                    .containsPattern("127.0.0.1:1 +" + sick.port() + " +HTTP 503 +unhealthy +"
                            + cluster.node(1).address())
                    .contains("1 healthy, 1 unhealthy");
            assertThat(shell.ok("check list")).doesNotContain("GET");

            assertThat(shell.ok("check set-default --http /ready")).contains("default of public: GET /ready");
            assertThat(shell.ok("check set legacy --none")).contains("DEFAULT_GROUP@@legacy: not checked");
            assertThat(shell.ok("check list")).containsSubsequence("default of public", "GET /ready", "legacy");
            cluster.nodes().forEach(node -> awaitServing(node, well.port()));

            second.connection().close();
            Await.until(
                    "the connection is gone",
                    PATIENCE,
                    () -> ports(cluster.node(2), false).size() == 1);
            moved.register("orders", managed);
            assertThat(ports(cluster.node(2), false)).contains(1);
            assertThat(ports(cluster.node(2), true)).containsExactly(well.port());
            sick.status = 200;
            cluster.nodes().forEach(node -> awaitServing(node, 1, well.port()));

            well.status = 503;
            cluster.nodes().forEach(node -> awaitServing(node, 1));
            assertThat(shell.ok("check unset-default")).contains("removed the check");
            cluster.nodes().forEach(node -> awaitServing(node, 1, well.port()));
            shell.run("check unset-default").is(1);
        }
    }

    @Test
    void badInputIsRefusedAndABackupNeedsAFinalizedUpgrade(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("checks.backup");
        try (TestServer server = TestServer.start()) {
            Http http = server.http();
            Map.of(
                            "type=http&path=/a",
                            "'type': http (expected: one of HTTP, TCP, NONE)",
                            "type=HTTP",
                            "'path'",
                            "type=HTTP&path=http://127.0.0.1/a",
                            "a path that begins with /",
                            "type=HTTP&path=/" + "a".repeat(2_048),
                            "2048",
                            "type=TCP&path=/a",
                            "only the type HTTP",
                            "type=TCP&port=0",
                            "'port': 0 (expected: 1..65535)",
                            "type=NONE&port=80",
                            "probes nothing",
                            "type=TCP&serviceName=",
                            "'serviceName'")
                    .forEach((query, message) -> {
                        assertThat(http.put(CHECK + "?" + query).expect(400).body())
                                .contains(message);
                        assertThat(http.post(CHECK + "/trial?" + query)
                                        .expect(400)
                                        .body())
                                .contains(message);
                    });
            assertThat(http.get(CHECK + "/list").data().path("totalCount").asInt())
                    .isZero();
            shell(server).run("check set orders --tcp --none").is(2);

            shell(server).ok("check set orders --tcp --port 81");
            shell(server).ok("backup", file);
        }
        try (TestServer old = ReleasedData.open(ReleasedVersion.V2_0_0)) {
            Shell shell = Shell.at(old.address()).with(ServerOptions.ADMIN_PASSWORD, "password of the release");
            assertThat(shell.run("check set orders --tcp").is(2).err())
                    .contains("registry upgrade finalize")
                    .doesNotContain("may have been made");
            assertThat(shell.run("restore --yes", file).is(1).out())
                    .contains("the backup needs feature level 15", "registry upgrade finalize");
            shell.ok("upgrade finalize");
            shell.ok("check set orders --tcp");
        }
        try (TestServer fresh = TestServer.start()) {
            shell(fresh).ok("restore", file);
            fresh.stop();
            fresh.restart();
            assertThat(shell(fresh).ok("check list")).contains("TCP connection on port 81");
        }
    }

    private static void awaitServing(TestServer node, Integer... ports) {
        Await.until("the serving instances", PATIENCE, () -> ports(node, true).equals(List.of(ports)));
    }

    private static List<Integer> ports(TestServer node, boolean healthyOnly) {
        return node.http()
                .get("/v1/ns/instance/list", "serviceName", "G1@@orders", "healthyOnly", healthyOnly)
                .json()
                .path("hosts")
                .valueStream()
                .map(host -> host.path("port").asInt())
                .sorted()
                .toList();
    }

    private static Shell shell(TestServer server) {
        return Shell.at(server.address())
                .with(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD)
                .with("REGISTRY_CLI_NAMESPACE", "public");
    }
}
