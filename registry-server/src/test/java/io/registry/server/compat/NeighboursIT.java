package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.testing.Loopback;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * One application misbehaves beside others, on three members with a login. All connect from the same address, as behind NAT.
 *
 * <p>{@code -Dtests.floods=REGEX} runs only the floods whose names match.
 */
@Tag("limits")
@Tag("long")
@Tag("alone")
@SuppressWarnings("NullAway.Init") // each test starts what it needs
class NeighboursIT {

    /**
     * Lowered because each leaked client costs its process eight threads. The reserves of two members have room for all
     * connections of the neighbours.
     */
    private static final int CONNECTIONS_MAX = 100;

    /** The name of the leaking application and of its user, and that user's password. */
    private static final String LEAKING = "leaking";

    private static final String LEAKING_ADDRESS = "127.66.0.1";

    /** The user of the neighbours, and its password. */
    private static final String SHOP = "shop";

    private static final String FLOODING = "flooding";
    private static final String GROUP = "DEFAULT_GROUP";
    private static final String BATCH = "BatchInstanceRequest";
    private static final String PUBLISH = "ConfigPublishRequest";

    /** Outlasts the 10 s after which a member that is late or behind refuses its clients. */
    private static final Duration FLOOD_MIN = Duration.ofSeconds(12);

    /** One of the hosts of the large service. */
    private static final String DRAINED = "127.1.0.7";

    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    private final Iterator<String> addressesOfNeighbours =
            IntStream.range(1, 255).mapToObj(host -> "127.3.0." + host).iterator();
    private Shell operator;
    private List<ServiceInUse> services = List.of();
    private int changes;

    @TempDir
    Path files;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private DrivenProcess leak;

    private void startTheClusterAndTheLeak() {
        assumeTrue(Loopback.has("127.0.0.2"), "needs all loopback addresses");
        ClientVersion version = ClientVersion.V2_5;
        ForeignApplication leaking =
                ForeignApplication.compile("leak", version.artifactVersion(), NacosClient.dependencies(version));
        cluster = TestCluster.fork(
                3, "--registry.access.mode=required", "--registry.limits.connections=" + CONNECTIONS_MAX);
        cluster.node(0).http().newUser(SHOP, "public:*:*", "rw");
        cluster.node(0).http().newUser(LEAKING, "public:*:*", "r");
        operator = new Shell(
                Map.of(ServerOptions.SERVER, cluster.addresses(), ServerOptions.PASSWORD, Administrator.PASSWORD));
        leak = leaking.declaring(() -> LEAKING_ADDRESS)
                .start(
                        NacosClient.onTwoCpus("-Dproject.name=" + LEAKING),
                        "leak.Leak",
                        cluster.addresses(),
                        LEAKING,
                        LEAKING);
    }

    /**
     * An application makes a new nacos-client for each request, until it has filled the limit of connections on all three
     * members, and keeps trying. Beside it, Spring Cloud Alibaba and Dubbo applications start and call each other without
     * retries. Each member then stops once, so that all their connections must move to members that are full.
     *
     * <p>Each application declares an address of its own. They can live on their caches for long, so each phase ends with
     * changes that only the registry can bring them.
     */
    @Test
    void aLeakOfConnectionsFailsNoCallOfOtherApplications() {
        startTheClusterAndTheLeak();
        awaitFullMembers();
        try (ServiceInUse spring = new ServiceInUse(springFramework(), operator);
                ServiceInUse dubbo = new ServiceInUse(dubboFramework(), operator)) {
            services = List.of(spring, dubbo);
            services.forEach(ServiceInUse::start);
            assertChangesArrive(spring, "the start");
            assertTheProblemNamesTheLeak();

            for (TestServer member : cluster.nodes()) {
                stopAndAwaitNeighbours(member);
                assertChangesArrive(spring, "the stop of " + member.address());
                member.restart();
                awaitFullMembers();
            }
            assertChangesArrive(spring, "the restarts");
        }
    }

    @Test
    void floodsOfLargeCallsAndAMassDepartureFailNoCallOfOtherApplications() {
        cluster = TestCluster.fork(3, "--registry.access.mode=required");
        TestServer leader = cluster.leader();
        TestServer follower = cluster.node(leader.equals(cluster.node(0)) ? 1 : 0);
        leader.http().newUser(SHOP, "public:*:*", "rw");
        leader.http().newUser(FLOODING, "public:*:*", "rw");
        String token = leader.http().login(FLOODING, FLOODING);
        List<SdkConnection> providers = new ArrayList<>();
        try (Neighbours ofFollower = new Neighbours(follower, SHOP);
                Neighbours ofLeader = new Neighbours(leader, SHOP)) {
            List<Neighbours> both = List.of(ofFollower, ofLeader);
            both.forEach(Neighbours::start);
            fill(leader, token, providers);
            both.forEach(neighbours -> neighbours.work(DRAINED));

            floods(token).forEach((name, flood) -> {
                if (name.matches(System.getProperty("tests.floods", ".*"))) {
                    both.forEach(flooded -> workBeside(name, flood, flooded, both));
                }
            });
            workBesideAMassDeparture(token, both, providers);
            both.forEach(Neighbours::assertNothingWasLost);
        } finally {
            providers.forEach(SdkConnection::abandon);
        }
    }

    /** Makes a service whose list has 2 MB, and 6 MB of texts to search in. */
    private static void fill(TestServer member, String token, List<SdkConnection> providers) {
        for (int first = 0; first < 3_000; first += 1_000) {
            providers.add(SdkConnection.register(member.port()));
            send(providers.get(providers.size() - 1), token, BATCH, batch("orders", first, 1_000, "x".repeat(400)));
        }
        for (int i = 0; i < 60; i++) {
            send(providers.get(0), token, PUBLISH, publication("entry" + i, i));
        }
    }

    private static Map<String, Function<TestServer, Flood>> floods(String token) {
        Function<TestServer, Http> http =
                member -> member.http().anonymous().bearer(token).ownConnections();
        List<Map<String, String>> entries = IntStream.range(0, 2_000)
                .mapToObj(i -> Map.of("dataId", "absent" + i, "group", GROUP, "tenant", "", "md5", ""))
                .toList();
        Map<String, Function<TestServer, Flood>> floods = new LinkedHashMap<>();
        floods.put(
                "lists",
                member -> Flood.overHttp(
                        List.of(http.apply(member)), "GET", "/v3/admin/ns/instance/list?serviceName=orders"));
        floods.put(
                "publications over gRPC",
                member -> Flood.overGrpc(
                        member, token, PUBLISH, Stream.of(1, 2, 3).map(version -> publication("rules", version))));
        floods.put("publications over HTTP", member -> {
            Http publisher = http.apply(member);
            List<Http> forms = Stream.of(1, 2, 3)
                    .map(version -> publisher.form("dataId", "rules", "group", GROUP, "content", text(version)))
                    .toList();
            return Flood.overHttp(forms, "POST", "/v1/cs/configs");
        });
        floods.put(
                "batches",
                member -> Flood.overGrpc(
                        member,
                        token,
                        BATCH,
                        Stream.of("a", "b", "c").map(version -> batch("jobs", 10_000, 200, version.repeat(400)))));
        floods.put(
                "listeners",
                member -> Flood.overGrpc(
                        member,
                        token,
                        "ConfigBatchListenRequest",
                        Stream.of(Map.of("listen", true, "configListenContexts", entries))));
        floods.put(
                "searches",
                member -> Flood.overHttp(
                        List.of(http.apply(member)),
                        "GET",
                        "/v1/cs/configs?search=blur&dataId=&group=&config_detail=*nowhere*&pageNo=1&pageSize=100"));
        return floods;
    }

    private static void workBeside(
            String name, Function<TestServer, Flood> start, Neighbours flooded, List<Neighbours> all) {
        try (Flood flood = start.apply(flooded.member)) {
            Instant end = Instant.now().plus(FLOOD_MIN);
            String what = name + " through " + flooded.member.address();
            System.out.println(Instant.now() + " " + what);
            do {
                all.forEach(neighbours -> neighbours.work(DRAINED));
            } while (Instant.now().isBefore(end));
            // A problem stays for a minute, so it may be that of an earlier flood.
            Await.until(
                    "a problem names the caller of " + what,
                    WAIT_MAX,
                    Duration.ofSeconds(1),
                    () -> flooded.status().contains(flooded.member.address() + " holds back 127.0.0.1"));
            assertThat(flood.served()).as(what).isPositive();
            System.out.println(Instant.now() + " " + flood);
        }
    }

    /** 300 applications with 60,000 instances disconnect at once. */
    private void workBesideAMassDeparture(String token, List<Neighbours> all, List<SdkConnection> providers) {
        int staying = providers.size();
        for (int i = 0; i < 300; i++) {
            SdkConnection application =
                    SdkConnection.register(cluster.node(i % 3).port());
            providers.add(application);
            for (int service = 0; service < 4; service++) {
                send(application, token, BATCH, batch("leaving" + i + "-" + service, 20_000, 50, ""));
            }
        }
        Await.until("all members have them", WAIT_MAX, () -> running().allMatch(member -> instances(member) > 63_000));

        providers.subList(staying, providers.size()).forEach(SdkConnection::abandon);

        Await.until("they are gone", WAIT_MAX, () -> {
            all.forEach(neighbours -> neighbours.work(DRAINED));
            return running().allMatch(member -> instances(member) == 3_000 + 2 * all.size());
        });
    }

    private static double instances(TestServer member) {
        return Metrics.of(member).value("registry_instances");
    }

    private static void send(SdkConnection connection, String token, String type, Map<String, ?> body) {
        Message answer = connection.request(Flood.request(token, type, body));
        assertThat(answer.resultCode()).as("%s", answer).isEqualTo(200);
    }

    private static Map<String, ?> batch(String service, int firstHost, int count, String note) {
        List<Map<String, Object>> instances = IntStream.range(firstHost, firstHost + count)
                .mapToObj(host -> NamingClient.instance(
                        "127.1." + host / 256 + "." + host % 256, 80, "metadata", Map.of("note", note)))
                .toList();
        return Map.of(
                "type", "batchRegisterInstance", "groupName", GROUP, "serviceName", service, "instances", instances);
    }

    private static Map<String, ?> publication(String dataId, int version) {
        return Map.of("dataId", dataId + ".yaml", "group", GROUP, "content", text(version));
    }

    /** Returns 100 KB of YAML. */
    private static String text(int version) {
        return IntStream.range(0, 3_200)
                .mapToObj(line -> "key%08d: value-%012d\n".formatted(line, version * 7_919 + line))
                .collect(Collectors.joining());
    }

    private Framework springFramework() {
        return new SpringFramework(
                SpringFramework.compile().declaring(addressesOfNeighbours::next),
                cluster.addresses(),
                "--spring.cloud.nacos.username=" + SHOP,
                "--spring.cloud.nacos.password=" + SHOP);
    }

    private Framework dubboFramework() {
        // Dubbo takes all addresses but the first as a parameter.
        String registry = cluster.addresses().replaceFirst(",", "?backup=") + "&username=" + SHOP + "&password=" + SHOP;
        return new DubboFramework(
                DubboFramework.compile().declaring(addressesOfNeighbours::next),
                registry,
                cluster.node(0).http(),
                files,
                "dubbo");
    }

    private void assertTheProblemNamesTheLeak() {
        assertThat(operator.run("status").is(1).out().lines())
                .filteredOn(line -> line.contains("gRPC connections of "))
                .isNotEmpty()
                .allSatisfy(problem -> assertThat(problem).contains(LEAKING + " at " + LEAKING_ADDRESS));
    }

    private void stopAndAwaitNeighbours(TestServer member) {
        int connected = connectionsOfNeighbours().size();
        member.stop();
        await(
                "all " + connected + " connections of the neighbours are on the other members",
                () -> connectionsOfNeighbours().size() >= connected);
        await("all providers have registered again", () -> services.stream().allMatch(this::isRegistered));
    }

    /** The operator drains the host that gets the calls, and changes an entry of the Spring providers. */
    private void assertChangesArrive(ServiceInUse spring, String after) {
        services.forEach(ServiceInUse::switchOver);
        String greeting = "change-" + ++changes;
        operator.ok("config put DEFAULT_GROUP/greeter.properties --text greeting=" + greeting);
        for (Framework.Provider provider : List.of(spring.east(), spring.west())) {
            await(
                    provider.host() + " has the greeting " + greeting,
                    () -> provider.process().call("greeting").contains(greeting));
        }
        awaitFullMembers();
        System.out.println(Instant.now() + " after " + after + ": " + services + "; connections of neighbours: "
                + connectionsOfNeighbours().size() + "; failed requests of the leak: " + failedRequestsOfLeak());
    }

    private void awaitFullMembers() {
        await(
                "the limit is full on all members",
                () -> running().allMatch(member -> connections(member).count() >= CONNECTIONS_MAX));
        int failed = failedRequestsOfLeak();
        await("the leak keeps trying", () -> failedRequestsOfLeak() > failed);
        assertThat(running())
                .allSatisfy(member -> assertThat(connections(member)
                                .filter(NeighboursIT::isOfLeak)
                                .count())
                        .as("connections of the leak on %s", member.address())
                        .isLessThanOrEqualTo(CONNECTIONS_MAX));
    }

    private int failedRequestsOfLeak() {
        return Integer.parseInt(leak.call("failed").get(0));
    }

    /** The instances of lost connections stay listed for a while, so only those of open connections count. */
    private boolean isRegistered(ServiceInUse service) {
        Set<String> open = connectionsOfNeighbours();
        String[] name = service.name().split("@@", 2);
        return running()
                .allMatch(member -> member.http()
                        .get("/v3/admin/ns/client/service/publisher/list", "groupName", name[0], "serviceName", name[1])
                        .data()
                        .valueStream()
                        .filter(row -> open.contains(row.required("clientId").asString()))
                        .map(row -> row.required("ip").asString())
                        .toList()
                        .containsAll(
                                List.of(service.east().host(), service.west().host())));
    }

    private Set<String> connectionsOfNeighbours() {
        return running()
                .flatMap(NeighboursIT::connections)
                .filter(connection -> !isOfLeak(connection))
                .map(connection -> connection.required("connectionId").asString())
                .collect(Collectors.toSet());
    }

    private static boolean isOfLeak(JsonNode connection) {
        return connection.required("clientIp").asString().equals(LEAKING_ADDRESS);
    }

    private static Stream<JsonNode> connections(TestServer member) {
        return member.http().get("/v3/admin/core/loader/current").data().findValues("metaInfo").stream();
    }

    private Stream<TestServer> running() {
        return cluster.nodes().stream().filter(TestServer::isRunning);
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, WAIT_MAX, Duration.ofSeconds(1), () -> {
            services.forEach(ServiceInUse::assertNoFailure);
            return condition.getAsBoolean();
        });
    }
}
