package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.push.Push;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class WarmUpTest extends TrafficFixture {

    private static final String IP = "10.1.0.50";
    private static final Instance NEW = Instance.builder(IP, 80).weight(0.7).build();

    @BeforeEach
    void setRule() {
        register("10.1.0.", 2);
        traffic.putRule(orders, new TrafficRule(false, 2, 70, 60));
    }

    @Test
    void theWeightRisesInFiveStepsToExactlyItsOwn() {
        CoreFixture.Receiver consumer = subscribe("consumer", EAST);
        CoreFixture.Receiver mirror = subscribe("mirror", Viewer.WHOLE);

        register("new", NEW);
        List<Double> pushed = new ArrayList<>();
        int toMirror = 0;
        for (int second = 1; second <= 45; second++) {
            for (Push push : take(consumer)) {
                pushed.add(((Push.Service) push)
                        .answer()
                        .payload()
                        .snapshot()
                        .instances()
                        .get(2)
                        .instance()
                        .weight());
            }
            toMirror += take(mirror).size();
            assertThat(weight(Viewer.WHOLE)).isEqualTo(0.7);
            assertThat(weight(EAST) != 0.7).as("after %d s", 2 * second).isEqualTo(second < 30);
        }

        assertThat(pushed).containsExactly(1.4, 3.5, 7.0, 10.5, 0.7);
        assertThat(toMirror).isEqualTo(1);
    }

    @Test
    void stepsOfManyInstancesAreGathered() {
        List<Long> revisions = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            register("c" + i, instance("10.1.1." + i, 80));
            pass(140);
        }
        core.witness = event -> {
            if (event instanceof RegistryEvent.ServiceChanged changed) {
                revisions.add(changed.revision());
            }
        };

        pass(65_000);

        assertThat(revisions).hasSizeBetween(4, 13);
        assertThat(core.discovery.instances(orders, Selection.of("", EAST)))
                .extracting(Instance::weight)
                .containsOnly(1.0);
    }

    @Test
    void timeCountsFromWhenTheInstanceCanBeCalled() {
        DrainOperator.Target host = new DrainOperator.OfAddress(new Drain.Address(IP, 80));
        core.operators.drains().start(host, 0);
        register("new", NEW);
        pass(600_000);

        core.operators.drains().remove(host.id());

        pass(14_000);
        assertThat(weight(EAST)).isEqualTo(1.4);
        pass(47_000);
        assertThat(weight(EAST)).isEqualTo(0.7);
    }

    @Test
    void anInstanceThatProvesSickDuringItsWarmUpBeginsItAgain() {
        register("new", NEW);
        pass(5_000);
        register("new", NEW.withSickness("status 503"));
        pass(600_000);

        register("new", NEW);

        pass(14_000);
        assertThat(weight(EAST)).isEqualTo(1.4);
        pass(47_000);
        assertThat(weight(EAST)).isEqualTo(0.7);
    }

    @Test
    void aMovedOrReconnectedClientIsNotNewButARestartedOneIs() {
        register("first", NEW);
        pass(31_000);
        register("second", NEW);
        lose("first");
        assertThat(weight(EAST)).isEqualTo(7.0);
        pass(30_000);

        lose("second");
        pass(3_000);
        register("third", NEW);
        assertThat(weight(EAST)).isEqualTo(0.7);

        lose("third");
        pass(6_000);
        register("fourth", NEW);
        assertThat(weight(EAST)).isEqualTo(1.4);
    }

    @Test
    void aWarmUpGoesOnAfterAReconnect() {
        register("first", NEW);
        pass(22_000);

        lose("first");
        pass(4_000);
        register("second", NEW);

        assertThat(weight(EAST)).isEqualTo(3.5);
        pass(35_000);
        assertThat(weight(EAST)).isEqualTo(0.7);
    }

    @Test
    void aRevisionIsEncodedOnceWhileAnInstanceWarmsUp() {
        register("new", NEW);
        ServicePayload first = core.discovery.payload(orders, Selection.of("", EAST));

        pass(14_000);

        assertThat(core.discovery.payload(orders, Selection.of("", EAST))).isSameAs(first);
    }

    @Test
    void whatAMemberLoadsIsNotNew() {
        core.readiness.enter(Readiness.Phase.STARTING);
        register("loaded", NEW);
        core.readiness.enter(Readiness.Phase.UP);

        assertThat(weight(EAST)).isEqualTo(0.7);
    }

    @Test
    void anOverriddenWeightIsWarmedAndRemovingTheRuleEndsIt() {
        register("new", NEW);
        core.operators.overrides().set(orders, OverrideTarget.address(IP, 80), new InstancePatch(5.0, null, null), 0);
        assertThat(weight(EAST)).isEqualTo(10);

        traffic.removeRule(orders);
        assertThat(weight(EAST)).isEqualTo(5);
        pass(60_000);
        assertThat(weight(EAST)).isEqualTo(5);
    }

    @Test
    void aShorterRuleTakesEffectAtOnce() {
        traffic.putRule(orders, new TrafficRule(false, 2, 70, 3_600));
        register("new", NEW);
        pass(20_000);

        traffic.putRule(orders, new TrafficRule(false, 2, 70, 10));

        pass(100);
        assertThat(weight(EAST)).isEqualTo(0.7);
    }

    @Test
    void aPersistentInstanceWarmsUpToo() {
        ServiceKey stock = service("stock");
        traffic.putRule(stock, new TrafficRule(false, 2, 70, 4));
        core.operators
                .instances()
                .register(CoreFixture.CALLER, stock, instance("127.0.1.1", 80).withEphemeral(false));
        Selection selection = Selection.of("", EAST);

        assertThat(core.discovery.instances(stock, selection))
                .extracting(Instance::weight)
                .containsExactly(2.0);
        pass(4_100);
        assertThat(core.discovery.instances(stock, selection))
                .extracting(Instance::weight)
                .containsExactly(1.0);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 20, 2, 5, 10, 15",
        "500, 3, 10000, 6, 15, 30, 45",
        "3000, 3, 9000, 1, 2, 4, 7",
        "10000, 10000, 10000, 1000, 2500, 5000, 7500",
        "10000, 1, 10000, 1, 1, 1, 1"
    })
    void wholeWeightsStayWholeAndInRange(
            double old, double added, double shown, double first, double second, double third, double fourth) {
        deregister("10.1.0.2");
        register("10.1.0.1", Instance.builder("10.1.0.1", 80).weight(old).build());
        register("new", Instance.builder(IP, 80).weight(added).build());

        for (double step : List.of(first, second, third, fourth)) {
            assertThat(weights()).containsExactly(shown, step);
            pass(15_100);
        }
        assertThat(weights()).containsExactly(old, added);
    }

    @ParameterizedTest
    @ValueSource(strings = {"connection", "http", "update", "patch"})
    void aShownWeightThatIsWrittenBackChangesNothing(String way) {
        traffic.putRule(orders, new TrafficRule(false, 2, 70, 20));
        register(IP, instance(IP, 80));
        List<Instance> read = core.discovery.instances(orders, Selection.of("", EAST));

        read.forEach(each -> write(way, each));
        assertThat(weights()).containsExactlyInAnyOrder(20.0, 20.0, 2.0);
        pass(6_000);
        read.forEach(each -> write(way, each));
        assertThat(weights()).containsExactlyInAnyOrder(20.0, 20.0, 5.0);

        write(way, Instance.builder(IP, 80).weight(3).build());
        traffic.removeRule(orders);
        assertThat(weights()).containsExactlyInAnyOrder(1.0, 1.0, 3.0);
    }

    @Test
    void aPatchOfTheWeightAloneCountsAlsoIfThatWeightIsShown() {
        register(IP, instance(IP, 80));
        assertThat(weight(EAST)).isEqualTo(2);

        core.operators
                .instances()
                .patch(orders, new InstanceRef(IP, 80, null, null), new InstancePatch(2.0, null, null));

        assertThat(weight(Viewer.WHOLE)).isEqualTo(2);
    }

    private void write(String way, Instance instance) {
        InstanceOperator instances = core.operators.instances();
        InstanceRef named = new InstanceRef(instance.ip(), instance.port(), null, null);
        switch (way) {
            case "connection" -> register(instance.ip(), instance);
            case "http" -> instances.register(CoreFixture.CALLER, orders, instance);
            case "update" -> instances.update(orders, named, instance.weight(), true, instance.metadata());
            default -> instances.patch(orders, named, new InstancePatch(instance.weight(), true, null));
        }
    }

    private List<Double> weights() {
        return core.discovery.instances(orders, Selection.of("", EAST)).stream()
                .map(Instance::weight)
                .toList();
    }

    private double weight(Viewer viewer) {
        return core.discovery.instances(orders, Selection.of("", viewer)).stream()
                .filter(each -> each.ip().equals(IP))
                .findFirst()
                .orElseThrow()
                .weight();
    }
}
