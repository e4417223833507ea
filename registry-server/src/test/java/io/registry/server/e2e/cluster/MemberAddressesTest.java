package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.server.testkit.network.Place;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members find each other under the addresses that containers and IPv6 give them. */
@Tag("replication")
@Tag("slow")
class MemberAddressesTest {

    private static final Duration WAIT = Duration.ofSeconds(90);
    private static final String HIDDEN = "127.0.0.2";
    private static final int RAFT = -1000;
    private static final int CLUSTER = 1001;

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    private final List<TestServer> nodes = new ArrayList<>();
    private final Map<Integer, CutProxy> published = new HashMap<>();

    @TempDir
    Path cache;

    @AfterEach
    void stop() {
        nodes.parallelStream().forEach(TestServer::close);
        published.values().forEach(CutProxy::close);
    }

    @Test
    void publishedPortsFollowTheAdvertisedOneAndAClosedOneIsNamed() {
        Loopback.assume(HIDDEN);
        // Backwards, so that each member has another shift.
        for (int port : List.of(ports.get(2), ports.get(1), ports.get(0))) {
            int bound = Ports.free();
            Stream.of(0, 1000, RAFT, CLUSTER)
                    .forEach(offset -> published.put(
                            port + offset,
                            CutProxy.publishing(port + offset, new InetSocketAddress(HIDDEN, bound + offset))));
            prepare(
                    HIDDEN,
                    bound,
                    "--registry.cluster.advertise=127.0.0.1:" + port,
                    "--registry.cluster.members=" + list("127.0.0.1", ","));
        }
        TestServer last = nodes.get(0);
        TestServer founder = nodes.get(2);
        int port = ports.get(2);

        last.launch();
        awaitProblem(last, "(Raft port " + (ports.get(0) + RAFT) + ": ");
        assertThat(problems(last))
                .contains("127.0.0.1:" + port + " is starting")
                .doesNotContain(HIDDEN);
        proxy(port + RAFT).cut();
        nodes.get(1).launch();
        founder.launch();
        awaitProblem(founder, "waiting for 127.0.0.1:" + port + " (Raft port " + (port + RAFT) + ": ");
        proxy(port + RAFT).restore();
        assertOneCluster("127.0.0.1:" + port);

        proxy(port + CLUSTER).cut();
        awaitProblem(last, "hears from too few members at 127.0.0.1:" + (port + CLUSTER));
        assertThat(problems(last)).doesNotContain("cannot be changed", "Start it again");
        awaitProblem(founder, "no stream to it at 127.0.0.1:" + (port + CLUSTER));
        assertThat(publish(last, "written")).isEqualTo("true");
    }

    @Test
    @Tag("long")
    void membersThatPublishOnlyTheirHttpPortKeepTheOthers() {
        Loopback.assume(HIDDEN);
        List<String> hosts = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
        String members = hosts.stream().map(host -> host + ":" + ports.get(1)).collect(Collectors.joining(","));
        for (String host : hosts) {
            prepare(
                            host,
                            ports.get(0),
                            "--registry.cluster.advertise=" + host + ":" + ports.get(1),
                            "--registry.cluster.members=" + members)
                    .launch();
        }

        assertOneCluster(nodes.get(0).address());
    }

    @Test
    void eachMemberMaySpellAnIpv6AddressInItsOwnWay() throws IOException {
        Loopback.assume("::1");
        List<String> spellings = List.of("[::1]", "[0:0:0:0:0:0:0:1]", "[0000::0001]");
        for (int i = 0; i < 3; i++) {
            TestServer node = prepare("[::1]", ports.get(i));
            Files.writeString(
                    Files.createDirectories(node.dataDirectory()).resolve("cluster.conf"),
                    list(spellings.get(i), "\n"));
            node.launch();
        }

        assertOneCluster("[0::1]:" + ports.get(0));
        String member = "/v3/admin/core/cluster/member";
        String third = "[::0:1]:" + ports.get(2);
        assertThat(nodes.get(0).http().post(member, "address", third).body()).contains("not that of a member");
        nodes.get(0).http().delete(member, "address", third).ok();
    }

    private TestServer prepare(String host, int port, String... options) {
        List<String> common = List.of(
                "--server.address=" + host.replaceAll("[\\[\\]]", ""),
                "--registry.cluster.secret=a secret of the tests");
        TestServer node = TestServer.prepared(false, new Place(host, port, List.of(), common), List.of(options));
        nodes.add(node);
        return node;
    }

    private String list(String host, String separator) {
        return ports.stream().map(port -> host + ":" + port).collect(Collectors.joining(separator));
    }

    private CutProxy proxy(int port) {
        return Objects.requireNonNull(published.get(port));
    }

    private void assertOneCluster(String address) {
        nodes.forEach(TestServer::awaitReady);
        String name = Unique.name("shared");
        try (NamingService client = RegistryClient.builder()
                .serverAddr(address)
                .cacheDirectory(cache)
                .build()) {
            client.registerInstance(name, "127.0.0.9", 80);
            publish(nodes.get(0), name);
            for (TestServer node : nodes) {
                Await.until(
                        "the instance on " + node.address(),
                        WAIT,
                        () -> node.http()
                                .get("/v1/ns/instance/list", "serviceName", name)
                                .ok()
                                .contains("127.0.0.9"));
                Await.until(
                        "the entry on " + node.address(),
                        WAIT,
                        () -> node.http()
                                        .get("/v1/cs/configs", "dataId", name, "group", "G")
                                        .statusCode()
                                == 200);
            }
        }
    }

    private static String publish(TestServer node, String dataId) {
        return node.http()
                .post("/v1/cs/configs", "dataId", dataId, "group", "G", "content", "a=1")
                .ok();
    }

    private static void awaitProblem(TestServer node, String text) {
        Await.until(text, WAIT, Duration.ofMillis(200), () -> problems(node).contains(text));
    }

    private static String problems(TestServer node) {
        try {
            return node.http().get("/v3/admin/core/state/problems").body();
        } catch (UncheckedIOException notOpenYet) {
            return notOpenYet.toString();
        }
    }
}
