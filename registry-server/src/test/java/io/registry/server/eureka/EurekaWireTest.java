package io.registry.server.eureka;

import static io.registry.server.eureka.EurekaMember.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Eureka's protocol on the ports of a server that requires logins. The recordings have the default group to themselves. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("node")
class EurekaWireTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String SCOPED = "/eureka/ns/dev/SHOP";
    private static final String SHOP = Http.basic("shop", "password-of-shop");

    /** The statuses in which we differ from Eureka on purpose; the recordings say why under {@code ours}. */
    private static final Map<String, Integer> OUR_STATUS =
            Map.of("EU-21", 400, "EU-28", 400, "EU-37", 200, "EU-39", 400, "EU-59", 204, "EU-61", 204);

    private static final Map<String, String> OUR_INSTANCE_STATUS =
            Map.of("EU-36", "UP", "EU-46", "OUT_OF_SERVICE", "EU-48", "DOWN");

    /** Times of the server, and the action, which counts only in a delta. */
    private static final Pattern NOT_COMPARED = Pattern.compile(
            "(registration|lastRenewal|eviction|serviceUp|lastUpdated)Timestamp=|/actionType=|/metadata/@class=");

    private final Xml xml = new Xml();
    private final int extraPort = Ports.free();
    private final TestServer server =
            TestServer.start("--registry.access.mode=required", "--registry.eureka.port=" + extraPort);
    private final Http http = server.http().to("http://" + server.address());

    @AfterAll
    void stop() {
        server.close();
    }

    @Test
    void theRecordedCallsGetEurekasAnswers() throws IOException {
        Map<String, JsonNode> recorded = new LinkedHashMap<>();
        for (String line : Files.readAllLines(Path.of("src/test/resources/eureka/recorded.jsonl"))) {
            JsonNode call = RecordJson.MAPPER.readTree(line);
            recorded.put(call.get("id").asString(), call);
        }
        // Vips match in any case.
        ((ObjectNode) Objects.requireNonNull(recorded.get("EU-14")))
                .set("body", Objects.requireNonNull(recorded.get("EU-13")).get("body"));

        recorded.forEach((id, call) -> {
            List<String> expected = expected(id, call);
            AtomicReference<List<String>> actual = new AtomicReference<>(play(id, call));
            // A list may be a second old.
            if (List.of("EU-05", "EU-55").contains(id)) {
                Await.until(
                        id,
                        SOON,
                        () -> actual.updateAndGet(old -> play(id, call)).equals(expected));
            }
            assertThat(actual.get()).as(id).isEqualTo(expected);
        });
        assertThat(http.get("/nacos/actuator/prometheus").ok())
                .containsPattern("registry_eureka_requests_total\\{call=\"heartbeat\"} [1-9]")
                .containsPattern("registry_eureka_rejections_total\\{reason=\"invalid\"} [1-9]")
                .containsPattern("registry_eureka_cache_bytes [1-9]");
    }

    @Test
    void rightsApplyToTheStoredNameInEveryCallAndDenialsAreAudited() {
        http.post("/nacos/v3/auth/user?username=shop&password=password-of-shop").expect(200);
        http.post("/nacos/v3/auth/role?username=shop&role=shops").expect(200);
        http.post("/nacos/v3/auth/permission?role=shops&action=rw&resource=dev:SHOP:naming/Cart")
                .expect(200);
        assertThat(send("PUT", SCOPED + "/apps/CART/mine", SHOP, "").statusCode())
                .isEqualTo(404);
        assertThat(register(SHOP, instance("Cart", "mine", "web-1", 80))).isEqualTo(204);
        register(Administrator.AUTHORIZATION, instance("cart", "twin", "web-2", 80));
        register(Administrator.AUTHORIZATION, instance("Vault", "secret", "web-3", 80));

        for (String list :
                List.of("/apps", "/apps/delta", "/apps/CART", "/vips/cart", "/svips/cart", "/instances/mine")) {
            assertThat(ids(list, SHOP)).as(list).containsExactly("mine");
        }
        assertThat(ids("/vips/Vault", SHOP)).isEmpty();
        assertThat(send("GET", SCOPED + "/apps", SHOP, "").body()).contains("\"UP_1_\"");
        assertThat(ids("/apps", Administrator.AUTHORIZATION)).containsExactly("mine", "twin", "secret");
        for (String call : List.of(
                "GET /apps/VAULT",
                "GET /apps/CART/twin",
                "GET /instances/secret",
                "PUT /apps/CART/twin",
                "DELETE /apps/CART/twin",
                "PUT /apps/CART/twin/status?value=DOWN",
                "DELETE /apps/CART/twin/status",
                "PUT /apps/CART/twin/metadata?a=b")) {
            String[] words = call.split(" ", 2);
            Response hidden = send(words[0], SCOPED + words[1], SHOP, "");
            Response absent = send(words[0], "/eureka/ns/dev/EMPTY" + words[1], SHOP, "");
            assertBare(hidden, 404);
            assertBare(absent, 404);
            assertThat(hidden.headers().allValues("Registry-Error"))
                    .as(call)
                    .isEqualTo(absent.headers().allValues("Registry-Error"));
        }
        http.post("/nacos/v3/auth/permission?role=shops&action=discover&resource=dev:SHOP:naming/Vault")
                .expect(200);
        assertBare(send("PUT", SCOPED + "/apps/VAULT/secret", SHOP, ""), 403);
        assertBare(send("DELETE", SCOPED + "/apps/VAULT/secret", SHOP, ""), 403);
        assertThat(register(SHOP, instance("cart", "new", "web-4", 80))).isEqualTo(403);
        // This would remove the instance that has the id now.
        assertThat(register(SHOP, instance("Cart", "twin", "web-4", 80))).isEqualTo(403);

        assertBare(send("PUT", SCOPED + "/apps/CART/mine", SHOP, ""), 200);
        assertBare(send("PUT", SCOPED + "/apps/CART/mine/status?value=DOWN", SHOP, ""), 200);
        assertBare(send("DELETE", SCOPED + "/apps/CART/mine", SHOP, ""), 200);
        Await.until("the audit log has the cancellation", SOON, () -> audited().contains("\"gone\""));
        assertThat(audited()).contains("\"came\"", "eureka.override", "GET " + SCOPED + "/apps/VAULT");
    }

    @Test
    void eachVipNeedsThePermissionToRegisterIt() {
        String apps = "/eureka/ns/dev/VIPS/apps/";
        String team = Http.basic("team", "password-of-team");
        http.post("/nacos/v3/auth/user?username=team&password=password-of-team").expect(200);
        http.post("/nacos/v3/auth/role?username=team&role=teams").expect(200);
        http.post("/nacos/v3/auth/permission?role=teams&action=register&resource=dev:VIPS:naming/reports*")
                .expect(200);

        for (ObjectNode foreign : List.of(
                instance("reports", "a", "web-1", 80).put("vipAddress", "payments"),
                instance("reports", "a", "web-1", 80).put("vipAddress", "reports, payments"),
                instance("reports", "a", "web-1", 80).put("secureVipAddress", "payments"),
                instance("reports,payments", "a", "web-1", 80).without("vipAddress"))) {
            Response response = send("POST", apps + foreign.get("app").asString(), team, EurekaMember.body(foreign));
            assertBare(response, 403);
            assertThat(response.headers().firstValue("Registry-Error").orElse(""))
                    .contains("vip: payments");
        }
        assertBare(send("GET", apps + "REPORTS/a", Administrator.AUTHORIZATION, ""), 404);

        ObjectNode own = instance("reports", "a", "web-1", 80).put("secureVipAddress", "REPORTS,reports.example.test");
        assertBare(send("POST", apps + "REPORTS", team, EurekaMember.body(own)), 204);
    }

    @Test
    void aWrongLoginIsAskedForAnother() {
        Response response = send("GET", "/eureka/apps/delta", Http.basic("nobody", "wrong"), "");

        assertBare(response, 401);
        assertThat(response.headers().allValues("WWW-Authenticate")).containsExactly("Basic realm=\"registry\"");
    }

    @Test
    void theLogNamesEachApplicationThatIsRefused() {
        for (String name : List.of("MY SERVICE", "订单服务")) {
            String path = "/eureka/apps/" + Http.encode(name).replace("+", "%20");
            String body = EurekaMember.body(EurekaMember.instance(name, "a", "web-1", 80));

            send("POST", path, Administrator.AUTHORIZATION, body).expect(400);
        }

        Await.until("both lines", SOON, () -> refusalsInTheLog().count() == 2);
        assertThat(refusalsInTheLog())
                .allMatch(line -> line.contains("caller=127.0.0.1") && line.contains("eureka.instance.appname"))
                .anyMatch(line -> line.contains("app=MY SERVICE"));
    }

    @Test
    void theLogNamesARegistrationThatIsRefusedUnread() {
        String admin = Administrator.AUTHORIZATION;

        send("POST", "/eureka/apps/.NET", admin, "{}").expect(400);
        send("POST", SCOPED + "/apps/LARGE", admin, " ".repeat((2 << 20) + 1)).expect(413);
        http.headers("Authorization", admin)
                .body("text/plain", "{}")
                .exchange("POST", "/eureka/apps/PLAIN")
                .expect(415);

        for (String line : List.of(
                "app=.NET caller=127.0.0.1 reason=malformed path",
                "app=LARGE caller=127.0.0.1 reason=body too large",
                "app=PLAIN caller=127.0.0.1 reason=Content-Type: text/plain")) {
            Await.until(line, SOON, () -> server.log().contains("Eureka registration refused: " + line));
        }
    }

    private Stream<String> refusalsInTheLog() {
        return server.log()
                .lines()
                .filter(line -> line.contains("Eureka registration refused") && line.contains("instance.app': "))
                .filter(line -> line.contains("service name"));
    }

    @Test
    void noErrorHasABody() {
        String admin = Administrator.AUTHORIZATION;

        assertBare(send("GET", "/eureka/nothing", admin, ""), 404);
        assertBare(send("DELETE", "/eureka/apps", admin, ""), 405);
        assertBare(send("PUT", "/eureka/apps/A/b;c", admin, ""), 400);
        assertBare(send("PUT", "/eureka/apps/A/b/status?value=%0d%0a%e6%97%a5x", admin, ""), 400);
    }

    @Test
    void theExtraPortServesEurekaAndItsHealthAndNothingElse() {
        Http extra = http.to("http://127.0.0.1:" + extraPort);

        assertThat(Stream.of("/eureka/apps", "/nacos/v1/ns/service/list", "/eureka/../v1/ns/service/list")
                        .map(path -> extra.get(path).statusCode()))
                .containsExactly(200, 404, 404);
        assertThat(Stream.of(
                                "/actuator/health",
                                "/actuator/health/readiness",
                                "/actuator/prometheus",
                                "/actuator/health/../prometheus")
                        .map(path -> extra.anonymous().get(path).statusCode()))
                .containsExactly(200, 200, 404, 404);
    }

    private List<String> expected(String id, JsonNode call) {
        int status = OUR_STATUS.getOrDefault(id, call.get("status").asInt());
        JsonNode body = call.get("body");
        if (status != 200) {
            return List.of(status + (status > 204 && call.has("request_body") ? " with a reason" : ""));
        }
        if (OUR_STATUS.containsKey(id)) {
            return lines(id, "", "");
        }
        if (OUR_INSTANCE_STATUS.containsKey(id)) {
            ((ObjectNode) body.get("instance")).put("status", OUR_INSTANCE_STATUS.get(id));
        }
        if (id.equals("EU-48")) {
            // We believe a registration with an older time.
            ((ObjectNode) body.get("instance")).put("lastDirtyTimestamp", "500");
        }
        if (id.equals("EU-64")) {
            // We always send the id.
            ((ObjectNode) body.get("instance")).put("instanceId", "web-3.example.test");
        }
        return lines(id, call.get("content_type").asString(), body.isString() ? body.asString() : body.toString());
    }

    private List<String> play(String id, JsonNode call) {
        String query = call.path("query").properties().stream()
                .map(each -> each.getKey() + "=" + each.getValue().asString())
                .collect(Collectors.joining("&", "?", ""));
        Http request =
                http.body(BodyPublishers.ofString(call.path("request_body").asString("")));
        for (Map.Entry<String, JsonNode> header : call.get("headers").properties()) {
            request = request.header(header.getKey(), header.getValue().asString());
        }
        Response response =
                request.exchange(call.get("method").asString(), call.get("path").asString() + query);
        assertThat(response.headers().firstValue("Content-Encoding").orElse(""))
                .isEqualTo(call.at("/response_headers/Content-Encoding").asString(""));
        return response.statusCode() == 200
                ? lines(id, response.headers().firstValue("Content-Type").orElse(""), text(response))
                : List.of(response.statusCode() + (text(response).isEmpty() ? "" : " with a reason"));
    }

    private List<String> lines(String id, String type, String body) {
        List<String> lines = new ArrayList<>(List.of(type));
        if (id.equals("EU-55")) {
            // This member's history is young, and it has not seen the last status of the removed instance.
            return ListsTest.rows(RecordJson.MAPPER.readTree(body), "instanceId", "actionType");
        } else if (type.contains("xml")) {
            lines.addAll(xml.lines(body));
        } else if (!body.isEmpty()) {
            flatten("", RecordJson.MAPPER.readTree(body), lines);
        }
        return lines.stream()
                .filter(NOT_COMPARED.asPredicate().negate())
                .sorted()
                .toList();
    }

    private static void flatten(String path, JsonNode node, List<String> lines) {
        if (node.isObject()) {
            node.forEachEntry((name, value) -> flatten(path + "/" + name, value, lines));
        } else if (node.isArray()) {
            lines.add(path + "=" + node.size() + " elements");
            node.forEach(element -> flatten(path, element, lines));
        } else {
            lines.add(path + "=" + node);
        }
    }

    private int register(String login, ObjectNode instance) {
        String path = SCOPED + "/apps/" + instance.get("app").asString();
        return send("POST", path, login, EurekaMember.body(instance)).statusCode();
    }

    private List<String> ids(String path, String login) {
        Response response = send("GET", SCOPED + path, login, "");
        assertThat(response.statusCode()).as(path).isEqualTo(200);
        return ListsTest.rows(RecordJson.MAPPER.readTree(response.body()), "instanceId");
    }

    private String audited() {
        return http.get("/nacos/v3/admin/core/ops/flight?user=shop").ok();
    }

    private static void assertBare(Response response, int status) {
        assertThat(response.statusCode() + response.body()).as("%s", response).isEqualTo(String.valueOf(status));
    }

    private Response send(String method, String path, String login, String body) {
        return http.headers("Authorization", login, "Accept", "application/json")
                .json(body)
                .exchange(method, path);
    }

    private static String text(Response response) {
        byte[] bytes = response.bytes();
        boolean gzip = response.headers().firstValue("Content-Encoding").isPresent();
        try {
            byte[] plain = gzip ? new GZIPInputStream(new ByteArrayInputStream(bytes)).readAllBytes() : bytes;
            return new String(plain, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
