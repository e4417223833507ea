package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unchanged clients follow traffic rules. */
@Tag("routing")
@Tag("long")
class TrafficIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String GROUP = "DEFAULT_GROUP";
    private static final String SERVICE = "orders";
    private static final String TRAFFIC = "/v3/admin/ns/traffic";
    private static final List<ClientVersion> VERSIONS = List.of(ClientVersion.V1_4, ClientVersion.V2_5);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void eachZoneGetsItsOwnUntilMostOfItIsKilled() throws IOException {
        Program dig = Program.assume("dig");
        int dnsPort = Ports.free();
        TestServer server = open(TestServer.start("--registry.dns.port=" + dnsPort));
        Http admin = server.http();
        Map<String, String> networks = Map.of("east", "127.61.0.", "west", "127.62.0.");
        networks.forEach((zone, network) -> admin.put("/v3/admin/ns/zone", "name", zone, "networks", network + "0/24")
                .ok());
        admin.put(TRAFFIC, "nearby", true).ok();
        Map<String, NamingClient> providers = new TreeMap<>();
        networks.forEach((zone, network) -> ips(network, 11, 20).forEach(ip -> {
            NamingClient provider = open(NamingClient.on(server.port())).group(GROUP);
            // Eureka's application tells only this key of an instance.
            provider.register(SERVICE, NamingClient.instance(ip, 80, "metadata", Map.of("zone", zone)));
            providers.put(ip, provider);
        }));
        DrivenProcess shop = open(new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0")
                .compile("eureka", "org.springframework.cloud:spring-cloud-starter-netflix-eureka-client")
                .start("shop.Shop"));
        Site east = site("east", "127.61.0.1", server, shop, dig, dnsPort);
        Site west = site("west", "127.62.0.1", server, shop, dig, dnsPort);
        NacosClient labelled = open(NacosClient.start(ClientVersion.SDK, server.address(), "registry.zone=west"));
        List<String> western = ips("127.62.0.", 11, 20);

        east.awaitAll(ips("127.61.0.", 11, 20));
        west.awaitAll(western);
        assertThat(ips(labelled.query(GROUP, SERVICE, ""))).isEqualTo(western);

        ips("127.61.0.", 11, 16)
                .forEach(ip ->
                        Objects.requireNonNull(providers.get(ip)).connection().abandon());

        east.awaitAll(Stream.concat(ips("127.61.0.", 17, 20).stream(), western.stream())
                .toList());
        west.awaitAll(western);
        for (NacosClient client : west.clients()) {
            assertThat(client.lists(SERVICE))
                    .allSatisfy(list -> assertThat(ips(list)).isEqualTo(western));
        }
        for (NacosClient client : east.clients()) {
            // The list that tells of the fifth loss already has the other zone.
            assertThat(client.lists(SERVICE))
                    .allSatisfy(list -> assertThat(list).hasSizeGreaterThan(5));
        }
    }

    @Test
    void theSubscribersOfAClusterFollowItIntoAnotherZone() {
        TestServer server = open(TestServer.start());
        Http admin = server.http();
        admin.put("/v3/admin/ns/zone", "name", "east", "networks", "127.0.0.1,127.61.0.0/24")
                .ok();
        admin.put("/v3/admin/ns/zone", "name", "west", "networks", "127.62.0.0/24")
                .ok();
        admin.put(TRAFFIC, "nearby", true, "minInstances", 1).ok();
        open(NamingClient.on(server.port()))
                .group(GROUP)
                .batch(
                        SERVICE,
                        List.of(
                                NamingClient.instance("127.61.0.1", 80),
                                NamingClient.instance("127.62.0.2", 80, "clusterName", "batch")));
        NamingClient near = open(NamingClient.on(server.port())).group(GROUP);
        near.register(SERVICE, NamingClient.instance("127.61.0.2", 80, "clusterName", "batch"));
        List<NacosClient> clients = VERSIONS.stream()
                .map(version -> open(NacosClient.start(version, server.address())))
                .toList();
        for (NacosClient client : clients) {
            client.subscribe(GROUP, SERVICE, "batch", SERVICE);
            Await.until("it has its own zone", SOON, () -> last(client).equals(List.of("127.61.0.2")));
        }

        near.connection().abandon();

        for (NacosClient client : clients) {
            Await.until("it has the other zone", SOON, () -> last(client).equals(List.of("127.62.0.2")));
            assertThat(client.lists(SERVICE)).noneMatch(List::isEmpty);
        }
    }

    @Test
    void theShareOfANewInstanceFollowsTheSteps() {
        TestServer server = open(TestServer.start());
        NacosClient provider = open(NacosClient.start(ClientVersion.V2_5, server.address()));
        List<Host> hosts =
                ips("127.61.0.", 1, 3).stream().map(ip -> Host.of(ip, 80)).toList();
        provider.registerAll(GROUP, SERVICE, hosts.subList(0, 2));
        List<NacosClient> consumers = VERSIONS.stream()
                .map(version -> subscriber(version, server.address()))
                .toList();
        server.http().put(TRAFFIC, "serviceName", SERVICE, "warmUpSeconds", 48).ok();

        provider.registerAll(GROUP, SERVICE, hosts);

        for (double weight : List.of(0.1, 0.25, 0.5, 0.75, 1.0)) {
            int scale = weight < 1 ? 20 : 1;
            for (NacosClient consumer : consumers) {
                consumer.awaitList(
                        SERVICE,
                        SOON,
                        hosts.get(0).weighing(scale).of(GROUP, SERVICE),
                        hosts.get(1).weighing(scale).of(GROUP, SERVICE),
                        hosts.get(2).weighing(scale * weight).of(GROUP, SERVICE));
                assertThat(consumer.share(GROUP, SERVICE, hosts.get(2).ip(), 10_000))
                        .as("share at weight %s", weight)
                        .isCloseTo(weight / (2 + weight), within(0.03));
            }
        }
    }

    @Test
    void aRollingRestartWarmsNobodyUpAgain() {
        TestCluster cluster = open(TestCluster.start(3));
        List<Host> hosts =
                ips("127.61.0.", 1, 2).stream().map(ip -> Host.of(ip, 80)).toList();
        List<NacosClient> clients = new ArrayList<>();
        for (int i = 0; i < hosts.size(); i++) {
            clients.add(subscriber(VERSIONS.get(i), cluster.addresses()));
            clients.get(i).register(GROUP, SERVICE, hosts.get(i));
        }
        cluster.nodes().forEach(node -> awaitStatus(node, "\"unzoned\":2"));
        // So long that a second warm-up would still show at the end.
        Await.until(
                "the rule is set",
                SOON,
                () -> cluster.nodes()
                                .get(0)
                                .http()
                                .put(TRAFFIC, "warmUpSeconds", 3_600)
                                .statusCode()
                        == 200);

        for (TestServer node : cluster.nodes()) {
            node.stop();
            node.restart();
            awaitStatus(node, "\"unzoned\":2");
            clients.forEach(client -> Await.until(
                    "the client is back", SOON, () -> client.status().equals("UP")));
        }
        open(NamingClient.on(cluster.nodes().get(0).port())).group(GROUP).register(SERVICE, "127.61.0.3", 80);

        cluster.nodes().forEach(node -> awaitStatus(node, "\"warmingCount\":1,\"warming\":[{\"ip\":\"127.61.0.3\""));
        for (NacosClient client : clients) {
            Await.until("the new instance is listed", SOON, () -> last(client).size() == 3);
            assertThat(client.lists(SERVICE).stream().flatMap(List::stream))
                    .allSatisfy(host -> assertThat(host.weight())
                            .as(host.ip())
                            .isIn(host.ip().endsWith(".3") ? List.of(2.0) : List.of(1.0, 20.0)));
        }
    }

    /** The consumers that call from one address. */
    private record Site(List<NacosClient> clients, Supplier<List<String>> eureka, Supplier<List<String>> dns) {

        void awaitAll(List<String> expected) {
            clients.forEach(client -> Await.until(
                    "a Nacos client has " + expected, SOON, () -> last(client).equals(expected)));
            List<String> zones = expected.stream()
                    .map(ip -> ip.startsWith("127.61.") ? "east=http" : "west=http")
                    .toList();
            Await.until("Eureka's client has " + zones, SOON, () -> eureka.get().equals(zones));
            assertThat(dns.get()).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private Site site(String name, String ip, TestServer server, DrivenProcess shop, Program dig, int dnsPort)
            throws IOException {
        CutProxy proxy = open(CutProxy.from(InetAddress.getByName(ip), server.port()));
        shop.call(
                "start",
                name,
                "--server.address=127.0.0.1",
                "--server.port=" + Ports.free(),
                "--spring.cloud.nacos.discovery.enabled=false",
                "--eureka.client.register-with-eureka=false",
                "--eureka.client.service-url.defaultZone=http://" + proxy.address() + "/eureka/",
                "--eureka.client.registry-fetch-interval-seconds=1");
        return new Site(
                VERSIONS.stream()
                        .map(version -> subscriber(version, proxy.address()))
                        .toList(),
                () -> shop.call("instances", name, SERVICE),
                () -> dig.output(
                                "+short",
                                "-b",
                                ip,
                                "-p",
                                String.valueOf(dnsPort),
                                "@127.0.0.1",
                                SERVICE + ".registry.internal")
                        .lines()
                        .toList());
    }

    private NacosClient subscriber(ClientVersion version, String address) {
        NacosClient client = open(NacosClient.start(version, address));
        client.subscribe(GROUP, SERVICE, "", SERVICE);
        return client;
    }

    private static void awaitStatus(TestServer node, String part) {
        Http admin = node.http();
        Await.until(
                node.address() + " has " + part,
                SOON,
                () -> admin.get(TRAFFIC + "/status", "serviceName", SERVICE)
                        .body()
                        .contains(part));
    }

    private static List<String> last(NacosClient client) {
        List<List<Host>> lists = client.lists(SERVICE);
        return lists.isEmpty() ? List.of() : ips(lists.get(lists.size() - 1));
    }

    private static List<String> ips(List<Host> hosts) {
        return hosts.stream().map(Host::ip).toList();
    }

    private static List<String> ips(String network, int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(host -> network + host)
                .toList();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}
