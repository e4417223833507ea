package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configuration on one member, where no recording shows it. */
@ExtendWith(SharedServer.class)
@Tag("node")
class ConfigClientProtocolTest {
    private final String group = Unique.name("G");
    private final ConfigClient client;
    private final Http http;

    ConfigClientProtocolTest(TestServer server) {
        client = ConfigClient.on(server, group);
        http = server.http();
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void aTypeStaysUnlessOneIsNamedAndAnUnknownOneIsText() {
        for (Object additions : List.of(Map.of(), Map.of("type", ""), Map.of("type", "foo"))) {
            client.publish("a", "{}", "additionMap", Map.of("type", "json"));
            client.publish("a", "x", "additionMap", additions);
            assertThat(client.query("a").text("contentType"))
                    .isEqualTo(additions.equals(Map.of("type", "foo")) ? "text" : "json");
        }
    }

    @Test
    void aListenRequestComparesTheOtherListenersOfItsConnectionOnlyIfItAsksForThat() {
        client.listen("", "a", "b");
        client.publish("b", "x");
        List<Map<String, String>> onlyA = List.of(Map.of("dataId", "a", "group", group, "tenant", "", "md5", ""));

        for (boolean all : List.of(false, true)) {
            var response = client.ask("ConfigBatchListenRequest", "", "configListenContexts", onlyA, "compareAll", all);
            assertThat(response.body().findValuesAsString("dataId")).isEqualTo(all ? List.of("b") : List.of());
        }
    }

    /** The Go SDK sends empty tags with every publication that names none. */
    @Test
    void descriptionAndTagsStayUnlessOthersAreNamed() {
        client.publish("a", "first", "additionMap", Map.of("desc", "about", "config_tags", "x, y"));
        client.publish("a", "second");
        client.publish("a", "third", "additionMap", Map.of("desc", "", "config_tags", ""));
        assertThat(http.get("/v3/admin/cs/config", "dataId", "a", "groupName", group)
                        .ok())
                .contains("\"content\":\"third\"", "\"desc\":\"about\"", "\"configTags\":\"x,y\"");

        client.publish("a", "third", "additionMap", Map.of("config_tags", "z"));
        assertThat(http.get("/v3/admin/cs/config", "dataId", "a", "groupName", group)
                        .ok())
                .contains("\"desc\":\"about\"", "\"configTags\":\"z\"");
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/cs/configs, unused, ''",
        "/v1/cs/configs, tenant, ''",
        "/v1/cs/configs, tenant, public",
        "/v2/cs/config, unused, ''",
        "/v2/cs/config, namespaceId, ''",
        "/v2/cs/config, namespaceId, public"
    })
    void allSpellingsOfTheDefaultNamespaceNameOneEntry(String path, String name, String value) {
        client.listen("", "a");
        http.post(path, "dataId", "a", "group", group, name, value, "content", "k=v")
                .ok();
        assertThat(client.awaitChange().text("tenant")).as("CFG-22").isEmpty();
        assertThat(client.query("a").text("content")).as("CFG-05").isEqualTo("k=v");

        Map<String, List<String>> headers = http.get(path, "dataId", "a", "group", group, name, value)
                .headers()
                .map();
        assertThat(headers)
                .as("CFG-40")
                .containsEntry("Config-Type", List.of("text"))
                .containsEntry("Content-MD5", List.of("5a8a83c40ada249c61f6b20210c9448c"))
                .containsEntry("Cache-Control", List.of("no-cache,no-store"))
                .containsKeys("Last-Modified", "Encrypted-Data-Key");

        http.delete(path, "dataId", "a", "group", group, name, value).ok();
        assertThat(client.query("a").errorCode()).isEqualTo(300);
    }

    /** Empty strings, as of Go and Python, and nulls mean "not given"; Go and Rust are strict about responses. */
    @Test
    void requestsShapedAsByOtherSdksAreServed() {
        client.listen("", "a");
        String nulls = client.body("a", "content", "first")
                .replace("}", ",\"tenant\":null,\"casMd5\":null,\"additionMap\":{\"tag\":null,\"type\":null}}");
        assertThat(client.connection().request("ConfigPublishRequest", nulls).resultCode())
                .isEqualTo(200);
        client.publish(
                "a",
                "second",
                "requestId",
                "",
                "casMd5",
                "",
                "additionMap",
                Map.of("tag", "", "betaIps", "", "appName", "", "type", "", "src_user", "", "encryptedDataKey", ""));

        Message found = client.connection()
                .request("ConfigQueryRequest", client.body("a", "tag", ""), Map.of("notify", "False"));
        assertThat(found.text("content")).as("CFG-13").isEqualTo("second");
        assertThat(found.body().propertyNames())
                .contains("success", "contentType", "md5", "lastModified", "beta")
                .doesNotContain("tag");
        assertThat(client.awaitChange().body().propertyNames()).contains("headers", "tenant");
    }

    @Test
    void oneRequestListensToThreeThousandEntries() {
        // Without an MD5, each of them differs.
        Message answer = client.ask(
                "ConfigBatchListenRequest",
                "",
                "configListenContexts",
                IntStream.range(0, 3_000)
                        .mapToObj(i -> Map.of("dataId", "e" + i, "group", group, "tenant", ""))
                        .toList());

        assertThat(answer.body().path("changedConfigs")).as("CFG-31").hasSize(3_000);
    }

    @Test
    void v3PublishTakesCasMd5AsAParameter() {
        client.publish("a", "k=v");
        String form = "dataId=a&groupName=" + group + "&casMd5=5a8a83c40ada249c61f6b20210c9448c&content=";

        assertThat(http.body(Http.FORM, form + "first")
                        .post("/v3/admin/cs/config")
                        .statusCode())
                .isEqualTo(200);
        assertThat(http.body(Http.FORM, form + "second")
                        .post("/v3/admin/cs/config")
                        .body())
                .contains("20005");
        assertThat(client.query("a").text("content")).isEqualTo("first");
    }

    @Test
    void fuzzyWatchSendsItsMatchesAndThenChanges() {
        client.publish("a", "x");
        client.watch("public>>" + group + ">>*");

        assertThat(client.connection()
                        .awaitPush("ConfigFuzzyWatchSyncRequest")
                        .body()
                        .path("contexts"))
                .hasToString("[{\"groupKey\":\"a+" + group + "+public\",\"changedType\":\"ADD_CONFIG\"}]");
        assertThat(client.connection().awaitPush("ConfigFuzzyWatchSyncRequest").text("syncType"))
                .isEqualTo("FINISH_FUZZY_WATCH_INIT_NOTIFY");
        client.ask("ConfigRemoveRequest", "a");
        assertThat(client.connection()
                        .awaitPush("ConfigFuzzyWatchChangeNotifyRequest")
                        .text("changeType"))
                .isEqualTo("DELETE_CONFIG");
    }

    @Test
    void fuzzyWatchIsRefusedInItsOwnType() {
        IntStream.range(0, 20).forEach(i -> client.watch("public>>" + group + ">>" + i));

        assertThat(List.of(client.watch("malformed"), client.watch("public>>G>>*")))
                .as("CFG-38, CR-17")
                .extracting(answer -> answer.type() + " " + answer.errorCode())
                .containsExactly("ConfigFuzzyWatchResponse 400", "ConfigFuzzyWatchResponse 50310");
    }

    /** After an {@code ErrorResponse} a client fails its other calls too. */
    @ParameterizedTest
    @CsvSource({
        "ConfigQueryRequest, ConfigQueryResponse",
        "ConfigPublishRequest, ConfigPublishResponse",
        "ConfigRemoveRequest, ConfigRemoveResponse",
        "ConfigBatchListenRequest, ConfigChangeBatchListenResponse",
        "ConfigFuzzyWatchRequest, ConfigFuzzyWatchResponse"
    })
    void malformedOrInvalidRequestIsRefusedInItsOwnType(String request, String response) {
        for (String body :
                List.of("{", client.body("bad/id", "configListenContexts", List.of(Map.of("dataId", "bad/id"))))) {
            assertThat(client.connection().request(request, body))
                    .as("CR-01, CR-20")
                    .extracting(Message::type, Message::errorCode)
                    .containsExactly(response, 400);
        }
    }

    /** A client repeats without end the query for a changed entry that gets 400, which in Nacos means "being modified". */
    @Test
    void entryReportedAsChangedCanBeReadEvenWhileItIsWritten() {
        client.publish("a", "first");
        assertThat(client.listen("old", "a", "bad/id").body().path("changedConfigs"))
                .extracting(entry -> entry.path("dataId").asString())
                .containsExactly("a");

        for (int i = 0; i < 10; i++) {
            CompletableFuture<Message> write =
                    client.connection().requestAsync("ConfigPublishRequest", client.body("a", "content", "text " + i));
            assertThat(client.query("a").resultCode()).as("CR-04").isEqualTo(200);
            assertThat(write.join().resultCode()).isEqualTo(200);
        }
    }

    /** A client ignores a change under another spelling, and asks again for as long as one is reported. */
    @ParameterizedTest
    @CsvSource({"'', public", "public, ''", "other, other"})
    void changeIsReportedUnderTheListenersTenantUntilItHasTheText(String listened, String written) {
        assertThat(changedTenants(listened, "")).isEmpty();

        client.publish("a", "k=v", "tenant", written);

        assertThat(client.awaitChange().text("tenant")).as("CR-09").isEqualTo(listened);
        assertThat(changedTenants(listened, "")).as("CR-08").containsExactly(listened);
        assertThat(changedTenants(
                        listened, client.query("a", "tenant", listened).text("md5")))
                .as("CR-10")
                .isEmpty();
    }

    private List<String> changedTenants(String tenant, String md5) {
        Message answer = client.ask(
                "ConfigBatchListenRequest",
                "",
                "configListenContexts",
                List.of(Map.of("dataId", "a", "group", group, "tenant", tenant, "md5", md5)));
        assertThat(answer.resultCode()).isEqualTo(200);
        return answer.body().path("changedConfigs").findValuesAsString("tenant");
    }

    /** Clients poll again without a pause after an immediate 404, 501 or empty 200. */
    @Test
    @DisplayName("CR-11 CR-13 CR-14 CR-16 a long poll is held until its entry is created or removed")
    void longPollIsHeld() {
        assertPollIsHeldUntil("POST", "");
        assertPollIsHeldUntil("DELETE", "5a8a83c40ada249c61f6b20210c9448c");
    }

    private void assertPollIsHeldUntil(String method, String md5) {
        String entry = "a%02" + group;
        CompletableFuture<Response> poll = CompletableFuture.supplyAsync(
                () -> http.body(Http.FORM, "Listening-Configs=" + entry + "%02" + md5 + "%01")
                        .post("/v1/cs/configs/listener"));
        Await.until(
                "the poll is held",
                Duration.ofSeconds(20),
                () -> http.get("/v3/admin/cs/config/listeners", "dataId", "a", "groupName", group)
                        .ok()
                        .contains("127.0.0.1"));
        assertThat(poll).isNotDone();

        http.exchange(method, "/v1/cs/configs", "dataId", "a", "group", group, "content", "k=v")
                .ok();

        assertThat(poll.join()).extracting(Response::statusCode, Response::body).containsExactly(200, entry + "%01\n");
    }
}
