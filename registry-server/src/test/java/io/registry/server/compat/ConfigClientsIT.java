package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The released configuration clients, each in a process of its own. */
@Tag("configuration")
class ConfigClientsIT {
    private static final Duration SOON = Duration.ofSeconds(40);
    private static final String TEXT = "名=ü 😀\r\nend";

    private final TestServer server = TestServer.start("--registry.access.clients=open");

    @AfterEach
    void close() {
        server.close();
    }

    static void awaitLast(DrivenProcess client, String name, String text) {
        Await.until(name + " is " + text, SOON, () -> {
            List<List<String>> events = client.events(name);
            return !events.isEmpty() && events.get(events.size() - 1).equals(List.of(text));
        });
    }

    private static void lifeOfAnEntry(DrivenProcess client) {
        assertThat(client.call("get", "a", "G")).containsExactly("null");
        assertThat(client.call("publish", "a", "G", "k=v")).containsExactly("true");
        client.call("listen", "a", "G");
        awaitLast(client, "a", "k=v");
        client.call("publish", "a", "G", TEXT);
        awaitLast(client, "a", TEXT);
        assertThat(client.call("get", "a", "G")).containsExactly(TEXT);
        assertThat(client.call("remove", "a", "G")).containsExactly("true");
        awaitLast(client, "a", "null");
        assertThat(client.events("a")).hasSize(3);
    }

    @Tag("long")
    @ParameterizedTest(name = "CFG-63 CR-21 CR-22 CR-23 CR-25 CR-26 {0}")
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SDK")
    void javaClientReadsWritesAndListens(ClientVersion version) {
        readWriteAndListen(version, "");
    }

    @Test
    @DisplayName("CR-24 a 2.x client that names the default namespace")
    void javaClientWorksInNamespacePublic() {
        readWriteAndListen(ClientVersion.V2_5, "public");
    }

    /** The client takes a listener that has failed to hold the earlier content, so it would not deliver that again. */
    @Test
    void aRollbackReachesAListenerThatHasFailed() {
        Shell shell = new Shell(
                Map.of(ServerOptions.SERVER, server.address(), ServerOptions.PASSWORD, Administrator.PASSWORD));
        shell.ok("config put G/pool.yaml --text", "size: 1");
        try (DrivenProcess client = NacosClient.startConfig(ClientVersion.V3_1, server.address())) {
            client.call("listen", "pool.yaml", "G", "size: bad");
            awaitLast(client, "pool.yaml", "size: 1");
            shell.ok("config put G/pool.yaml --text", "size: bad");
            awaitLast(client, "pool.yaml", "size: bad");

            shell.ok("config rollback G/pool.yaml");

            awaitLast(client, "pool.yaml", "size: 1");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"V1_4", "V2_5", "V3_1"})
    void afterAWipeNeitherARestartNorASecondProcessErasesTheLastCopy(ClientVersion version, @TempDir Path home) {
        Shell shell = new Shell(
                Map.of(ServerOptions.SERVER, server.address(), ServerOptions.PASSWORD, Administrator.PASSWORD));
        // Unlike JAVA_TOOL_OPTIONS, this variable overrides the command line.
        Map<String, String> oneHost = Map.of("_JAVA_OPTIONS", "-DJM.SNAPSHOT.PATH=" + home);
        shell.ok("config put G/pool.yaml --text", "size: 1");
        try (DrivenProcess first = NacosClient.startConfig(version, oneHost, server.address())) {
            first.call("listen", "pool.yaml", "G");
            awaitLast(first, "pool.yaml", "size: 1");
            wipe(shell, "pool.yaml");

            try (DrivenProcess second = NacosClient.startConfig(version, oneHost, server.address())) {
                assertThat(second.call("get", "pool.yaml", "G")).containsExactly("size: 1");
            }
            assertThat(first.events("pool.yaml")).hasSize(1);
        }
        server.stop();
        server.restart();

        try (DrivenProcess restarted = NacosClient.startConfig(version, oneHost, server.address())) {
            assertThat(restarted.call("get", "pool.yaml", "G")).containsExactly("size: 1");
            restarted.call("listen", "pool.yaml", "G");
            Await.until(
                    "it listens",
                    SOON,
                    () -> shell.run("config listeners G/pool.yaml").out().contains("behind"));

            shell.ok("config lost --accept");

            awaitLast(restarted, "pool.yaml", "null");
            assertThat(restarted.call("get", "pool.yaml", "G")).containsExactly("null");
        }
    }

    /** Its client has taken the content from its snapshot, so it would call no listener for the same one. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"V1_4", "V2_5", "V3_1"})
    void publishingALostRuleAgainReachesItsListener(ClientVersion version) {
        Shell shell = new Shell(
                Map.of(ServerOptions.SERVER, server.address(), ServerOptions.PASSWORD, Administrator.PASSWORD));
        String rule = "[{\"count\":0}]";
        shell.ok("config put G/flow-rules --text", rule);
        try (DrivenProcess client = NacosClient.startConfig(version, server.address())) {
            client.call("listen", "flow-rules", "G");
            awaitLast(client, "flow-rules", rule);
            wipe(shell, "flow-rules");

            shell.ok("config put G/flow-rules --text", rule);

            Await.until(
                    "the listener is called",
                    SOON,
                    () -> client.events("flow-rules").size() > 1);
            awaitLast(client, "flow-rules", rule);
        }
    }

    private void wipe(Shell shell, String lost) {
        server.stop();
        server.deleteData();
        server.restart();
        Await.until(
                "the loss is known", SOON, () -> shell.run("config lost").out().contains(lost));
    }

    private void readWriteAndListen(ClientVersion version, String namespace) {
        try (DrivenProcess client = NacosClient.startConfig(version, server.address(), "namespace=" + namespace)) {
            lifeOfAnEntry(client);
            if (!version.beats()) {
                assertThat(client.call("cas", "b", "G", "k=v", "0")).containsExactly("true");
                assertThat(client.call("cas", "b", "G", "x", "0")).containsExactly("false");
                assertThat(client.call("cas", "b", "G", "x", "5a8a83c40ada249c61f6b20210c9448c"))
                        .containsExactly("true");
                assertThat(listenRequests())
                        .as("at most two for each of three changes")
                        .isBetween(1.0, 6.0);
            }
            createAgainAndStopListening(client);
            if (version.fuzzyWatches() && version != ClientVersion.V3_0) {
                watchEntryB(client);
            }
        }
    }

    /** {@code SecuredClientsIT} shows what this version does on two CPUs without the setting. */
    @Test
    @Tag("long")
    void version30WatchesWithTheSettingThatTheManualNames() {
        try (DrivenProcess client = NacosClient.startConfig(
                ClientVersion.V3_0, NacosClient.onTwoCpus("-DclientWorkerThreadCount=4"), server.address())) {
            client.call("publish", "b", "G", "x");
            watchEntryB(client);
        }
    }

    private static void watchEntryB(DrivenProcess client) {
        assertThat(client.call("watch", "b*", "G")).as("CR-19").containsExactly("[b+G+public]");
        awaitLast(client, "b*", "ADD_CONFIG b");
        client.call("publish", "b2", "G", "x");
        awaitLast(client, "b*", "ADD_CONFIG b2");
        client.call("remove", "b", "G");
        awaitLast(client, "b*", "DELETE_CONFIG b");
    }

    private void createAgainAndStopListening(DrivenProcess client) {
        assertThat(client.call("typed", "a", "G", "{}", "json")).containsExactly("true");
        awaitLast(client, "a", "{}");
        assertThat(get("/v3/admin/cs/config?dataId=a&groupName=G")).contains("\"type\":\"json\"");

        BooleanSupplier listed =
                () -> get("/v3/admin/cs/config/listeners?dataId=a&groupName=G").contains("127.0.0.1");
        Await.until("the listener is listed", SOON, listed);
        client.call("unlisten", "a", "G");
        // Ends an open poll. It also wakes a gRPC client, which may otherwise cancel only at its next full check.
        client.call("remove", "a", "G");
        Await.until("the listener is gone", SOON, () -> !listed.getAsBoolean());
        assertThat(client.events("a")).hasSize(4);
    }

    private String get(String path) {
        return server.http().get(path).body();
    }

    private double listenRequests() {
        return Metrics.of(server).sum("registry_grpc_requests_total{type=\"ConfigBatchListenRequest\"}");
    }

    @Test
    @Tag("long")
    @DisplayName("CFG-68 the Node client reads, writes and listens")
    void nodeClient(@TempDir Path directory) {
        Path driver = NpmPackages.install("nacos", "2.6.3").resolve("config.js");
        try (DrivenProcess client =
                DrivenProcess.start(directory, List.of("node", driver.toString(), server.address()))) {
            lifeOfAnEntry(client);
        }
    }

    @Test
    @Tag("long")
    @DisplayName("CFG-64 CFG-65 listeners hear 3.x, and what changed while they were away")
    void acrossVersionsAndARestart() {
        try (CutProxy proxy = CutProxy.to(server.port());
                DrivenProcess plain = NacosClient.startConfig(ClientVersion.V2_5, proxy.address());
                DrivenProcess named = NacosClient.startConfig(ClientVersion.V2_5, proxy.address(), "namespace=public");
                DrivenProcess writer = NacosClient.startConfig(ClientVersion.V3_1, server.address())) {
            List<DrivenProcess> listeners = List.of(plain, named);
            listeners.forEach(listener -> listener.call("listen", "a", "G"));
            for (String text : List.of("first", "second")) {
                writer.call("publish", "a", "G", text);
                listeners.forEach(listener -> awaitLast(listener, "a", text));
            }

            proxy.cut();
            server.stop();
            server.restart();
            Await.until(
                    "written",
                    SOON,
                    () -> writer.call("publish", "a", "G", "meanwhile").contains("true"));
            proxy.restore();

            listeners.forEach(listener -> awaitLast(listener, "a", "meanwhile"));
        }
    }
}
