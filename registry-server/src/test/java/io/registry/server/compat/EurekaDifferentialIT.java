package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The same calls go to Eureka's server and to ours, and must give the same statuses and lists. The calls avoid only the
 * differences that {@code docs/reference/protocols.md} and the package {@code eureka} list.
 */
@ExtendWith(SharedServer.class)
@Tag("clients")
@Tag("long")
class EurekaDifferentialIT {

    private static final int EUREKA_PORT = Ports.free();
    private static final String EUREKA_URL = "http://127.0.0.1:" + EUREKA_PORT + "/eureka";

    /** It has no peer but itself, and no cache. */
    private static final DrivenProcess EUREKA = new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0")
            .compileEurekaServer()
            .start(
                    "original.Server",
                    "--server.address=127.0.0.1",
                    "--server.port=" + EUREKA_PORT,
                    "--eureka.instance.hostname=127.0.0.1",
                    "--eureka.client.service-url.defaultZone=" + EUREKA_URL + "/",
                    "--eureka.server.my-url=" + EUREKA_URL + "/",
                    "--eureka.client.register-with-eureka=false",
                    "--eureka.client.fetch-registry=false",
                    "--eureka.server.use-read-only-response-cache=false",
                    "--eureka.server.response-cache-auto-expiration-in-seconds=0");

    private final EurekaPair both;
    private long timestamp = 1_000;

    EurekaDifferentialIT(TestServer server) {
        both = new EurekaPair(EUREKA_URL, "http://" + server.address() + "/eureka/ns/" + Unique.name("same") + "/SHOP");
    }

    @AfterEach
    void cancelAll() {
        both.cancelAll();
    }

    @AfterAll
    static void stopEureka() {
        EUREKA.close();
    }

    @Test
    void replicasBehindOneNameAreReplacedOneByOne() {
        for (String id : List.of("a", "b", "c")) {
            assertThat(both.register(instance("orders", id, "orders.apps.test", 80)))
                    .isEqualTo(204);
        }
        both.compareLists();

        for (String id : List.of("a", "b")) {
            both.register(instance("orders", id + "2", "orders.apps.test", 80).put("status", "STARTING"));
            both.register(instance("orders", id + "2", "orders.apps.test", 80));
            both.register(instance("orders", id, "orders.apps.test", 80).put("status", "DOWN"));
            assertThat(both.call("DELETE", "/apps/ORDERS/" + id)).isEqualTo(200);
            assertThat(both.call("PUT", "/apps/ORDERS/" + id)).isEqualTo(404);
            assertThat(both.call("PUT", "/apps/ORDERS/c")).isEqualTo(200);
            both.compareLists();
        }
    }

    @Test
    void everyFieldOfARegistrationComesBack() {
        ObjectNode full = instance("orders", "full", "web-1", 80)
                .put("appGroupName", "SHOP")
                .put("asgName", "orders-v001")
                .put("sid", "s-1")
                .put("countryId", 49)
                .put("isCoordinatingDiscoveryServer", "true")
                .put("overriddenStatus", "OUT_OF_SERVICE")
                .put("homePageUrl", "http://web-1/")
                .put("statusPageUrl", "http://web-1/info")
                .put("healthCheckUrl", "http://web-1/health")
                .put("secureHealthCheckUrl", "https://web-1/health");
        full.withObjectProperty("port").put("@enabled", "false");
        full.putObject("securePort").put("$", 8443).put("@enabled", "true");
        full.putObject("leaseInfo").put("renewalIntervalInSecs", 3_000).put("durationInSecs", 3_600);
        full.putObject("metadata")
                .put("secure", "maybe")
                .put("eureka.zone", "a")
                .put("preserved.note", "b");
        amazon(full).put("instance-id", "i-1").put("availability-zone", "eu-west-1a");
        ObjectNode withoutMachine = instance("orders", "bare", "web-2", 80);
        amazon(withoutMachine).put("ami-id", "ami-1");
        ObjectNode netflix = instance("orders", "netflix", "web-3", 80);
        netflix.withObjectProperty("dataCenterInfo").put("name", "Netflix");

        assertThat(List.of(both.register(full), both.register(withoutMachine), both.register(netflix)))
                .containsOnly(204);

        both.compareLists();
    }

    @Test
    void anInstanceWithoutAnIdHasThatOfItsMachineOrItsHostName() {
        ObjectNode inAmazon = instance("orders", "", "web-1", 80).without("instanceId");
        amazon(inAmazon).put("instance-id", "i-0abc");
        both.register(inAmazon);
        both.register(instance("orders", "", "web-2", 80).without("instanceId"));

        for (String method : List.of("PUT", "GET", "DELETE")) {
            assertThat(both.call(method, "/apps/ORDERS/web-1")).isEqualTo(404);
            assertThat(both.call(method, "/apps/ORDERS/i-0abc")).isEqualTo(200);
            assertThat(both.call(method, "/apps/ORDERS/web-2")).isEqualTo(200);
        }
    }

    @Test
    void aRegistrationMayBeXml() {
        assertThat(both.call("POST", "/apps/ORDERS", "application/xml", """
                <instance><instanceId>x</instanceId><hostName>web-1</hostName><app>ORDERS</app><ipAddr>127.0.0.9</ipAddr>
                <vipAddress>orders</vipAddress><secureVipAddress>orders</secureVipAddress><status>STARTING</status>
                <port enabled="true">80</port><securePort enabled="false">8443</securePort>
                <dataCenterInfo><name>Amazon</name><metadata><instance-id>i-1</instance-id></metadata></dataCenterInfo>
                <leaseInfo><renewalIntervalInSecs>30</renewalIntervalInSecs><durationInSecs>3600</durationInSecs></leaseInfo>
                <metadata><my__key>a&lt;b</my__key></metadata><lastDirtyTimestamp>5</lastDirtyTimestamp></instance>
                """)).isEqualTo(204);

        both.compareLists();
    }

    @Test
    void randomCallsGiveTheSameAnswers() {
        play(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomCallsGiveTheSameAnswersForMoreSeeds(long seed) {
        play(seed);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(2, 16);
    }

    private void play(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 6; round++) {
            for (int call = 0; call < 25; call++) {
                randomCall(random);
            }
            both.compareLists();
        }
    }

    private void randomCall(Random random) {
        String name = pick(random, "orders", "Cart");
        // Eureka shares an override among the applications that have the same id.
        String id = name + "-" + random.nextInt(4);
        String path = "/apps/" + name.toUpperCase(Locale.ROOT) + "/" + id;
        JsonNode known = both.instance(path);
        String status = known.path("status").asString("UP");
        boolean overridden = !known.path("overriddenStatus").asString("UNKNOWN").equals("UNKNOWN");
        switch (random.nextInt(10)) {
            case 0 -> both.call("DELETE", path);
            case 1 -> both.call("PUT", path + "?status=UP&lastDirtyTimestamp=" + (timestamp - random.nextInt(5)));
            case 2 -> both.call("PUT", path + "/metadata?" + pick(random, "zone", "colour") + "=" + random.nextInt(3));
            // The two differ in how an override meets an instance that is not UP.
            case 3, 4 -> {
                if (status.equals("UP")) {
                    both.call("PUT", path + "/status?value=" + pick(random, "OUT_OF_SERVICE", "DOWN"));
                } else if (overridden) {
                    both.call("DELETE", path + "/status?value=UP");
                }
            }
            default -> both.register(randomInstance(random, name, id));
        }
        both.instance(path);
    }

    private ObjectNode randomInstance(Random random, String name, String id) {
        ObjectNode instance = instance(name, id, pick(random, "web-1", "web-2"), 80 + random.nextInt(2))
                .put("status", pick(random, "UP", "UP", "UP", "DOWN", "STARTING"))
                .put("vipAddress", pick(random, name, name, name + "," + name + ".example.test"));
        instance.putObject("securePort").put("$", 8443).put("@enabled", pick(random, "false", "false", "true"));
        if (random.nextBoolean()) {
            instance.putObject("metadata").put("zone", pick(random, "a", "b"));
        }
        return instance;
    }

    private ObjectNode instance(String name, String id, String host, int port) {
        ObjectNode instance = RecordJson.MAPPER
                .createObjectNode()
                .put("instanceId", id)
                .put("app", name.toUpperCase(Locale.ROOT))
                .put("hostName", host)
                .put("ipAddr", "127.0.0.9")
                .put("status", "UP")
                .put("vipAddress", name)
                .put("secureVipAddress", name)
                .put("lastDirtyTimestamp", String.valueOf(++timestamp));
        instance.putObject("port").put("$", port).put("@enabled", "true");
        instance.putObject("securePort").put("$", 443).put("@enabled", "false");
        instance.putObject("leaseInfo").put("renewalIntervalInSecs", 30).put("durationInSecs", 3_600);
        instance.putObject("dataCenterInfo")
                .put("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                .put("name", "MyOwn");
        return instance;
    }

    /** Puts an instance into an Amazon data center, and returns the metadata of that. */
    private static ObjectNode amazon(ObjectNode instance) {
        return instance.putObject("dataCenterInfo")
                .put("@class", "com.netflix.appinfo.AmazonInfo")
                .put("name", "Amazon")
                .putObject("metadata");
    }

    private static String pick(Random random, String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
