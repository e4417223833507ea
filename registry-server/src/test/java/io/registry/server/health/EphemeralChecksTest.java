package io.registry.server.health;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.diagnostics.CheckResults.Reason;
import io.registry.server.health.HealthProbe.Outcome;
import io.registry.server.health.HealthProbe.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks of ephemeral instances, with virtual time and a fake probe. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class EphemeralChecksTest {

    private static final CheckRule READY = CheckRule.http("/ready", CheckRule.REGISTERED_PORT);
    private static final String A = "127.0.0.2";
    private static final String B = "127.0.0.3";

    private final CoreFixture core = new CoreFixture();
    private final ServiceKey orders = service("orders");
    private final List<Target> asked = new ArrayList<>();

    /** By host: an HTTP status, or the name of a {@link Reason}. The others answer 200. */
    private final Map<String, String> answers = new HashMap<>();

    private final EphemeralChecks checks = new EphemeralChecks(
            timer(), core.time, new Random(1), this::answer, core.core.local(), core.operators.marks());

    EphemeralChecksTest() {
        core.operators.marks().listen(checks);
        core.start(List.of());
    }

    private DistroTimer timer() {
        return (delay, task) -> {
            ScheduledFuture<?> future = core.time.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
            return () -> future.cancel(false);
        };
    }

    private void answer(Target target, Consumer<Outcome> told) {
        asked.add(target);
        String answer = answers.getOrDefault(target.host(), "200");
        // The verdict reads only the reason and the status.
        told.accept(
                Character.isDigit(answer.charAt(0))
                        ? new Outcome(HealthProbe.Result.FAILURE, Reason.STATUS, Integer.valueOf(answer))
                        : new Outcome(HealthProbe.Result.FAILURE, Reason.valueOf(answer)));
    }

    private ClientId register(String connection, ServiceKey service, Instance instance) {
        ClientId client = core.connect(connection).client;
        core.operators.connections().register(CALLER, client, service, instance);
        return client;
    }

    /** Registers two providers, sets a check, and returns the client of the first. */
    private ClientId twoChecked() {
        register("b", orders, instance(B, 80));
        ClientId client = register("a", orders, instance(A, 80));
        core.operators.checks().put(orders, READY);
        pass(5);
        return client;
    }

    private ClientId firstIsSick() {
        ClientId client = twoChecked();
        answers.put(A, "503");
        pass(5);
        assertThat(sick()).containsExactly(A + " HTTP 503");
        return client;
    }

    private List<String> sick() {
        return core.services.viewOrAbsent(orders).instances().stream()
                .filter(each -> !each.healthy())
                .map(each -> each.ip() + " "
                        + Objects.requireNonNull(Sickness.of(each)).reason())
                .toList();
    }

    private List<String> problems() {
        List<Problem> found = new ArrayList<>();
        checks.problems(found::add);
        return found.stream().map(Problem::text).toList();
    }

    private void pass(int seconds) {
        core.time.advance(Duration.ofSeconds(seconds));
    }

    @Test
    void nothingIsProbedWithoutACheckNotEvenWithThatOfACluster() {
        register("a", orders, instance(A, 80));
        core.operators.services().updateCluster(orders, "DEFAULT", ClusterConfig.DEFAULT);
        core.operators.checks().put(service("other"), READY);

        pass(60);

        assertThat(core.store.state().service(orders).clusters()).hasSize(1);
        assertThat(asked).isEmpty();
    }

    @Test
    void healthyInstancesAndTwoFailuresCauseNoRevision() {
        twoChecked();
        long revision = core.services.revision(orders);

        answers.put(A, "503");
        asked.clear();
        while (asked.stream().filter(each -> each.host().equals(A)).count() < 2) {
            core.time.advance(Duration.ofMillis(100));
        }
        answers.clear();
        pass(600);

        assertThat(core.services.revision(orders)).isEqualTo(revision);
    }

    @ParameterizedTest
    @CsvSource({
        "503, HTTP 503",
        "500, HTTP 500",
        "REFUSED, connection refused",
        "RESPONSE_TIMEOUT, response timed out",
        "BAD_RESPONSE, no valid HTTP response"
    })
    void anInstanceThatHasPassedLosesItsCallsWithinSecondsAndGetsThemBack(String answer, String cause) {
        twoChecked();

        answers.put(A, answer);
        pass(5);
        assertThat(sick()).containsExactly(A + " " + cause);
        pass(120);
        assertThat(sick()).containsExactly(A + " " + cause);

        answers.clear();
        pass(8);
        assertThat(sick()).isEmpty();
    }

    @Test
    void aStatus503CountsFromTheStart() {
        answers.put(A, "503");

        twoChecked();

        assertThat(sick()).containsExactly(A + " HTTP 503");
    }

    @ParameterizedTest
    @ValueSource(strings = {"302", "401", "404", "500", "REFUSED", "RESPONSE_TIMEOUT", "BAD_RESPONSE", "NOT_ALLOWED"})
    void anInstanceThatLacksThePathOrThePortKeepsItsCallsAndIsReported(String answer) {
        answers.put(A, answer);

        twoChecked();
        pass(60);

        assertThat(sick()).isEmpty();
        assertThat(problems()).singleElement().asString().contains(A + ":80", "orders");
        core.operators.checks().remove(orders);
        pass(1);
        assertThat(problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONNECT_TIMEOUT", "UNREACHABLE", "UNKNOWN_HOST", "404"})
    void aMemberThatNoLongerGetsThroughTakesNothingOutAndEndsItsVerdict(String answer) {
        firstIsSick();

        answers.putAll(Map.of(A, answer, B, answer));
        pass(20);
        assertThat(sick()).containsExactly(A + " HTTP 503");
        pass(25);

        assertThat(sick()).isEmpty();
        assertThat(problems()).singleElement().asString().endsWith("one member has 2.");
    }

    @Test
    void anotherProgramAtTheAddressMustPassBeforeItCanFail() {
        core.operators.connections().gone(twoChecked(), false);

        answers.put(A, "500");
        register("next", orders, instance(A, 80));
        pass(60);

        assertThat(sick()).isEmpty();
    }

    @Test
    void aRedoOrNewMetadataCureNothing() {
        ClientId client = firstIsSick();
        long revision = core.services.revision(orders);

        core.operators.connections().register(CALLER, client, orders, instance(A, 80));
        assertThat(core.services.revision(orders)).isEqualTo(revision);
        core.operators
                .connections()
                .register(
                        CALLER,
                        client,
                        orders,
                        Instance.builder(A, 80).metadata("a", "b").build());

        assertThat(sick()).containsExactly(A + " HTTP 503");
    }

    @ParameterizedTest
    @CsvSource({"true, 503", "false, 503", "true, RESPONSE_TIMEOUT", "false, REFUSED"})
    void aNewConnectionIsSickUntilItPasses(boolean migrated, String answer) {
        ClientId client = twoChecked();
        answers.put(A, answer);
        pass(5);
        List<String> before = sick();
        core.operators.connections().gone(client, migrated);
        pass(3);

        register("next", orders, instance(A, 80));

        for (int second = 0; second < 120; second++) {
            assertThat(sick()).hasSize(1).isEqualTo(before);
            pass(1);
        }
        answers.clear();
        pass(8);
        assertThat(sick()).isEmpty();
    }

    @Test
    void aDeregistrationOrAMinuteEndsTheMemoryOfAnAddress() {
        ClientId client = firstIsSick();
        core.operators.connections().deregister(CALLER, client, orders);
        ClientId second = register("second", orders, instance(A, 80));
        assertThat(sick()).isEmpty();
        pass(5);
        assertThat(sick()).hasSize(1);

        core.operators.connections().gone(second, false);
        pass(61);
        register("third", orders, instance(A, 80));

        assertThat(sick()).isEmpty();
    }

    @Test
    void heartbeatsAndRegistrationsOverHttpCureNothing() {
        register("b", orders, instance(B, 80));
        core.operators.checks().put(orders, READY);
        core.operators.instances().register(CALLER, orders, instance(A, 80));
        answers.put(A, "503");
        pass(5);

        core.operators.instances().register(CALLER, orders, instance(A, 80));
        assertThat(sick()).hasSize(1);
        // Long enough to miss its heartbeats.
        pass(20);
        core.operators.instances().beat(CALLER, orders, A, 80, instance(A, 80));

        assertThat(sick()).containsExactly(A + " HTTP 503");
    }

    @Test
    void aCheckIsNoSignOfLife() {
        core.operators.checks().put(orders, READY);
        core.operators.instances().register(CALLER, orders, instance(A, 80));
        answers.put(A, "503");
        pass(10);
        answers.clear();

        pass(22);

        assertThat(core.shown(orders)).isEmpty();
        assertThat(checks.checks()).isZero();
    }

    @Test
    void aMarkThatCouldNotBeLiftedGoesWithTheNextHeartbeat() {
        core.operators.checks().put(orders, READY);
        core.operators.instances().register(CALLER, orders, instance(A, 80));
        answers.put(A, "503");
        pass(20);
        core.operators.checks().remove(orders);
        pass(1);

        core.operators.instances().beat(CALLER, orders, A, 80, null);
        pass(1);

        assertThat(core.services.viewOrAbsent(orders).instances()).containsExactly(instance(A, 80));
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove", "exempt", "switch"})
    void withoutTheCheckAllAreHealthyAndNoneIsProbed(String how) {
        firstIsSick();

        switch (how) {
            case "remove" -> core.operators.checks().remove(orders);
            case "exempt" -> core.operators.checks().put(orders, CheckRule.NONE);
            default -> core.operators.switches().set("check", "false", false);
        }
        pass(6);
        asked.clear();
        pass(60);

        assertThat(sick()).isEmpty();
        assertThat(asked).isEmpty();
    }

    @Test
    void aDefaultCoversTheServicesOfItsNamespaceThatHaveNoCheck() {
        core.operators.checks().put(Traffic.defaultOf("public"), READY);
        core.operators.checks().put(service("exempt"), CheckRule.NONE);
        core.operators.checks().put(service("own"), new CheckRule(HealthCheck.TCP, 22222));
        register("a", orders, instance(A, 1));
        register("b", service("exempt"), instance(A, 2));
        register("c", service("own"), instance(A, 3));
        register("d", new ServiceKey("dev", "DEFAULT_GROUP", "orders"), instance(A, 4));
        register("e", service("consumers:org.shop.Orders::"), instance(A, 0));
        register("f", orders, instance(A, 5).withId(MirrorIds.ofCopy(instance(A, 5), orders)));

        pass(10);

        assertThat(asked.stream().map(each -> each.check().type() + " " + each.port()))
                .containsOnly("HTTP 1", "TCP 22222");
    }

    @Test
    void aPortThatServesOnlyGrpcIsOnlyConnectedTo() {
        core.operators.checks().put(orders, READY);
        Instance.Builder grpc = Instance.builder(A, 9090).metadata("grpc.only", "true");
        Instance.Builder managed = Instance.builder(A, 9091).metadata("grpc.only", "true");

        register("a", orders, grpc.build());
        register("b", orders, managed.metadata("management.port", "8081").build());
        pass(3);

        assertThat(asked.stream().map(each -> each.check().type() + " " + each.port()))
                .containsOnly("TCP 9090", "HTTP 8081");
    }

    @ParameterizedTest
    @CsvSource({"8081, 8081", "127.0.0.9:81, -1", "81/admin, -1", "99999999999, -1", "'', -1"})
    void theManagementPortChoosesOnlyAPort(String metadata, int port) {
        core.operators.checks().put(orders, READY);

        register(
                "a",
                orders,
                Instance.builder(A, 80).metadata("management.port", metadata).build());
        pass(3);

        assertThat(asked).containsOnly(new Target(A, port, READY.check(), EphemeralTargets.TIMEOUT));
    }

    @Test
    void aClientCannotBringAMark() {
        twoChecked();

        register(
                "c",
                orders,
                Instance.builder("127.0.0.4", 80)
                        .metadata(PreservedMetadata.CHECK_FAILED, "x")
                        .build());

        assertThat(sick()).isEmpty();
    }

    @Test
    void theServicesOfOneClientShareAProbeAndABatchIsMarkedInOneWrite() {
        core.operators.checks().put(Traffic.defaultOf("public"), CheckRule.http("/ready", 8081));
        ClientId client = register("a", service("other"), instance(A, 80));
        core.operators
                .connections()
                .registerBatch(
                        CALLER,
                        client,
                        orders,
                        IntStream.range(1, 51)
                                .mapToObj(port -> instance(A, port))
                                .toList());
        pass(5);
        List<RegistryEvent> events = new ArrayList<>();
        core.witness = events::add;

        answers.put(A, "503");
        pass(5);

        assertThat(checks.checks()).isOne();
        assertThat(sick()).hasSize(50);
        assertThat(events)
                .filteredOn(RegistryEvent.ServiceChanged.class::isInstance)
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 10, 30, 70, 130})
    void aFlappingProviderChangesTheListAtMostTwiceInTwoMinutes(int seconds) {
        twoChecked();
        long revision = core.services.revision(orders);

        for (int passed = 0; passed < 3_600; passed += 2 * seconds) {
            answers.put(A, passed % 3 == 0 ? "503" : "500");
            pass(seconds);
            answers.clear();
            pass(seconds);
        }

        // The first relapses have shorter probations.
        assertThat(core.services.revision(orders) - revision).isLessThanOrEqualTo(60 + 8);
        pass(130);
        assertThat(sick()).isEmpty();
    }
}
