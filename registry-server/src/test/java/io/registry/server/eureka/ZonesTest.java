package io.registry.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.TrafficOperator;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.service.Selection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class ZonesTest {

    private static final ServiceKey DEFAULT = Traffic.defaultOf("public");
    private static final TrafficRule NEARBY = new TrafficRule(true, 2, 70, 0);

    private final CoreFixture core = new CoreFixture();
    private final EurekaMember eureka = new EurekaMember(core);
    private final TrafficOperator traffic = core.operators.traffic();
    private final DeltaFollower client = new DeltaFollower();

    @BeforeEach
    void start() {
        core.start(List.of());
        traffic.putZone(new Zone("east", List.of("10.1.0.0/16")));
        traffic.putZone(new Zone("west", List.of("10.2.0.0/16")));
        for (String ip : List.of("10.1.0.1", "10.1.0.2", "10.2.0.1", "10.2.0.2")) {
            ObjectNode instance =
                    EurekaMember.instance("orders", ip, "host-" + ip, 80).put("ipAddr", ip);
            instance.putObject("leaseInfo").put("durationInSecs", 3_600);
            eureka.register(instance);
        }
        eureka.from = "10.1.9.9";
        client.apply(eureka.get("/apps"));
    }

    @Test
    void deltasAloneLeadThroughEveryChangeOfRulesZonesAndSizes() {
        assertFollows("10.1.0.1", "10.1.0.2", "10.2.0.1", "10.2.0.2");

        traffic.putRule(DEFAULT, NEARBY);
        assertFollows("10.1.0.1", "10.1.0.2");

        traffic.putZone(new Zone("west", List.of("10.2.0.0/16", "10.1.9.9")));
        assertFollows("10.2.0.1", "10.2.0.2");

        traffic.removeRule(DEFAULT);
        assertFollows("10.1.0.1", "10.1.0.2", "10.2.0.1", "10.2.0.2");

        traffic.putRule(DEFAULT, NEARBY);
        assertFollows("10.2.0.1", "10.2.0.2");

        eureka.status("DELETE", "/apps/ORDERS/10.2.0.2");
        assertFollows("10.1.0.1", "10.1.0.2", "10.2.0.1");
    }

    @Test
    void aClientThatIsMovedToAZoneWithTheSameHashFetchesEverything() {
        traffic.putRule(DEFAULT, NEARBY);
        eureka.get("/apps?zone=west");
        assertFollows("10.1.0.1", "10.1.0.2");
        assertThat(hash("/apps/delta")).isEqualTo(hash("/apps/delta?zone=west")).isEqualTo("UP_2_");

        traffic.putZone(new Zone("west", List.of("10.2.0.0/16", "10.1.9.9")));

        assertThat(hash("/apps/delta")).isEqualTo("FETCH_ALL_");
    }

    @Test
    void queriesFollowTheRuleButAnInstanceIsFoundInAnyZone() {
        traffic.putRule(DEFAULT, NEARBY);

        assertThat(ids(eureka.get("/vips/orders"))).containsExactly("10.1.0.1", "10.1.0.2");
        assertThat(ids(eureka.get("/apps/ORDERS?zone=west"))).containsExactly("10.2.0.1", "10.2.0.2");
        assertThat(ids(eureka.get("/apps?zone=*"))).hasSize(4);
        assertThat(ids(eureka.get("/instances/10.2.0.1"))).hasSize(1);
        assertThat(eureka.status("GET", "/apps?zone=invented")).isEqualTo(400);
    }

    @Test
    void prometheusGetsTheTargetsOfAllZones() {
        traffic.putRule(DEFAULT, NEARBY);

        assertThat(eureka.send("GET", "/apps", Map.of("User-Agent", "Prometheus/2.42.0"), "")
                        .body())
                .contains("host-10.1.0.1", "host-10.2.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"east", "west"})
    void aSharedHostNameServesWhileOneOfItsZonesIsDrained(String zone) {
        for (String ip : List.of("10.1.0.7", "10.2.0.7")) {
            eureka.register(
                    EurekaMember.instance("stock", ip, "stock.example", 80).put("ipAddr", ip));
        }
        DrainOperator.Target target = new DrainOperator.OfZone(zone);
        assertThat(core.operators.drains().preview(target)).isEqualTo(new DrainOperator.Preview(3, 2, 0, List.of()));

        core.operators.drains().start(target, 0);

        assertThat(core.discovery.instances(new ServiceKey("public", "DEFAULT_GROUP", "stock"), Selection.ALL))
                .singleElement()
                .extracting(core.discovery.zones()::of)
                .isNotEqualTo(zone);
    }

    /** Also lets the window pass, so that the next step cannot profit from the changes of this one. */
    private void assertFollows(String... ids) {
        core.time.advance(ScopeWatch.AGE_MAX);
        client.apply(eureka.get("/apps/delta"));
        JsonNode list = eureka.get("/apps");
        assertThat(ids(list)).containsExactlyInAnyOrder(ids);
        assertThat(client.byId())
                .extracting(each -> each.get("instanceId").asString())
                .containsExactlyInAnyOrder(ids);
        assertThat(client.byAddress()).isEqualTo(DeltaFollower.addressesOf(DeltaFollower.instances(list)));
        core.time.advance(Changes.WINDOW.plusSeconds(1));
    }

    private String hash(String target) {
        return eureka.get(target).at("/applications/apps__hashcode").asString();
    }

    private static List<String> ids(JsonNode list) {
        return list.findValuesAsString("instanceId");
    }
}
