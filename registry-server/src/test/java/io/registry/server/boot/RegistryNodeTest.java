package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.event.RegistryLoop;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole nodes in this JVM: what they open, replicate, report and leave behind. */
@Tag("protocols")
@Tag("slow")
class RegistryNodeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String INSTANCE = "/v1/ns/instance?ip=127.0.0.9&port=80&serviceName=";

    @ParameterizedTest
    @ValueSource(strings = {"grpc", "http"})
    void threeNodesReplicateBothKindsAndReportTheReleasedMetrics(String transport) throws IOException {
        try (TestCluster cluster = TestCluster.start(3, "--registry.distro.transport=" + transport)) {
            assertThat(cluster.nodes()).allMatch(node -> node.log().contains("first password of the administrator"));
            assertThat(send(cluster.node(0), "POST", INSTANCE + "persistent&ephemeral=false"))
                    .isEqualTo("ok");
            assertThat(send(cluster.node(1), "POST", INSTANCE + "ephemeral")).isEqualTo("ok");

            for (TestServer node : cluster.nodes()) {
                Await.until(
                        "both instances on " + node.address(),
                        TIMEOUT,
                        () -> lists(node, "ephemeral") && lists(node, "persistent"));
            }
            // A gauge whose source was collected reads NaN.
            System.gc();
            List<String> samples = send(cluster.node(0), "GET", "/actuator/prometheus")
                    .lines()
                    .filter(line -> line.matches("(registry|nacos)_.*"))
                    .toList();
            assertThat(samples).noneMatch(line -> line.endsWith(" NaN") && !line.startsWith("registry_distro_"));
            assertThat(samples.stream().map(RegistryNodeTest::series))
                    .containsAll(Files.readAllLines(Path.of("src/test/resources/released-metrics.txt")));
            Map<String, String> descriptions = Metrics.of(cluster.node(0)).descriptions();
            assertThat(descriptions.keySet()).isSubsetOf(Metrics.inReference());
            assertThat(descriptions).doesNotContainValue("");
        }
    }

    @Test
    void aStoppedNodeLeavesNoThreadAndStartsAgainWithItsInstances() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (TestServer node = TestServer.start()) {
            send(node, "POST", INSTANCE + "ephemeral");
            send(node, "POST", INSTANCE + "persistent&ephemeral=false");
            String process = process(node);

            node.stop();

            Await.until(
                    "no thread keeps the JVM alive",
                    TIMEOUT,
                    () -> Thread.getAllStackTraces().keySet().stream()
                            .allMatch(thread -> thread.isDaemon() || before.contains(thread)));
            assertThat(node.log()).contains("serving: ", "stopping: ").doesNotContain(" WARN ", " ERROR ");
            node.restart();
            assertThat(List.of("ephemeral", "persistent")).allMatch(service -> lists(node, service));
            assertThat(process(node)).as("HTTP clients notice the restart").isNotEqualTo(process);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    @Tag("long")
    void aStartThatFindsAPortTakenReleasesTheRestAndLosesNothing(int offset) throws IOException {
        try (TestServer node = TestServer.start()) {
            send(node, "POST", INSTANCE + "ephemeral");
            node.stop();

            try (ServerSocket taken = new ServerSocket(node.port() + offset, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(node::restart).hasMessageContaining("not started: ");
                assertThat(node.log().lines())
                        .anyMatch(line -> line.matches(
                                ".*not started: \\S+port: " + taken.getLocalPort() + " cannot be opened: .*"));
            }

            node.restart();
            assertThat(lists(node, "ephemeral")).isTrue();
        }
    }

    @Test
    @Tag("long")
    void aStartThatFailsBeforeReplicationKeepsTheSnapshot() throws IOException {
        try (TestCluster cluster = TestCluster.start(2)) {
            TestServer node = cluster.node(0);
            assertThat(send(node, "POST", INSTANCE + "ephemeral")).isEqualTo("ok");
            node.stop();
            Path snapshot = node.dataDirectory().resolve("ephemeral.snapshot");
            byte[] saved = Files.readAllBytes(snapshot);

            try (ServerSocket taken = new ServerSocket(node.port() + 1001, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(node::restart)
                        .hasMessageContainingAll("registry.grpc.cluster-port", ": " + taken.getLocalPort());
            }

            assertThat(snapshot).hasBinaryContent(saved);
        }
    }

    @Test
    void aReadyMemberReportsAMissingConfigurationEntryWhileItsLoopIsBusy() {
        try (TestCluster cluster = TestCluster.start(2)) {
            TestServer node = cluster.node(0);
            RegistryLoop loop = node.bean(RegistryNode.class).core().local().loop();

            String answer = loop.call(() -> send(node, "GET", "/v1/cs/configs?group=G&dataId=absent"))
                    .join();

            assertThat(answer).contains("config data not exist");
        }
    }

    @Test
    @Tag("long")
    void theFirstConfigurationWriteSucceedsWhileAMemberIsDown() {
        try (TestCluster cluster = TestCluster.start(3)) {
            TestServer node = cluster.node(0);
            // It asks at its start, so the others must be up by then.
            node.stop();
            node.restart();
            assertThat(send(node, "POST", INSTANCE + "ephemeral")).isEqualTo("ok");
            Await.until("the members have talked", TIMEOUT, () -> lists(cluster.node(2), "ephemeral"));

            cluster.node(2).stop();

            Await.until(
                    "written",
                    TIMEOUT,
                    () -> send(node, "POST", "/v1/cs/configs?group=G&dataId=first&content=x")
                            .equals("true"));
        }
    }

    /** The name and tags of a sample, without the tag values that differ between runs. */
    private static String series(String sample) {
        return sample.substring(0, sample.lastIndexOf(' ')).replaceAll("(peer|build\\{version)=\"[^\"]*\"", "$1");
    }

    private static boolean lists(TestServer node, String service) {
        return send(node, "GET", "/v1/ns/instance/list?serviceName=" + service).contains("127.0.0.9");
    }

    private static String process(TestServer node) {
        return exchange(node, "GET", "/v1/ns/instance/list?serviceName=any")
                .headers()
                .firstValue("Registry-Process")
                .orElseThrow();
    }

    private static String send(TestServer node, String method, String path) {
        return exchange(node, method, path).body();
    }

    private static Response exchange(TestServer node, String method, String path) {
        return node.http().anonymous().timeout(TIMEOUT).exchange(method, path);
    }
}
