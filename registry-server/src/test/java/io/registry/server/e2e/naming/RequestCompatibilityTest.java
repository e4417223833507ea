package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Requests without a login, as people, scripts and third-party tools send them. */
@ExtendWith(SharedServer.class)
@Tag("protocols")
@Tag("slow")
class RequestCompatibilityTest {

    private static final String AT = "&ip=127.0.0.9&port=80";

    private final TestServer server;
    private final Http http;
    private final String service = Unique.name("people");

    RequestCompatibilityTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    private Response call(String methodAndPath) {
        String line = methodAndPath.replace("{s}", service);
        int blank = line.indexOf(' ');
        return server.http().anonymous().exchange(line.substring(0, blank), line.substring(blank + 1));
    }

    private String done(String methodAndPath) {
        return call(methodAndPath).ok();
    }

    private String list() {
        return done("GET /v1/ns/instance/list?serviceName={s}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/ns/instance       | /v1/ns/service       | serviceName={s}
            /v2/ns/instance       | /v2/ns/service       | serviceName={s}
            /v3/admin/ns/instance | /v3/admin/ns/service | serviceName={s}
            """)
    void serviceIsManagedWithoutALogin(String instance, String ofService, String named) {
        done("POST " + ofService + "?" + named + "&protectThreshold=0.5");
        done("PUT " + ofService + "?" + named + "&protectThreshold=0");
        assertThat(done("GET " + ofService + "?" + named)).contains("\"protectThreshold\":0.0");
        done("POST " + instance + "?" + named + AT + "&ephemeral=false");
        assertThat(list()).contains("127.0.0.9");

        done("PUT " + instance + "?" + named + AT + "&enabled=false");
        assertThat(list()).contains("\"hosts\":[]");
        assertThat(done("GET /v1/ns/catalog/services?pageNo=1&pageSize=10&serviceNameParam={s}"))
                .contains(service);

        done("DELETE " + instance + "?" + named + AT);
        done("DELETE " + ofService + "?" + named);
        assertThat(call("GET " + ofService + "?" + named).statusCode()).isNotEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance", "/v3/admin/ns/instance"})
    void deregistrationRemovesInstancesOfEitherKind(String path) {
        for (String kind : new String[] {"", "&ephemeral=true", "&ephemeral=false"}) {
            String named = "serviceName={s}" + kind.replaceAll("\\W", "");
            done("POST " + path + "?" + named + AT + kind + "&clusterName=hz");
            String other = kind.endsWith("false") ? "&ephemeral=true" : "&ephemeral=false";
            assertThat(call("DELETE " + path + "?" + named + AT + other))
                    .satisfies(refused -> assertThat(refused.statusCode()).isEqualTo(400))
                    .extracting(Response::body)
                    .asString()
                    .contains("ephemeral", "(expected: ");

            done("DELETE " + path + "?" + named + AT + "&clusterName=MY_CLUSTER");
            assertThat(done("GET /v1/ns/instance/list?" + named)).contains("\"hosts\":[]");
        }
    }

    /** Hyperf's driver probes for the service and the instance, and throws on any answer that it does not expect. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hyperfRegistersWithoutALogin(boolean ephemeral) {
        String named = "?serviceName={s}&groupName=api&namespaceId=";
        String metadata = "&metadata=" + Http.encode("{\"protocol\":\"jsonrpc-http\"}");
        Response absent = call("GET /v1/ns/service" + named);
        assertThat(absent.statusCode()).isIn(400, 404, 500);
        assertThat(absent.body().indexOf("not found")).isPositive();
        if (!ephemeral) {
            assertThat(done("POST /v1/ns/service" + named + metadata + "&protectThreshold=0"))
                    .isEqualTo("ok");
        }
        assertThat(call("GET /v1/ns/instance" + named + AT).statusCode()).isEqualTo(404);

        assertThat(done("POST /v1/ns/instance" + named + AT + metadata + "&ephemeral=" + ephemeral))
                .isEqualTo("ok");

        done("GET /v1/ns/service" + named);
        done("GET /v1/ns/instance" + named + AT);
        assertThat(done("GET /v1/ns/instance/list" + named)).contains("127.0.0.9", "jsonrpc-http");
        done("DELETE /v1/ns/instance" + named + AT);
    }

    @Test
    void nacosControllerCreatesAnUncheckedServiceWithoutALogin() {
        // 410 would switch it to the v3 API.
        assertThat(call("GET /v1/ns/service").statusCode()).isEqualTo(400);
        String named = "groupName=DEFAULT_GROUP&namespaceId=&serviceName=" + service;
        assertThat(asController("GET", "/v1/ns/service", named)).contains("service not found");

        assertThat(asController("POST", "/v1/ns/service", named)).isEqualTo("ok");
        String cluster = "checkPort=80&clusterName=DEFAULT&healthChecker=" + Http.encode("{\"type\":\"NONE\"}")
                + "&namespaceId=&serviceName=" + service + "&useInstancePort4Check=true";
        assertThat(asController("PUT", "/v1/ns/cluster", cluster)).isEqualTo("ok");
        done("POST /v1/ns/instance?" + named + AT + "&ephemeral=false&metadata="
                + Http.encode("pad=" + "x".repeat(1_000)));

        assertThat(asController("GET", "/v1/ns/service", named)).contains("\"healthChecker\":{\"type\":\"NONE\"}");
        assertThat(asController("GET", "/v1/ns/instance/list", named + "&healthyOnly=false"))
                .contains("127.0.0.9", "\"healthy\":true");
        done("DELETE /v1/ns/instance?" + named + AT);
    }

    /** nacos-controller sends empty credentials, repeats the query in the body of a write, and cannot inflate. */
    private String asController(String method, String path, String query) {
        return server.http()
                .anonymous()
                .headers("userName", "", "password", "", "Accept", "application/json")
                .headers("Accept-Encoding", "gzip, deflate, br", "User-Agent", "Go-http-client/1.1")
                .body(Http.FORM, method.equals("GET") ? "" : query)
                .exchange(method, path + "?" + query)
                .body();
    }

    /** nacos-sync reads pages of 100 until one is short. */
    @Test
    void nacosSyncPagesThroughTheCatalogWithoutALogin() {
        done("POST /v1/ns/instance?serviceName={s}&groupName={s}" + AT);
        String page = "GET /v1/ns/catalog/services?app=unknown&namespaceId=public&groupNameParam={s}&pageSize=100";

        assertThat(done(page + "&pageNo=1"))
                .contains("\"count\":1", "\"name\":\"" + service + "\"", "\"groupName\":\"" + service + "\"");
        assertThat(done(page + "&pageNo=2")).contains("\"serviceList\":[]");
    }

    @Test
    void oneIsTrueAndZeroIsFalse() {
        done("POST /v1/ns/instance?serviceName={s}" + AT + "&ephemeral=1&enabled=1&healthy=1");

        assertThat(list()).contains("\"ephemeral\":true", "\"enabled\":true", "127.0.0.9");
        assertThat(done("GET /v1/ns/instance/list?serviceName={s}&healthyOnly=1"))
                .contains("127.0.0.9");
        assertThat(done("GET /v2/ns/instance?serviceName={s}" + AT)).contains("\"enabled\":true,\"ephemeral\":true");
    }

    @Test
    void clustersAreAllWhereNoneIsNamed() {
        done("POST /v1/ns/instance?serviceName={s}" + AT + "&clusterName=hz");

        for (String path : new String[] {
            "/v3/client/ns/instance/list", "/v3/admin/ns/instance/list", "/v3/console/ns/instance/list"
        }) {
            assertThat(done("GET " + path + "?serviceName={s}")).contains("127.0.0.9");
        }
        assertThat(done("GET /v1/ns/instance?serviceName={s}" + AT)).contains("\"clusterName\":\"hz\"");
        done("PUT /v1/ns/instance?serviceName={s}" + AT + "&enabled=false");
        assertThat(list()).contains("\"hosts\":[]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /v1/ns/instance?serviceName={s}&ip=127.0.0.9&port=80&enabled=ja             | 400 | Parameter 'enabled': ja (expected: true or false)
            POST /v1/ns/instance?serviceName={s}&ip=127.0.0.9&port=80&weight=heavy           | 400 | Parameter 'weight': heavy (expected: a number)
            POST /v1/ns/instance?serviceName={s}&ip=http://127.0.0.9&port=80                 | 400 | Param 'ip' is illegal
            POST /v1/ns/instance?serviceName={s}&ip=127.0.0.9:80&port=80                     | 400 | Param 'ip' is illegal
            POST /v1/ns/instance?serviceName={s}&ip=127.0.0.9&port=80&metadata=%7B%22a%22:%7B%7D%7D | 400 | expected: a text as the value of a
            PUT /v1/ns/instance?serviceName=known&ip=127.0.0.99&port=80                      | 404 | no matched ip found!
            PUT /v1/ns/instance?serviceName=known&ip=127.0.0.9&port=80&ephemeral=false       | 400 | (expected: true, or nothing)
            GET /v1/ns/instance?serviceName={s}&ip=127.0.0.9&port=80                         | 404 | POST registers one
            GET /v1/ns/service/list?pageNo=abc&pageSize=10                                   | 400 | Parameter 'pageNo': abc (expected: a whole number)
            GET /v1/ns/service/list?pageNo=1&pageSize=99999999999                            | 400 | Parameter 'pageSize': 99999999999
            POST /v1/ns/service?serviceName={s}&protectThreshold=80%25                       | 400 | Parameter 'protectThreshold': 80%
            POST /v2/ns/service?serviceName={s}&protectThreshold=50                          | 400 | Parameter 'protectThreshold': 50
            GET /v3/auth/user/list?pageNo=1&pageSize=10                                      | 403 | This needs a login
            POST /v1/auth/users/login?username=nacos&password=nacos                          | 403 | Wrong user name or password
            GET /v1/ns/instance/list?serviceName={s}&healthyOnly=2                           | 400 | Parameter 'healthyOnly': 2
            PUT /v2/ns/instance?serviceName=known&ip=127.0.0.9&port=81                       | 404 | no matched ip found!
            PUT /v3/admin/ns/instance?serviceName=known&ip=127.0.0.99&port=80                | 404 | no matched ip found!
            PUT /v2/ns/instance?serviceName=known&ip=127.0.0.9&port=80&ephemeral=0           | 400 | (expected: true, or nothing)
            PUT /v3/admin/ns/instance?serviceName=known&ip=127.0.0.9&port=80&ephemeral=0     | 400 | (expected: true, or nothing)
            POST /v3/admin/ns/service?serviceName={s}&protectThreshold=abc                   | 400 | Parameter 'protectThreshold': abc
            POST /v1/ns/service?serviceName={s}&protectThreshold=NaN                         | 400 | Parameter 'protectThreshold': NaN
            POST /v1/ns/service?serviceName={s}&protectThreshold=0,8                         | 400 | Parameter 'protectThreshold': 0,8
            GET /v2/ns/service/list?pageNo=1.5                                               | 400 | Parameter 'pageNo': 1.5
            GET /v3/admin/ns/service/list?pageSize=1e3                                       | 400 | Parameter 'pageSize': 1e3
            GET /v2/ns/instance?serviceName={s}&ip=127.0.0.9&port=80                         | 404 | POST registers one
            GET /v3/admin/ns/instance?serviceName={s}&ip=127.0.0.9&port=80                   | 404 | POST registers one
            POST /v1/auth/login?username=unknown&password=secret                             | 403 | Wrong user name or password
            POST /v3/auth/user/login?username=Nacos&password=nacos                           | 403 | Wrong user name or password
            """)
    void aRefusalNamesItsSubjectAndReason(String request, int status, String why) {
        done("POST /v1/ns/instance?serviceName=known" + AT);

        Response answer = call(request);

        assertThat(answer.body()).contains(why);
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(list()).contains("\"hosts\":[]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "multipart/form-data", "text/plain"})
    void aBodyThatIsNoFormIsNamedAsTheReason(String type) {
        Response answer = server.http()
                .anonymous()
                .body(type, "{\"serviceName\":\"x\",\"ip\":\"127.0.0.9\",\"port\":80}")
                .post("/v1/ns/instance");

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body())
                .contains("Param 'serviceName' is required.", type, "expected: application/x-www-form-urlencoded");
    }

    @Test
    void metadataMayStandInAnAddressAsTheyAre() throws IOException {
        String line = "POST /nacos/v1/ns/instance?serviceName=" + service + AT + "&metadata={\"a|b\":\"[杭州]\"}";

        assertThat(status(line)).contains(" 200 ");

        assertThat(list()).contains("{\"a|b\":\"[杭州]\"}");
    }

    @Test
    void aNamespaceIsMadeUnderTheIdThatItWasGiven() {
        String id = Unique.name("ns").replaceAll("\\W", "-");
        int number = 0;
        for (String path : new String[] {
            "/v1/console/namespaces", "/v2/console/namespace", "/v3/admin/core/namespace", "/v3/console/core/namespace"
        }) {
            for (String name : new String[] {"namespaceId", "customNamespaceId"}) {
                String wanted = id + number++;
                done("POST " + path + "?" + name + "=" + wanted + "&namespaceName=" + wanted);
                assertThat(done("GET /v1/console/namespaces")).contains("\"namespace\":\"" + wanted + "\"");
                done("DELETE " + path + "?namespaceId=" + wanted);
            }
        }
    }

    @Test
    void aNamespaceThatOnlyHasServicesIsListedAsSuch() {
        String id = Unique.name("found").replaceAll("\\W", "-");
        done("POST /v1/ns/instance?serviceName={s}&namespaceId=" + id + AT);

        for (String path :
                List.of("/v1/console/namespaces", "/v2/console/namespace/list", "/v3/admin/core/namespace/list")) {
            assertThat(done("GET " + path))
                    .contains("\"namespace\":\"" + id + "\",\"namespaceShowName\":\"" + id
                            + "\",\"namespaceDesc\":\"not created, but has instances\"");
        }
    }

    @Test
    void aSearchTakesStarsAndAnyLetterCase() {
        done("POST /v1/ns/instance?groupName=PAYMENTS&serviceName={s}" + AT);

        for (String group : new String[] {"PAY*", "pay*", "ments"}) {
            assertThat(done("GET /v1/ns/catalog/services?pageNo=1&pageSize=10&groupNameParam=" + group
                            + "&serviceNameParam={s}"))
                    .as(group)
                    .contains(service);
            assertThat(done("GET /v3/admin/ns/service/list?groupNameParam=" + group + "&serviceNameParam={s}"))
                    .as(group)
                    .contains(service);
        }
    }

    @Test
    void aThresholdBelowZeroShowsTheDeadAsDead() {
        done("POST /v1/ns/service?serviceName={s}&protectThreshold=-1");
        http.put(
                        "/v3/admin/ns/cluster",
                        "serviceName",
                        service,
                        "clusterName",
                        "DEFAULT",
                        "checkPort",
                        80,
                        "useInstancePort4Check",
                        true,
                        "healthChecker",
                        "{\"type\":\"NONE\"}")
                .ok();
        done("POST /v1/ns/instance?serviceName={s}" + AT + "&ephemeral=false");
        done("PUT /v1/ns/health/instance?serviceName={s}" + AT + "&healthy=false");
        assertThat(list()).contains("\"healthy\":false");
        for (String path : List.of("/v1/ns/catalog/services", "/v3/admin/ns/service/list")) {
            assertThat(done("GET " + path + "?serviceNameParam={s}")).contains("\"triggerFlag\":\"false\"");
        }

        done("PUT /v1/ns/service?serviceName={s}&protectThreshold=0");
        assertThat(list()).contains("\"healthy\":true", "\"reachProtectionThreshold\":true");
    }

    @Test
    void operatorFlagsTakeOneAndZeroToo() {
        assertThat(done("GET /v1/ns/operator/metrics?onlyStatus=1")).isEqualTo("{\"status\":\"UP\"}");
        assertThat(done("GET /v1/ns/operator/metrics?onlyStatus=0")).contains("serviceCount");
        assertThat(done("GET /v1/console/namespaces?checkNamespaceIdExist=1&customNamespaceId=absent"))
                .isEqualTo("false");
        assertThat(http.put("/v1/ns/operator/switches", "entry", "unknown", "value", 1, "debug", "ja")
                        .body())
                .isEqualTo("Parameter 'debug': ja (expected: true or false)");
        assertThat(http.post("/v3/auth/key", "keep", "ja").body())
                .contains("Parameter 'keep': ja (expected: true or false)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "True", "1"})
    void stoppingABetaNeverDeletesTheEntry(String yes) {
        String entry = " /v1/cs/configs?group=G&dataId={s}";
        done("POST" + entry + "&content=kept");

        assertThat(done("DELETE" + entry + "&beta=" + yes)).contains("stop beta ok");

        assertThat(done("GET" + entry)).isEqualTo("kept");
        done("DELETE" + entry);
    }

    @Test
    void anOversizedMetadataBatchIsRejectedInsteadOfTruncated() {
        done("POST /v1/ns/instance?serviceName={s}" + AT);
        String instances =
                Collections.nCopies(1_001, "{\"ip\":\"127.0.0.9\",\"port\":80}").toString();

        Response answer = http.body(
                        Http.FORM, "serviceName=" + service + "&metadata=zone=a&instances=" + Http.encode(instances))
                .put("/v1/ns/instance/metadata/batch");

        assertThat(answer.body()).isEqualTo("Parameter 'instances': 1001 entries (expected: at most 1000 in one call)");
        assertThat(list()).contains("\"metadata\":{}");
    }

    @ParameterizedTest
    @CsvSource({"1443, true", "8192, true", "8193, false"})
    void metadataHaveTheSameLimitOnEveryPath(int length, boolean accepted) {
        String value = "m".repeat(length - "methods".length());
        String json = "{\"methods\":\"" + value + "\"}";
        String metadata = "&metadata=" + Http.encode(json);
        done("POST /v1/ns/instance?serviceName={s}" + AT);

        for (String request : List.of(
                "PUT /v1/ns/instance?serviceName={s}" + AT + metadata,
                "POST /v2/ns/instance?serviceName={s}-registered" + AT + metadata,
                "POST /v1/ns/service?serviceName={s}-created" + metadata,
                "PUT /v1/ns/instance/beat?serviceName={s}-beat" + AT + "&beat="
                        + Http.encode("{\"metadata\":" + json + "}"))) {
            if (accepted) {
                done(request);
            } else {
                assertThat(call(request).body()).contains("8193", "registry.limits.metadata");
            }
        }
        assertThat(list().contains(json)).isEqualTo(accepted);
        try (NamingClient client = NamingClient.on(server.port())) {
            client.register(service, NamingClient.instance("127.0.0.9", 80, "metadata", Map.of("methods", value)));
            assertThat(client.query(service).hosts()).hasSize(accepted ? 1 : 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void deregisteringOneOfABatchOfThreeLeavesTwo(int port) {
        try (NamingClient client = NamingClient.on(server.port())) {
            client.batch(
                    service,
                    List.of(
                            NamingClient.instance("127.0.0.9", 1),
                            NamingClient.instance("127.0.0.9", 2),
                            NamingClient.instance("127.0.0.9", 3)));

            client.deregister(service, "127.0.0.9", port);

            assertThat(client.query(service).addresses()).hasSize(2).doesNotContain("127.0.0.9:" + port);
        }
    }

    @Test
    void queriesSubscriptionsAndPushesSpellAllIpsOneWay() {
        try (NamingClient client = NamingClient.on(server.port())) {
            var subscribed = client.subscribe(service);
            client.register(service, "127.0.0.9", 80);

            assertThat(List.of(subscribed, client.awaitNotify(service, "127.0.0.9:80"), client.query(service)))
                    .allSatisfy(message -> assertThat(message.serviceInfo().propertyNames())
                            .contains("allIPs")
                            .doesNotContain("allIps"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/ns/instance", "/v2/ns/instance", "/v3/admin/ns/instance"})
    void disablingAnInstanceDoesNotFreezeItsMetadata(String path) {
        String instance = path + "?serviceName={s}" + AT;
        done("POST " + instance + "&metadata=version=1");
        done("PUT " + instance + "&metadata=version=1&enabled=false");

        done("POST " + instance + "&metadata=version=2");

        assertThat(done("GET /v2/ns/instance?serviceName={s}" + AT))
                .contains("{\"version\":\"2\"}", "\"enabled\":false,\"ephemeral\":true");
    }

    @Test
    void theDetailOfAPersistentInstanceShowsItsKind() {
        done("POST /v2/ns/instance?serviceName={s}" + AT + "&ephemeral=0&enabled=0");

        assertThat(done("GET /v2/ns/instance?serviceName={s}" + AT)).contains("\"enabled\":false,\"ephemeral\":false");
        done("DELETE /v2/ns/instance?serviceName={s}" + AT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"a\":{\"b\":\"c\"}}", "{\"a\":[1,2]}", "{\"z\":1,\"a\":[]}"})
    void nestedMetadataAreRejectedWithTheirKey(String json) {
        assertThat(call("POST /v2/ns/instance?serviceName={s}" + AT + "&metadata=" + Http.encode(json))
                        .body())
                .contains("a text as the value of a;", "in quotes");
    }

    @Test
    void theLoaderAnswersOnItsV2Paths() {
        assertThat(http.get("/v2/core/loader/current").ok()).startsWith("{").doesNotContain("\"code\"");
        assertThat(http.get("/v2/core/loader/reloadCurrent", "count", 100_000).ok())
                .isEqualTo("success");
        assertThat(http.get("/v2/core/loader/smartReloadCluster").ok()).isEqualTo("ignore");
        assertThat(http.get("/v2/core/loader/reloadClient", "connectionId", "x").body())
                .contains("connectionId: x (expected: ");
    }

    @Test
    void theV2LoaderMigratesOneClientOrAll() {
        try (TestServer own = TestServer.start();
                NamingClient first = NamingClient.on(own.port())) {
            Http admin = own.http();
            String id = new JsonMapper()
                    .readTree(admin.get("/v2/core/loader/current").ok())
                    .propertyNames()
                    .iterator()
                    .next();

            assertThat(admin.get("/v2/core/loader/reloadClient", "connectionId", id)
                            .ok())
                    .isEqualTo("success");
            first.connection().awaitPush("ConnectResetRequest");

            try (NamingClient second = NamingClient.on(own.port())) {
                assertThat(admin.get("/v2/core/loader/reloadCurrent", "count", 0)
                                .ok())
                        .isEqualTo("success");
                second.connection().awaitPush("ConnectResetRequest");
            }
        }
    }

    private String status(String line) throws IOException {
        try (Socket socket = new Socket(server.host(), server.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write((line + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }
}
