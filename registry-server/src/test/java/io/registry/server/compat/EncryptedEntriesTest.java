package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.TransferRun;
import io.registry.server.compat.driver.ConfigDriver;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.WriteChecks;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Entries named {@code cipher-aes-…} on a server that encrypts them. The shared server does not. */
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("configuration")
@Tag("slow")
class EncryptedEntriesTest {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String HISTORY = "/v3/admin/cs/history";
    private static final String NAME = "cipher-aes-db.yaml";
    private static final Duration SOON = Duration.ofSeconds(30);

    private static final String MARKER = "in-plain";
    private static final String PLAIN = "password: 密码-" + MARKER;
    private static final String KEY =
            "MDAxMTIyMzM0NDU1NjY3Nzg4OTlhYWJiY2NkZGVlZmYwZjFlMmQzYzRiNWE2OTc4ODc5NmE1YjRjM2QyZTFmMA==";

    /** From {@code openssl enc -aes-256-cbc}. */
    private static final String CIPHERTEXT = "6c695dd67bbdd85bed47db2f739b7502bed2f83b797cbed61f83251dc3c3b773";

    private final TestServer server = TestServer.start(
            "--registry.config.cipher-aes=true",
            "--registry.limits.configuration=1KB",
            "--registry.config.refuse-malformed=true");
    private final Http http = server.http();
    private String namespace = "";

    @BeforeEach
    void chooseNamespace() {
        namespace = Unique.name("cipher");
    }

    /** No test stores the marker in an entry that is not encrypted. */
    @AfterAll
    void noPlainTextIsInTheLogTheAuditLogOrAnyFile() {
        try (server) {
            String audit = http.get("/v3/admin/core/ops/flight", "limit", 1_000).ok();
            server.stop();
            assertThat(audit).contains(NAME).doesNotContain(MARKER);
            assertThat(server.log()).isNotEmpty().doesNotContain(MARKER);
            assertThat(FileSearch.holding(MARKER, server.dataDirectory())).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void aClientWithThePlugInReadsWhatHttpWroteAndTheReverse() {
        namespace = "public";
        String release = ClientVersion.V2_5.artifactVersion();
        ForeignApplication plugIn =
                ForeignApplication.compile("cipher", release, NacosClient.dependencies(ClientVersion.V2_5));
        try (DrivenProcess client = plugIn.withDrivers()
                .start("cipher.PlugIn", ConfigDriver.class.getName(), "serverAddr=" + server.address())) {
            publish(NAME, PLAIN);
            assertThat(client.call("get", NAME, "G")).containsExactly(PLAIN);

            assertThat(client.call("publish", NAME, "G", "来自客户端")).containsExactly("true");
            assertThat(text(NAME)).isEqualTo("来自客户端");
            assertThat(stored(NAME).get(1)).as("the client's key of 192 bits").hasSize(64);

            client.call("listen", NAME, "G");
            publish(NAME, "推送");
            Await.until("pushed", SOON, () -> client.events(NAME).contains(List.of("推送")));
        }
    }

    @Test
    void aTextWithItsKeyIsStoredAsSentAndDecryptedWhereClientsDoNot() {
        call("POST", ENTRY, NAME, "content", CIPHERTEXT, "encryptedDataKey", KEY);

        assertThat(stored(NAME)).containsExactly(CIPHERTEXT, KEY);
        Response read = http.get(about("/v1/cs/configs", NAME));
        assertThat(read.body()).isEqualTo(PLAIN);
        assertThat(read.headers().firstValue("Content-MD5")).contains(ConfigOperator.md5(CIPHERTEXT));
        assertThat(read.headers().firstValue("Encrypted-Data-Key")).contains(KEY);
        assertThat(http.get(about("/v1/cs/configs", NAME) + "&show=all").ok()).contains(PLAIN, "\"decrypted\":true");
        assertThat(List.of(
                        call("GET", "/v2/cs/config", NAME),
                        call("GET", ENTRY, NAME).path("content"),
                        call("GET", HISTORY, NAME, "nid", newest()).path("content"),
                        call("GET", HISTORY + "/detail", NAME, "nid", newest()).path("updatedContent")))
                .extracting(JsonNode::asString)
                .containsOnly(PLAIN);
        String search = "/v2/cs/config/searchDetail?search=blur&tenant=" + namespace;
        assertThat(http.get(search).ok()).contains(CIPHERTEXT).doesNotContain(MARKER);
        assertThat(http.get(search + "&configDetail=*" + MARKER + "*").ok()).doesNotContain(NAME);
    }

    @Test
    void aChangeSetEncryptsAndLimitsItsTextsLikeAPublication() {
        String set = "{\"entries\":[{\"groupName\":\"G\",\"dataId\":\"" + NAME
                + "\",\"expectedMd5\":\"%s\",\"content\":\"%s\"}]}";
        String changes = ENTRY + "/changes?namespaceId=" + namespace;

        String md5 = http.json(set.formatted("", PLAIN))
                .post(changes)
                .data()
                .findValue("md5")
                .asString();

        assertThat(stored(NAME).get(0)).matches("[0-9a-f]{64}");
        assertThat(http.json(set.formatted(md5, PLAIN)).post(changes).ok()).contains("unchanged");
        assertThat(http.json(set.formatted(md5, "x".repeat(600)))
                        .post(changes)
                        .expect(400)
                        .body())
                .contains("once encrypted");
        assertThat(text(NAME)).isEqualTo(PLAIN);
    }

    @Test
    void plainTextIsEncryptedAndTheSameWordsKeepTheirCiphertext() {
        try (ConfigClient client = ConfigClient.on(server, "G")) {
            client.publish(NAME, PLAIN, "tenant", namespace);
            Message first = client.query(NAME, "tenant", namespace);
            String version = newest();

            publish(NAME, PLAIN);

            assertThat(first.text("content")).matches("[0-9a-f]{64}");
            assertThat(stored(NAME)).containsExactly(first.text("content"), first.text("encryptedDataKey"));
            assertThat(newest()).isEqualTo(version);
        }
        publish("cipher-sm4-a", "as sent");
        assertThat(stored("cipher-sm4-a")).containsExactly("as sent", "");
    }

    @Test
    void aGrayReleaseHasItsOwnKeyAndKeepsItWhenItIsWidenedAndPromoted() {
        String gray = ENTRY + "/gray";
        publish(NAME, "old " + MARKER);
        List<String> old = stored(NAME);

        call("PUT", gray, NAME, "grayName", "x", "addresses", "127.0.0.0/8", "content", PLAIN);
        List<String> released = stored(NAME);
        call("PUT", gray, NAME, "grayName", "x", "percent", 100);
        call("PUT", gray, NAME, "grayName", "x", "content", PLAIN);

        assertThat(released.get(0)).matches("[0-9a-f]{64}");
        assertThat(released).doesNotContainAnyElementsOf(old).isEqualTo(stored(NAME));
        assertThat(List.of(
                        text(NAME),
                        call("GET", gray, NAME).at("/0/content").asString(),
                        call("GET", HISTORY + "/detail", NAME, "nid", newest())
                                .path("updatedContent")
                                .asString()))
                .containsOnly(PLAIN);
        assertThat(send("PUT", gray, NAME, "grayName", "x", "content", MARKER.repeat(64))
                        .body())
                .contains("content: 1056 bytes once encrypted");

        call("POST", gray + "/promote", NAME, "grayName", "x", "grayMd5", ConfigOperator.md5(released.get(0)));

        assertThat(stored(NAME)).isEqualTo(released);
        assertThat(call("GET", ENTRY, NAME).path("content").asString()).isEqualTo(PLAIN);
    }

    @Test
    void anOldKeyADamagedKeyAndATextThatGrowsTooLargeAreRejected() {
        publish(NAME, "x".repeat(511));
        List<String> before = stored(NAME);

        assertThat(List.of(
                        send("POST", ENTRY, NAME, "content", PLAIN, "encryptedDataKey", before.get(1)),
                        send("POST", ENTRY, NAME, "content", CIPHERTEXT, "encryptedDataKey", before.get(1)),
                        send("POST", ENTRY, NAME, "content", CIPHERTEXT, "encryptedDataKey", KEY.substring(4)),
                        send("POST", ENTRY, NAME, "content", MARKER.repeat(64))))
                .allSatisfy(answer -> assertThat(answer.body()).doesNotContain(MARKER))
                .extracting(answer ->
                        answer.statusCode() + " " + data(answer).asString().replaceAll(" \\(expected.*", ""))
                .containsExactly(
                        "400 content: not encrypted with this encryptedDataKey",
                        "400 content: not encrypted with this encryptedDataKey",
                        "400 encryptedDataKey: malformed",
                        "400 content: 1056 bytes once encrypted");
        assertThat(stored(NAME)).isEqualTo(before);
    }

    @Test
    void aLongPollWithTheMd5OfTheDecryptedTextWaitsForAChange() {
        publish(NAME, PLAIN);
        String watched = String.join("%02", NAME, "G", ConfigOperator.md5(text(NAME)), namespace) + "%01";

        var poll = CompletableFuture.supplyAsync(() -> server.http()
                .header("Long-Pulling-Timeout", "30000")
                .body(Http.FORM, "Listening-Configs=" + watched)
                .post("/v1/cs/configs/listener"));

        Await.until(
                "a listener that is up to date",
                SOON,
                () -> send("GET", ENTRY + "/listeners", NAME).body().contains("\"current\":true"));
        assertThat(poll).isNotDone();
        publish(NAME, "another");
        assertThat(poll.join().body()).contains(NAME);
    }

    @Test
    void casRollbackAndRewindKeepTextAndKeyTogether() {
        publish(NAME, PLAIN);
        List<String> first = stored(NAME);
        JsonNode entry = call("GET", ENTRY, NAME);
        long then = entry.path("modifyTime").asLong();
        Await.until("the clock advances", SOON, () -> System.currentTimeMillis() > then);

        call(
                "POST",
                ENTRY,
                NAME,
                "content",
                "second",
                "casMd5",
                entry.path("md5").asString());
        assertThat(send(
                                "POST",
                                ENTRY,
                                NAME,
                                "content",
                                "lost",
                                "casMd5",
                                entry.path("md5").asString())
                        .body())
                .contains(WriteChecks.CAS_FAILED);
        assertThat(text(NAME)).isEqualTo("second");

        call("POST", HISTORY + "/rollback", NAME, "nid", newest());
        assertThat(stored(NAME)).isEqualTo(first);

        publish(NAME, "third");
        http.post(HISTORY + "/rewind", "namespaceId", namespace, "atMillis", then)
                .ok();
        assertThat(stored(NAME)).isEqualTo(first);
    }

    @Test
    void aCloneIsConvertedForItsNameOrRefused() {
        publish(NAME, "cloned");
        call("POST", ENTRY, "cipher-sm4-a", "content", "opaque", "encryptedDataKey", "k");

        assertThat(List.of(
                        copy(NAME, "cipher-aes-b"),
                        copy(NAME, "open"),
                        copy("open", "cipher-aes-c"),
                        copy("cipher-sm4-a", "cipher-sm4-b")))
                .containsOnly(200);
        assertThat(List.of(
                        copy("open", "cipher-sm4-c"),
                        copy(NAME, "cipher-sm4-c"),
                        copy("cipher-sm4-a", "d"),
                        copy("cipher-sm4-a", "cipher-aes-d")))
                .containsOnly(400);

        assertThat(stored("cipher-aes-b")).isEqualTo(stored(NAME));
        assertThat(stored("open")).containsExactly("cloned", "");
        assertThat(stored("cipher-aes-c")).doesNotContain("cloned", "");
        assertThat(text("cipher-aes-c")).isEqualTo("cloned");
        assertThat(stored("cipher-sm4-b")).containsExactly("opaque", "k");
    }

    @Test
    void anArchiveKeepsTextAndKeyAndComparisonsLookAtTheWords() throws Exception {
        publish(NAME, PLAIN);
        List<String> original = stored(NAME);
        String source = namespace;
        byte[] zip = server.http().get(ENTRY + "/export?namespaceId=" + source).bytes();
        chooseNamespace();

        publish(NAME, PLAIN);
        assertThat(http.get(ENTRY + "/compare", "namespaceId", source, "otherNamespaceId", namespace)
                        .ok())
                .contains("\"equal\":1");
        publish(NAME, "another");
        assertThat(upload("/import/preview?", "application/zip", zip).body()).contains("[\"content\"]", PLAIN);
        upload("/import?policy=OVERWRITE&", "application/zip", zip);
        assertThat(stored(NAME)).isEqualTo(original);
    }

    @Test
    void theImportEncryptsAgainWhatTheOtherSideHasDecrypted(TestServer shared) {
        call("POST", ENTRY, NAME, "content", CIPHERTEXT, "encryptedDataKey", KEY);
        publish(NAME, "second");

        new TransferRun(
                        "import --history --only=entries --from=" + server.address() + " --server=" + shared.address()
                                + " --namespaces=" + namespace,
                        Administrator.PASSWORD)
                .ends(0);

        Http target = shared.http();
        assertThat(target.get(about(ENTRY, NAME)).ok()).contains(stored(NAME)).doesNotContain("decrypted");
        String nid = data(target.get(about(HISTORY + "/list", NAME)))
                .at("/pageItems/0/id")
                .asString();
        assertThat(target.get(about(HISTORY, NAME) + "&nid=" + nid).ok()).contains(CIPHERTEXT, KEY);
    }

    private int copy(String from, String to) {
        String body = "[{\"configId\":" + call("GET", ENTRY, from).path("id") + ",\"targetDataId\":\"" + to + "\"}]";
        return upload("/clone?", "application/json", body.getBytes(StandardCharsets.UTF_8))
                .statusCode();
    }

    private Response upload(String path, String type, byte[] body) {
        return server.http().body(type, body).post(ENTRY + path + "namespaceId=" + namespace);
    }

    private void publish(String dataId, String text) {
        call("POST", ENTRY, dataId, "content", text);
    }

    private String text(String dataId) {
        return http.get(about("/v1/cs/configs", dataId)).ok();
    }

    /** Returns text and key. */
    private List<String> stored(String dataId) {
        JsonNode entry = call("GET", "/v3/client/cs/config", dataId);
        return List.of(
                entry.path("content").asString(), entry.path("encryptedDataKey").asString());
    }

    private String newest() {
        return call("GET", HISTORY + "/list", NAME).at("/pageItems/0/id").asString();
    }

    private JsonNode call(String method, String path, String dataId, Object... parameters) {
        Response answer = send(method, path, dataId, parameters);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return data(answer);
    }

    private Response send(String method, String path, String dataId, Object... parameters) {
        var names = Stream.of("namespaceId", namespace, "groupName", "G", "dataId", dataId);
        return http.exchange(
                method, path, Stream.concat(names, Stream.of(parameters)).toArray());
    }

    private String about(String path, String dataId) {
        return path + "?namespaceId=" + namespace + "&groupName=G&dataId=" + dataId;
    }

    private static JsonNode data(Response answer) {
        return JsonMapper.shared().readTree(answer.body()).path("data");
    }
}
