package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.fault.WatchedLists;
import io.registry.server.fault.Writers;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.network.LoopbackNetwork;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Three members of the last release are upgraded one after another, downgraded, upgraded again and finalized. Their only
 * setting is that clients must log in. Applications with Spring Cloud Alibaba, Dubbo and our starter call each other without
 * retries, and three generations of nacos-client listen to an entry. All start once, and log in as a user with the least
 * permissions. No call may fail, {@link Writers} may lose no acknowledged write, and {@link WatchedLists} may get no short list.
 *
 * <p>Applications can live on their caches for long, so each stage ends with changes that only the registry can bring them.
 */
@Tag("restarts")
@Tag("long")
@Tag("alone")
class UpgradeInUseIT {

    private static final String USER = "shop";
    private static final String PASSWORD = "the-password-of-shop";
    private static final String GROUP = "DEFAULT_GROUP";
    private static final String ENTRY = "greeter.properties";
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private final List<TestServer> upgraded = new ArrayList<>();
    private final Map<ClientVersion, DrivenProcess> listeners = new EnumMap<>(ClientVersion.class);
    private final List<List<String>> published = new ArrayList<>();
    private final Set<JsonNode> refusals = new HashSet<>();
    private Shell operator;

    @TempDir
    Path files;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private ServiceInUse spring;

    @AutoClose
    private ServiceInUse dubbo;

    @AutoClose
    private ServiceInUse starter;

    @AutoClose
    private WatchedLists lists;

    @AutoClose
    private Writers writers;

    @BeforeEach
    void startTheRelease() throws IOException {
        assumeTrue(Loopback.has("127.0.0.2"), "needs all loopback addresses");
        Path released = ReleasedServer.startScript(ReleasedVersion.latest());
        cluster = TestCluster.forkOn(
                new LoopbackNetwork(Ports::free),
                3,
                node -> {
                    upgraded.add(node);
                    return node.startedBy(released);
                },
                "--registry.access.clients=required");
        operator = new Shell(
                Map.of(ServerOptions.SERVER, cluster.addresses(), ServerOptions.PASSWORD, Administrator.PASSWORD));
        createUser();
        publishGreeting();
        startApplications();
        lists = new WatchedLists(cluster, cluster.node(0).http().login(USER, PASSWORD));
        writers =
                new Writers(1, cluster.nodes().stream().map(TestServer::address).toList());
        writers.start(3, Duration.ofMillis(300));
    }

    /** Gives it what {@code docs/production.md} gives to such applications. */
    private void createUser() throws IOException {
        operator.ok("user create " + USER + " --password-file", Files.writeString(files.resolve("login"), PASSWORD));
        operator.ok("role assign", USER, USER);
        operator.ok(
                "permission grant " + USER + " discover",
                "public:*:naming/*",
                "public:DEFAULT_GROUP:config/greeter.properties",
                "public:DEFAULT_GROUP:config/greeter-default.properties",
                "public:DEFAULT_GROUP:config/asker.properties",
                "public:greeter:config/*",
                "public:asker:config/*",
                "public:dubbo:config/*",
                "public:mapping:config/*",
                "public:Dubbo-Nacos-Test:*",
                "public:DUBBO_SERVICEDISCOVERY_MIGRATION:config/*");
        operator.ok(
                "permission grant " + USER + " register",
                "public:*:naming/greeter",
                "public:DEFAULT_GROUP:naming/" + WatchedLists.SERVICE);
        operator.ok(
                "permission grant " + USER + " operate",
                "public:mapping:config/greeting.Greeting",
                "public:dubbo:config/*:provider:greeter",
                "public:dubbo:config/*:consumer:asker");
    }

    private void startApplications() {
        String addresses = cluster.addresses();
        spring = new ServiceInUse(
                new SpringFramework(
                        addresses,
                        "--spring.cloud.nacos.username=" + USER,
                        "--spring.cloud.nacos.password=" + PASSWORD),
                operator);
        dubbo = new ServiceInUse(
                new DubboFramework(
                        addresses.replaceFirst(",", "?backup=") + "&username=" + USER + "&password=" + PASSWORD,
                        cluster.node(0).http(),
                        files,
                        "dubbo"),
                operator);
        starter = new ServiceInUse(
                new StarterFramework(
                        files.resolve("starter"),
                        "--registry.client.server-addr=" + addresses,
                        "--registry.client.username=" + USER,
                        "--registry.client.password=" + PASSWORD),
                operator);
        for (ClientVersion version : List.of(ClientVersion.V1_4, ClientVersion.V2_2, ClientVersion.V3_2)) {
            DrivenProcess listener =
                    NacosClient.startConfig(version, addresses, "username=" + USER, "password=" + PASSWORD);
            listeners.put(version, listener);
            listener.call("listen", ENTRY, GROUP);
        }
        services().forEach(ServiceInUse::start);
    }

    @AfterEach
    void closeListeners() {
        listeners.values().forEach(DrivenProcess::close);
    }

    @Test
    void noCallFailsAndNoApplicationRestarts() {
        List<TestServer> old = List.copyOf(cluster.nodes());
        stage("the release", () -> {});
        roll("upgrade", upgraded);
        roll("downgrade", old);
        roll("second upgrade", upgraded);
        stage(
                "finalization",
                () -> assertThat(operator.ok("upgrade finalize")).contains("feature level " + FeatureLevel.SUPPORTED));

        writers.readFinalState();
        writers.compareVersions();
        assertThat(writers.violations()).isEmpty();
        lists.assertComplete();
        listeners.forEach((version, listener) -> assertThat(listener.events(ENTRY))
                .as("what %s was told", version)
                .isSubsetOf(published));
        services().forEach(ServiceInUse::assertNoFailure);
        System.out.println("no write is lost; " + counts());
        assertThat(refusals).as("the calls that a member refused").isEmpty();
    }

    private void roll(String name, List<TestServer> successors) {
        for (TestServer successor : successors) {
            TestServer running = cluster.node(successors.indexOf(successor));
            stage(name + " of " + running.address(), () -> {
                running.stop();
                cluster.replace(running, successor);
                successor.restart();
            });
        }
    }

    private void stage(String name, Runnable event) {
        try {
            lists.during(name, event);
            writers.awaitAllKinds();
            awaitProviders();
            services().forEach(ServiceInUse::switchOver);
            assertGreetingArrives();
            collectRefusals();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("in the stage \"" + name + "\" (" + counts() + "): " + e.getMessage(), e);
        }
        System.out.println(Instant.now() + " after " + name + ": " + counts());
    }

    /** The instances of lost connections stay listed for a while, which would hide a provider that fails to return. */
    private void awaitProviders() {
        for (ServiceInUse service : services()) {
            await("all members list both providers of " + service.name() + " on open connections", () -> {
                Set<String> open = new HashSet<>();
                cluster.nodes().forEach(member -> open.addAll(member.connections()));
                return cluster.nodes().stream()
                        .map(member -> service.publishers(member).stream().filter(open::contains))
                        .allMatch(providers -> providers.count() == 2);
            });
        }
    }

    private String publishGreeting() {
        String greeting = "stage-" + published.size();
        published.add(List.of("greeting=" + greeting));
        operator.ok("config put " + GROUP + "/" + ENTRY + " --text greeting=" + greeting);
        return greeting;
    }

    private void assertGreetingArrives() {
        String greeting = publishGreeting();
        for (Framework.Provider provider : List.of(spring.east(), spring.west(), starter.east(), starter.west())) {
            await(
                    provider.host() + " has the greeting " + greeting,
                    () -> provider.process().call("greeting").contains(greeting));
        }
        listeners.forEach((version, listener) -> await(
                version + " is told the greeting " + greeting,
                () -> listener.events(ENTRY).contains(List.of("greeting=" + greeting))));
    }

    /** A client hides most refusals from its application, and a member forgets them when it stops. */
    private void collectRefusals() {
        for (TestServer member : cluster.nodes()) {
            member.http()
                    .get("/v3/admin/core/access/report")
                    .data()
                    .required("refusals")
                    .forEach(refusals::add);
        }
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, WAIT_MAX, Duration.ofMillis(250), () -> {
            services().forEach(ServiceInUse::assertNoFailure);
            return condition.getAsBoolean();
        });
    }

    private List<ServiceInUse> services() {
        return List.of(spring, dubbo, starter);
    }

    private String counts() {
        return services() + "; " + writers.summary();
    }
}
