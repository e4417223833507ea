package io.registry.server.core.service;

import static io.registry.api.model.PreservedMetadata.HEART_BEAT_INTERVAL;
import static io.registry.api.model.PreservedMetadata.HEART_BEAT_TIMEOUT;
import static io.registry.api.model.PreservedMetadata.IP_DELETE_TIMEOUT;
import static io.registry.server.core.CoreFixture.CALLER;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.distro.model.Cause;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.CoreFixture.Receiver;
import io.registry.server.core.Trio;
import io.registry.server.core.event.RegistryEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Mass-loss protection of heartbeat instances, which turn unhealthy long before they are removed. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class HeartbeatLossTest extends Publishers {

    private static final Map<String, String> NACOS = Map.of();
    private static final Map<String, String> EUREKA =
            Map.of(HEART_BEAT_INTERVAL, "30000", HEART_BEAT_TIMEOUT, "90000", IP_DELETE_TIMEOUT, "180000");

    private final long startMillis = core.time.monotonicMillis();

    @Test
    void instancesThatMissTheirHeartbeatsTogetherStayHealthyForOneHold() {
        registerBeating(0, 10, NACOS);

        advanceTo(16);
        assertThat(healthy()).hasSize(10);
        assertThat(core.guard.list())
                .singleElement()
                .satisfies(hold -> assertThat(hold.lost())
                        .hasSize(10)
                        .allMatch(lost -> lost.instance().healthy() && lost.cause() == Cause.TIMED_OUT));

        advanceTo(75);
        assertThat(core.services.publishers(orders)).isEmpty();
        assertThat(healthy()).hasSize(10);

        advanceTo(76);
        assertThat(core.shown(orders)).isEmpty();
        assertThat(begun(core, "silence")).isEqualTo(1);
        assertNothingIsHeld();
    }

    @Test
    void anInstanceThatRegistersAgainDuringAHoldTimesOutWithIt() {
        registerBeating(0, 10, NACOS);
        advanceTo(31);

        registerBeating(0, 1, NACOS);
        assertThat(healthy()).hasSize(10);
        assertThat(core.guard.held()).isEqualTo(9);
        advanceTo(76);

        assertThat(core.shown(orders)).isEmpty();
    }

    @Test
    void theWindowSpansTheHeartbeatInterval() {
        registerBeating(0, 20, EUREKA);
        // Eleven stop, their last heartbeats 3 s apart. The others go on.
        for (int i = 0; i < 11; i++) {
            advanceTo(3 * i);
            beat(i, i + 1);
        }
        advanceTo(60);
        beat(11, 20);

        advanceTo(119);
        assertThat(healthy()).hasSize(10);
        advanceTo(121);

        assertThat(healthy()).hasSize(20);
        assertThat(core.guard.held()).isEqualTo(11);
    }

    @Test
    void timeoutsFurtherApartThanTheWindowAreNotHeld() {
        registerBeating(0, 10, EUREKA);
        advanceTo(46);
        beat(5, 10);

        advanceTo(137);

        assertThat(healthy()).isEmpty();
        assertNothingIsHeld();
    }

    @Test
    void aLongIntervalWidensTheWindowByOneHoldAtMost() {
        registerBeating(
                0,
                10,
                Map.of(HEART_BEAT_INTERVAL, "200000", HEART_BEAT_TIMEOUT, "600000", IP_DELETE_TIMEOUT, "900000"));
        advanceTo(76);
        beat(5, 10);

        advanceTo(677);

        assertThat(healthy()).isEmpty();
        assertNothingIsHeld();
    }

    @Test
    void afterAHoldInstancesAreUnhealthyAndTheirRemovalStartsNoOther() {
        registerBeating(0, 10, EUREKA);
        advanceTo(150);
        assertThat(healthy()).hasSize(10);

        advanceTo(151);
        assertThat(healthy()).isEmpty();
        assertThat(core.shown(orders)).hasSize(10);

        advanceTo(181);
        assertThat(core.shown(orders)).isEmpty();
        assertThat(begun(core, "silence")).isEqualTo(1);
    }

    @Test
    void oneDeadInstanceOfTenLeavesOnTime() {
        registerBeating(0, 10, NACOS);
        advanceTo(10);
        beat(1, 10);

        advanceTo(16);
        assertThat(healthy()).isEqualTo(addresses(1, 10));
        advanceTo(20);
        beat(1, 10);
        advanceTo(31);

        assertThat(core.shown(orders)).isEqualTo(addresses(1, 10));
        assertNothingIsHeld();
    }

    @Test
    void aDeregistrationOrAnInstancesOwnStatusTakesEffectDuringAHold() {
        registerBeating(0, 12, EUREKA);
        advanceTo(91);
        List<String> released = new ArrayList<>();
        core.witness = event -> {
            if (event instanceof RegistryEvent.LossReleased over) {
                over.gone().forEach(each -> released.add(each.address() + " " + over.why()));
            }
        };

        core.operators.instances().deregister(CALLER, orders, CoreFixture.at(ip(0), 80));
        core.operators.instances().register(CALLER, orders, beating(1, EUREKA).with(1, false, EUREKA));
        core.operators.instances().register(CALLER, orders, beating(2, NACOS).withHealthy(false));

        assertThat(core.shown(orders)).isEqualTo(addresses(1, 12));
        assertThat(healthy()).isEqualTo(addresses(3, 12));
        assertThat(core.guard.held()).isEqualTo(9);
        assertThat(released).contains(address(0) + " deregistered");
    }

    @Test
    void aRegistrationAsUnhealthyEndsTheInstancesHoldOnEveryMember() {
        Trio trio = registeredOnThree();
        trio.time.advance(Duration.ofSeconds(92));

        trio.node(2)
                .core
                .operators()
                .instances()
                .register(CALLER, orders, beating(0, EUREKA).withHealthy(false));
        trio.time.advance(SECOND);

        assertHealthy(trio, addresses(1, 20), 1, 2, 3);
    }

    @Test
    void deregisteringAnUnhealthyInstanceReleasesTheConnectionHeldAtItsAddress() {
        registerBeating(0, 1, NACOS);
        advanceTo(16);
        register(12);
        lose(0, 12);
        assertThat(healthy()).hasSize(12);

        core.operators.instances().deregister(CALLER, orders, CoreFixture.at(ip(0), 80));

        assertThat(core.shown(orders)).isEqualTo(addresses(1, 12));
    }

    @Test
    void anInstanceDeregisteredWhileUnhealthyDoesNotReturnWithALaterHold() {
        registerBeating(0, 12, NACOS);
        advanceTo(5);
        beat(1, 12);
        advanceTo(16);
        core.operators.instances().deregister(CALLER, orders, CoreFixture.at(ip(0), 80));

        advanceTo(21);

        assertThat(core.shown(orders)).isEqualTo(addresses(1, 12));
        assertThat(healthy()).isEqualTo(addresses(1, 12));
    }

    @Test
    void instancesRegisteredAsUnhealthyAreNotHeld() {
        registerBeating(0, 10, NACOS);

        for (int i = 0; i < 10; i++) {
            core.operators
                    .instances()
                    .register(CALLER, orders, beating(i, NACOS).withHealthy(false));
        }
        advanceTo(16);
        assertThat(healthy()).isEmpty();
        advanceTo(31);

        assertThat(core.shown(orders)).isEmpty();
    }

    @Test
    void aHoldWaitsOneIntervalForTheRemainingHeartbeats() {
        registerBeating(0, 10, EUREKA);
        advanceTo(91);
        beat(0, 5);

        advanceTo(121);
        assertThat(healthy()).hasSize(10);
        beat(5, 10);

        assertThat(healthy()).hasSize(10);
        assertNothingIsHeld();
    }

    @Test
    void laterTimeoutsAndRemovalsChangeNoListDuringAHold() {
        registerBeating(0, 12, NACOS);
        Receiver consumer = core.connect("consumer");
        core.operators.connections().subscribe(consumer.client, orders, Selection.ALL);
        advanceTo(5);
        beat(7, 12);
        advanceTo(18);
        long revision = core.services.revision(orders);

        advanceTo(75);

        assertThat(core.services.revision(orders)).isEqualTo(revision);
        assertThat(consumer.lastHosts()).isEqualTo(hosts()).doesNotContain("\"healthy\":false");
    }

    @Test
    void anOperatorEndsTheHold() {
        registerBeating(0, 10, EUREKA);
        advanceTo(91);

        assertThat(letGo()).isEqualTo(10);

        assertThat(healthy()).isEmpty();
        assertNothingIsHeld();
    }

    @Test
    void everyMemberHoldsTheInstancesOfAllOwners() {
        Trio trio = registeredOnThree();

        trio.time.advance(Duration.ofSeconds(92));
        assertHealthy(trio, addresses(0, 20), 1, 2, 3);

        trio.node(2).core.operators().instances().deregister(CALLER, orders, CoreFixture.at(ip(0), 80));
        trio.time.advance(SECOND);
        assertHealthy(trio, addresses(1, 20), 1, 2, 3);

        trio.time.advance(HOLD);
        assertHealthy(trio, List.of(), 1, 2, 3);
    }

    @Test
    void theOrphansOfAMemberThatIsCutOffWithTheClientsAreHeldToo() {
        Trio trio = registeredOnThree();
        trio.cutOff.add(trio.node(1).id);

        trio.time.advance(Duration.ofSeconds(92));

        assertHealthy(trio, addresses(0, 20), 2, 3);
        assertThat(trio.node(2).local.protection().held()).isEqualTo(20);
    }

    private Trio registeredOnThree() {
        Trio trio = new Trio();
        for (int i = 0; i < 20; i++) {
            trio.node(1).core.operators().instances().register(CALLER, orders, beating(i, EUREKA));
        }
        trio.time.advance(Duration.ofMillis(100));
        return trio;
    }

    private void assertHealthy(Trio trio, List<String> expected, int... nodes) {
        for (int node : nodes) {
            assertThat(healthy(trio.node(node).local.services()))
                    .as("node %d", node)
                    .isEqualTo(expected);
        }
    }

    private void registerBeating(int from, int to, Map<String, String> timeouts) {
        for (int i = from; i < to; i++) {
            core.operators.instances().register(CALLER, orders, beating(i, timeouts));
        }
    }

    private void beat(int from, int to) {
        for (int i = from; i < to; i++) {
            core.operators.instances().beat(CALLER, orders, ip(i), 80, null);
        }
    }

    private void advanceTo(int seconds) {
        core.time.advance(Duration.ofMillis(startMillis + seconds * 1_000L - core.time.monotonicMillis()));
    }

    private List<String> healthy() {
        return healthy(core.services);
    }

    private List<String> healthy(ServiceManager services) {
        return services.viewOrAbsent(orders).instances().stream()
                .filter(each -> each.healthy() && each.enabled())
                .map(Instance::address)
                .sorted()
                .toList();
    }

    private static Instance beating(int i, Map<String, String> timeouts) {
        return Instance.builder(ip(i), 80).metadata(timeouts).build();
    }

    private static String ip(int i) {
        return "10.0.0." + (100 + i);
    }
}
