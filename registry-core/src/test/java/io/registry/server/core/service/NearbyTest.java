package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.push.AckStatus;
import io.registry.server.core.push.Push;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class NearbyTest extends TrafficFixture {

    @Test
    void ofThreeZonesOfTenTheFirstSpillsAtSix() {
        List<String> east = register("10.1.0.", 10);
        List<String> west = register("10.2.0.", 10);
        traffic.putZone(new Zone("north", List.of("10.1.3.0/24")));
        register("10.1.3.", 10);
        assertThat(shown(EAST)).hasSize(30);

        traffic.putRule(orders, NEARBY);
        east.subList(0, 3).forEach(this::deregister);
        assertThat(shown(EAST)).hasSameElementsAs(east.subList(3, 10));

        deregister(east.get(3));
        assertThat(shown(EAST)).hasSize(26);
        assertThat(shown(WEST)).hasSameElementsAs(west);
        assertThat(shown(NOWHERE)).hasSize(26);
        assertThat(shown(Viewer.of("*", "10.2.9.9"))).hasSize(26);
        assertThat(shown(Viewer.of("west", "10.1.9.9"))).hasSameElementsAs(west);
        assertThat(shown(Viewer.of("unheard-of", "10.2.9.9"))).hasSize(26);
    }

    @Test
    void metadataBeatsTheAddressAndAnInstanceWithoutAZoneIsShownToAll() {
        traffic.putZone(new Zone("west", List.of("10.2.0.0/16", "fd00:2::/33")));
        traffic.putRule(Traffic.defaultOf("public"), new TrafficRule(true, 1, 0, 0));
        register("a", Instance.builder("10.2.0.1", 80).metadata("zone", "east").build());
        register("b", instance("fd00:2:7fff::1", 80));
        register("c", instance("fd00:2:8000::1", 80));
        register("d", instance("db.example", 80));

        assertThat(shown(EAST)).containsExactly("10.2.0.1", "fd00:2:8000::1", "db.example");
        assertThat(shown(WEST)).containsExactly("fd00:2:7fff::1", "fd00:2:8000::1", "db.example");
    }

    @Test
    void theRuleComesAfterTheChoiceOfClustersAndNeverEmptiesAList() {
        traffic.putRule(orders, new TrafficRule(true, 1, 0, 0));
        register("a", instance("10.1.0.1", 80));
        register("b", instance("10.2.0.1", 80).withCluster("batch"));
        assertThat(shown(EAST)).containsExactly("10.1.0.1");
        assertThat(shown(Selection.of("batch", EAST))).containsExactly("10.2.0.1");

        register("a", Instance.builder("10.1.0.1", 80).weight(0).build());
        assertThat(shown(EAST)).containsExactly("10.1.0.1", "10.2.0.1");

        register("a", instance("10.1.0.1", 80));
        core.operators.drains().start(new DrainOperator.OfAddress(new Drain.Address("10.1.0.1", 80)), 0);
        assertThat(shown(EAST)).containsExactly("10.2.0.1");
    }

    @Test
    void aClientThatFiltersClustersIsPushedOneThatItsZoneHasLost() {
        Viewer filtering = Viewer.of("east", "", true);
        traffic.putRule(orders, NEARBY);
        List<String> east = register("10.1.0.", 5);
        register("10.2.0.", 5);
        register("near", instance("10.1.1.1", 80).withCluster("batch"));
        register("far", instance("10.2.1.1", 80).withCluster("batch"));
        CoreFixture.Receiver consumer = subscribe("consumer", filtering);
        assertThat(shown(filtering)).hasSize(6).containsAll(east).contains("10.1.1.1");

        deregister("near");
        assertThat(take(consumer)).hasSize(1);
        assertThat(shown(filtering)).hasSize(6).containsAll(east).contains("10.2.1.1");
        assertThat(shown(EAST)).isEqualTo(east);
        assertThat(shown(Selection.of("DEFAULT,batch", filtering))).isEqualTo(east);

        register("near", Instance.builder("10.1.1.1", 80).weight(0).build().withCluster("batch"));
        assertThat(shown(filtering)).contains("10.2.1.1");

        register("near", instance("192.0.2.1", 80).withCluster("batch"));
        assertThat(shown(filtering)).hasSize(6).containsAll(east).contains("192.0.2.1");
    }

    @Test
    void aClusterWithTheNameOfItsZoneStaysThere() {
        traffic.putRule(orders, new TrafficRule(true, 1, 0, 0));
        register("a", instance("10.1.0.1", 80).withCluster("EAST"));
        register("b", instance("10.2.0.1", 80).withCluster("WEST"));

        assertThat(shown(Viewer.of("east", "", true))).containsExactly("10.1.0.1");

        register(
                "stray",
                Instance.builder("10.3.0.1", 80)
                        .metadata("zone", "north")
                        .build()
                        .withCluster("WEST"));
        assertThat(shown(Viewer.of("east", "", true))).containsExactly("10.1.0.1", "10.3.0.1");
    }

    @Test
    void aZoneThatLacksAllOtherClustersSharesTheBytesOfTheWholeList() {
        traffic.putRule(orders, new TrafficRule(true, 1, 0, 0));
        register("a", instance("10.1.0.1", 80));
        register("b", instance("10.2.0.1", 80).withCluster("batch"));

        assertThat(core.discovery.payload(orders, Selection.of("", Viewer.of("east", "", true))))
                .isSameAs(core.discovery.payload(orders, Selection.ALL));
    }

    @Test
    void retainedInstancesStayListedButDoNotKeepTheirZoneFromSpilling() {
        traffic.putRule(orders, NEARBY);
        List<String> east = register("10.1.0.", 10);
        List<String> west = register("10.2.0.", 6);

        east.forEach(this::lose);

        assertThat(core.shown(orders)).as("retained").hasSize(16);
        assertThat(shown(EAST)).containsAll(east).containsAll(west);
        assertThat(shown(WEST)).hasSameElementsAs(west);
    }

    @Test
    void aZoneIsShownTheDubboRevisionsThatItLacks() {
        traffic.putRule(orders, new TrafficRule(true, 1, 0, 0));
        register("a", dubbo("10.1.0.1", "old"));
        register("b", dubbo("10.2.0.1", "old"));
        register("c", dubbo("10.2.0.2", "new").withCluster("west"));
        assertThat(shown(EAST)).containsExactly("10.1.0.1", "10.2.0.2");
        assertThat(shown(WEST)).containsExactly("10.2.0.1", "10.2.0.2");

        traffic.putRule(orders, new TrafficRule(true, 1, 0, 60));
        register("d", dubbo("10.1.0.2", "new"));
        assertThat(shown(EAST)).containsExactly("10.1.0.1", "10.2.0.2", "10.1.0.2");
        pass(61_000);
        assertThat(shown(EAST)).containsExactly("10.1.0.1", "10.1.0.2");
    }

    private static Instance dubbo(String ip, String revision) {
        return Instance.builder(ip, 80)
                .metadata("dubbo.metadata.revision", revision)
                .build();
    }

    @Test
    void aColdZoneSpillsUntilItIsWarmAndTheOthersGetNoPush() {
        register("10.2.0.", 10);
        traffic.putRule(orders, new TrafficRule(true, 1, 0, 60));
        CoreFixture.Receiver west = subscribe("consumer", WEST);

        register("10.1.0.", 1);

        pass(59_000);
        assertThat(shown(EAST)).hasSize(11);
        pass(2_000);
        assertThat(shown(EAST)).containsExactly("10.1.0.1");
        assertThat(take(west)).isEmpty();
    }

    @Test
    void ofZonesThatAllWarmUpOnlyThoseBehindSpill() {
        traffic.putRule(orders, new TrafficRule(true, 1, 0, 60));
        register("10.2.0.", 1);
        pass(10_000);
        register("10.1.0.", 1);
        assertThat(shown(EAST)).containsExactly("10.1.0.1");

        pass(6_000);

        assertThat(shown(EAST)).containsExactly("10.1.0.1", "10.2.0.1");
        assertThat(shown(WEST)).containsExactly("10.2.0.1");
    }

    @Test
    void aZoneAtTheProtectionThresholdSpills() {
        List<String> east = register("10.1.0.", 10);
        register("10.2.0.", 10);
        core.operators.services().update(orders, new ServiceMetadata(true, 0.6f, Map.of(), Selector.NONE));
        traffic.putRule(orders, NEARBY);
        east.subList(0, 3).forEach(ip -> register(ip, instance(ip, 80).withHealthy(false)));
        assertThat(shown(EAST)).hasSameElementsAs(east);

        register(east.get(3), instance(east.get(3), 80).withHealthy(false));

        assertThat(core.discovery.instances(orders, Selection.of("", EAST)))
                .hasSize(20)
                .filteredOn(Instance::healthy)
                .hasSize(16);
        assertThat(shown(WEST)).hasSize(10);
    }

    @Test
    void consumersOfOneZoneShareTheirBytes() {
        traffic.putRule(orders, NEARBY);
        register("10.1.0.", 2);
        register("10.2.0.", 2);

        assertThat(core.discovery.payload(orders, Selection.of("", EAST)))
                .isSameAs(core.discovery.payload(orders, Selection.of("DEFAULT", Viewer.of("east", ""))));
        assertThat(core.discovery.payload(orders, Selection.of("", NOWHERE)))
                .isSameAs(core.discovery.payload(orders, Selection.ALL));
    }

    @Test
    void aChangeInOneZoneIsNotPushedToAnotherAndNobodyWaitsForThat() {
        traffic.putRule(orders, NEARBY);
        register("10.1.0.", 5);
        register("10.2.0.", 5);
        CoreFixture.Receiver east = subscribe("east", EAST);
        CoreFixture.Receiver west = subscribe("west", WEST);
        west.ready = false;

        deregister("10.1.0.1");
        List<AckStatus> done = awaitAcks();
        assertThat(done).isEmpty();
        assertThat(take(east)).hasSize(1);

        assertThat(done).containsExactly(new AckStatus(2, List.of()));
        west.ready = true;
        core.loop.post(() -> core.pushes.ready(west.client));
        assertThat(take(west)).isEmpty();
    }

    @Test
    void theAcknowledgementOfAPushCoversLaterRevisionsWithTheSameList() {
        traffic.putRule(orders, NEARBY);
        register("10.1.0.", 5);
        register("10.2.0.", 5);
        CoreFixture.Receiver west = subscribe("west", WEST);
        deregister("10.2.0.1");
        pass(500);

        deregister("10.1.0.1");
        List<AckStatus> done = awaitAcks();
        pass(500);
        assertThat(done).isEmpty();

        assertThat(take(west)).hasSize(1);
        assertThat(done).containsExactly(new AckStatus(1, List.of()));
    }

    @Test
    void aListThatAQueryShowedInBetweenIsReplaced() {
        traffic.putRule(orders, NEARBY);
        register("10.1.0.", 5);
        register("10.2.0.", 5);
        CoreFixture.Receiver west = subscribe("west", WEST);
        Selection selection = Selection.of("", WEST);
        core.operators.connections().query(west.client, orders, selection);
        register("brief", instance("10.2.0.99", 80));
        assertThat(core.operators
                        .connections()
                        .query(west.client, orders, selection)
                        .payload()
                        .count())
                .isEqualTo(6);

        deregister("brief");

        assertThat(take(west)).hasSize(1);
    }

    @Test
    void aChangeOfRuleOrZonesIsOnePushAndEachZoneGetsItsOwnDelta() {
        List<String> eastern = register("10.1.0.", 40);
        List<String> western = register("10.2.0.", 40);
        CoreFixture.Receiver east = subscribe("east", EAST);
        CoreFixture.Receiver west = subscribe("west", WEST);
        east.changes = true;
        west.changes = true;
        register("unzoned", instance("192.0.2.1", 80));
        take(east);
        take(west);

        traffic.putRule(orders, NEARBY);
        assertThat(take(east))
                .singleElement()
                .isInstanceOfSatisfying(
                        Push.Change.class, push -> assertThat(edits(push)).contains("[40,41,"));
        assertThat(take(west))
                .singleElement()
                .isInstanceOfSatisfying(
                        Push.Change.class, push -> assertThat(edits(push)).contains("[0,1,"));

        traffic.putZone(new Zone("west", List.of("10.2.0.0/16", "10.1.9.9")));
        assertThat(take(west)).isEmpty();
        assertThat(take(east)).hasSize(1);
        assertThat(shown(EAST)).containsAll(western).doesNotContainAnyElementsOf(eastern);
    }

    @Test
    void zonesAndRulesLeaveOtherServicesAlone() {
        register("10.1.0.", 2);
        long revision = core.services.revision(orders);

        traffic.putZone(new Zone("north", List.of("10.1.0.1")));
        traffic.putRule(orders, TrafficRule.NONE);
        traffic.putRule(Traffic.defaultOf("public"), NEARBY);

        assertThat(core.services.revision(orders)).isEqualTo(revision);
    }

    @Test
    void rulesEndWithTheirServiceButOutliveTheInstancesAndKeepTheirNamespace() {
        ServiceKey stock = new ServiceKey("dev", "shop", "stock");
        core.operators.namespaces().create(new Namespace("dev", "dev", ""));
        List.of(orders, stock, Traffic.defaultOf("dev"), Traffic.defaultOf("dev2"))
                .forEach(scope -> traffic.putRule(scope, NEARBY));
        register("10.1.0.", 1).forEach(this::deregister);

        assertThatThrownBy(() -> core.operators
                        .namespaces()
                        .delete("dev")
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("namespace dev has 2 traffic rules (expected: none; remove its rules first)");

        core.operators.services().delete(orders);
        assertThat(core.discovery.traffic().rules())
                .containsOnlyKeys(stock, Traffic.defaultOf("dev"), Traffic.defaultOf("dev2"));
    }

    private static String edits(Push.Change push) {
        return new String(push.delta().edits(), StandardCharsets.UTF_8);
    }

    private List<AckStatus> awaitAcks() {
        List<AckStatus> done = new ArrayList<>();
        core.loop.post(() -> core.pushes.awaitAcks(orders, Duration.ofSeconds(30), done::add));
        return done;
    }
}
