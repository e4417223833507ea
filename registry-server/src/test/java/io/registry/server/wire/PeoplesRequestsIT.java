package io.registry.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests as people, scripts and clients of other servers send them, without a login, and what comes of them. */
@ExtendWith(SharedServer.class)
class PeoplesRequestsIT {

    private static final String AT = "&ip=127.0.0.9&port=80";

    private final TestServer server;
    private final Http http;
    private final String service = Unique.name("people");

    PeoplesRequestsIT(TestServer server) {
        this.server = server;
        this.http = new Http(server);
    }

    private HttpResponse<String> call(String methodAndPath) {
        String line = methodAndPath.replace("{s}", service);
        int blank = line.indexOf(' ');
        return http.anonymous(HttpRequest.newBuilder(server.url(line.substring(blank + 1)))
                .method(line.substring(0, blank), HttpRequest.BodyPublishers.noBody()));
    }

    private String done(String methodAndPath) {
        HttpResponse<String> answer = call(methodAndPath);
        assertThat(answer.statusCode()).as(methodAndPath + ": " + answer.body()).isEqualTo(200);
        return answer.body();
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
    void aServiceIsLookedAfterWithoutALogin(String instance, String ofService, String named) {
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
    void whatIsDeregisteredIsGoneWhateverItsKind(String path) {
        for (String kind : new String[] {"", "&ephemeral=true", "&ephemeral=false"}) {
            String named = "serviceName={s}" + kind.replaceAll("\\W", "");
            done("POST " + path + "?" + named + AT + kind + "&clusterName=hz");
            String other = kind.endsWith("false") ? "&ephemeral=true" : "&ephemeral=false";
            assertThat(call("DELETE " + path + "?" + named + AT + other))
                    .satisfies(refused -> assertThat(refused.statusCode()).isEqualTo(400))
                    .extracting(HttpResponse::body)
                    .asString()
                    .contains("ephemeral", "(expected: ");

            done("DELETE " + path + "?" + named + AT + "&clusterName=MY_CLUSTER");
            assertThat(done("GET /v1/ns/instance/list?" + named)).contains("\"hosts\":[]");
        }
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

        for (String path : new String[] {"/v3/client/ns/instance/list", "/v3/admin/ns/instance/list"}) {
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
            POST /v1/auth/users/login?username=nacos&password=nacos                          | 403 | No user of this registry has this name and password
            """)
    void aRefusalSaysWhatAndWhy(String request, int status, String why) {
        done("POST /v1/ns/instance?serviceName=known" + AT);

        HttpResponse<String> answer = call(request);

        assertThat(answer.body()).contains(why);
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(list()).contains("\"hosts\":[]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "multipart/form-data; boundary=x", "text/plain"})
    void aBodyThatIsNoFormIsNamedAsTheReason(String type) {
        HttpResponse<String> answer = http.anonymous(HttpRequest.newBuilder(server.url("/v1/ns/instance"))
                .header("Content-Type", type)
                .POST(HttpRequest.BodyPublishers.ofString("{\"serviceName\":\"x\",\"ip\":\"127.0.0.9\",\"port\":80}")));

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body())
                .contains("Param 'serviceName' is required.", type, "expected: application/x-www-form-urlencoded");
    }

    @Test
    void metadataMayStandInAnAddressAsTheyAre() throws IOException {
        String line = "POST /nacos/v1/ns/instance?serviceName=" + service + AT + "&metadata={\"a|b\":\"[c]\"}";

        assertThat(status(line)).contains(" 200 ");

        assertThat(list()).contains("{\"a|b\":\"[c]\"}");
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

        assertThat(done("GET /v3/admin/core/namespace/list"))
                .contains("\"namespace\":\"" + id + "\",\"namespaceShowName\":\"" + id
                        + "\",\"namespaceDesc\":\"not created, but has instances\"");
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
        http.send(
                "PUT",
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
                "{\"type\":\"NONE\"}");
        done("POST /v1/ns/instance?serviceName={s}" + AT + "&ephemeral=false");
        done("PUT /v1/ns/health/instance?serviceName={s}" + AT + "&healthy=false");
        assertThat(list()).contains("\"healthy\":false");

        done("PUT /v1/ns/service?serviceName={s}&protectThreshold=0");
        assertThat(list()).contains("\"healthy\":true", "\"reachProtectionThreshold\":true");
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
