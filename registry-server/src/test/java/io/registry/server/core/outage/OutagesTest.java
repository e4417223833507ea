package io.registry.server.core.outage;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.Core;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.LocalState;
import io.registry.server.core.Trio;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.service.EmptyServiceSweep;
import io.registry.server.core.service.Selection;
import io.registry.server.diagnostics.OutageProblems;
import io.registry.server.metrics.Meters;
import io.registry.server.metrics.OutageMeters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The provider is on member 1 and the subscriber on member 2. Each member of a {@link Trio} has a log of its own. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
@Tag("restarts")
class OutagesTest {

    private static final ServiceKey ORDERS = service("orders");
    private static final Instance INSTANCE = instance("127.0.0.7", 80);
    private static final Duration NOTICED = Duration.ofSeconds(20);

    private final Trio trio = new Trio();
    private final ClientId provider = CoreFixture.connect(core(1).operators(), "provider").client;
    private final ClientId consumer = CoreFixture.connect(core(2).operators(), "consumer").client;

    @BeforeEach
    void serve() {
        List.of(1, 2, 3).forEach(this::start);
        register(INSTANCE);
        connections(2).subscribe(consumer, ORDERS, Selection.ALL);
        assertReasons();
    }

    @Test
    @Tag("slow")
    void everyMemberReportsALostServiceBeyondItsExpiryUntilAnInstanceServes() {
        subscribe(3, ORDERS);
        long lostAt = trio.time.wallMillis();
        connections(1).gone(provider, false);
        trio.time.advance(Duration.ofMinutes(70));

        assertReasons("no-instances");
        assertThat(core(1).discovery().exists(ORDERS)).isFalse();
        Problem problem = problems(1).get(0);
        assertThat(problem.severity()).isEqualTo(Problem.Severity.CRITICAL);
        assertThat(problem.text()).isEqualTo(ORDERS + " has lost all its instances. Subscriptions: 2.");
        assertThat(problem.sinceMillis()).isBetween(lostAt, lostAt + 1_000);

        CoreFixture.connect(core(1).operators(), provider.value());
        register(INSTANCE.withHealthy(false));
        assertReasons("none-healthy");
        assertThat(problems(1).get(0).sinceMillis()).isEqualTo(problem.sinceMillis());
        register(INSTANCE);
        assertReasons();
    }

    @Test
    void theLastConsumerOfADubboInterfaceLeavesNoOutage() {
        ServiceKey records = service("consumers:com.example.Stock::");
        assertThat(connections(1).register(CoreFixture.CALLER, provider, records, INSTANCE))
                .isCompleted();
        subscribe(3, records);
        assertReasons();

        assertThat(connections(1).deregister(CoreFixture.CALLER, provider, records))
                .isCompleted();

        assertReasons();
    }

    @Test
    void aDrainAnOverrideAndWeightZeroAreOutages() {
        var host = new DrainOperator.OfAddress(new Drain.Address(INSTANCE.ip(), Drain.Address.ALL_PORTS));
        core(2).operators().drains().start(host, InstanceOverride.NEVER);
        assertReasons("out-of-traffic");
        core(2).operators().drains().remove(host.id());
        assertReasons();

        OverrideTarget target = OverrideTarget.address(INSTANCE.ip(), 80);
        core(2).operators().overrides().set(ORDERS, target, new InstancePatch(null, false, null), 0);
        assertReasons("out-of-traffic");
        core(2).operators().overrides().remove(ORDERS, target);
        assertReasons();

        register(INSTANCE.with(0, true, Map.of()));
        assertReasons("out-of-traffic");
    }

    @Test
    void mirroredInstancesCount() {
        Instance copy = new Instance("mirror:a", "127.0.0.8", 80, 1, true, true, true, "DEFAULT", Map.of());
        core(3).operators().imports().publish("old", ORDERS, List.of(copy));
        deregister();
        assertReasons();

        core(3).operators().imports().publish("old", ORDERS, List.of());
        assertReasons("no-instances");
    }

    @Test
    void aServiceThatNeverHadAnInstanceIsNoOutage() {
        core(2).operators().services().create(service("planned"), ServiceMetadata.plain(true));
        subscribe(2, service("planned"));
        subscribe(2, service("providers:com.example.Greeting::"));

        assertReasons();
    }

    @Test
    void aProviderThatReconnectsCausesNoOutage() {
        List<ServiceKey> seen = new ArrayList<>();
        core(2).outages().onChange(() -> seen.addAll(core(2).outages().current().keySet()));
        trio.time.advance(Duration.ofSeconds(3));
        deregister();
        trio.time.advance(Duration.ofSeconds(4));
        register(INSTANCE);

        assertReasons();
        assertThat(seen).isEmpty();
    }

    @Test
    void aServiceWithoutSubscribersIsNoOutageButIsRememberedForAnHour() {
        connections(2).gone(consumer, false);
        deregister();
        trio.time.advance(Duration.ofMinutes(5));
        assertReasons();

        ClientId late = subscribe(3, ORDERS);
        assertReasons("no-instances");
        connections(3).gone(late, false);
        assertReasons();

        trio.time.advance(Duration.ofMinutes(61));
        subscribe(3, ORDERS);
        assertReasons();
    }

    @Test
    void anOutageOutlastsTheRestartOfEveryMember() {
        deregister();
        assertReasons("no-instances");

        for (int member : List.of(1, 3, 2)) {
            trio.restart(member);
            trio.time.advance(Duration.ofSeconds(3));
            start(member);
            trio.time.advance(Duration.ofSeconds(10));
        }
        subscribe(2, ORDERS);

        assertReasons("no-instances");
    }

    @Test
    void theReportOfAnUnreachableMemberExpires() {
        deregister();
        assertReasons("no-instances");

        trio.cutOff.add(trio.node(2).id);
        trio.time.advance(NOTICED.plusSeconds(5));

        assertThat(problems(1)).isEmpty();
        assertThat(problems(2)).hasSize(1);
    }

    @Test
    void deletingAnExpiredServiceRetiresItAlsoIfOneMemberAppliesThatLate() {
        subscribe(3, ORDERS);
        deregister();
        trio.time.advance(Duration.ofMinutes(2));

        for (int member : List.of(1, 2, 3)) {
            assertThat(core(member).operators().services().delete(ORDERS)).isCompleted();
            trio.time.advance(NOTICED);
            assertThat(problems(member)).isEmpty();
        }
        assertReasons();

        register(INSTANCE);
        assertReasons();
        deregister();
        assertReasons("no-instances");
    }

    @Test
    void theEndOfAnOverrideRetiresNothing() {
        OverrideTarget target = OverrideTarget.address(INSTANCE.ip(), 80);
        core(2).operators().overrides().set(ORDERS, target, new InstancePatch(2.0, null, null), 0);
        deregister();
        assertReasons("no-instances");

        core(2).operators().overrides().remove(ORDERS, target);

        assertReasons("no-instances");
    }

    @Test
    void theMetricCountsAllOutagesAndNamesAHundred() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        OutageMeters.bind(core(3).outages(), new Meters(registry));
        deregister();
        for (int i = 0; i < 120; i++) {
            if (i == 60) {
                // Lets the first half expire, for the limit on services.
                trio.time.advance(Duration.ofMinutes(2));
            }
            connections(2).subscribe(consumer, service("s" + i), Selection.ALL);
            connections(2).register(CoreFixture.CALLER, consumer, service("s" + i), INSTANCE);
            connections(2).deregister(CoreFixture.CALLER, consumer, service("s" + i));
        }
        trio.time.advance(NOTICED);
        assertThat(registry.get("registry.services.down").gauge().value()).isEqualTo(121);
        assertThat(registry.find("registry.service.down").gauges()).hasSize(100);

        connections(2).gone(consumer, false);
        assertReasons();
        assertThat(registry.find("registry.service.down").gauges()).isEmpty();
    }

    private void assertReasons(String... reasons) {
        trio.time.advance(NOTICED);
        for (int member = 1; member <= 3; member++) {
            assertThat(problems(member))
                    .as("member " + member)
                    .extracting(Problem::reason)
                    .containsExactly(reasons);
            assertThat(trio.node(member).loop.failures()
                            + trio.node(member).local.listenerFailures())
                    .isZero();
        }
    }

    private List<Problem> problems(int member) {
        List<Problem> found = new ArrayList<>();
        new OutageProblems(core(member).outages()).collect(found::add);
        return found;
    }

    private void start(int member) {
        LocalState local = core(member).local();
        new EmptyServiceSweep(local.loop(), local.clock(), local.services(), local.store(), Duration.ofMinutes(1))
                .start();
        core(member).outages().start();
    }

    private void register(Instance instance) {
        assertThat(connections(1).register(CoreFixture.CALLER, provider, ORDERS, instance))
                .isCompleted();
    }

    private void deregister() {
        assertThat(connections(1).deregister(CoreFixture.CALLER, provider, ORDERS))
                .isCompleted();
    }

    private ClientId subscribe(int member, ServiceKey service) {
        ClientId client = CoreFixture.connect(core(member).operators(), "of-" + service.name()).client;
        assertThat(connections(member).subscribe(client, service, Selection.ALL))
                .isCompleted();
        return client;
    }

    private ConnectionOperator connections(int member) {
        return core(member).operators().connections();
    }

    private Core core(int member) {
        return trio.node(member).core;
    }
}
