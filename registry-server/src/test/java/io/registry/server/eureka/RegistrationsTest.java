package io.registry.server.eureka;

import static io.registry.server.core.CoreFixture.service;
import static io.registry.server.eureka.EurekaMember.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.Trio;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.service.Selection;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What Eureka's writes do to the services that all consumers share. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class RegistrationsTest {

    private static final ServiceKey ORDERS = service("Orders");
    private static final String A = "/apps/ORDERS/a";

    private final CoreFixture core = new CoreFixture();
    private final EurekaMember eureka = new EurekaMember(core);

    @BeforeEach
    void start() {
        core.start(List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN"})
    void onlyUpReachesNacosConsumersAndAHeartbeatRaisesNoStatus(String status) {
        eureka.register(a().put("status", status));

        assertThat(eureka.status("PUT", A + "?status=UP")).isEqualTo(200);

        assertThat(consumersSee()).isEmpty();
        assertThat(statusOfA()).isEqualTo(status);
        eureka.register(a());
        assertThat(consumersSee()).containsExactly("web-1:80");
    }

    @Test
    void anOverrideSurvivesRegistrationsAndEndsWithTheCancellation() {
        eureka.register(a());
        eureka.status("PUT", A + "/status?value=OUT_OF_SERVICE");

        eureka.register(a());
        eureka.register(a().put("hostName", "web-2"));
        assertThat(statusOfA()).isEqualTo("OUT_OF_SERVICE");
        assertThat(consumersSee()).isEmpty();

        eureka.status("DELETE", A);
        eureka.register(a());
        assertThat(consumersSee()).containsExactly("web-1:80");
    }

    @Test
    void aValueThatEndsAnOverrideBecomesTheOwnStatus() {
        eureka.register(a().put("status", "STARTING"));
        eureka.status("PUT", A + "/status?value=OUT_OF_SERVICE");
        assertThat(statusOfA()).isEqualTo("STARTING");

        eureka.status("PUT", A + "/status?value=UP");
        assertThat(statusOfA()).isEqualTo("UP");

        eureka.status("DELETE", A + "/status?value=DOWN");
        assertThat(statusOfA()).isEqualTo("DOWN");
        eureka.register(a());
        assertThat(statusOfA()).isEqualTo("UP");
    }

    @Test
    void aKnownIdAtANewAddressOrInANewSpellingLeavesNoGhost() {
        eureka.register(a());

        eureka.register(instance("Orders", "a", "web-2", 81));
        assertThat(consumersSee()).containsExactly("web-2:81");

        eureka.register(instance("orders", "a", "web-2", 81));
        assertThat(consumersSee()).isEmpty();
        assertThat(eureka.status("PUT", A)).isEqualTo(200);
        assertThat(core.services.instanceCount()).isOne();
    }

    @Test
    void aNewIdAtAnOldAddressOutlivesTheLateCallsOfItsPredecessor() {
        eureka.register(a());
        eureka.status("PUT", A + "/status?value=OUT_OF_SERVICE");

        eureka.register(instance("Orders", "b", "web-1", 80));

        assertThat(consumersSee()).containsExactly("web-1:80");
        assertThat(eureka.status("DELETE", A)).isEqualTo(200);
        assertThat(eureka.status("PUT", A)).isEqualTo(404);
        assertThat(eureka.status("DELETE", A)).isEqualTo(404);
        assertThat(consumersSee()).containsExactly("web-1:80");
        assertThat(eureka.rejections("unknown")).isOne();
    }

    @Test
    void anAmazonInstanceWithoutAnIdIsKnownByThatOfItsMachine() {
        ObjectNode sent = a().without("instanceId");
        sent.putObject("dataCenterInfo")
                .put("@class", "org.example.Any")
                .put("name", "Amazon")
                .putObject("metadata")
                .put("instance-id", "i-0abc");

        eureka.register(sent);

        assertThat(eureka.status("PUT", "/apps/ORDERS/i-0abc")).isEqualTo(200);
        assertThat(eureka.get("/apps/ORDERS/i-0abc").at("/instance/dataCenterInfo"))
                .hasToString("""
                {"@class":"com.netflix.appinfo.AmazonInfo","name":"Amazon","metadata":{"instance-id":"i-0abc"}}""");
        assertThat(eureka.status("DELETE", "/apps/ORDERS/i-0abc")).isEqualTo(200);
        assertThat(consumersSee()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"overriddenStatus", "overriddenstatus"})
    void anOverrideInARegistrationCountsUnlessThereIsOne(String field) {
        eureka.register(a().put(field, "OUT_OF_SERVICE"));
        eureka.register(a().put(field, "DOWN"));

        assertThat(statusOfA()).isEqualTo("OUT_OF_SERVICE");
        assertThat(consumersSee()).isEmpty();
    }

    @Test
    void anInstanceRegistersInTheXmlInWhichItIsListed() {
        ObjectNode sent = a().put("appGroupName", "SHOP").put("asgName", "orders-v1");
        sent.putObject("securePort").put("$", 8443).put("@enabled", "true");
        sent.putObject("metadata").put("a_b/c", " <&> ").put("empty", "").put("port", "1");
        sent.putObject("dataCenterInfo")
                .put("name", "Amazon")
                .putObject("metadata")
                .put("ami-id", "ami-1");
        eureka.register(sent);
        JsonNode listed = eureka.get(A);
        String xml = eureka.send("GET", A, Map.of(), "").body();
        eureka.status("DELETE", A);

        assertThat(postXml(xml).status()).isEqualTo(204);

        assertThat(eureka.get(A)).isEqualTo(listed);
    }

    @Test
    void emptyElementsOfARegistrationAreAbsentFields() {
        assertThat(postXml("""
                <?xml version="1.0" encoding="UTF-8"?>
                <instance>
                  <instanceId/> <app>ORDERS</app> <hostName>a</hostName> <overriddenstatus></overriddenstatus>
                  <port enabled="true"> 80 </port> <securePort enabled="false"/> <leaseInfo/>
                  <dataCenterInfo><name>MyOwn</name><metadata/></dataCenterInfo> <metadata class="none"> </metadata>
                </instance>
                """).status()).isEqualTo(204);

        assertThat(statusOfA()).isEqualTo("UP");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                       | body: malformed
            <instance><app>ORDERS</instance>                         | body: malformed at line 1
            <!DOCTYPE a [<!ENTITY b "c">]><instance>&b;</instance>   | without a DOCTYPE
            <?xml version="1.0" encoding="none"?><instance/>         | expected: an instance in XML
            <a><a><a><a><a><a><a><a><a><a>                           | more than 8 levels
            <application><name>ORDERS</name></application>           | body.instance
            <instance><app>ORDERS</app></instance>                   | hostName
            <instance><port>eighty</port></instance>                 | body.instance.port
            """)
    void malformedXmlIsRefusedWithItsReason(String xml, String reason) {
        Response response = postXml(xml);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains(reason);
        assertThat(core.services.serviceCount()).isZero();
    }

    @Test
    void instancesOfOtherProtocolsCanBeReadButNotWritten() {
        core.operators.instances().register(CoreFixture.CALLER, ORDERS, Instance.of("127.0.0.7", 80));
        String path = "/apps/ORDERS/127.0.0.7:Orders:80";

        assertThat(eureka.status("GET", path)).isEqualTo(200);
        assertThat(List.of(
                        eureka.status("PUT", path),
                        eureka.status("PUT", path + "/status?value=DOWN"),
                        eureka.status("PUT", path + "/metadata?a=b"),
                        eureka.status("DELETE", path)))
                .containsOnly(404);
    }

    @Test
    void theMarkOnAConnectionsInstanceOrACopyMakesNoRegistration() {
        connect(Instance.builder("web-1", 80)
                .id("a")
                .metadata("eureka.status", "UP")
                .build());
        core.operators
                .instances()
                .register(
                        CoreFixture.CALLER,
                        ORDERS,
                        Instance.builder("web-2", 80)
                                .id("mirror:b")
                                .metadata("eureka.status", "UP")
                                .build());

        assertThat(eureka.status("PUT", A + "/status?value=DOWN")).isEqualTo(404);
        assertThat(eureka.status("DELETE", "/apps/ORDERS/mirror:b")).isEqualTo(404);
        assertThat(consumersSee()).containsExactlyInAnyOrder("web-1:80", "web-2:80");
    }

    @Test
    void anApplicationThatAlsoRegistersOverAConnectionKeepsItsLease() {
        eureka.register(a());
        core.time.advance(Duration.ofSeconds(1));
        connect(Instance.of("web-1", 80));

        assertThat(eureka.status("PUT", A)).isEqualTo(200);
        assertThat(eureka.status("DELETE", A)).isEqualTo(200);
        assertThat(core.services.instanceCount()).isOne();
    }

    @Test
    void aRewriteDoesNotMakeADrainPermanent() {
        eureka.register(a());
        DrainOperator.Target host = new DrainOperator.OfAddress(new Drain.Address("web-1", Drain.Address.ALL_PORTS));
        core.operators.drains().start(host, InstanceOverride.NEVER);
        assertThat(statusOfA()).isEqualTo("OUT_OF_SERVICE");

        assertThat(eureka.status("PUT", A + "/metadata?colour=blue")).isEqualTo(200);
        core.operators.drains().remove(host.id());

        assertThat(statusOfA()).isEqualTo("UP");
    }

    @Test
    void aRewriteDoesNotCopyAnOperatorsOverride() {
        eureka.register(a());
        core.operators.instances().update(ORDERS, CoreFixture.at("web-1", 80), 5, true, Map.of("canary", "yes"));

        eureka.status("PUT", A + "/metadata?colour=blue&accessToken=secret");

        Instance registered =
                core.services.viewOrAbsent(ORDERS).eurekaInstances().get(0);
        assertThat(registered.weight()).isOne();
        assertThat(registered.metadata()).containsKey("colour").doesNotContainKeys("canary", "accessToken");
    }

    @Test
    void aLeaseOutlastsSilenceForItsDurationAndEndsAfterTwice() {
        eureka.register(a());

        core.time.advance(Duration.ofSeconds(89));
        assertThat(statusOfA()).isEqualTo("UP");
        core.time.advance(Duration.ofSeconds(3));
        assertThat(statusOfA()).isEqualTo("DOWN");
        assertThat(eureka.status("PUT", A)).isEqualTo(200);
        assertThat(statusOfA()).isEqualTo("UP");
        core.time.advance(Duration.ofSeconds(182));
        assertThat(eureka.status("PUT", A)).isEqualTo(404);
    }

    @Test
    void aLeaseOutlastsSilenceWhenItsMemberDies() {
        Trio trio = new Trio();
        int port = portOfFirstMember(trio);
        new EurekaMember(trio, 1).register(instance("Orders", "a", "web-1", port));
        trio.time.advance(Duration.ofMillis(100));

        trio.cutOff.add(trio.node(1).id);
        trio.time.advance(Duration.ofSeconds(85));

        for (int survivor : List.of(2, 3)) {
            JsonNode shown = new EurekaMember(trio, survivor).get(A);
            assertThat(shown.at("/instance/status").asString()).isEqualTo("UP");
        }
        // The member that adopts it asks for a registration, once.
        EurekaMember adopter = new EurekaMember(trio, trio.node(2).distro.isResponsibleFor("web-1:" + port) ? 2 : 3);
        assertThat(adopter.status("PUT", A)).isEqualTo(404);
        adopter.register(instance("Orders", "a", "web-1", port));
        assertThat(adopter.status("PUT", A)).isEqualTo(200);
    }

    @Test
    void anOrphanThatStaysSilentEndsOnTime() {
        Trio trio = new Trio();
        new EurekaMember(trio, 1).register(instance("Orders", "a", "web-1", portOfFirstMember(trio)));
        trio.time.advance(Duration.ofMillis(100));
        trio.cutOff.add(trio.node(1).id);
        EurekaMember survivor = new EurekaMember(trio, 2);

        trio.time.advance(Duration.ofMinutes(2));
        assertThat(survivor.get(A).at("/instance/status").asString()).isEqualTo("DOWN");
        trio.time.advance(Duration.ofSeconds(90));
        assertThat(survivor.status("GET", A)).isEqualTo(404);
    }

    @Test
    void theRegistrationOfNodesClientNeedsNoIdLeaseOrTimestamp() {
        eureka.post("node-shop", """
                {"instance":{"app":"node-shop","hostName":"localhost","ipAddr":"127.0.0.1","sid":null,"more":[1],
                "vipAddress":"shop.example.test","port":{"$":"8080","@enabled":true},"metadata":{"n":1,"none":null}}}
                """);

        assertThat(core.discovery
                        .instances(service("node-shop"), Selection.ALL)
                        .get(0)
                        .metadata())
                .isEqualTo(Map.of(
                        "n", "1",
                        "preserved.heart.beat.interval", "30000",
                        "preserved.heart.beat.timeout", "90000",
                        "preserved.ip.delete.timeout", "180000",
                        "eureka.status", "UP",
                        "eureka.ipAddr", "127.0.0.1",
                        "eureka.vipAddress", "shop.example.test"));
        assertThat(eureka.status("PUT", "/apps/node-shop/localhost?lastDirtyTimestamp=5"))
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            instanceId         | "a/b"                     | instance.instanceId': a/b
            instanceId         | "a;b"                     | instance.instanceId': a;b
            instanceId         | ".a"                      | instance.instanceId': .a
            instanceId         | "mirror:a"                | instance.instanceId': mirror:a
            instanceId         | ["a"]                     | body.instance.instanceId
            app                | "OTHER"                   | instance.app': OTHER (expected: ORDERS
            hostName           | null                      | instance.hostName': absent
            hostName           | "a b"                     | instance.hostName': a b
            port               | {"$":-1,"@enabled":false} | instance.port.$': -1
            status             | "SIDEWAYS"                | instance.status': SIDEWAYS (expected: one of
            overriddenStatus   | "SIDEWAYS"                | instance.overriddenStatus': SIDEWAYS
            port               | 80                        | body.instance.port
            port               | null                      | instance.port.$': absent
            port               | {"$":65536}               | instance.port.$': 65536
            securePort         | {"$":1,"@enabled":"maybe"} | instance.securePort.@enabled': maybe
            metadata           | {"a":{}}                  | body.instance.metadata.a
            leaseInfo          | {"durationInSecs":1e30}   | body.instance.leaseInfo.durationInSecs
            """)
    void aMalformedRegistrationIsRefusedWithItsReason(String field, String value, String reason) {
        Response response = eureka.post("ORDERS", EurekaMember.body(a().set(field, RecordJson.MAPPER.readTree(value))));

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains(reason);
        assertThat(core.services.serviceCount()).isZero();
        assertThat(eureka.rejections("invalid")).isOne();
    }

    /** Eureka takes each of these too. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            hostName           | "测试-PC"                         | /hostName                 | 127.0.0.9
            hostName           | "Jürgens Mac"                     | /hostName                 | 127.0.0.9
            lastDirtyTimestamp | ""                                | /lastDirtyTimestamp       | 0
            lastDirtyTimestamp | -1                                | /lastDirtyTimestamp       | 0
            lastDirtyTimestamp | "2030-01-01T00:00:00Z"            | /lastDirtyTimestamp       | 0
            status             | ""                                | /status                   | UNKNOWN
            port               | {"$":80.0}                        | /port/$                   | 80
            port               | {"$":80,"@enabled":""}            | /port/@enabled            | false
            securePort         | {"$":443,"@enabled":""}           | /securePort/@enabled      | false
            securePort         | {"$":-1,"@enabled":"false"}       | /securePort/$             | 443
            leaseInfo          | {"durationInSecs":70.0}           | /leaseInfo/durationInSecs | 70
            leaseInfo          | {"registrationTimestamp":1.75e12} | /leaseInfo/durationInSecs | 90
            """)
    void aLooseRegistrationIsTakenAndRenewed(String field, String value, String pointer, String listed) {
        eureka.register(a().put("ipAddr", "127.0.0.9").set(field, RecordJson.MAPPER.readTree(value)));

        assertThat(eureka.get(A).at("/instance" + pointer).asString()).isEqualTo(listed);
        assertThat(eureka.status("PUT", A + "?lastDirtyTimestamp=")).isEqualTo(200);
    }

    @Test
    void aDisabledPortBesideTheSecureOneMayHaveAnyNumber() {
        ObjectNode sent = a();
        sent.putObject("port").put("$", -1).put("@enabled", "false");
        sent.putObject("securePort").put("$", 8443).put("@enabled", "true");

        eureka.register(sent);

        assertThat(consumersSee()).containsExactly("web-1:8443");
    }

    @Test
    void aHostNameThatIsNoAddressStillServesAsTheId() {
        eureka.register(a().put("hostName", "é-pc").put("ipAddr", "127.0.0.9").without("instanceId"));

        assertThat(eureka.status("PUT", "/apps/ORDERS/%C3%A9-pc")).isEqualTo(200);
        assertThat(consumersSee()).containsExactly("127.0.0.9:80");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?eureka.override=UP", "?secure=true", "?preserved.ip.delete.timeout=1", "?=empty"})
    void theMetadataCallRefusesWhatIsNotTheClients(String query) {
        eureka.register(a());

        Response response = eureka.send("PUT", A + "/metadata" + query, Map.of(), "");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.length()).isZero();
        assertThat(response.headers().get("Registry-Error")).contains("expected:");
    }

    private Response postXml(String xml) {
        return eureka.send("POST", "/apps/ORDERS", Map.of("Content-Type", "application/xml; charset=UTF-8"), xml);
    }

    private static int portOfFirstMember(Trio trio) {
        return IntStream.range(1, 1_000)
                .filter(each -> trio.node(1).distro.isResponsibleFor("web-1:" + each))
                .findFirst()
                .orElseThrow();
    }

    private void connect(Instance instance) {
        core.operators.connections().register(CoreFixture.CALLER, core.connect("sdk").client, ORDERS, instance);
    }

    private static ObjectNode a() {
        return instance("Orders", "a", "web-1", 80);
    }

    private String statusOfA() {
        return eureka.get(A).at("/instance/status").asString();
    }

    private List<String> consumersSee() {
        return core.discovery.instances(ORDERS, Selection.ALL).stream()
                .map(Instance::address)
                .toList();
    }
}
