package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Envelope;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Gray releases over gRPC and HTTP. Each test has a namespace of its own, with the entry {@code a}. */
@ExtendWith(SharedServer.class)
@Tag("node")
class GrayReleaseTest {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String GRAY = ENTRY + "/gray";
    private static final String HISTORY = "/v3/admin/cs/history";
    private static final String V1 = "/v1/cs/configs";
    private static final Duration SOON = Duration.ofSeconds(20);

    private final TestServer server;
    private final Http http;
    private final String namespace = Unique.name("gray");
    private final List<Listener> listeners = new ArrayList<>();
    private int fences;

    GrayReleaseTest(TestServer server) {
        this.server = server;
        http = server.http();
    }

    @AfterEach
    void disconnect() {
        listeners.forEach(listener -> listener.client.close());
    }

    @Test
    void wideningNarrowingStoppingAndPromotingReachExactlyTheAffectedListeners() {
        data("POST", ENTRY, "content=old");
        Listener one = new Listener("10.0.0.1");
        Listener two = new Listener("10.0.0.2");
        Listener far = new Listener("fd00::1");

        data("PUT", GRAY, "grayName=some&addresses=10.0.0.1&content=new");
        assertThat(notified()).containsExactly(one);
        data("PUT", GRAY, "grayName=some&addresses=10.0.0.0/24");
        assertThat(notified()).containsExactly(two);
        data("PUT", GRAY, "grayName=some&addresses=10.0.0.2, fd00:0::1");
        assertThat(notified()).containsExactly(one, far);
        assertThat(texts()).containsExactly("old", "new", "new");
        data("POST", ENTRY, "content=edited");
        assertThat(notified()).containsExactly(one);

        long before = two.read().body().path("lastModified").asLong();
        data("DELETE", GRAY, "grayName=some");
        assertThat(notified()).containsExactly(two, far);
        assertThat(texts()).containsOnly("edited");
        assertThat(two.read().body().path("lastModified").asLong()).isGreaterThan(before);

        data("PUT", GRAY, "grayName=some&addresses=10.0.0.2&content=new");
        assertThat(notified()).containsExactly(two);
        // The release goes on with its text, so it still lacks the edit.
        data("POST", GRAY + "/promote", "grayName=some&casMd5=" + md5("edited"));
        assertThat(notified()).containsExactly(one, far);
        assertThat(texts()).containsOnly("new");
        assertThat(data("GET", GRAY, "")).isEmpty();
    }

    @Test
    void aPollEndsOnlyIfItsOwnTextChanges() {
        data("POST", ENTRY, "content=old");
        CompletableFuture<String> inside = poll("old", "X-Forwarded-For", "10.0.0.1, 10.9.9.9");
        CompletableFuture<String> outside = poll("old", "X-Real-IP", "10.0.0.2");
        Await.until(
                "both poll", SOON, () -> listed("").at("/listeners/totalCount").asInt() == 2);

        assertThat(send("POST", V1, "content=new", "betaIps", "10.0.0.1").body())
                .isEqualTo("true");

        assertThat(inside.join()).startsWith("a%02G");
        Response read = send("GET", V1, "", "X-Forwarded-For", "10.0.0.1");
        assertThat(read.body()).isEqualTo("new");
        assertThat(read.headers().firstValue("isBeta")).hasValue("true");
        CompletableFuture<String> again = poll("new", "X-Forwarded-For", "10.0.0.1");
        Await.until(
                "both poll", SOON, () -> listed("").at("/listeners/totalCount").asInt() == 2);
        assertThat(listed("").path("behind").asInt()).isZero();
        assertThat(outside).isNotDone();

        assertThat(send("DELETE", V1, "beta=true").body())
                .isEqualTo("{\"code\":200,\"message\":\"stop beta ok\",\"data\":true}");
        assertThat(again.join()).startsWith("a%02G");
        assertThat(listed("").at("/listeners/pageItems/0/clientIp").asString()).isEqualTo("10.0.0.2");
        data("DELETE", ENTRY, "");
        assertThat(outside.join()).startsWith("a%02G");
    }

    /** CFG-69: a write with betaIps or a tag never changes the plain text. */
    @Test
    void betaBeatsTagAndOnlyARequestedTagHasNoFallback() {
        Listener beta = new Listener("10.0.0.1");
        Listener other = new Listener("10.0.0.2");
        Listener labelled = new Listener("10.0.0.3", "app_Vipserver-Tag", "b:1");
        data("POST", ENTRY, "content=plain");
        other.ask("ConfigPublishRequest", "content", "tagged", "additionMap", Map.of("tag", "b:1"));
        other.ask("ConfigPublishRequest", "content", "beta", "additionMap", Map.of("tag", "x", "betaIps", "10.0.0.1"));

        assertThat(texts()).containsExactly("beta", "plain", "tagged");
        assertThat(beta.read("tag", "b:1").body().toString())
                .contains("\"beta\":true")
                .doesNotContain("\"tag\"");
        assertThat(other.read("tag", "b:1").text("tag")).isEqualTo("b%3A1");
        assertThat(send("GET", V1, "", "Vipserver-Tag", "x").body()).isEqualTo("plain");
        assertThat(send("GET", "/v2/cs/config", "", "Vipserver-Tag", "b:1")
                        .headers()
                        .firstValue("tag"))
                .hasValue("b%3A1");
        assertThat(data("GET", "/v3/client/cs/config", "tag=b:1")
                        .path("content")
                        .asString())
                .isEqualTo("tagged");
        assertThat(json(send("GET", ENTRY, "", "X-Real-IP", "10.0.0.1"))
                        .at("/data/content")
                        .asString())
                .isEqualTo("plain");
        assertThat(json(send("GET", V1, "beta=true")).at("/data/betaIps").asString())
                .isEqualTo("10.0.0.1");
        assertThat(data("GET", ENTRY + "/beta", "").path("grayRule").asString())
                .isEqualTo("{\"type\":\"beta\",\"version\":\"1.0.0\",\"expr\":\"10.0.0.1\",\"priority\":2147483647}");

        data("PUT", GRAY, "grayName=all&percent=100&content=everybody");
        assertThat(texts()).containsExactly("beta", "everybody", "tagged");
        assertThat(labelled.read("tag", "x").errorCode()).isEqualTo(300);
        assertThat(send("GET", V1, "tag=x").statusCode()).isEqualTo(404);

        other.ask("ConfigRemoveRequest", "tag", "b:1");
        other.ask("ConfigRemoveRequest", "tag", "all");
        data("DELETE", ENTRY + "/beta", "");
        assertThat(texts()).containsOnly("plain");
        assertThat(status("GET", ENTRY + "/beta", "")).isEqualTo("404 20004");
    }

    @Test
    void allConditionsOfALabelRuleMustHoldAndNoLabelOverridesTheAddress() {
        data("POST", ENTRY, "content=old");
        var unused = List.of(
                new Listener("10.0.0.1", "app_env", "canary", "AppName", "shop"),
                new Listener("10.0.0.2", "app_env", "test", "AppName", "shop"),
                new Listener("10.0.0.3", "app_env", "canary", "app_AppName", "shop"),
                new Listener("10.0.0.4", "env", "canary", "AppName", "shop", "app_ClientIp", "10.0.0.9"));

        JsonNode preview = listed("grayName=x&labels=env=canary,test %26%26 AppName=shop");
        data("PUT", GRAY, "grayName=x&content=new&labels=env=canary,test %26%26 AppName=shop");
        data("PUT", GRAY, "grayName=y&content=other&labels=ClientIp=10.0.0.9");

        assertThat(texts()).containsExactly("new", "new", "old", "old");
        assertThat(preview.at("/listeners/pageItems").values())
                .extracting(row -> row.path("clientIp").asString() + " "
                        + row.at("/labels/env").asString())
                .containsExactlyInAnyOrder("10.0.0.1 canary", "10.0.0.2 test");
        assertThat(notified()).hasSize(2);
        assertThat(listed("").path("shares").toString())
                .isEqualTo(
                        "[{\"grayName\":\"\",\"total\":2,\"behind\":0},{\"grayName\":\"x\",\"total\":2,\"behind\":0}]");
    }

    @Test
    void aReleaseWithoutAPlainTextIsAbsentForOthersAndEndsWithItsEntry() {
        Listener inside = new Listener("10.0.0.1");
        Listener outside = new Listener("10.0.0.2");

        data("PUT", GRAY, "grayName=first&addresses=10.0.0.1&content=a:1&type=yaml");

        assertThat(http.delete("/v3/admin/core/namespace", "namespaceId", namespace)
                        .body())
                .contains("1 gray release");
        assertThat(notified()).containsExactly(inside);
        assertThat(inside.read().text("contentType")).isEqualTo("yaml");
        assertThat(outside.read().errorCode()).isEqualTo(300);
        assertThat(data("GET", GRAY + "/list", "")
                        .at("/pageItems/0/hasPlainText")
                        .asBoolean(true))
                .isFalse();

        assertThat(status("POST", ENTRY, "content=a:2&casMd5=" + md5("a:1"))).isEqualTo("500 20005");

        data("DELETE", ENTRY, "casMd5=any");
        assertThat(notified()).containsExactly(inside);
        assertThat(inside.read().errorCode()).isEqualTo(300);
        assertThat(http.get(HISTORY + "/deleted", "namespaceId", namespace).ok())
                .contains("\"totalCount\":0");
    }

    @Test
    void theEleventhReleaseIsRefusedAndTheTenthCanChange() {
        for (int i = 1; i <= 10; i++) {
            data("POST", ENTRY, "content=x&tag=t" + i);
        }

        assertThat(status("POST", ENTRY, "content=x&tag=t11")).isEqualTo("400 20010");
        assertThat(status("PUT", GRAY, "content=x&grayName=more&percent=1&casMd5=any"))
                .isEqualTo("400 20010");
        data("PUT", GRAY, "content=y&grayName=tag_t10");
        assertThat(send("GET", V1, "tag=t10").body()).isEqualTo("y");
        data("DELETE", ENTRY, "tag=tag_t1");
        assertThat(data("GET", GRAY, "")).hasSize(9);
    }

    @Test
    void aWriteWhoseConditionFailsChangesNothingAndAPromotionCanBeRepeated() {
        data("POST", ENTRY, "content=old&type=yaml&desc=kept");
        data("PUT", GRAY, "grayName=x&percent=5&content=new");

        assertThat(List.of(
                        status("PUT", GRAY, "grayName=x&content=other&casMd5=" + md5("old")),
                        status("DELETE", GRAY, "grayName=x&casMd5=" + md5("old")),
                        status("POST", GRAY + "/promote", "grayName=x&casMd5=" + md5("new")),
                        status("POST", GRAY + "/promote", "grayName=x&casMd5="),
                        status("POST", GRAY + "/promote", "grayName=x&grayMd5=" + md5("old"))))
                .containsOnly("409 20005");
        String promotion = "grayName=x&casMd5=" + md5("old") + "&grayMd5=" + md5("new");
        data("POST", GRAY + "/promote", promotion);
        data("POST", GRAY + "/promote", promotion);

        assertThat(data("GET", ENTRY, "").toString())
                .contains("\"content\":\"new\"", "\"type\":\"yaml\"", "\"desc\":\"kept\"");
        assertThat(List.of(
                        status("POST", GRAY + "/promote", "grayName=x"),
                        status("PUT", GRAY, "grayName=x&percent=50"),
                        status("DELETE", GRAY, "grayName=x")))
                .containsOnly("404 20004");
        Await.until(
                "audited",
                SOON,
                () -> http.get("/v3/admin/core/ops/flight", "limit", 1_000)
                        .ok()
                        .contains(namespace + "@@G@@a grayName=x percent=5"));
    }

    @Test
    void neitherARollbackNorARewindGivesAGrayTextToEverybody() {
        data("POST", ENTRY, "content=old");
        long then = data("GET", ENTRY, "").path("modifyTime").asLong();
        Await.until("time passes", SOON, () -> System.currentTimeMillis() > then);
        data("PUT", GRAY, "grayName=x&percent=5&content=bad");
        data("PUT", GRAY, "grayName=x&percent=50&message=wider");
        data("POST", ENTRY, "content=edited");

        JsonNode versions = data("GET", HISTORY + "/list", "").path("pageItems");
        assertThat(versions.values())
                .extracting(row -> row.path("opType").asString().strip() + " "
                        + row.path("publishType").asString() + " "
                        + row.path("grayName").asString())
                .containsExactly("U formal ", "U gray x", "I gray x", "I formal ");
        String widening = "nid=" + versions.at("/1/id").asString();
        JsonNode diff = data("GET", HISTORY + "/detail", widening);
        assertThat(diff.path("originalExtInfo").asString()).contains("expr\\\":\\\"5\\");
        assertThat(diff.path("updateExtInfo").asString()).contains("expr\\\":\\\"50\\");
        assertThat(status("POST", HISTORY + "/rollback", widening)).isEqualTo("400 20002");

        assertThat(http.post(HISTORY + "/rewind", "namespaceId", namespace, "atMillis", then, "evenIfIncomplete", true)
                        .ok())
                .contains("\"changeCount\":1", "\"grayCount\":1");
        assertThat(data("GET", ENTRY, "").path("content").asString()).isEqualTo("old");
        assertThat(data("GET", GRAY, "").at("/0/percent").asInt()).isEqualTo(50);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            PUT    ; /gray ; grayName=x&percent=0                   ; percent: 0 (expected: a whole number from 1 to 100)
            PUT    ; /gray ; grayName=x&percent=101                 ; percent: 101
            PUT    ; /gray ; grayName=x&addresses=10.0.0.1,10.0.0   ; addresses: 10.0.0 (
            PUT    ; /gray ; grayName=x&addresses=10.0.0.0/33       ; addresses: 10.0.0.0/33
            PUT    ; /gray ; grayName=x&addresses=web1              ; addresses: web1
            PUT    ; /gray ; grayName=x&addresses=,                 ; addresses: ,
            PUT    ; /gray ; grayName=x&labels=env                  ; labels: env
            PUT    ; /gray ; grayName=x&labels=a=1,b=2              ; labels: a=1,b=2
            PUT    ; /gray ; grayName=x&labels=a=1%7C%7Cb           ; labels: a=1||b
            PUT    ; /gray ; grayName=x&labels=a=1%26%26a=2         ; labels: a=2
            PUT    ; /gray ; grayName=x&labels=a=1&percent=5        ; percent: given beside labels
            PUT    ; /gray ; grayName=x                             ; addresses, labels or percent: missing
            PUT    ; /gray ; grayName=x/y&percent=5                 ; grayName: x/y
            PUT    ; /gray ; grayName=beta&percent=5                ; percent: 5
            PUT    ; /gray ; grayName=tag_a&labels=a=1              ; labels: a=1
            PUT    ; /gray ; grayName=x&percent=5&type=json         ; type: json (expected: yaml
            PUT    ; /gray ; grayName=x&percent=5&grayMd5=any       ; grayMd5: any
            DELETE ; /gray ; grayName=x&grayMd5=any                 ; grayMd5: any
            DELETE ; /gray ; grayName=x&addresses=10.0.0.1          ; addresses: 10.0.0.1
            POST   ; /gray/promote ; grayName=x&percent=50          ; percent: 50
            POST   ; /gray/promote ; grayName=x                     ; content:
            POST   ; /gray ; grayName=x&grayVersion=1.0.0           ; grayRuleExp
            POST   ; /gray ; grayName=x&grayRuleExp=a=1             ; grayVersion
            POST   ; /gray ; grayName=x&percent=5                   ; percent: 5
            POST   ; /gray ; grayName=x&grayType=beta               ; grayType: beta
            POST   ; /gray ; grayName=x&grayVersion=2&grayRuleExp=a=1              ; grayVersion: 2
            POST   ; /gray ; grayName=x&grayVersion=1.1.0&grayRuleExp=a=1%7C%7Cb=2 ; a release of its own
            POST   ; ''    ; tag=12345678901234567                  ; tag: 12345678901234567
            POST   ; ''    ; betaIps=10.0.0.300                     ; betaIps: 10.0.0.300
            POST   ; ''    ; beta=true                              ; beta: true
            POST   ; ''    ; grayName=x&percent=5                   ; grayName: x
            DELETE ; ''    ; grayName=x                             ; grayName: x
            DELETE ; ''    ; betaIps=10.0.0.1                       ; betaIps: given
            """)
    void aBadRuleIsNamedAndChangesNothing(String method, String path, String parameters, String message) {
        data("POST", ENTRY, "content=old&type=yaml");

        Response answer = send(method, ENTRY + path, parameters + "&content=new");

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(json(answer).path("data").asString().replace("'", "")).contains(message);
        assertThat(data("GET", HISTORY + "/list", "").path("totalCount").asInt())
                .isEqualTo(1);
    }

    @Test
    void nacosPostStartsAReleaseThatIsReadByItsName() {
        data("POST", ENTRY, "content=old");
        String post = "grayName=%E7%81%B0%E5%BA%A6&content=new&grayVersion=1.1.0&grayPriority=1&grayMatchRuleExp=";
        new Listener("10.0.0.1");
        new Listener("10.0.0.2");
        new Listener("10.0.0.3");

        data("POST", GRAY, post + "ClientIp=10.0.0.1 %7C%7C ClientIp=10.0.0.3");

        assertThat(texts()).containsExactly("new", "old", "new");
        JsonNode release = data("GET", GRAY, post);
        assertThat(release.path("content").asString()).isEqualTo("new");
        assertThat(release.path("grayRule").asString())
                .startsWith("{\"type\":\"tagv2\",\"version\":\"1.0.0\",\"expr\":\"ClientIp=10.0.0.1,10.0.0.3\"");
        assertThat(data("GET", GRAY, "")).containsExactly(release);
        assertThat(status("GET", GRAY, "grayName=" + "x".repeat(128))).isEqualTo("404 20004");
        assertThat(status("POST", GRAY, post + "a=1&casMd5=" + md5("old"))).isEqualTo("500 20005");
    }

    @Test
    void aPriorityIsRefusedOnlyWhereItWouldDecide() {
        String post = "content=new&grayVersion=1.0.0&grayName=";
        data("POST", GRAY, post + "a&grayPriority=1&grayRuleExp=env=a");
        data("POST", GRAY, post + "b&grayPriority=2&grayRuleExp=env=b");

        assertThat(send("POST", GRAY, post + "c&grayPriority=3&grayRuleExp=zone=x")
                        .expect(400)
                        .body())
                .contains("grayPriority", "also matches a");
        data("POST", GRAY, post + "c&grayRuleExp=zone=x");

        // In Nacos, the priority of b would keep its clients from this one.
        assertThat(send("POST", GRAY, post + "ab&grayRuleExp=env=b").expect(400).body())
                .contains("grayName", "also matches b");
        data("POST", GRAY, post + "a&grayRuleExp=env=a");
    }

    /** A gRPC client that listens to the entry, and to a fence that follows each change. */
    private final class Listener {
        final ConfigClient client;
        final String address;

        Listener(String address, String... labels) {
            this.address = address;
            Map<String, String> sent = new HashMap<>(Map.of("module", "config"));
            for (int i = 0; i < labels.length; i += 2) {
                sent.put(labels[i], labels[i + 1]);
            }
            SdkConnection connection = SdkConnection.openAt(server.host(), server.port() + 1000);
            connection.openStream();
            String setup = JsonMapper.shared().writeValueAsString(Map.of("labels", sent, "abilityTable", Map.of()));
            connection.send(Envelope.of("ConnectionSetupRequest", Map.of(), address, setup)
                    .encoded());
            connection.awaitPush("SetupAckRequest");
            client = new ConfigClient(connection, "G", "");
            listeners.add(this);
            listen("fence", fences == 0 ? "" : md5("" + fences));
            catchUp();
        }

        /** What it reads must satisfy its listener, or a real client would read without end. */
        void catchUp() {
            listen("a", read().body().path("md5").asString(""));
        }

        private void listen(String dataId, String md5) {
            var entry = Map.of("dataId", dataId, "group", "G", "tenant", namespace, "md5", md5);
            assertThat(ask("ConfigBatchListenRequest", "configListenContexts", List.of(entry))
                            .body()
                            .path("changedConfigs")
                            .toString())
                    .isEqualTo("[]");
        }

        Message read(Object... fields) {
            return request("ConfigQueryRequest", fields);
        }

        Message ask(String type, Object... fields) {
            Message answer = request(type, fields);
            assertThat(answer.resultCode()).as("%s", answer).isEqualTo(200);
            return answer;
        }

        private Message request(String type, Object... fields) {
            return client.ask(
                    type,
                    "a",
                    Stream.concat(Stream.of("tenant", namespace), Stream.of(fields))
                            .toArray());
        }

        @Override
        public String toString() {
            return address;
        }
    }

    /** Returns the listeners that hear of the entry before they hear of the fence. */
    private List<Listener> notified() {
        http.post(ENTRY, "namespaceId", namespace, "groupName", "G", "dataId", "fence", "content", ++fences)
                .ok();
        List<Listener> notified = new ArrayList<>();
        for (Listener each : listeners) {
            while (each.client.awaitChange().text("dataId").equals("a")) {
                notified.add(each);
            }
            each.catchUp();
        }
        return notified;
    }

    private List<String> texts() {
        return listeners.stream().map(each -> each.read().text("content")).toList();
    }

    private CompletableFuture<String> poll(String text, String... headers) {
        String listened = "Listening-Configs=a%02G%02" + md5(text) + "%02" + namespace + "%01";
        String[] all = Stream.concat(Stream.of("Long-Pulling-Timeout", "19000"), Stream.of(headers))
                .toArray(String[]::new);
        return CompletableFuture.supplyAsync(
                () -> send("POST", V1 + "/listener", listened, all).body(), task -> new Thread(task).start());
    }

    private JsonNode listed(String parameters) {
        return data("GET", ENTRY + "/listeners", "claims=true&" + parameters);
    }

    private static String md5(String text) {
        return ConfigOperator.md5(text);
    }

    private JsonNode data(String method, String path, String parameters) {
        Response answer = send(method, path, parameters);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return json(answer).path("data");
    }

    private String status(String method, String path, String parameters) {
        Response answer = send(method, path, parameters);
        return answer.statusCode() + " " + json(answer).path("code");
    }

    private Response send(String method, String path, String parameters, String... headers) {
        String target = path + "?dataId=a&groupName=G&namespaceId=" + namespace + "&" + parameters.replace(' ', '+');
        return http.headers(headers).exchange(method, target);
    }

    private static JsonNode json(Response answer) {
        return JsonMapper.shared().readTree(answer.body());
    }
}
