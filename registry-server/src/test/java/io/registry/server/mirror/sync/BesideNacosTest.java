package io.registry.server.mirror.sync;

import static io.registry.server.testkit.nacos.Application.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.console.AdminApi;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.nacos.Application;
import io.registry.server.testkit.nacos.Nacos;
import io.registry.server.testkit.nacos.StandIn;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/**
 * The mirror beside {@link Nacos}. It talks to the first node; Nacos's own applications use the second. That something
 * does not happen is shown by a later change, which arrives without it.
 */
@SuppressWarnings("NullAway.Init")
@Tag("migration")
@Tag("slow")
class BesideNacosTest {

    private static final Duration SOON = Duration.ofMinutes(1);

    private static Nacos nacos;
    private static TestServer server;

    /** A real Nacos remembers the services of earlier runs. */
    private final String service = "orders-" + UUID.randomUUID();

    private Application here;
    private Application there;

    @BeforeAll
    static void start() {
        // A fifth of Nacos's delay; MirrorFaultIT has all of it.
        nacos = Nacos.open(StandIn.Version.V2, 2, StandIn.GATHER.dividedBy(5));
        String login = nacos.isReal() ? "" : " --registry.mirror.username=any --registry.mirror.password=secret";
        server = TestServer.start(nacos.mirrorOptions(1, ("--registry.mirror.settle=2m" + login).split(" ")));
    }

    @AfterAll
    static void stop() {
        server.close();
        nacos.close();
    }

    @BeforeEach
    void connect() {
        here = Application.at(server.port());
        there = Application.at(nacos);
        here.subscribe(service);
        there.subscribe(service);
    }

    @AfterEach
    void disconnect() {
        here.close();
        there.close();
    }

    @Test
    void changesAreCopiedBothWaysWithoutALoop() {
        registerOnBothSides();

        here.register(service, List.of(instance("127.0.4.1").put("weight", 2.0)));
        there.register(service, List.of(instance("127.0.5.1").put("healthy", false)));
        here.await(service, "127.0.4.1, weight 2.0", "copy of 127.0.5.1, unhealthy");
        there.await(service, "copy of 127.0.4.1, weight 2.0", "127.0.5.1, unhealthy");

        here.deregister(service, "127.0.4.1");
        there.deregister(service, "127.0.5.1");
        here.await(service);
        there.await(service);
        assertThat(here.lists(service).toString()).doesNotContain("copy of 127.0.4.1");
        assertThat(there.lists(service).toString()).doesNotContain("copy of 127.0.5.1");
    }

    @Test
    void disconnectedApplicationsLeaveNoCopies() {
        try (Application ours = Application.at(server.port());
                Application theirs = Application.at(nacos)) {
            ours.register(service, "127.0.4.1");
            theirs.register(service, "127.0.5.1");
            awaitUnion();
        }
        here.await(service);
        there.await(service);
    }

    @Test
    void nodeRestartKeepsImportsAndStaleCopiesAreNotImported() {
        StandIn standIn = nacos.staged();
        there.register(service, "127.0.5.1", "127.0.5.2");
        here.await(service, "copy of 127.0.5.1", "copy of 127.0.5.2");
        here.register(service, "127.0.4.1");
        there.await(service, "copy of 127.0.4.1", "127.0.5.1", "127.0.5.2");
        here.forget();

        standIn.kill(0, Duration.ofMinutes(3));
        here.deregister(service, "127.0.4.1");
        there.register(service, "127.0.5.3", "127.0.5.1", "127.0.5.2");
        standIn.restart(0, 1);
        here.await(service, "copy of 127.0.5.1", "copy of 127.0.5.2", "copy of 127.0.5.3");

        standIn.catchUp(0);
        there.register(service, "127.0.5.1", "127.0.5.2", "127.0.5.4");
        there.await(service, "copy of 127.0.4.1", "127.0.5.1", "127.0.5.2", "127.0.5.4");
        here.await(service, "copy of 127.0.5.1", "copy of 127.0.5.2", "copy of 127.0.5.4");
        assertThat(here.lists(service))
                .allSatisfy(list -> assertThat(list)
                        .contains("copy of 127.0.5.1", "copy of 127.0.5.2")
                        .doesNotContain("copy of 127.0.4.1"));

        standIn.expire();
        there.await(service, "127.0.5.1", "127.0.5.2", "127.0.5.4");
    }

    @Test
    void instanceThatNacosRefusesAffectsOnlyItself() {
        registerOnBothSides();
        there.forget();

        ObjectNode wordy = instance("127.0.4.2");
        wordy.putObject("metadata").put("text", "x".repeat(1024));
        here.register(service, List.of(instance("127.0.4.1"), wordy, instance("127.0.4.3")));
        there.await(service, "copy of 127.0.4.1", "copy of 127.0.4.3", "127.0.5.1");

        here.register(service, "127.0.4.1", "127.0.4.2");
        there.await(service, "copy of 127.0.4.1", "copy of 127.0.4.2", "127.0.5.1");
        assertThat(there.lists(service)).allMatch(list -> list.contains("copy of 127.0.4.1"));
    }

    @Test
    void withdrawalBesideARefusedInstanceKeepsTheConnection() {
        registerOnBothSides();
        AdminApi api = AdminApi.of(server);
        String failures = metric(api, "write_failures_total");
        ObjectNode wordy = instance("127.0.4.0");
        wordy.putObject("metadata").put("text", "x".repeat(1100));
        here.register(service, List.of(wordy, instance("127.0.4.1")));
        Await.until(
                "the refusal", SOON, () -> !metric(api, "write_failures_total").equals(failures));
        String connections = metric(api, "connections_total");

        here.register(service, List.of(wordy));

        there.await(service, "127.0.5.1");
        assertThat(metric(api, "connections_total")).isEqualTo(connections);
    }

    @Test
    void exportOutlastsAnExpiredToken() {
        StandIn standIn = nacos.staged();
        registerOnBothSides();

        standIn.expireTokens();
        here.register(service, "127.0.4.2");

        there.await(service, "127.0.5.1", "copy of 127.0.4.2");
    }

    @Test
    void accessLogGetsNoToken() {
        StandIn standIn = nacos.staged();
        registerOnBothSides();

        assertThat(standIn.accessLog(0))
                .anyMatch(url -> url.contains("/login"))
                .anyMatch(url -> url.contains("/ns/"))
                .noneMatch(url -> url.contains("token-"));
    }

    private static String metric(AdminApi api, String name) {
        return api.exchange("GET", "../actuator/prometheus")
                .body()
                .lines()
                .filter(line -> line.startsWith("registry_mirror_" + name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("long")
    void copiesBeyondOneReplicationMessageReachTheOtherNode() {
        List<ObjectNode> instances = IntStream.rangeClosed(1, 100)
                .mapToObj(host -> instance("127.0.4." + host))
                .toList();
        instances.forEach(each -> each.putObject("metadata").put("text", "订".repeat(1000)));
        List<String> services =
                IntStream.range(0, 28).mapToObj(number -> service + number).toList();

        services.forEach(each -> here.register(each, instances));

        services.forEach(each -> Await.until(each, SOON, () -> there.count(each) == instances.size()));
    }

    @Test
    void startingServerHasTheImportsInItsFirstAnswer() {
        registerOnBothSides();

        try (TestServer started = TestServer.start(nacos.mirrorOptions(1));
                Application consumer = Application.at(started.port())) {
            assertThat(consumer.count(service)).isEqualTo(1);
        }
    }

    @Test
    void instancesThatThisServerRefusesAffectOnlyThemselves() {
        here.register(service, "127.0.4.1");
        there.register(
                service,
                List.of(
                        instance("127.0.5.2").put("weight", 20_000.0),
                        instance("127.0.5.1"),
                        instance("127.0.5.3").put("clusterName", "east_1")));

        here.await(service, "127.0.4.1", "copy of 127.0.5.1");
    }

    @Test
    void protectionThresholdThereMakesNoCopyHealthy() {
        registerOnBothSides();
        nacos.protect(service, 0.9);

        there.register(
                service, List.of(instance("127.0.5.1"), instance("127.0.5.2").put("healthy", false)));
        there.await(service, "copy of 127.0.4.1", "127.0.5.1", "127.0.5.2");
        here.await(service, "127.0.4.1", "copy of 127.0.5.1", "copy of 127.0.5.2, unhealthy");
        assertThat(here.lists(service)).noneMatch(list -> list.contains("copy of 127.0.5.2"));
    }

    @Test
    void cutLinkKeepsTheImportsAndCatchesUpAfterwards() {
        registerOnBothSides();
        here.forget();

        CutProxy link = nacos.link().get(0);
        link.cut();
        try {
            there.await(service, "127.0.5.1");
            here.register(service, "127.0.4.2");
            there.register(service, "127.0.5.1", "127.0.5.2");
        } finally {
            link.restore();
        }

        here.await(service, "127.0.4.2", "copy of 127.0.5.1", "copy of 127.0.5.2");
        there.await(service, "copy of 127.0.4.2", "127.0.5.1", "127.0.5.2");
        assertThat(here.lists(service)).allMatch(list -> list.contains("copy of 127.0.5.1"));
    }

    private void registerOnBothSides() {
        here.register(service, "127.0.4.1");
        there.register(service, "127.0.5.1");
        awaitUnion();
    }

    private void awaitUnion() {
        here.await(service, "127.0.4.1", "copy of 127.0.5.1");
        there.await(service, "copy of 127.0.4.1", "127.0.5.1");
    }
}
