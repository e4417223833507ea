package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.select.Outliers;
import io.registry.client.RegistryClient;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.Unique;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator is told of sick providers, by a member to which none of their consumers is connected. */
@Tag("slow")
@Tag("routing")
class SickProvidersTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String GROUP = "DEFAULT_GROUP";

    @AutoClose
    private static final MockReceiver HOOK = new MockReceiver("hook", "json");

    @AutoClose
    private static final MockReceiver OTHER_TEAM = new MockReceiver("other", "json");

    @AutoClose
    private static final TestCluster CLUSTER = TestCluster.start(
            3,
            Stream.concat(
                            MockReceiver.options(HOOK, OTHER_TEAM).stream(),
                            Stream.of(
                                    OTHER_TEAM.option("include", "other/*/*"),
                                    "--registry.notify.problem-after=1s",
                                    "--registry.access.metrics=required",
                                    "--registry.access.clients=open"))
                    .toArray(String[]::new));

    private final Shell shell = new Shell(
            Map.of(ServerOptions.SERVER, CLUSTER.node(0).address(), ServerOptions.PASSWORD, Administrator.PASSWORD));
    private final String service = Unique.name("stock").replaceAll("\\W", "-");

    @AutoClose
    private final NamingClient providers =
            NamingClient.on(CLUSTER.node(0).port()).group(GROUP);

    /** Registers four instances, of which the first ones say that they are unhealthy. */
    private void register(int sick) {
        List<Map<String, Object>> all = IntStream.rangeClosed(1, 4)
                .mapToObj(port -> NamingClient.instance(
                        "127.0.0.8",
                        port,
                        "metadata",
                        port <= sick ? Map.of(PreservedMetadata.UNHEALTHY, "db") : Map.of()))
                .toList();
        assertThat(providers.batch(service, all).resultCode()).isEqualTo(200);
    }

    private void awaitStatus(String text) {
        Await.until(text, SOON, () -> shell.run("status").out().contains(text));
    }

    @Test
    void theReportsOfAllMembersAddUpAndReachThoseWhoMaySeeTheService(@TempDir Path cache) {
        register(0);
        try (NamingService naming = RegistryClient.builder()
                        .serverAddr(CLUSTER.node(1).address())
                        .cacheDirectory(cache)
                        .build();
                NamingClient other = NamingClient.on(CLUSTER.node(2).port()).group(GROUP)) {
            Await.until(
                    "the list",
                    SOON,
                    () -> naming.selectInstances(service, true).size() == 4);
            IntStream.range(0, 200).forEach(i -> call(naming));
            awaitStatus("whose calls end with status 503: 127.0.0.8:1. Consumers that avoid each: 1.");
            assertThat(shell.run("status").is(0).out()).contains("NOTICE");
            assertThat(HOOK.calls()).noneMatch(call -> call.body().contains(service));

            var lasting = Map.of("address", "127.0.0.8:1", "cause", "status 503", "lasting", true);
            assertThat(other.send("AvoidanceRequest", service, "avoided", List.of(lasting))
                            .resultCode())
                    .isEqualTo(200);
            Await.until(
                    "both reports", SOON, () -> shell.ok("instances", service).contains("2 consumers"));

            assertThat(shell.run("status").is(1).out()).contains("Consumers that avoid each: 2.");
            assertThat(shell.ok("instances", service))
                    .containsPattern("127.0.0.8:1 +DEFAULT +avoided +1.0 +2 consumers avoid it \\(status 503\\)")
                    .containsPattern("127.0.0.8:2 +DEFAULT +serving");
            assertThat(shell.ok("explain", service, "127.0.0.8:1"))
                    .contains("but consumers avoid it", "2 consumers avoid it (status 503)");
            assertThat(shell.ok("explain", service)).contains("127.0.0.8:1 is sick: 2 consumers avoid it");
            assertThat(HOOK.await(service).data("text")).contains("127.0.0.8:1", "status 503");
            assertThat(seenBy(service)).allMatch(answer -> answer.contains("127.0.0.8:1"));
            assertThat(seenBy("another")).noneMatch(answer -> answer.contains(service));
        }

        Await.until("the end", SOON, () -> !shell.run("status").out().contains(service));
        Await.until(
                "its message",
                SOON,
                () -> HOOK.calls().stream()
                        .anyMatch(call ->
                                call.body().contains("problem.ended") && service.equals(call.data("serviceName"))));
        assertThat(OTHER_TEAM.calls()).noneMatch(call -> call.body().contains(service));
    }

    @Test
    @Tag("long")
    void oneConsumerRaisesAWarningOnlyIfNoMemberHasAnother() {
        register(0);
        try (NamingClient lone = NamingClient.on(CLUSTER.node(1).port()).group(GROUP)) {
            try (NamingClient content = NamingClient.on(CLUSTER.node(2).port()).group(GROUP)) {
                content.subscribe(service);
                lone.subscribe(service);
                // Each cause takes a round to arrive, so the members have compared their consumers by the last.
                for (String cause : List.of("status 500", "status 502", "status 503")) {
                    var lasting = Map.of("address", "127.0.0.8:1", "cause", cause, "lasting", true);
                    lone.send("AvoidanceRequest", service, "avoided", List.of(lasting));
                    awaitStatus(service + ", whose calls end with " + cause);
                    assertThat(shell.run("status").is(0).out()).contains("NOTICE");
                }
            }

            Await.until("a warning", SOON, () -> shell.run("status").code() == 1);
        }
        Await.until("the end", SOON, () -> !shell.run("status").out().contains(service));
    }

    private void call(NamingService naming) {
        Instance chosen = naming.selectOneHealthyInstance(service);
        try (Outliers.Call call = naming.outliers(service).begin(chosen.address())) {
            if (chosen.port() == 1) {
                call.failed("status 503");
            } else {
                call.succeeded();
            }
        }
    }

    /** Returns the problems and metrics that a user gets who may read one service. */
    private static List<String> seenBy(String readable) {
        Http user = CLUSTER.node(0).http().newUser("of-" + readable, "public:*:naming/" + readable, "r");
        return List.of(
                user.get("/v3/admin/core/state/problems", "visible", true).ok(),
                user.get("/actuator/prometheus").ok());
    }

    @Test
    void aProvidersOwnReasonIsShownAndSoIsThatAllAreStillListed() {
        register(1);
        assertThat(shell.ok("instances", service))
                .containsPattern("127.0.0.8:1 +DEFAULT +unhealthy +1.0 +it reports being unhealthy \\(db\\) ");
        assertThat(shell.run("explain", service, "127.0.0.8:1").out())
                .contains("is shown as unhealthy", "it reports being unhealthy (db)");

        register(4);
        assertThat(shell.ok("instances", service)).contains("(db); still listed, because no other one serves");
        assertThat(shell.ok("explain", service))
                .contains("4 of 4 instances to call", "is sick but shown as healthy, because no other instance serves");
        awaitStatus("No other one serves, so consumers still get them.");
    }

    @Test
    void aReportOfTooManyAddressesIsRefused() {
        List<Map<String, String>> many = IntStream.rangeClosed(1, 101)
                .mapToObj(port -> Map.of("address", "127.0.0.8:" + port))
                .toList();

        assertThat(providers.send("AvoidanceRequest", service, "avoided", many).text("message"))
                .contains("avoided: more than 100 addresses");
    }
}
