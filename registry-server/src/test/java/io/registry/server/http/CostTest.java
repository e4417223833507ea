package io.registry.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only a few scans run at once, but 200 of any other call. So no other call may build a large response. */
@Tag("node")
@ExtendWith(SharedServer.class)
class CostTest {

    /** The calls that are no scans although their response has a list, a map or a file, and what bounds each. */
    private static final String BOUNDED = """
            # Shared among the callers, and encoded by one at a time
            GET /v1/ns/instance/list
            GET /v1/ns/service
            GET /v1/ns/service/list
            GET /v1/ns/service/names
            GET /prometheus
            GET /prometheus/namespaceId/{namespaceId}
            GET /prometheus/namespaceId/{namespaceId}/service/{service}
            GET /eureka/apps
            GET /eureka/apps/delta
            GET /eureka/apps/{app}
            GET /eureka/vips/{vip}
            GET /eureka/svips/{vip}
            GET /
            GET /index.html
            GET /console/{**}
            GET /openapi.json
            # Scans with the parameters or the data that make them large; texts wait in LongTexts
            GET /v1/cs/configs
            POST /v1/cs/configs
            GET /v1/cs/history
            GET /v3/admin/cs/config/gray
            GET /v3/admin/ns/drain/preview
            # In proportion to the request, or to what it changes
            POST /v1/cs/configs/listener
            POST /v3/admin/cs/config/changes
            POST /v3/admin/cs/config/changes/check
            POST /v3/admin/cs/config/masks
            POST /v3/admin/cs/config/syntax
            PUT /v1/ns/instance/metadata/batch
            DELETE /v1/ns/instance/metadata/batch
            PUT /v3/admin/ns/drain
            PUT /v3/admin/ns/zone
            DELETE /v1/auth/users
            # One instance or user
            GET /v1/ns/instance
            GET /eureka/instances/{id}
            GET /v3/auth/caller
            # A few rows, or a few for each member
            GET /v1/ns/service/selector/types
            GET /v1/ns/health/checkers
            GET /v1/ns/operator/switches
            GET /v1/console/server/state
            GET /v1/core/cluster/nodes
            GET /v1/core/cluster/self
            GET /v1/core/cluster/simple/nodes
            GET /v3/admin/core/cluster/member
            GET /v3/admin/core/cluster/distro
            POST /v3/admin/core/cluster/distro/service/repair
            GET /v3/admin/core/loader/cluster
            GET /v3/admin/core/state/problems
            GET /v3/admin/core/state/summary
            DELETE /v3/admin/ns/hold/everywhere
            GET /v3/auth/source/list
            GET /v3/auth/key
            POST /v3/auth/ldap/test
            """;

    private final TestServer server;
    private final Routes routes;

    CostTest(TestServer server) {
        this.server = server;
        this.routes = server.bean(Routes.class);
    }

    /** {@code OpenApiTest} shows that the declared responses are the real ones. */
    @Test
    void everyResponseThatCanGrowIsOfAScanOrHasAnotherBound() {
        String service = Unique.name("cost");
        server.http().post("/v1/ns/service", "serviceName", service).ok();
        Set<List<Object>> aliases = new HashSet<>();
        Stream<String> unlimited = routes.all().stream()
                .filter(route -> !cost(route, "pageNo=1&pageSize=1&serviceName=" + service)
                        .isScan())
                .filter(route -> route.operation().responses().stream()
                        .anyMatch(each ->
                                grows(each.type()) || each.arguments().stream().anyMatch(CostTest::grows)))
                .filter(route ->
                        aliases.add(List.of(route.method(), route.operation().summary())))
                .map(route -> route.method() + " " + route.path());

        assertThat(unlimited)
                .as("declare a scan with Operation.costing, or say here what else bounds the response")
                .containsExactlyInAnyOrderElementsOf(
                        BOUNDED.lines().filter(line -> !line.startsWith("#")).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /v3/admin/ns/instance/list, '', SCAN",
        "GET, /v1/ns/operator/metrics, onlyStatus=false, SMALL",
        "GET, /v3/admin/ns/client, clientId=c, SMALL",
        "GET, /v1/cs/configs, dataId=d, SMALL",
        "GET, /v1/cs/configs, search=accurate, SCAN",
        "GET, /v1/cs/configs, exportV2=true, SCAN",
        "POST, /v1/cs/configs, import=true, SCAN",
        "POST, /v1/cs/configs, clone=true, SCAN",
        "DELETE, /v1/cs/configs, delType=ids, SCAN",
        "GET, /v1/cs/history, search=accurate, SCAN",
        "GET, /v3/admin/cs/config/list, consistent=true, SCAN_ACROSS_MEMBERS",
        "GET, /v3/admin/ns/consumers, ip=127.0.0.7&verdict=true, URGENT",
        "GET, /v3/admin/ns/consumers, ip=127.0.0.7&verdict=true&pageSize=500, URGENT_SCAN",
        "GET, /v3/admin/ns/consumers, zone=a&verdict=true, URGENT_SCAN",
        "GET, /v3/admin/ns/drain/preview, network=127.1.0.0/16, URGENT_SCAN",
        "POST, /v1/auth/login, '', URGENT",
        "POST, /v1/auth/login, username=newcomer&password=p, FIRST_LOGIN"
    })
    void parametersChooseTheCost(String method, String path, String query, Cost expected) {
        assertThat(cost(Objects.requireNonNull(routes.find(method, path)), query))
                .isEqualTo(expected);
    }

    /** In a cold start, all applications call at once, and scans would be refused. */
    @Test
    void noCallOfApplicationsIsAScanInALargeEstate() {
        String namespace = Unique.name("large");
        try (NamingClient provider = NamingClient.on(server.port()).namespace(namespace)) {
            for (int i = 0; i < 2_001; i++) {
                provider.register("s" + i, "127.0.0.9", 80);
            }
            for (int i = 0; i <= 16; i++) {
                server.http()
                        .form("checkPort", 0, "useInstancePort4Check", true, "healthChecker", "{\"type\":\"NONE\"}")
                        .put(
                                "/v1/ns/cluster",
                                "namespaceId",
                                namespace,
                                "serviceName",
                                "G1@@s0",
                                "clusterName",
                                "c" + i)
                        .ok();
            }
            String query = "namespaceId=" + namespace + "&groupName=G1&serviceName=s0&pageNo=1&pageSize=2147483647";

            assertThat(routes.all())
                    .filteredOn(route -> ClientCalls.contains(route.method(), route.path()))
                    .hasSizeGreaterThan(40)
                    .noneMatch(route -> cost(route, query).isScan());
            assertThat(server.http()
                            .get("/v2/ns/service?withEmptyClusters=true&" + query)
                            .data()
                            .path("clusterMap"))
                    .hasSizeGreaterThan(16);
            for (int count = 2_001; count <= 2_002; count++) {
                assertThat(server.http()
                                .get("/v1/ns/service/list?" + query)
                                .json()
                                .path("doms"))
                        .hasSize(count);
                assertThat(server.http()
                                .get("/v2/ns/service/list?" + query)
                                .data()
                                .path("services"))
                        .hasSize(count);
                assertThat(server.http()
                                .get("/v1/ns/service/names?" + query)
                                .json()
                                .path("services")
                                .path(namespace))
                        .hasSize(count);
                provider.register("s" + count, "127.0.0.9", 80);
            }
        }
    }

    private static Cost cost(Route route, String query) {
        Params params = Params.parse(query, new byte[0]);
        return route.cost(new HttpCall(route.method(), route.path(), params, name -> null, "127.0.0.1").on(route));
    }

    private static boolean grows(Class<?> type) {
        return type.isArray()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || type.isRecord()
                        && Arrays.stream(type.getRecordComponents())
                                .map(RecordComponent::getType)
                                .anyMatch(part -> part != type && grows(part));
    }
}
