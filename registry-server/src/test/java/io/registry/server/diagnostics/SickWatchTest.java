package io.registry.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.service.Selection;
import io.registry.server.metrics.Meters;
import io.registry.server.metrics.SickMeters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The problems and metrics of sick instances, on a virtual clock. */
class SickWatchTest {

    private static final ServiceKey ORDERS = CoreFixture.service("orders");
    private static final String NAME = "public@@DEFAULT_GROUP@@orders";

    private final CoreFixture core = new CoreFixture();
    private final SickWatch watch = new SickWatch(core.loop, core.services, core.pushes, core.members, core.time);
    private final HealthWatch unhealthy = new HealthWatch(core.services, core.time);
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @BeforeEach
    void registerFourProviders() {
        core.witness = watch.andThen(unhealthy);
        core.readiness.enter(Readiness.Phase.UP);
        SickMeters.bind(watch, new Meters(meters));
        IntStream.rangeClosed(1, 4).forEach(port -> register(port, null));
    }

    @Test
    void aProviderThatSaysItIsUnhealthyIsANoticeAndAfterAMinuteAWarningWithASeries() {
        register(1, "db");

        assertThat(after(60)).singleElement().satisfies(problem -> {
            assertThat(problem.text())
                    .isEqualTo("1 of 4 instances of " + NAME + " report being unhealthy (db): 127.0.0.8:1.");
            assertThat(problem.severity()).isEqualTo(Severity.NOTICE);
        });
        assertThat(series()).isEmpty();
        assertThat(after(5)).extracting(Problem::severity).containsExactly(Severity.WARNING);
        assertThat(series()).containsExactly("127.0.0.8:1 db");

        register(1, "db, redis");
        assertThat(after(5).get(0).text()).contains("(db, redis)");
        assertThat(series()).as("an alert goes on").containsExactly("127.0.0.8:1 db");

        register(1, null);
        assertThat(after(5)).isEmpty();
        assertThat(series()).isEmpty();
    }

    @Test
    void aRollingDeploymentAtTheSameAddressesGivesNoWarning() {
        for (int port = 1; port <= 4; port++) {
            register(port, "readinessState");
            assertThat(after(40)).extracting(Problem::severity).containsExactly(Severity.NOTICE);
            core.operators.connections().deregister(CoreFixture.CALLER, provider(port), ORDERS);
            register(port, "cache");
            assertThat(after(40)).extracting(Problem::severity).containsExactly(Severity.NOTICE);
            register(port, null);
        }

        assertThat(after(5)).isEmpty();
    }

    @Test
    void aProviderThatReconnectsStaysAWarning() {
        register(1, "db");
        after(70);

        Instance sick = Sickness.Kind.OWN_WORD.mark(CoreFixture.instance("127.0.0.8", 1), "db");
        core.operators.connections().register(CoreFixture.CALLER, core.connect("successor").client, ORDERS, sick);
        core.operators.connections().gone(provider(1), false);

        assertThat(after(5)).extracting(Problem::severity).containsExactly(Severity.WARNING);
    }

    @Test
    void blipsAddUpOnlyIfTheyAreLessThanAMinuteApart() {
        assertThat(blips(70)).containsOnly(Severity.NOTICE);
        assertThat(blips(20)).startsWith(Severity.NOTICE).endsWith(Severity.WARNING);
    }

    private List<Severity> blips(int pauseSeconds) {
        List<Severity> seen = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            register(1, "db");
            seen.add(after(20).get(0).severity());
            register(1, null);
            after(pauseSeconds);
        }
        return seen;
    }

    @Test
    void whenAllAreSickTheProblemSaysThatTheyAreStillListed() {
        IntStream.rangeClosed(1, 4).forEach(port -> register(port, "db"));

        assertThat(after(5)).singleElement().satisfies(problem -> {
            assertThat(problem.text())
                    .startsWith("4 of 4 instances of " + NAME + " report being unhealthy (db): 127.0.0.8:1, ")
                    .endsWith("No other one serves, so consumers still get them.");
            assertThat(problem.severity()).isEqualTo(Severity.NOTICE);
        });
    }

    @Test
    void reportsAreCountedChangeNoListAndEndWithTheirConnections() {
        long revision = core.services.revision(ORDERS);
        long bytes = core.pushes.subscriptionBytes();
        report("a", new Avoided("127.0.0.8:1", "status 500", false));
        report("b", new Avoided("127.0.0.8:1", "status 500", false), new Avoided("127.0.0.8:2", "slow", false));
        report("c", new Avoided("127.0.0.8:1", "slow", false));

        assertThat(after(600))
                .extracting(problem -> problem.severity() + " " + problem.text())
                .containsExactly(
                        "NOTICE Consumers avoid 1 of 4 instances of " + NAME
                                + ", whose calls end with status 500: 127.0.0.8:1. Consumers that avoid each: 3.",
                        "NOTICE Consumers avoid 1 of 4 instances of " + NAME
                                + ", whose calls are slow or hang: 127.0.0.8:2. Consumers that avoid each: 1.");
        report("b", new Avoided("127.0.0.8:1", "status 500", true));
        assertThat(after(5)).extracting(Problem::severity).containsExactly(Severity.WARNING);
        assertThat(core.services.revision(ORDERS)).isEqualTo(revision);

        report("a");
        List.of("b", "c").forEach(client -> core.operators.connections().gone(new ClientId(client), false));
        assertThat(after(5)).isEmpty();
        assertThat(core.pushes.avoidances().counts()).isEmpty();
        assertThat(core.pushes.subscriptionBytes()).isEqualTo(bytes);
    }

    @Test
    void aWarningTakesTwoConsumersOrTheOnlyOne() {
        Avoided lasting = new Avoided("127.0.0.8:1", "status 500", true);
        subscribe("a");
        subscribe("b");
        subscribe("c");

        report("a", lasting);
        assertThat(severities()).containsExactly(Severity.NOTICE);
        assertThat(series()).isEmpty();

        report("b", lasting);
        assertThat(severities()).containsExactly(Severity.WARNING);

        List.of("b", "c").forEach(client -> core.operators.connections().gone(new ClientId(client), false));
        assertThat(severities()).containsExactly(Severity.WARNING);

        report("a");
        report("no subscriber", lasting);
        assertThat(severities()).containsExactly(Severity.NOTICE);
    }

    private void subscribe(String consumer) {
        CoreFixture.Receiver receiver = core.connect(consumer);
        assertThat(core.operators
                        .connections()
                        .subscribe(receiver.client, ORDERS, Selection.ALL)
                        .toCompletableFuture())
                .isCompleted();
    }

    private List<Severity> severities() {
        return after(10).stream().map(Problem::severity).toList();
    }

    @Test
    void aConsumerCanNameNeitherAnotherAddressNorItsOwnWordsNorCountTwice() {
        Avoided worded = new Avoided("127.0.0.8:1", "status 500, call 555-0100", true);
        report("a", new Avoided("call 555-0100", "slow", true), new Avoided("127.0.0.8:5", "slow", true), worded);

        assertThatThrownBy(() -> report("a", worded, new Avoided("127.0.0.8:1", "slow", true)))
                .hasMessageContaining("avoided: 2 entries for 1 addresses");
        assertThat(after(5))
                .extracting(Problem::text)
                .containsExactly("Consumers avoid 1 of 4 instances of " + NAME
                        + ", whose calls fail: 127.0.0.8:1. Consumers that avoid each: 1.");
    }

    @Test
    void aDrainEndsTheProblem() {
        register(1, "db");
        report("a", new Avoided("127.0.0.8:2", "slow", true));
        assertThat(after(5)).hasSize(2);

        for (int port = 1; port <= 2; port++) {
            core.operators.drains().start(new DrainOperator.OfAddress(new Drain.Address("127.0.0.8", port)), 0);
        }

        assertThat(after(5)).isEmpty();
    }

    @Test
    void hundredsOfSickInstancesWithAsManyReasonsGiveFewProblemsAndSeries() {
        IntStream.rangeClosed(2, 900).forEach(port -> register(port, "disk " + port));

        assertThat(after(70))
                .hasSize(3)
                .last()
                .extracting(Problem::text)
                .asString()
                .endsWith("896 more of this kind.");
        assertThat(series()).hasSize(10);
        assertThat(meters.get("registry.instances.sick").gauge().value()).isEqualTo(899);
    }

    private ClientId provider(int port) {
        ClientId client = new ClientId("provider" + port);
        return core.clients.details(client) == null ? core.connect(client.value()).client : client;
    }

    private void register(int port, @Nullable String reason) {
        Instance instance = Sickness.Kind.OWN_WORD.mark(CoreFixture.instance("127.0.0.8", port), reason);
        assertThat(core.operators
                        .connections()
                        .register(CoreFixture.CALLER, provider(port), ORDERS, instance)
                        .toCompletableFuture())
                .isCompleted();
    }

    private void report(String consumer, Avoided... avoided) {
        if (core.clients.details(new ClientId(consumer)) == null) {
            core.connect(consumer);
        }
        core.operators
                .connections()
                .avoids(new ClientId(consumer), ORDERS, List.of(avoided))
                .toCompletableFuture()
                .join();
    }

    /** Polls every 5 s, and returns the problems of the last poll. */
    private List<Problem> after(int seconds) {
        List<Problem> found = new ArrayList<>();
        for (int i = 0; i < seconds; i += 5) {
            core.time.advance(Duration.ofSeconds(5));
            found.clear();
            watch.collect(found::add);
            unhealthy.collect(found::add);
        }
        return found;
    }

    private List<String> series() {
        return meters.find("registry.instance.sick").gauges().stream()
                .map(gauge ->
                        gauge.getId().getTag("address") + " " + gauge.getId().getTag("cause"))
                .toList();
    }
}
