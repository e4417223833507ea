package io.registry.server.eureka;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.service;
import static io.registry.server.eureka.EurekaMember.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.Trio;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.service.Selection;
import io.registry.server.http.RecordJson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Several instances at one address: replicas behind one name, or one application over two protocols. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class SharedAddressTest {

    private static final ServiceKey ORDERS = service("orders");
    private static final String APP = "/apps/ORDERS/";
    private static final Instance OVER_NACOS = Instance.builder("web", 80)
            .metadata("preserved.heart.beat.timeout", "900000")
            .metadata("preserved.ip.delete.timeout", "900000")
            .build();

    private final CoreFixture core = new CoreFixture();
    private final EurekaMember eureka = new EurekaMember(core);

    @BeforeEach
    void start() {
        core.start(List.of());
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aReplicaStopsAndTheOtherKeepsTheAddressInTraffic(String stops, String stays) {
        eureka.register(replica("a"));
        eureka.register(replica("b"));
        assertThat(listed()).containsExactlyInAnyOrder("a UP", "b UP");
        assertThat(served()).hasSize(1);

        eureka.register(replica(stops).put("status", "DOWN"));
        assertThat(listed()).containsExactlyInAnyOrder(stops + " DOWN", stays + " UP");
        assertThat(served()).containsExactly(stays + " healthy");

        assertThat(eureka.status("DELETE", APP + stops)).isEqualTo(200);
        assertThat(eureka.status("PUT", APP + stays)).isEqualTo(200);
        eureka.register(replica(stays));
        assertThat(listed()).containsExactly(stays + " UP");
        assertThat(core.services.instanceCount()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void eachReplicaHasItsOwnLease(String silent, String beats) {
        eureka.register(replica("a"));
        eureka.register(replica("b"));

        beatFor(4, beats);
        assertThat(listed()).containsExactlyInAnyOrder(silent + " DOWN", beats + " UP");
        assertThat(served()).containsExactly(beats + " healthy");

        beatFor(3, beats);
        assertThat(listed()).containsExactly(beats + " UP");
    }

    @Test
    void theAddressLeavesTrafficWithItsLastReplicaThatIsUp() {
        List.of("a", "b", "c").forEach(id -> eureka.register(replica(id)));

        eureka.status("PUT", APP + "c/status?value=OUT_OF_SERVICE");
        eureka.status("PUT", APP + "a/status?value=DOWN");
        assertThat(served()).containsExactly("b healthy");

        eureka.register(replica("b").put("status", "STARTING"));
        assertThat(listed()).containsExactlyInAnyOrder("a DOWN", "b STARTING", "c OUT_OF_SERVICE");
        assertThat(served()).isEmpty();
    }

    @Test
    void operatorsChangeAndDeregisterAllReplicasByTheirAddress() {
        List.of("a", "b", "c").forEach(id -> eureka.register(replica(id)));
        eureka.register(instance("orders", "other", "web", 8080));

        core.operators.instances().update(ORDERS, CoreFixture.at("web", 80), 1, false, Map.of());
        assertThat(listed())
                .containsExactlyInAnyOrder("a OUT_OF_SERVICE", "b OUT_OF_SERVICE", "c OUT_OF_SERVICE", "other UP");

        core.operators.instances().deregister(CALLER, ORDERS, CoreFixture.at("web", 80));
        assertThat(listed()).containsExactly("other UP");
    }

    @Test
    void onlyAFurtherReplicaHasAClientIdWithASuffix() {
        eureka.register(replica("a"));
        ClientId first = HeartbeatIds.of(ORDERS, "web", 80);
        assertThat(core.services.publishers(ORDERS)).containsOnlyKeys(first);

        eureka.register(replica("b:1#true|~"));

        assertThat(core.services.publishers(ORDERS).keySet()).hasSize(2).allSatisfy(client -> {
            assertThat(HeartbeatIds.isBeat(client)).isTrue();
            assertThat(HeartbeatIds.of(
                            HeartbeatIds.service(client), HeartbeatIds.ip(client), HeartbeatIds.port(client)))
                    .isEqualTo(first);
            assertThat(HeartbeatIds.publicName(client)).isEqualTo("web:80#true");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOverrideOutlastsRegistrationsOverAnotherProtocol(boolean connected) {
        eureka.register(replica("a"));
        eureka.status("PUT", APP + "a/status?value=OUT_OF_SERVICE");

        for (int round = 0; round < 2; round++) {
            core.time.advance(Duration.ofSeconds(1));
            registerOverNacos(connected, OVER_NACOS);

            assertThat(eureka.status("PUT", APP + "a")).isEqualTo(200);
            assertThat(listed()).containsExactly("a OUT_OF_SERVICE");
            assertThat(served()).isEmpty();
        }

        eureka.status("DELETE", APP + "a/status");
        assertThat(listed()).containsExactly("a UP");
        assertThat(served()).hasSize(1);
    }

    @Test
    void anInstanceThatIsDisabledOverNacosStaysSoWhenItRegistersOverEureka() {
        registerOverNacos(true, Instance.builder("web", 80).enabled(false).build());
        core.time.advance(Duration.ofSeconds(1));

        eureka.register(replica("a"));

        assertThat(listed()).containsExactly("a OUT_OF_SERVICE");
        assertThat(served()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theConsumersOfEachProtocolGetItsWeightAndMetadata(boolean eurekaFirst, boolean connected) {
        ObjectNode overEureka = replica("a");
        overEureka.putObject("metadata").put("team", "shop").put("version", "of-eureka");
        Instance overNacos = OVER_NACOS.with(5, true, Map.of("version", "of-nacos"));
        if (eurekaFirst) {
            eureka.register(overEureka);
        }
        registerOverNacos(connected, overNacos);
        if (!eurekaFirst) {
            eureka.register(overEureka);
        }

        assertThat(listed()).containsExactly("a UP");
        assertThat(eureka.get("/apps").findValuesAsString("version")).containsExactly("of-eureka");
        assertThat(core.discovery.instances(ORDERS, Selection.ALL))
                .singleElement()
                .satisfies(each -> {
                    assertThat(each.weight()).isEqualTo(5);
                    assertThat(each.metadata()).containsEntry("team", "shop").containsEntry("version", "of-nacos");
                });

        eureka.status("DELETE", APP + "a");
        assertThat(core.discovery.instances(ORDERS, Selection.ALL)).containsExactly(overNacos);
    }

    @Test
    void aDrainOfEurekasIpAddressAlsoCoversTheLaterRegistrationOverNacos() {
        eureka.register(replica("a").put("ipAddr", "127.0.9.1"));
        registerOverNacos(true, OVER_NACOS);

        core.operators
                .drains()
                .start(new DrainOperator.OfAddress(new Drain.Address("127.0.9.1", 80)), InstanceOverride.NEVER);

        assertThat(listed()).containsExactly("a OUT_OF_SERVICE");
        assertThat(served()).isEmpty();
    }

    @Test
    void aLeaseThatHasRunOutDoesNotHideItsSuccessorOverNacos() {
        eureka.register(replica("a").put("status", "DOWN"));
        registerOverNacos(false, OVER_NACOS);

        core.time.advance(Duration.ofSeconds(95));

        assertThat(listed()).containsExactlyInAnyOrder("a DOWN", "web:orders:80 UP");
        assertThat(served()).containsExactly(" healthy");
    }

    @Test
    void everyMemberTakesTheCallsOfEveryReplica() {
        Trio trio = new Trio();
        for (int member = 1; member <= 3; member++) {
            register(trio, member, "r" + member);
        }

        for (int round = 0; round < 9; round++) {
            trio.time.advance(Duration.ofSeconds(30));
            assertThat(List.of(renew(trio, 1 + round % 3, "r2"), renew(trio, 1 + round % 3, "r3")))
                    .containsOnly(true);
        }
        assertThat(rows(new EurekaMember(trio, 1))).containsExactlyInAnyOrder("r2 UP", "r3 UP");

        for (int member = 1; member <= 3; member++) {
            register(trio, member, "r1");
            await(trio, instances(trio, member).cancel(CALLER, ORDERS, stored("r2")));
            assertThat(rows(new EurekaMember(trio, member))).containsExactlyInAnyOrder("r1 UP", "r3 UP");
            register(trio, member, "r2");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void replicasThatTookTheSameRecordInAPartitionEachEndWithOne(int alone) {
        Trio trio = new Trio();
        int other = 1 + alone % 3;
        trio.cutOff.add(trio.node(alone).id);
        trio.time.advance(Duration.ofSeconds(30));
        register(trio, alone, "a");
        register(trio, alone, "b");
        register(trio, other, "b");
        register(trio, other, "a");
        trio.cutOff.clear();

        for (int round = 0; round < 2; round++) {
            trio.time.advance(Duration.ofSeconds(30));
            for (String id : List.of("a", "b")) {
                if (!renew(trio, other, id)) {
                    register(trio, other, id);
                }
            }
        }

        assertThat(rows(new EurekaMember(trio, alone))).containsExactlyInAnyOrder("a UP", "b UP");
        assertThat(trio.node(alone).local.services().instanceCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aReplicaThatCancelsAfterItsMemberDiedLeavesTheOthersListed(int dies) {
        Trio trio = new Trio();
        int other = 1 + dies % 3;
        List.of("a", "b", "c").forEach(id -> register(trio, other, id));
        trio.cutOff.add(trio.node(dies).id);
        trio.time.advance(Duration.ofSeconds(20));

        await(trio, instances(trio, other).cancel(CALLER, ORDERS, stored("b")));

        assertThat(rows(new EurekaMember(trio, other))).containsExactlyInAnyOrder("a UP", "c UP");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void aHeldAddressLeavesWhenItIsDeregistered(String first) {
        registerTenOthers();
        eureka.register(replica(first));
        eureka.register(replica("a"));
        eureka.register(replica("b"));
        core.time.advance(Duration.ofSeconds(10));
        ObjectNode brief = replica("b");
        brief.putObject("leaseInfo").put("durationInSecs", 82);
        eureka.register(brief);
        core.time.advance(Duration.ofSeconds(85));
        assertThat(listed()).contains("a DOWN", "b UP");
        assertThat(served()).hasSize(11).contains("b healthy");

        core.operators.instances().deregister(CALLER, ORDERS, CoreFixture.at("web", 80));

        assertThat(listed()).hasSize(10).allMatch(row -> row.matches("other.* UP"));
    }

    @Test
    void aHeldReplicaWhoseRecordHasExpiredLeavesWhenItsAddressIsDeregistered() {
        registerTenOthers();
        eureka.register(replica("a"));
        core.time.advance(Duration.ofSeconds(85));
        ObjectNode brief = replica("b");
        brief.putObject("leaseInfo").put("renewalIntervalInSecs", 5).put("durationInSecs", 10);
        eureka.register(brief);
        core.time.advance(Duration.ofSeconds(25));
        assertThat(listed()).contains("a DOWN", "b UP");

        core.operators.instances().deregister(CALLER, ORDERS, CoreFixture.at("web", 80));

        assertThat(listed()).hasSize(10).allMatch(row -> row.matches("other.* UP"));
    }

    private void registerTenOthers() {
        for (int i = 0; i < 10; i++) {
            eureka.register(instance("orders", "other" + i, "web-" + i, 80));
        }
    }

    /** Calls the core, because a route would wait for time that only this thread can move. */
    private static void register(Trio trio, int member, String id) {
        await(trio, instances(trio, member).register(CALLER, ORDERS, stored(id)));
    }

    private static boolean renew(Trio trio, int member, String id) {
        CompletionStage<HeartbeatResult> result = instances(trio, member).renew(CALLER, ORDERS, stored(id));
        await(trio, result);
        return result.toCompletableFuture().join().code() == HeartbeatResult.OK;
    }

    /** Allows less time than a member would wait in vain for the replication of another record. */
    private static void await(Trio trio, CompletionStage<?> call) {
        trio.time.advance(Duration.ofMillis(400));
        assertThat(call.toCompletableFuture()).isCompleted();
    }

    private static InstanceOperator instances(Trio trio, int member) {
        return trio.node(member).core.operators().instances();
    }

    private static Instance stored(String id) {
        return Registration.of(Scope.DEFAULT, "ORDERS", RecordJson.MAPPER.treeToValue(replica(id), InstanceInfo.class))
                .instance();
    }

    private void registerOverNacos(boolean connected, Instance instance) {
        if (connected) {
            core.operators
                    .connections()
                    .register(CALLER, core.connect("sdk-" + core.time.monotonicMillis()).client, ORDERS, instance);
        } else {
            core.operators.instances().register(CALLER, ORDERS, instance);
        }
    }

    private void beatFor(int intervals, String id) {
        for (int i = 0; i < intervals; i++) {
            core.time.advance(Duration.ofSeconds(30));
            assertThat(eureka.status("PUT", APP + id)).isEqualTo(200);
        }
    }

    @Test
    void anApplicationThatIsSickOverNacosIsDownForEurekaUnlessItIsTheLast() {
        eureka.register(replica("a"));
        core.operators.instances().register(CoreFixture.CALLER, ORDERS, OVER_NACOS.withSickness("db"));
        assertThat(listed()).containsExactly("a UP");

        Instance other =
                Instance.builder("other", 80).metadata(OVER_NACOS.metadata()).build();
        core.operators.instances().register(CoreFixture.CALLER, ORDERS, other);
        assertThat(listed()).containsExactlyInAnyOrder("a DOWN", "other:orders:80 UP");

        core.operators.instances().register(CoreFixture.CALLER, ORDERS, other.withSickness("db"));
        assertThat(listed()).containsExactlyInAnyOrder("a UP", "other:orders:80 UP");
    }

    private static ObjectNode replica(String id) {
        return instance("orders", id, "web", 80);
    }

    private List<String> listed() {
        core.time.advance(ScopeWatch.AGE_MAX);
        return rows(eureka);
    }

    private static List<String> rows(EurekaMember member) {
        return ListsTest.rows(member.get("/apps"), "instanceId", "status");
    }

    private List<String> served() {
        return core.discovery.instances(ORDERS, Selection.ALL).stream()
                .map(each -> each.id() + (each.healthy() ? " healthy" : " unhealthy"))
                .toList();
    }
}
