package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.server.compat.driver.Host;
import io.registry.server.console.AdminApi;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.NamespaceNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Two clusters in network namespaces, set up as in {@code docs/two-sites.md}, with nacos-client on both. A call asks for the
 * instances as a load balancer does. It fails if it gets none, one of the other site, or one that has stopped.
 *
 * <p>{@code -Dtests.sites.cut-seconds} sets how long the link is cut.
 */
@Tag("faults")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class TwoSitesIT {

    private static final Duration CUT = Duration.ofSeconds(Integer.getInteger("tests.sites.cut-seconds", 180));
    private static final int MEMBERS = 3;

    /** The cut outlasts it. */
    private static final Duration HOLD = CUT.dividedBy(3);

    /** An outage takes this long to become a problem. */
    private static final Duration PROBLEM_AFTER = Duration.ofSeconds(20);

    /** If the provider is being rebalanced, a replaced instance stays for the 30 s of a migration, and is then pushed. */
    private static final Duration LEAVES_WITHIN = Duration.ofSeconds(30 + 5);

    private static final Duration AGREE_MAX = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final String GROUP = "DEFAULT_GROUP";

    /** These have three instances on each site, which churn replaces. */
    private static final List<String> SERVICES =
            IntStream.range(0, 10).mapToObj(i -> "service-" + i).toList();

    /** This one has a provider of its own on each site, with enough instances for mass-loss protection. */
    private static final String STOCK = "stock";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private NamespaceNetwork network;
    private Site east;
    private Site west;
    private int calls;
    private int replaced;

    @BeforeEach
    void start() {
        try {
            network = open(NamespaceNetwork.open());
        } catch (IllegalStateException e) {
            abort(String.valueOf(e.getMessage()));
        }
        east = new Site(0);
        west = new Site(1);
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        System.out.printf("calls: %d, replaced instances: %d%n", calls, replaced);
    }

    @Test
    void eachSiteServesItsOwnThroughACutAndStandsInForTheOther(@TempDir Path cache) {
        east.api.call("POST", "admin/ns/instance?serviceName=database&ip=127.1.9.1&port=80&ephemeral=false");
        east.api.call("POST", "admin/ns/instance?serviceName=spare&ip=127.1.9.2&port=80&ephemeral=false&weight=0");
        awaitUnion();

        west.stockProvider.kill();
        churnUntil("the west uses the east's stock", () -> west.shown(STOCK).equals(east.stock));
        west.provideStock();
        churnUntil("the west uses its own again", () -> west.shown(STOCK).equals(west.stock));
        awaitUnion();

        callUntil(
                "all are warm", () -> east.warming().isEmpty() && west.warming().isEmpty());
        for (Site site : List.of(east, west)) {
            site.api.call(
                    "PUT",
                    "admin/ns/traffic?serviceName=stock&nearby=true&minInstances=1&minPercent=0&warmUpSeconds=3600");
        }
        restartAMember();

        cut();
        NamingService newcomer = open(RegistryClient.builder()
                .serverAddr(west.cluster.addresses())
                .namespace("new")
                .cacheDirectory(cache)
                .build());
        newcomer.registerInstance("late", "127.2.9.1", 80);
        churnFor(CUT);
        callUntil("the copies have ended", () -> east.listsOnly(east) && west.listsOnly(west));
        assertThat(east.problems()).contains("mirror-link");
        loseStockWhileAlone();

        network.heal();
        churnUntil("the east uses the west's stock", () -> east.shown(STOCK).equals(west.stock));
        assertThat(east.warming()).containsExactlyInAnyOrderElementsOf(west.stock);
        east.provideStock();
        awaitUnion();
        String late = "admin/ns/instance/list?namespaceId=new&serviceName=late";
        callUntil(
                "the new namespace is copied",
                () -> east.api.exchange("GET", late).body().contains("127.2.9.1"));
        assertThat(west.api.get("admin/ns/instance/list?serviceName=stock").findValuesAsString("weight"))
                .as("the east's instances warm up, but their copies have the registered weight")
                .containsOnly("1.0");

        churnFor(PROBLEM_AFTER);
        for (Site site : List.of(east, west)) {
            callUntil("the report has no difference", site::isEqual);
            assertThat(site.problems()).doesNotContain("mirror-link", "mirror-differs", "service-down");
        }
    }

    /** Its copies pass to the other members and to its next run, and the other site's mirror moves. */
    private void restartAMember() {
        TestServer member = east.cluster.node(MEMBERS - 1);
        member.stop();
        member.launch();
        callUntil("the member is back", member::isReady);
        callUntil("all links are current", () -> east.isEqual() && west.isEqual());
        assertThat(east.warming()).isEmpty();
        assertThat(west.warming()).isEmpty();
    }

    private void cut() {
        for (int one = 0; one < MEMBERS; one++) {
            for (int other = MEMBERS; other < 2 * MEMBERS; other++) {
                network.deafen(one, other);
                network.deafen(other, one);
            }
        }
    }

    /** Copies that end start no mass-loss protection, and a site that is alone still has it for its own instances. */
    private void loseStockWhileAlone() {
        assertThat(east.problems()).doesNotContain("loss-held");
        east.stockProvider.kill();
        churnUntil("the loss is held", () -> east.problems().contains("loss-held"));
        assertThat(east.shown(STOCK)).isEqualTo(east.stock);
        assertThat(west.shown(STOCK)).isEqualTo(west.stock);
    }

    private void awaitUnion() {
        callUntil("both list the union", () -> east.listsOnly(east, west) && west.listsOnly(east, west));
    }

    private void churnFor(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Await.until(time + " is over", time.plus(AGREE_MAX), PAUSE, () -> {
            churnAndCall();
            return System.nanoTime() - end >= 0;
        });
    }

    private void churnUntil(String what, BooleanSupplier condition) {
        Await.until(what, AGREE_MAX, PAUSE, () -> {
            churnAndCall();
            return condition.getAsBoolean();
        });
    }

    private void callUntil(String what, BooleanSupplier condition) {
        Await.until(what, AGREE_MAX, PAUSE, () -> {
            east.call();
            west.call();
            return condition.getAsBoolean();
        });
    }

    private void churnAndCall() {
        for (Site site : List.of(east, west)) {
            site.replaceAnInstance();
            site.call();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    private static Set<String> ips(JsonNode instances) {
        return Set.copyOf(instances.findValuesAsString("ip"));
    }

    private static List<Host> hosts(Collection<String> ips) {
        return ips.stream().map(ip -> Host.of(ip, 80)).toList();
    }

    private final class Site {

        final TestCluster cluster;
        final AdminApi api;
        final Set<String> stock;
        NacosClient stockProvider;

        private final int number;
        private final NacosClient provider;
        private final NacosClient consumer;

        /** By service, oldest first. */
        private final Map<String, Deque<String>> registered = new HashMap<>();

        /** Deregistered instances serve until the consumer has dropped them, or until this time. */
        private final Map<String, Map<String, Long>> leaving = new HashMap<>();

        private int addresses;
        private int turn;

        Site(int number) {
            this.number = number;
            cluster = open(TestCluster.forkOn(
                    network,
                    MEMBERS,
                    "--registry.mirror.servers=" + members(1 - number, ":8848"),
                    "--registry.mirror.permanent=true",
                    "--registry.mirror.username=nacos",
                    "--registry.mirror.password=" + Administrator.PASSWORD,
                    "--registry.mirror.hold=" + HOLD.toSeconds() + "s",
                    // One client provides the whole stock.
                    "--registry.loss-guard.addresses=1",
                    "--registry.mirror.settle=10s",
                    "--registry.mirror.compare-interval=2s"));
            api = AdminApi.of(cluster.node(0));
            for (int zone = 0; zone < 2; zone++) {
                // The clients of both sites run on this host, so each site counts it as its own.
                String clients = zone == number ? "," + network.ownHost() + "/32" : "";
                api.call(
                        "PUT",
                        "admin/ns/zone?name=site-" + zone + "&networks=127." + (zone + 1) + ".0.0/16,"
                                + members(zone, "/32") + clients);
            }
            // Churn would keep the other services cold, and so spilling.
            api.call("PUT", "admin/ns/traffic?namespaceId=public&nearby=true&minInstances=1&minPercent=0");
            api.call(
                    "PUT",
                    "admin/ns/traffic?serviceName=stock&nearby=true&minInstances=1&minPercent=0&warmUpSeconds=10");
            provider = connect();
            consumer = connect();
            stock = Stream.generate(this::newIp).limit(12).collect(Collectors.toSet());
            provideStock();
            for (String service : SERVICES) {
                List<String> ips = Stream.generate(this::newIp).limit(3).toList();
                registered(service).addAll(ips);
                provider.registerAll(GROUP, service, hosts(ips));
            }
            Await.until(
                    "the site lists its own",
                    AGREE_MAX,
                    () -> SERVICES.stream()
                            .allMatch(service -> shown(service).equals(Set.copyOf(registered(service)))));
        }

        private String members(int site, String suffix) {
            return IntStream.range(site * MEMBERS, (site + 1) * MEMBERS)
                    .mapToObj(node -> network.host(node) + suffix)
                    .collect(Collectors.joining(","));
        }

        private NacosClient connect() {
            NacosClient client = open(NacosClient.start(ClientVersion.V2_5, cluster.addresses()));
            Await.until("connected", AGREE_MAX, () -> client.status().equals("UP"));
            return client;
        }

        private String newIp() {
            addresses++;
            return "127." + (number + 1) + "." + (10 + addresses / 250) + "." + (1 + addresses % 250);
        }

        private Deque<String> registered(String service) {
            return registered.computeIfAbsent(service, any -> new ArrayDeque<>());
        }

        private Map<String, Long> leaving(String service) {
            return leaving.computeIfAbsent(service, any -> new HashMap<>());
        }

        void provideStock() {
            stockProvider = connect();
            stockProvider.registerAll(GROUP, STOCK, hosts(stock));
        }

        void replaceAnInstance() {
            String service = SERVICES.get(turn++ % SERVICES.size());
            if (leaving(service).isEmpty()) {
                leaving(service).put(registered(service).remove(), System.nanoTime() + LEAVES_WITHIN.toNanos());
                registered(service).add(newIp());
                provider.registerAll(GROUP, service, hosts(registered(service)));
                replaced++;
            }
        }

        void call() {
            for (String service : SERVICES) {
                Set<String> shown = shown(service);
                leaving(service).keySet().retainAll(shown);
                leaving(service).values().removeIf(until -> System.nanoTime() - until > 0);
                List<String> serving = new ArrayList<>(registered(service));
                serving.addAll(leaving(service).keySet());
                assertThat(shown)
                        .as("%s on site %d", service, number)
                        .isNotEmpty()
                        .isSubsetOf(serving);
                calls++;
            }
        }

        Set<String> shown(String service) {
            return consumer.selectAndFollow(GROUP, service, "", true).stream()
                    .map(Host::ip)
                    .collect(Collectors.toSet());
        }

        /** Returns whether every member lists the instances of these sites, and no others. */
        boolean listsOnly(Site... sites) {
            return cluster.nodes().stream()
                    .map(member -> new AdminApi(member, api.authorization()))
                    .allMatch(member -> Stream.concat(Stream.of(STOCK), SERVICES.stream())
                            .allMatch(service -> ips(member.get("admin/ns/instance/list?serviceName=" + service))
                                    .equals(originals(service, sites))));
        }

        private Set<String> originals(String service, Site... sites) {
            return Stream.of(sites)
                    .flatMap(site -> service.equals(STOCK) ? site.stock.stream() : site.registered(service).stream())
                    .collect(Collectors.toSet());
        }

        /** Returns the instances of the stock that warm up on any member. */
        Set<String> warming() {
            return cluster.nodes().stream()
                    .map(member -> new AdminApi(member, api.authorization()))
                    .flatMap(member -> ips(member.get("admin/ns/traffic/status?serviceName=stock")).stream())
                    .collect(Collectors.toSet());
        }

        boolean isEqual() {
            JsonNode report = api.get("admin/core/mirror");
            return report.path("links").findValuesAsString("state").equals(Collections.nCopies(MEMBERS, "current"))
                    && Set.copyOf(report.at("/comparison/services").findValuesAsString("state"))
                            .equals(Set.of("equal"));
        }

        List<String> problems() {
            return api.get("admin/core/state/problems").findValuesAsString("kind");
        }
    }
}
