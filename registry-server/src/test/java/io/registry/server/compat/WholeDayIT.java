package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.unboundid.ldap.sdk.LDAPException;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.fault.Writers;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.ReverseProxy;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.LoopbackNetwork;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The events of a bad day, one after another. Three members require a login, behind the HAProxy of {@code docs/proxies.md}.
 * Spring Cloud Alibaba and Dubbo applications log in with a directory account, and call each other without retries, while
 * {@link Writers} write through the proxy. No call may fail, and no acknowledged write may be lost. A write may
 * fail, or have an unknown outcome, only during a {@link Disruption}.
 *
 * <p>Until the first fault, the console must show nothing but the deployment.
 *
 * <p>Applications can live on their caches for long, so each phase ends with changes that only the registry can bring them.
 */
@Tag("migration")
@Tag("long")
@Tag("alone")
class WholeDayIT {

    private static final String USER = "shop";
    private static final String PASSWORD = TestDirectory.password(USER);
    private static final String ENTRY = "DEFAULT_GROUP/greeter.properties";
    private static final Duration LOGIN_LIFE = Duration.ofSeconds(30);

    /** A token is accepted for 15 s beyond its life, and its connection would be closed 10 s later. */
    private static final Duration DIRECTORY_OUTAGE = LOGIN_LIFE.plusSeconds(40);

    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    /** The time from the kill of a member until writes work again. */
    private record Disruption(long fromMicros, long toMicros) {

        boolean covers(Writers.Failure write) {
            return write.endedMicros() >= fromMicros && write.sentMicros() <= toMicros;
        }
    }

    private final List<Disruption> disruptions = new ArrayList<>();
    private final int proxyPort = Ports.free();
    private final String proxyAddress = "127.0.0.1:" + proxyPort;
    private final Http proxied = Http.at("http://" + proxyAddress + "/nacos").asAdministrator();
    private final List<TestServer> upgraded = new ArrayList<>();
    private final Map<String, Long> phaseStartMicros = new LinkedHashMap<>();
    private String greeting = "";
    private String tokenBeforeOutage = "";
    private Shell operator;

    @TempDir
    Path files;

    @AutoClose
    private TestDirectory directory;

    @AutoClose
    private CutProxy directoryLink;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private ReverseProxy proxy;

    @AutoClose
    private ServiceInUse spring;

    @AutoClose
    private ServiceInUse dubbo;

    @AutoClose
    private Writers writers;

    @BeforeEach
    void startTheRelease() throws IOException, LDAPException {
        Program.assume("haproxy");
        assumeTrue(Loopback.has("127.0.0.2"), "needs all loopback addresses");
        Path released = ReleasedServer.startScript(ReleasedVersion.latest());
        directory = new TestDirectory();
        directory.person(USER, "dev");
        directoryLink = CutProxy.publishing(
                Ports.free(), new InetSocketAddress(InetAddress.getLoopbackAddress(), directory.port()));
        cluster = TestCluster.forkOn(
                new LoopbackNetwork(Ports::free),
                3,
                node -> {
                    upgraded.add(node);
                    return node.startedBy(released);
                },
                TestDirectory.options(
                        directoryLink.port(),
                        "--registry.access.mode=required",
                        "--registry.access.trusted-proxies=127.0.0.1",
                        "--registry.access.group-roles=dev=apps",
                        "--registry.access.external-session-life=" + LOGIN_LIFE.toSeconds() + "s"));
        proxy = startProxy();
        proxied.post("/v3/auth/permission", "role", "apps", "resource", "public:*:*", "action", "rw")
                .ok();
        operator = new Shell(
                Map.of(ServerOptions.SERVER, cluster.addresses(), ServerOptions.PASSWORD, Administrator.PASSWORD));
        spring = new ServiceInUse(
                new SpringFramework(
                        proxyAddress,
                        "--spring.cloud.nacos.username=" + USER,
                        "--spring.cloud.nacos.password=" + PASSWORD),
                operator);
        dubbo = new ServiceInUse(
                new DubboFramework(
                        proxyAddress + "?username=" + USER + "&password=" + PASSWORD, proxied, files, "dubbo"),
                operator);
        writers = new Writers(1, List.of(proxyAddress));
    }

    @Test
    void noCallFailsAndNoWriteIsLost() {
        phase("the applications start", this::startApplications);
        phase("one member is upgraded", () -> upgrade(0));
        phase("the upgrade is completed", this::completeUpgrade);
        Instant quietFrom = Instant.now();
        phase("the members are restarted", this::restartMembers);
        phase("the providers are redeployed", this::redeploy);
        phase("a gray release is promoted", this::promoteGrayRelease);
        assertQuietSince(quietFrom);
        phase("the proxy restarts", this::restartProxy);
        phase("the leader is killed", this::killLeader);
        phase("the killed member is back", cluster::heal);
        phase("the directory is down", this::cutDirectory);
        phase("the directory is back", this::restoreDirectory);

        writers.use(cluster.nodes().stream().map(TestServer::address).toList());
        writers.readFinalState();
        writers.compareVersions();
        assertThat(writers.violations())
                .as("lost or rejected writes; the phases began at these microseconds: %s", phaseStartMicros)
                .isEmpty();
        assertNoFailedCall();
        assertNoUnexpectedFailedWrite();
        System.out.println("no write is lost; " + counts());
        for (Disruption disruption : disruptions) {
            List<Writers.Failure> writes =
                    writers.failures().stream().filter(disruption::covers).toList();
            long failed = writes.stream().filter(Writers.Failure::definite).count();
            System.out.println("a kill: " + failed + " failed, " + (writes.size() - failed) + " unknown");
        }
    }

    private void phase(String name, Executable events) {
        phaseStartMicros.put(name, writers.micros());
        System.out.println(Instant.now() + " " + name + "; so far " + counts());
        try {
            events.execute();
            assertChangesArrive();
            assertNoFailedCall();
            assertNoUnexpectedFailedWrite();
        } catch (Throwable e) {
            throw new AssertionError("in the phase \"" + name + "\" (" + counts() + "): " + e.getMessage(), e);
        }
    }

    private void disrupt(Executable event) {
        long fromMicros = writers.micros();
        assertDoesNotThrow(event);
        writers.awaitAllKinds();
        disruptions.add(new Disruption(fromMicros, writers.micros()));
    }

    private void assertNoUnexpectedFailedWrite() {
        assertThat(writers.failures())
                .filteredOn(write -> disruptions.stream().noneMatch(disruption -> disruption.covers(write)))
                .as("failed writes and unknown outcomes outside of %s", disruptions)
                .isEmpty();
    }

    /** After planned work, every member shows the providers that were replaced, and nothing else. */
    private void assertQuietSince(Instant start) {
        for (TestServer member : cluster.nodes()) {
            Http http = member.http();
            List<JsonNode> removals = shownSince(http, "gone", start);
            assertThat(hostsOfConnections(removals))
                    .as("the removals that %s shows: %s", member.address(), removals)
                    .containsExactlyInAnyOrderElementsOf(hosts(ServiceInUse::stopped));
            assertThat(removals)
                    .extracting(event -> event.required("cause").asString())
                    .isSubsetOf("withdrawn", "disconnected", "deregistered");
            assertThat(hostsOfConnections(shownSince(http, "came", start)))
                    .containsExactlyInAnyOrderElementsOf(hosts(service -> List.of(service.east(), service.west())));
            assertThat(shownSince(http, "refused", start)).isEmpty();
            // The writers register and deregister, so the two calls may see different moments.
            await(
                    "the first screen counts the listed instances",
                    () -> listedInstances(http)
                            == http.get("/v3/admin/core/state/summary")
                                    .data()
                                    .required("instances")
                                    .asInt());
        }
        await(
                "no problem is left",
                () -> proxied.get("/v3/admin/core/state/problems").data().isEmpty());
    }

    private List<String> hosts(Function<ServiceInUse, List<Framework.Provider>> which) {
        return services().stream()
                .flatMap(service -> which.apply(service).stream())
                .map(Framework.Provider::host)
                .toList();
    }

    /** Leaves out the writers' persistent instances. */
    private static List<String> hostsOfConnections(List<JsonNode> events) {
        return events.stream()
                .filter(event -> !event.required("clientId").asString().endsWith("#false"))
                .map(event -> event.required("ip").asString())
                .toList();
    }

    private static List<JsonNode> shownSince(Http http, String kind, Instant start) {
        List<JsonNode> events = new ArrayList<>();
        String before = "";
        do {
            JsonNode page = http.get(
                            "/v3/admin/ns/history",
                            "kind",
                            kind,
                            "audit",
                            true,
                            "fromMillis",
                            start.toEpochMilli(),
                            "limit",
                            500,
                            "before",
                            before)
                    .data();
            events.addAll(page.findValues("event"));
            before = page.path("next").asString("");
        } while (!before.isEmpty());
        return events;
    }

    private static int listedInstances(Http http) {
        return http.get("/v3/admin/ns/catalog", "pageSize", "500").data().findValues("instances").stream()
                .mapToInt(JsonNode::asInt)
                .sum();
    }

    private void assertChangesArrive() {
        writers.awaitAllKinds();
        services().forEach(ServiceInUse::switchOver);
        greeting = "phase-" + phaseStartMicros.size();
        operator.ok("config put " + ENTRY + " --text greeting=" + greeting);
        awaitGreeting(spring.east(), greeting);
        awaitGreeting(spring.west(), greeting);
    }

    private void startApplications() {
        services().forEach(ServiceInUse::start);
        writers.start(2, Duration.ofMillis(1500));
    }

    private void upgrade(int number) {
        TestServer old = cluster.node(number);
        old.stop();
        cluster.replace(old, upgraded.get(number));
        cluster.node(number).restart();
    }

    private void completeUpgrade() {
        upgrade(1);
        Set<String> lost = cluster.node(2).connections();
        upgrade(2);
        assertThat(operator.ok("upgrade finalize")).contains("feature level " + FeatureLevel.SUPPORTED);
        awaitExpiry(lost);
    }

    private void restartMembers() {
        Set<String> lost = publishers();
        for (TestServer member : cluster.nodes()) {
            member.stop();
            member.restart();
        }
        awaitExpiry(lost);
    }

    private void redeploy() {
        proxied.newUser("deployer", "*:*:*", "operate,discover");
        DeployGuide guide = new DeployGuide(
                proxyAddress, operator.ok("token create drain --owner deployer").strip());
        services().forEach(service -> service.redeploy(guide));
    }

    private void promoteGrayRelease() {
        operator.ok("config gray start " + ENTRY + " canary --labels zone=east --text greeting=gray");
        awaitGreeting(spring.east(), "gray");
        assertThat(spring.west().process().call("greeting")).containsExactly(greeting);

        operator.ok("config gray promote " + ENTRY + " canary");
        awaitGreeting(spring.west(), "gray");
        assertThat(spring.east().process().call("greeting")).containsExactly("gray");
    }

    private void restartProxy() throws IOException {
        Set<String> lost = publishers();
        disrupt(() -> {
            proxy.close();
            proxy = startProxy();
        });
        awaitExpiry(lost);
    }

    private void cutDirectory() {
        tokenBeforeOutage = proxied.login(USER, PASSWORD);
        directoryLink.cut();
        Instant end = Instant.now().plus(DIRECTORY_OUTAGE);
        await("the outage has outlasted every login", () -> Instant.now().isAfter(end));
        proxied.anonymous()
                .form("username", USER, "password", PASSWORD)
                .post("/v3/auth/user/login")
                .expect(503);
        cluster.nodes().forEach(member -> queryWithOldToken(member).ok());
    }

    private void restoreDirectory() {
        directoryLink.restore();
        for (TestServer member : cluster.nodes()) {
            await(
                    member.address() + " demands a new login",
                    () -> queryWithOldToken(member).statusCode() == 403);
        }
    }

    private Http.Response queryWithOldToken(TestServer member) {
        return member.http().bearer(tokenBeforeOutage).get("/v1/ns/instance/list", "serviceName", spring.name());
    }

    private void killLeader() {
        TestServer leader = cluster.leader();
        Set<String> lost = leader.connections();
        disrupt(leader::kill);
        awaitExpiry(lost);
    }

    /** The instances of lost connections stay listed for a while, which would hide a provider that fails to return. */
    private void awaitExpiry(Set<String> lost) {
        assertThat(lost).as("the connections that were lost").isNotEmpty();
        await("the instances of " + lost + " expire", () -> Collections.disjoint(publishers(), lost));
    }

    /** Returns the ids of the connections that any running member lists a provider for. */
    private Set<String> publishers() {
        Set<String> ids = new HashSet<>();
        for (TestServer member :
                cluster.nodes().stream().filter(TestServer::isRunning).toList()) {
            services().forEach(service -> ids.addAll(service.publishers(member)));
        }
        return ids;
    }

    private void awaitGreeting(Framework.Provider provider, String text) {
        await(
                provider.host() + " has the greeting " + text,
                () -> provider.process().call("greeting").contains(text));
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, WAIT_MAX, Duration.ofSeconds(1), () -> {
            assertNoFailedCall();
            return condition.getAsBoolean();
        });
    }

    private void assertNoFailedCall() {
        services().forEach(ServiceInUse::assertNoFailure);
    }

    private ReverseProxy startProxy() throws IOException {
        return ReverseProxy.haproxy(files, proxyPort, ReverseProxy.recipe("haproxy", proxyPort, cluster.nodes()));
    }

    private List<ServiceInUse> services() {
        return List.of(spring, dubbo);
    }

    private String counts() {
        return spring + "; " + dubbo + "; " + writers.summary();
    }
}
