package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.text.FrameworkKeys;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.model.naming.TrafficRule;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class SicknessTest extends TrafficFixture {

    private static final String A = "10.1.0.1";
    private static final String B = "10.1.0.2";
    private static final String C = "10.2.0.1";
    private static final Selection HEALTHY = new Selection("", true);

    @Test
    void aSickInstanceIsListedAsUnhealthyWithItsReason() {
        register(A, sick(A));
        register(B, instance(B, 80));

        assertThat(shown(Selection.ALL)).containsExactly(A, B);
        assertThat(called(Selection.ALL)).containsExactly(B);
        assertThat(shown(HEALTHY)).containsExactly(B);
        assertThat(view().instances().stream().map(Sickness::of))
                .containsExactly(new Sickness(Sickness.Kind.OWN_WORD, "db"), null);
        assertThat(view().keepsSick()).isFalse();

        register(A, instance(A, 80));
        assertThat(called(Selection.ALL)).containsExactly(A, B);
    }

    @Test
    void whenAllAreSickConsumersGetTheListThatTheyHadBefore() {
        register("10.1.0.", 2);
        byte[] before = view().payload(Selection.ALL).hosts();

        register(A, sick(A));
        register(B, sick(B));

        assertThat(view().payload(Selection.ALL).hosts()).isEqualTo(before);
        assertThat(view().payload(HEALTHY).hosts()).isEqualTo(before);
        assertThat(view().keepsSick()).isTrue();
        assertThat(view().instances()).noneMatch(Instance::healthy);
        assertThat(view().isEmptiedBy(each -> true)).isTrue();
        assertThat(view().isEmptiedBy(each -> each.ip().equals(A))).isFalse();
    }

    @Test
    void theSickStandInOnceTheLastWellOneCannotBeCalled() {
        register(A, sick(A));
        for (Instance idle : List.of(
                instance(B, 80).withHealthy(false),
                instance(B, 80).with(0, true, Map.of()),
                instance(B, 80).with(1, false, Map.of()))) {
            register(B, idle);
            assertThat(called(Selection.ALL)).as("beside %s", idle).containsExactly(A);
            assertThat(called(HEALTHY)).containsExactly(A);
        }

        register(B, instance(B, 80));
        core.operators.drains().start(new DrainOperator.OfAddress(new Drain.Address(B, 80)), 0);
        assertThat(called(Selection.ALL)).containsExactly(A);
    }

    @Test
    void theSickStandInBesideInstancesThatAreOnlyRetained() {
        List<String> lost = register("10.1.0.", 10);
        register(C, sick(C));
        lost.subList(1, 10).forEach(this::lose);
        assertThat(called(Selection.ALL)).hasSameElementsAs(lost);
        CoreFixture.Receiver consumer = subscribe("consumer", NOWHERE);

        lose(A);

        assertThat(called(Selection.ALL)).containsAll(lost).contains(C);
        assertThat(take(consumer)).hasSize(1);
    }

    @Test
    void aRetainedInstanceThatWasSickGetsNoCallsBesideThoseThatWereWell() {
        List<String> well = register("10.1.0.", 10);
        register(C, sick(C));

        lose(C);
        well.forEach(this::lose);

        assertThat(shown(Selection.ALL)).contains(C);
        assertThat(called(Selection.ALL)).hasSameElementsAs(well);
    }

    @Test
    void ifAllRetainedInstancesWereSickTheyStillStandIn() {
        List<String> all = register("10.1.0.", 10);
        all.forEach(ip -> register(ip, sick(ip)));

        all.forEach(this::lose);

        assertThat(called(Selection.ALL)).hasSameElementsAs(all);
    }

    @Test
    void whatElseTakesAnInstanceOutKeepsItsMeaning() {
        register(A, sick(A).with(0, true, sick(A).metadata()));
        register(B, sick(B).with(1, false, sick(B).metadata()));
        register(C, sick(C));
        core.operators.drains().start(new DrainOperator.OfAddress(new Drain.Address(C, 80)), 0);
        register("plain", instance("10.2.0.2", 80).withHealthy(false));

        assertThat(called(Selection.ALL)).isEmpty();
        assertThat(view().keepsSick()).isFalse();
    }

    @Test
    void aHeartbeatCuresNothingAndAMissedOneIsNoSickness() {
        core.operators.instances().register(CALLER, orders, sick(A));
        assertThat(called(Selection.ALL)).containsExactly(A);

        pass(20_000);
        assertThat(shown(Selection.ALL)).containsExactly(A);
        assertThat(called(Selection.ALL)).isEmpty();
        assertThat(Sickness.of(view().instances().get(0))).isNull();

        core.operators.instances().beat(CALLER, orders, A, 80, null);
        register(B, instance(B, 80));
        assertThat(called(Selection.ALL)).containsExactly(B);
        assertThat(view().instances()).anyMatch(each -> Sickness.of(each) != null);
    }

    @Test
    void eachChoiceOfClustersIsKeptFromBecomingEmpty() {
        register(A, sick(A).withCluster("batch"));
        register(B, instance(B, 80));

        assertThat(called(Selection.of("batch"))).containsExactly(A);
        assertThat(called(new Selection("batch", true))).containsExactly(A);
        assertThat(called(Selection.of("batch,DEFAULT"))).containsExactly(B);
    }

    @Test
    void aSickZoneSpillsToTheOthers() {
        traffic.putRule(orders, new TrafficRule(true, 1, 0, 0));
        register(A, sick(A));
        register(C, instance(C, 80));
        assertThat(called(Selection.of("", EAST))).containsExactly(C);

        register(C, sick(C));
        assertThat(called(Selection.of("", EAST))).containsExactly(A, C);
    }

    @Test
    void theProtectionThresholdCountsTheSickButRevivesNoDeadOneForThem() {
        register(A, sick(A));
        register(B, instance(B, 80).withHealthy(false));
        core.operators.services().update(orders, new ServiceMetadata(true, 0, Map.of(), Selector.NONE));
        assertThat(called(Selection.ALL)).containsExactly(A);

        register(B, instance(B, 80));
        core.operators.services().update(orders, new ServiceMetadata(true, 0.5f, Map.of(), Selector.NONE));
        assertThat(called(Selection.ALL)).containsExactly(A, B);
        assertThat(view().payload(Selection.ALL).reachProtectionThreshold()).isTrue();
    }

    @Test
    void noCallerAndNoOverrideLeavesAMarkThatNobodyRemoves() {
        register(A, Sickness.Kind.CHECK.mark(instance(A, 80), "status 503"));
        register(B, instance(B, 80));
        core.operators.instances().update(orders, CoreFixture.at(B, 80), 2, true, sick(B).metadata());

        assertThat(view().instances())
                .hasSize(2)
                .allMatch(each -> each.healthy() && each.metadata().isEmpty());
    }

    @Test
    void dubbosSickInstancesAreLeftOutWhileAnotherOfThemServes() {
        Map<String, String> dubbo = Map.of("dubbo", "2.0.2");
        register(A, instance(A, 80).with(1, true, dubbo).withSickness("db"));
        register(C, instance(C, 80));
        assertThat(shown(Selection.ALL)).containsExactly(A, C);

        register(B, instance(B, 80).with(1, true, dubbo));
        assertThat(shown(Selection.ALL)).containsExactly(B, C);
        assertThat(view().instances()).hasSize(3);
    }

    /** Only the sick revision may export some interface. A consumer that has just started asks for healthy instances. */
    @Test
    void theLastInstancesOfADubboRevisionStayAsALastResort() {
        register(A, ofRevision(A, "old"));
        register(B, ofRevision(B, "new").withSickness("db"));

        assertThat(called(Selection.ALL)).containsExactly(A, B);
        assertThat(core.discovery.instances(orders, Selection.ALL))
                .extracting(each -> each.metadata().get("weight"))
                .containsExactly(null, "0");

        register(C, ofRevision(C, "new"));
        assertThat(shown(Selection.ALL)).containsExactly(A, C);
    }

    @Test
    void oneThatSharesItsPortWithAWebServerStaysUnhealthy() {
        register(A, ofRevision(A, "old"));
        Map<String, String> shared = Map.of(Dubbo.REVISION_KEY, "new", FrameworkKeys.SOURCE, "SPRING_CLOUD");
        register(B, instance(B, 80).with(1, true, shared).withSickness("db"));

        assertThat(shown(Selection.ALL)).containsExactly(A, B);
        assertThat(called(Selection.ALL)).containsExactly(A);
    }

    private static Instance ofRevision(String ip, String revision) {
        return instance(ip, 80).with(1, true, Map.of(Dubbo.REVISION_KEY, revision, "dubbo.endpoints", "[]"));
    }

    @Test
    void aReasonHasItsOwnLimit() {
        register(
                A,
                Instance.builder(A, 80)
                        .metadata(PreservedMetadata.UNHEALTHY, "x".repeat(200))
                        .build());

        assertThatThrownBy(() -> register(
                        A,
                        Instance.builder(A, 80)
                                .metadata(PreservedMetadata.UNHEALTHY, "x".repeat(201))
                                .build()))
                .hasMessage("metadata preserved.unhealthy: 201 characters (expected: at most 200)");
    }

    private static Instance sick(String ip) {
        return Sickness.Kind.OWN_WORD.mark(instance(ip, 80), "db");
    }

    private ServiceView view() {
        return core.discovery.serviceOrAbsent(orders);
    }

    private List<String> called(Selection selection) {
        return core.discovery.instances(orders, selection).stream()
                .filter(ServiceView::takesTraffic)
                .map(Instance::ip)
                .toList();
    }
}
