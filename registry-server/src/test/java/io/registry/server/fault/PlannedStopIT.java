package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.api.ConfigService;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.ReverseProxy;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members are restarted one after another, and no write may fail or have an unknown outcome. Eight writers call the
 * members that pass their readiness probe, eight call the HAProxy of {@code docs/proxies.md}, and eight share a Java client.
 * The test prints the longest time around a stop in which each group had no write acknowledged.
 *
 * <p>The writers make up to 240 writes a second around a stop, and a tenth of that while a member starts; a failure counts
 * at either rate. All members share one machine here, so a starting JVM takes the processor from the two that serve. The
 * promise excludes members that are starved of CPU, so no other test runs beside this one.
 */
@Tag("restarts")
@Tag("long")
@Tag("alone")
class PlannedStopIT {

    private static final int ROUNDS = 5;
    private static final String ENTRIES = "/v1/cs/configs?group=stop";

    private final int port = Ports.free();

    @TempDir
    Path directory;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    ReverseProxy proxy;

    @BeforeEach
    void start() throws IOException {
        Program.assume("haproxy");
        assumeTrue(Loopback.has("127.0.0.2"), "needs all loopback addresses");
        cluster = TestCluster.forkApart(3);
        proxy = ReverseProxy.haproxy(directory, port, ReverseProxy.recipe("haproxy", port, cluster.nodes()));
    }

    @Test
    void aRollingRestartFailsNoWrite() {
        Http proxied = Http.at("http://127.0.0.1:" + port + "/nacos");

        try (ConfigService client =
                        RegistryClient.builder().serverAddr(cluster.addresses()).buildConfig();
                SteadyWrites direct = new SteadyWrites("direct", n -> write(readyMember(n), "direct", n));
                SteadyWrites haproxy = new SteadyWrites("HAProxy", n -> write(proxied, "proxied", n));
                SteadyWrites sdk = new SteadyWrites(
                        "Java client", n -> client.publishConfig("sdk-" + n, "stop", "text", "text"))) {
            List<SteadyWrites> groups = List.of(direct, haproxy, sdk);
            groups.forEach(SteadyWrites::start);
            for (int round = 0; round < ROUNDS; round++) {
                List<TestServer> left = new ArrayList<>(cluster.nodes());
                while (!left.isEmpty()) {
                    TestServer leader = cluster.leader();
                    TestServer next = left.contains(leader) ? leader : left.get(0);
                    left.remove(next);
                    groups.forEach(SteadyWrites::speedUp);
                    stopWhileAsking(next);
                    groups.forEach(SteadyWrites::slowDown);
                    next.restart();
                }
            }
            groups.forEach(SteadyWrites::close);
            groups.forEach(System.out::println);
            assertThat(groups).flatMap(SteadyWrites::failures).isEmpty();
        }

        cluster.nodes().stream().map(PlannedStopIT::beginStop).toList().forEach(CompletableFuture::join);
        cluster.nodes()
                .forEach(member -> assertThat(member.log())
                        .contains("gRPC port closed")
                        .doesNotContain("shutdown step failed", "a part failed to close"));
    }

    private static void stopWhileAsking(TestServer member) {
        CompletableFuture<Void> stopped = beginStop(member);
        Await.until("the member stops", Duration.ofSeconds(30), () -> !member.isReady());

        Http http = member.http().anonymous();
        http.get("/v1/ns/instance/list?serviceName=direct").ok();
        http.get("/eureka/apps/ABSENT").expect(404);
        Http.Response absent = http.get(ENTRIES, "dataId", "absent").expect(404);
        assertThat(absent.header("Connection")).isEqualTo("close");
        stopped.join();
    }

    private static CompletableFuture<Void> beginStop(TestServer member) {
        return CompletableFuture.runAsync(member::stop, task -> new Thread(task, "stop").start());
    }

    private Http readyMember(int number) {
        TestServer chosen = cluster.node(number % 3);
        return (chosen.isReady() ? chosen : cluster.node((number + 1) % 3))
                .http()
                .anonymous();
    }

    /** A new service first catches up with the leader, and an ephemeral instance goes to its responsible member. */
    private static void write(Http http, String name, int number) {
        switch (number % 4) {
            case 0 ->
                http.post("/v1/ns/service", "serviceName", name + "-" + number).ok();
            case 1 -> {
                http.post("/v1/ns/instance?ip=127.0.0.9", "serviceName", name, "port", number % 20)
                        .ok();
                http.delete(ENTRIES, "dataId", name + "-" + (number - 2)).ok();
            }
            default ->
                http.post(ENTRIES, "dataId", name + "-" + number, "content", "text")
                        .ok();
        }
    }
}
