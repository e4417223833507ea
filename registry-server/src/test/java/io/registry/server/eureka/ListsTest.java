package io.registry.server.eureka;

import static io.registry.server.core.CoreFixture.service;
import static io.registry.server.eureka.EurekaMember.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.http.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What Eureka's clients see of the instances of all protocols. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class ListsTest {

    private final CoreFixture core = new CoreFixture();
    private final EurekaMember eureka = new EurekaMember(core);

    @BeforeEach
    void start() {
        core.start(List.of());
    }

    @Test
    void nacosInstancesGetAnIdAndAStatus() {
        register("orders", Instance.of("127.0.0.1", 80));
        register("Orders", Instance.builder("127.0.0.2", 80).cluster("east").build());
        register("orders", Instance.builder("127.0.0.3", 80).weight(0).build());
        register("orders", Instance.builder("127.0.0.4", 80).enabled(false).build());
        register("orders", Instance.builder("127.0.0.5", 80).healthy(false).build());
        register("providers:org.example.Greeter::", Instance.of("127.0.0.6", 80));

        JsonNode all = eureka.get("/apps").get("applications");

        assertThat(all.get("application")).hasSize(1);
        assertThat(all.get("apps__hashcode").asString()).isEqualTo("DOWN_1_OUT_OF_SERVICE_2_UP_2_");
        assertThat(rows(all, "instanceId", "vipAddress", "status"))
                .containsExactly(
                        "127.0.0.2:Orders:80:east Orders UP",
                        "127.0.0.1:orders:80 orders UP",
                        "127.0.0.3:orders:80 orders OUT_OF_SERVICE",
                        "127.0.0.4:orders:80 orders OUT_OF_SERVICE",
                        "127.0.0.5:orders:80 orders DOWN");
    }

    @Test
    void theProtectionThresholdKeepsUnhealthyInstancesUp() {
        core.operators.services().create(service("orders"), new ServiceMetadata(true, 0.6f, Map.of(), Selector.NONE));
        register("orders", Instance.of("127.0.0.1", 80));
        register("orders", Instance.builder("127.0.0.2", 80).healthy(false).build());

        assertThat(rows(eureka.get("/apps"), "status")).containsExactly("UP", "UP");
    }

    @Test
    void aSecureNacosInstanceHasOnlyItsSecurePort() {
        register(
                "orders",
                Instance.builder("127.0.0.1", 8443).metadata("secure", "true").build());

        JsonNode shown = eureka.get("/apps/ORDERS/127.0.0.1:orders:8443").get("instance");

        assertThat(shown.get("port")).hasToString("{\"$\":8443,\"@enabled\":\"false\"}");
        assertThat(shown.get("securePort")).hasToString("{\"$\":8443,\"@enabled\":\"true\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | zone                               | a       | http://127.0.0.1:80/  | http://127.0.0.1:80/actuator/health
            ::1       | secure                             | true    | https://[::1]:80/     | https://[::1]:80/actuator/health
            web       | management.port                    | 81      | http://web:80/        | http://web:81/actuator/health
            web       | management.context-path            | /admin/ | http://web:80/        | http://web:80/admin/actuator/health
            web       | management.endpoints.web.base-path | /       | http://web:80/        | http://web:80/health
            web       | management.context-path            | @other  | http://web:80/        | http://web:80/actuator/health
            """)
    void aNacosInstanceHasAHomePageAndAHealthCheck(String host, String key, String value, String home, String health) {
        register("orders", Instance.builder(host, 80).metadata(key, value).build());

        assertThat(rows(eureka.get("/apps"), "homePageUrl", "healthCheckUrl")).containsExactly(home + " " + health);
    }

    @Test
    void eurekasKeysCountOnlyAsItsProtocolHasRegisteredThem() {
        Map<String, String> forged = Map.of(
                "eureka.status",
                "UP",
                "eureka.vipAddress",
                "payments",
                "eureka.secureVipAddress",
                "payments",
                "eureka.ipAddr",
                "127.0.0.66");
        register("reports", Instance.builder("plain", 80).metadata(forged).build());
        register(
                "reports",
                Instance.builder("generated", 80)
                        .metadata(forged)
                        .metadata("preserved.instance.id.generator", "snowflake")
                        .build());
        core.operators
                .connections()
                .register(
                        CoreFixture.CALLER,
                        core.connect("sdk").client,
                        service("reports"),
                        Instance.builder("connected", 80)
                                .id("chosen")
                                .metadata(forged)
                                .build());
        eureka.register(instance("reports", "a", "updated", 80));
        core.operators.instances().update(service("reports"), CoreFixture.at("updated", 80), 1, true, forged);

        assertThat(rows(eureka.get("/apps"), "instanceId", "ipAddr", "vipAddress", "secureVipAddress"))
                .containsExactlyInAnyOrder(
                        "a updated reports reports",
                        "plain:reports:80 plain reports reports",
                        "generated:reports:80 generated reports reports",
                        "connected:reports:80 connected reports reports");
        assertThat(rows(eureka.get("/vips/payments"), "instanceId")).isEmpty();
    }

    @Test
    void twoInstancesWithOneIdCountOnce() {
        eureka.register(instance("orders", "127.0.0.1:orders:80", "web-1", 80).put("lastDirtyTimestamp", 5));
        register("orders", Instance.of("127.0.0.1", 80));

        JsonNode all = eureka.get("/apps");

        assertThat(rows(all, "hostName")).containsExactly("web-1");
        assertThat(all.at("/applications/apps__hashcode").asString()).isEqualTo("UP_1_");
    }

    @Test
    void aNamespaceAndAGroupInThePathSelectOtherServices() {
        String scoped = "/ns/dev/SHOP/apps";
        eureka.send("POST", scoped + "/ORDERS", Map.of(), EurekaMember.body(instance("orders", "a", "web-1", 80)));

        assertThat(core.services.services()).containsExactly(new ServiceKey("dev", "SHOP", "orders"));
        assertThat(rows(eureka.get(scoped), "instanceId")).containsExactly("a");
        assertThat(rows(eureka.get("/apps"), "instanceId")).isEmpty();
        assertThat(eureka.status("GET", "/ns/dev/*/apps")).isEqualTo(400);
    }

    @Test
    void callersShareTheBytesOfAListUntilItChanges() throws IOException {
        Map<String, String> gzip = Map.of("Accept", "application/json", "Accept-Encoding", "gzip,deflate");
        eureka.register(instance("orders", "a", "web-1", 80));
        Response first = eureka.send("GET", "/apps", gzip, "");
        assertThat(new GZIPInputStream(new ByteArrayInputStream(first.shared())))
                .hasContent(eureka.get("/apps").toString());

        core.time.advance(Duration.ofSeconds(5));
        eureka.status("PUT", "/apps/ORDERS/a");
        assertThat(eureka.send("GET", "/apps", gzip, "")).isSameAs(first);

        eureka.register(instance("orders", "b", "web-2", 80));
        assertThat(eureka.send("GET", "/apps", gzip, "")).isSameAs(first);
        core.time.advance(ScopeWatch.AGE_MAX);
        assertThat(rows(eureka.get("/apps"), "instanceId")).containsExactly("a", "b");
    }

    @Test
    void nothingIsKeptBeforeTheFirstListOrAfterTenIdleMinutes() {
        register("orders", Instance.builder("127.0.0.1", 80).ephemeral(false).build());
        eureka.get("/ns/invented/GROUP/apps");
        assertThat(eureka.cachedBytes()).isZero();

        eureka.get("/apps");
        core.time.advance(Duration.ofMinutes(9));
        assertThat(eureka.cachedBytes()).isPositive();
        core.time.advance(Duration.ofMinutes(2));
        assertThat(eureka.cachedBytes()).isZero();
    }

    @Test
    void aListBeyondTheLimitIsRefusedAndNeverCut() {
        EurekaMember small = new EurekaMember(core, 3_700);
        for (int port = 1; port <= 7; port++) {
            small.register(instance("orders", "i" + port, "web-1", port));
            core.time.advance(ScopeWatch.AGE_MAX);

            // Six instances are too large once they are encoded, and seven already by their number.
            Response response = small.send("GET", "/apps", EurekaMember.JSON, "");
            assertThat(response.status()).as("%d instances", port).isEqualTo(port <= 5 ? 200 : 503);
            assertThat(response.length() == 0).isEqualTo(port > 5);
        }
        assertThat(small.rejections("too-large")).isEqualTo(2);

        small.status("DELETE", "/apps/ORDERS/i7");
        small.status("DELETE", "/apps/ORDERS/i6");
        core.time.advance(ScopeWatch.AGE_MAX);
        for (int vip = 0; vip < 50; vip++) {
            small.get("/vips/" + vip);
        }
        assertThat(small.cachedBytes()).isLessThanOrEqualTo(2 * 3_700);
        assertThat(rows(small.get("/apps"), "instanceId")).hasSize(5);
        assertThat(small.send("GET", "/apps", EurekaMember.JSON, ""))
                .isSameAs(small.send("GET", "/apps", EurekaMember.JSON, ""));
    }

    @Test
    void allGroupsShareOneBudget() {
        EurekaMember small = new EurekaMember(core, 3_700);
        for (int group = 0; group < 20; group++) {
            core.operators
                    .instances()
                    .register(CoreFixture.CALLER, new ServiceKey("dev", "G" + group, "orders"), Instance.of("web", 80));
            small.get("/ns/dev/G" + group + "/apps");
        }

        assertThat(small.cachedBytes()).isBetween(1.0, 2.0 * 3_700);
    }

    @ParameterizedTest
    @CsvSource({"json, gzip", "xml, gzip", "json, identity", "json, gzip;q=0"})
    void aListWithCopiedSectionsEqualsOneThatIsWrittenAnew(String format, String coding) throws IOException {
        Map<String, String> headers = Map.of("Accept", format, "Accept-Encoding", coding);
        Random random = new Random(1);
        for (int round = 0; round < 8; round++) {
            for (int change = 0; change < (round == 0 ? 150 : 2); change++) {
                register("app-" + random.nextInt(40), Instance.of("web", 1 + random.nextInt(1_000)));
            }
            core.time.advance(ScopeWatch.AGE_MAX);

            byte[] sent = eureka.send("GET", "/apps", headers, "").shared();

            InputStream in = new ByteArrayInputStream(sent);
            assertThat((coding.equals("gzip") ? new GZIPInputStream(in) : in).readAllBytes())
                    .isEqualTo(new EurekaMember(core)
                            .send("GET", "/apps", Map.of("Accept", format), "")
                            .shared());
        }
    }

    @Test
    void aChangeRewritesOnlyItsOwnSection() {
        List<ListedInstance> instances = IntStream.range(0, 2_000)
                .mapToObj(each -> ListedInstance.of(service("app-" + each % 200), Instance.of("web", each), true))
                .toList();
        List<ApplicationList> written = new ArrayList<>();
        Body.Edition edition = Body.Edition.NONE;
        for (int removed = 0; removed < 2; removed++) {
            written.clear();
            try (Body body = new Body(new Encoding(true, true), Long.MAX_VALUE, edition)) {
                for (ApplicationList section :
                        ApplicationList.of(instances.stream().skip(removed)).sections()) {
                    body.section(section, () -> written.add(section));
                }
                edition = body.finish();
            }
        }

        assertThat(edition.sections()).hasSizeGreaterThan(5);
        assertThat(written).hasSize(1);
    }

    private void register(String name, Instance instance) {
        core.operators.instances().register(CoreFixture.CALLER, service(name), instance);
    }

    static List<String> rows(JsonNode list, String... fields) {
        return list.findParents("instanceId").stream()
                .map(instance -> Stream.of(fields)
                        .map(field -> instance.get(field).asString())
                        .collect(Collectors.joining(" ")))
                .toList();
    }
}
