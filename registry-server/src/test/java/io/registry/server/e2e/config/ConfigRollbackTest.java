package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Taking changes of configuration entries back over HTTP. Each test has a namespace of its own. */
@ExtendWith(SharedServer.class)
@Tag("configuration")
@Tag("node")
class ConfigRollbackTest {

    private static final String HISTORY = "/v3/admin/cs/history";
    private static final String ENTRY = "/v3/admin/cs/config";
    private static final Duration SOON = Duration.ofSeconds(20);

    private final TestServer server;
    private final Http http;
    private final String namespace = Unique.name("past");

    ConfigRollbackTest(TestServer server) {
        this.server = server;
        http = server.http();
    }

    @Test
    void aListenerHearsARollbackWhichIsAuditedAndCanBeTakenBack() {
        publish("a&type=toml", "good");
        publish("a&type=json", "bad");
        String nid = newest("a").path("id").asString();
        try (ConfigClient listener = ConfigClient.on(server, "G")) {
            listen(listener, "a");

            data("POST", HISTORY + "/rollback", "dataId=a&nid=" + nid + "&casMd5=" + md5("a"));

            assertThat(listener.awaitChange().text("dataId")).isEqualTo("a");
        }
        assertThat(text("a")).isEqualTo("good");
        assertThat(data("GET", ENTRY, "dataId=a").path("type").asString()).isEqualTo("toml");
        awaitAudit(namespace + "@@G@@a version=" + nid);

        data(
                "POST",
                HISTORY + "/rollback",
                "dataId=a&nid=" + newest("a").path("id").asString());
        assertThat(text("a")).isEqualTo("bad");
    }

    /** Each change is NAME=TEXT, or NAME for a deletion. Returns the id of the set. */
    private String commit(String... changes) {
        List<Map<String, Object>> entries = new ArrayList<>();
        for (String change : changes) {
            String[] parts = change.split("=", 2);
            Response present = send("GET", ENTRY, "dataId=" + parts[0]);
            entries.add(Map.of(
                    "groupName",
                    "G",
                    "dataId",
                    parts[0],
                    "expectedMd5",
                    json(present).at("/data/md5").asString(""),
                    parts.length == 1 ? "delete" : "content",
                    parts.length == 1 ? true : parts[1]));
        }
        return server.http()
                .json(JsonMapper.shared().writeValueAsString(Map.of("entries", entries)))
                .post(ENTRY + "/changes?namespaceId=" + namespace)
                .data()
                .path("id")
                .asString();
    }

    private Response undo(String method, String id) {
        return http.exchange(method, HISTORY + "/undo?namespaceId=" + namespace + "&id=" + id);
    }

    @Test
    void aChangeSetIsUndoneWholeAndOnlyAfterTheLaterOnes() {
        commit("a=1", "gone=1");
        String first = commit("a=2", "gone", "new=2");
        String second = commit("a=3", "other=3");

        assertThat(List.of(undo("GET", first), undo("POST", first)))
                .allSatisfy(answer -> assertThat(answer.expect(409).body()).contains("G/a: changed since"));
        assertThat(text("new")).isEqualTo("2");
        undo("POST", second).ok();
        assertThat(undo("GET", first).data().findValuesAsString("action"))
                .containsExactly("updated", "created", "deleted");
        String undoing = undo("POST", first).data().path("id").asString();

        assertThat(data("GET", HISTORY + "/configs", "").findValuesAsString("dataId"))
                .containsExactly("a", "gone")
                .allMatch(dataId -> text(dataId).equals("1"));
        assertThat(undo("POST", first).data().findValuesAsString("action")).containsOnly("unchanged");
        undo("POST", undoing).ok();
        assertThat(List.of(text("a"), text("new"))).containsOnly("2");
        undo("POST", "0123456789abcdef").expect(404);
        undo("POST", first + "&dataId=a").expect(400);
        http.post(HISTORY + "/undo", "id", first).expect(404);
    }

    @Test
    void aChangeSetThatHasLostAVersionOrGainedAReleaseIsNotUndone() {
        String purged = commit("a=1", "b=1");
        data("DELETE", HISTORY, "dataId=b");
        String released = commit("c=1");
        data("PUT", ENTRY + "/gray", "dataId=c&grayName=canary&percent=5&content=2");

        assertThat(undo("POST", purged).expect(409).body()).contains("only 1 of its 2 versions");
        undo("POST", released).expect(409);
        assertThat(List.of(text("a"), text("c"))).containsOnly("1");
    }

    @Test
    void anUndoIsOneChangeSetAndWarnsOfTheListenersThatItCannotHeal() {
        commit("a.yaml=flag: true", "quiet.yaml=size: 1", "token=one");
        String moved = commit("a.yaml=size: 2", "quiet.yaml=flag: true", "token=two");
        try (ConfigClient listener = ConfigClient.on(server, "G")) {
            listen(listener, "a.yaml");
            listen(listener, "token");

            JsonNode done = undo("POST", moved).data();

            assertThat(listener.query("a.yaml", "tenant", namespace).text("content"))
                    .isEqualTo("\nflag: true");
            assertThat(List.of(text("a.yaml"), text("quiet.yaml"), text("token")))
                    .containsExactly("flag: true", "size: 1", "one");
            assertThat(done.path("warning").asString()).startsWith("G/token: ");
            assertThat(done.path("fault").asString()).contains("not-healed", "cannot-heal-format");
            assertThat(done.findValuesAsString("md5")).containsExactly(md5("a.yaml"), md5("quiet.yaml"), md5("token"));
            assertThat(changes("a.yaml")).containsExactly("size: 2>flag: true", "flag: true>size: 2", ">flag: true");
            assertThat(List.of("a.yaml", "quiet.yaml", "token"))
                    .map(this::newest)
                    .allMatch(row -> row.path("changeSetId").equals(done.path("id"))
                            && row.path("message").asString().equals("undo of " + moved));
            assertThat(undo("GET", done.path("id").asString()).data().findValuesAsString("action"))
                    .containsExactly("updated", "updated", "updated");
        }
    }

    private void listen(ConfigClient listener, String dataId) {
        listener.ask(
                "ConfigBatchListenRequest",
                "",
                "configListenContexts",
                List.of(Map.of("dataId", dataId, "group", "G", "tenant", namespace, "md5", md5(dataId))));
    }

    @Test
    void aCallThatCannotHealRefusesTheParameter() {
        publish("a", "one");
        String v1 = "heal=always&dataId=a&group=G&tenant=" + namespace;

        assertThat(List.of(
                        send("POST", "/v1/cs/configs", v1 + "&content=two"),
                        send("DELETE", "/v1/cs/configs", v1),
                        send("DELETE", ENTRY + "/beta", "heal=always&dataId=a"),
                        send(
                                "DELETE",
                                ENTRY + "/batch",
                                "heal=always&ids="
                                        + data("GET", ENTRY, "dataId=a")
                                                .path("id")
                                                .asString())))
                .allSatisfy(answer -> assertThat(answer.statusCode() + " " + answer.body())
                        .startsWith("400 ")
                        .contains("'heal': always (expected: none, since this call cannot heal"));
        assertThat(text("a")).isEqualTo("one");
    }

    @Test
    void aRollbackWhoseConditionFailsChangesNothing() {
        publish("a", "one");
        String stale = md5("a");
        publish("a", "two");
        String rollback = "dataId=a&nid=" + newest("a").path("id").asString();

        assertThat(List.of(
                        send("POST", HISTORY + "/rollback", rollback + "&casMd5=" + stale),
                        send("POST", HISTORY + "/rollback", rollback + "&casMd5="),
                        withHeader(rollback, stale),
                        withHeader(rollback + "&casMd5=" + stale, md5("a")),
                        send("POST", HISTORY + "/rollback", "dataId=a&nid=" + Long.MAX_VALUE),
                        send("POST", HISTORY + "/rollback", "dataId=a&nid=last")))
                .extracting(answer -> answer.statusCode() + " " + json(answer).path("code"))
                .containsExactly("409 20005", "409 20005", "409 20005", "400 20002", "404 20004", "400 20002");
        assertThat(text("a")).isEqualTo("two");
    }

    @Test
    void aMessageStaysWithTheVersionOfItsChange() {
        publish("a&message=first", "one");
        publish("a", "two");
        String rollback = "dataId=a&nid=" + newest("a").path("id").asString();
        String tooLong = "&message=" + "x".repeat(1_025);

        assertThat(List.of(
                        send("POST", ENTRY, "dataId=a&content=three" + tooLong),
                        send("DELETE", ENTRY, "dataId=a" + tooLong),
                        send("POST", HISTORY + "/rollback", rollback + tooLong)))
                .extracting(answer ->
                        answer.statusCode() + " " + json(answer).path("data").asString())
                .containsOnly("400 message: 1025 characters (expected: at most 1024)");
        data("DELETE", ENTRY, "dataId=a&message=unused&casMd5=" + md5("a"));
        data("POST", HISTORY + "/rollback", rollback + "&message=%E5%9B%9E%E6%BB%9A");
        data(
                "DELETE",
                ENTRY + "/batch",
                "message=by id&ids=" + data("GET", ENTRY, "dataId=a").path("id").asString());

        assertThat(data("GET", HISTORY + "/list", "dataId=a").path("pageItems").values())
                .extracting(row -> row.has("message") ? row.path("message").asString() : "none")
                .containsExactly("by id", "回滚", "unused", "none", "first");
    }

    @Test
    @Tag("slow")
    void aPurgeErasesEarlierTextsAndMessagesFromHistoryAndDisk() {
        String marker = Unique.name("leaked");
        publish("a&message=" + marker, marker);
        publish("deleted", marker);
        publish("other", "kept");
        String nid = newest("a").path("id").asString();
        publish("a", "changed");
        data("DELETE", ENTRY, "dataId=deleted");
        assertThat(FileSearch.holding(marker, server.dataDirectory())).isNotEmpty();
        assertThat(send("DELETE", HISTORY, "dataId=a&nid=" + nid).statusCode()).isEqualTo(400);
        data("PUT", ENTRY + "/gray", "dataId=gray&grayName=canary&percent=5&content=" + marker);
        var refused = send("DELETE", HISTORY, "dataId=gray");
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("canary");
        data("DELETE", ENTRY + "/gray", "dataId=gray&grayName=canary");
        data("DELETE", HISTORY, "dataId=gray");

        assertThat(data("DELETE", HISTORY, "dataId=a").asInt()).isEqualTo(2);
        assertThat(data("DELETE", HISTORY, "dataId=deleted").asInt()).isEqualTo(2);

        assertThat(changes("a")).isEmpty();
        assertThat(text("a")).isEqualTo("changed");
        assertThat(changes("other")).containsExactly(">kept");
        assertThat(data("GET", HISTORY + "/deleted", "").path("pageItems")).isEmpty();
        assertThat(send("POST", HISTORY + "/rollback", "dataId=a&nid=" + nid).statusCode())
                .isEqualTo(404);
        awaitAudit("DELETE " + HISTORY);
        Await.until(
                "erased",
                Duration.ofMinutes(1),
                () -> FileSearch.holding(marker, server.dataDirectory()).isEmpty());
    }

    @Test
    void deletedEntriesAreListedUntilTheyAreRestored() {
        for (String dataId : List.of("a", "b", "c")) {
            publish(dataId, "text of " + dataId);
            data("DELETE", ENTRY, "dataId=" + dataId);
        }
        JsonNode page = data("GET", HISTORY + "/deleted", "pageSize=2&pageNo=2");
        assertThat(page.path("totalCount").intValue()).isEqualTo(3);
        assertThat(page.findValuesAsString("dataId")).containsExactly("a");

        data(
                "POST",
                HISTORY + "/rollback",
                "dataId=a&casMd5=&nid=" + page.findValue("id").asString());

        assertThat(text("a")).isEqualTo("text of a");
        assertThat(data("GET", HISTORY + "/deleted", "").findValuesAsString("dataId"))
                .containsExactly("c", "b");
    }

    @Test
    void theDetailHasBothSidesOfEveryChange() {
        List.of("one", "two", "three").forEach(text -> publish("a", text));
        assertThat(changes("a")).containsExactly("two>three", "one>two", ">one");

        data("DELETE", ENTRY, "dataId=a");
        publish("a", "anew");
        assertThat(changes("a")).containsExactly(">anew", "three>", "two>three", "one>two", ">one");
    }

    @Test
    void aNamespaceGoesBackAsItsPreviewShowed() {
        List.of("changed", "deleted", "kept").forEach(dataId -> publish(dataId, "then"));
        String at = "atMillis=" + timeAfter("kept");
        publish("changed", "now");
        data("DELETE", ENTRY, "dataId=deleted");
        publish("created", "now");

        JsonNode preview = data("GET", HISTORY + "/rewind", at);
        assertThat(preview.path("complete").booleanValue()).isTrue();
        assertThat(preview.findValuesAsString("dataId")).containsExactly("changed", "created", "deleted");
        assertThat(preview.findValuesAsString("action")).containsExactly("change", "delete", "restore");
        assertThat(preview.findValue("currentMd5").asString()).isEqualTo(md5("changed"));
        String nid = preview.findValue("nid").asString();
        assertThat(data("GET", HISTORY, "dataId=changed&nid=" + nid)
                        .path("content")
                        .asString())
                .isEqualTo("then");

        JsonNode done = data(
                "POST",
                HISTORY + "/rewind",
                at + "&token=" + preview.path("token").asString());

        assertThat(List.of("restoreCount", "changeCount", "deleteCount"))
                .allMatch(count -> done.path(count).intValue() == 1);
        assertThat(data("GET", HISTORY + "/configs", "").findValuesAsString("dataId"))
                .containsExactly("changed", "deleted", "kept")
                .allMatch(dataId -> text(dataId).equals("then"));
        awaitAudit(namespace + "@@G@@changed version=" + nid);
        awaitAudit(namespace + "@@G@@created deleted");
    }

    @Test
    void aPlanThatHasChangedSinceItsPreviewIsRefused() {
        publish("a", "then");
        String at = "atMillis=" + timeAfter("a");
        publish("a", "now");
        String token = data("GET", HISTORY + "/rewind", at).path("token").asString();
        publish("a", "later");

        assertThat(List.of(token, ""))
                .allMatch(sent ->
                        send("POST", HISTORY + "/rewind", at + "&token=" + sent).statusCode() == 409);
        assertThat(text("a")).isEqualTo("later");
    }

    @Test
    void anIncompleteHistoryIsNamedAndNeedsConsent() {
        publish("busy", "then");
        publish("calm", "then");
        String at = "atMillis=" + timeAfter("calm");
        publish("calm", "now");
        // One more than an entry keeps.
        for (int i = 1; i <= 31; i++) {
            publish("busy", "change " + i);
        }

        JsonNode preview = data("GET", HISTORY + "/rewind", at + "&pageSize=1");
        assertThat(preview.path("complete").booleanValue()).isFalse();
        assertThat(preview.findValuesAsString("dataId")).containsExactly("busy");
        assertThat(preview.findValuesAsString("action")).containsExactly("unknown");
        assertThat(send("POST", HISTORY + "/rewind", at).statusCode()).isEqualTo(409);
        assertThat(text("calm")).isEqualTo("now");

        assertThat(data("POST", HISTORY + "/rewind", at + "&evenIfIncomplete=true")
                        .path("unknownCount")
                        .intValue())
                .isEqualTo(1);
        assertThat(List.of(text("busy"), text("calm"))).containsExactly("change 31", "then");
    }

    @Test
    void aShortListTakesAnyPageSize() {
        assertThat(send("GET", HISTORY + "/deleted", "pageSize=" + Integer.MAX_VALUE)
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aRewindNeedsItsNamespaceNamed() {
        Response answer =
                http.body(Http.FORM, "namespace=" + namespace + "&atMillis=0").post(HISTORY + "/rewind");

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("namespaceId");
    }

    /** Returns the time of an entry's last change, once it has passed. */
    @Test
    void aRewindRejectsAFilter() {
        publish("kept", "text");
        Response answer = send("POST", HISTORY + "/rewind", "atMillis=0&evenIfIncomplete=true&dataId=other");
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("whole namespace");
        assertThat(text("kept")).isEqualTo("text");
    }

    private long timeAfter(String dataId) {
        long time = newest(dataId).path("modifyTime").longValue();
        Await.until("the clock advances", SOON, () -> System.currentTimeMillis() > time);
        return time;
    }

    private List<String> changes(String dataId) {
        return data("GET", HISTORY + "/list", "dataId=" + dataId).findValuesAsString("id").stream()
                .map(nid -> data("GET", HISTORY + "/detail", "dataId=" + dataId + "&nid=" + nid))
                .map(diff -> diff.path("originalContent").asString() + ">"
                        + diff.path("updatedContent").asString())
                .toList();
    }

    private void awaitAudit(String detail) {
        Await.until(
                detail,
                SOON,
                () -> http.get("/v3/admin/core/ops/flight", "limit", 1_000).ok().contains(detail));
    }

    private void publish(String dataId, String text) {
        data("POST", ENTRY, "dataId=" + dataId + "&content=" + text);
    }

    private String text(String dataId) {
        return data("GET", ENTRY, "dataId=" + dataId).path("content").asString();
    }

    private String md5(String dataId) {
        return data("GET", ENTRY, "dataId=" + dataId).path("md5").asString();
    }

    private JsonNode newest(String dataId) {
        return data("GET", HISTORY + "/list", "dataId=" + dataId).at("/pageItems/0");
    }

    private JsonNode data(String method, String path, String parameters) {
        Response answer = send(method, path, parameters);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return json(answer).path("data");
    }

    private Response send(String method, String path, String parameters) {
        return http.exchange(method, target(path, parameters));
    }

    private Response withHeader(String parameters, String casMd5) {
        return server.http().header("casMd5", casMd5).post(target(HISTORY + "/rollback", parameters));
    }

    private String target(String path, String parameters) {
        String group = path.endsWith("/rewind") || path.endsWith("/deleted") ? "" : "groupName=G&";
        return path + "?" + group + "namespaceId=" + namespace + "&" + parameters.replace(' ', '+');
    }

    private static JsonNode json(Response answer) {
        return JsonMapper.shared().readTree(answer.body());
    }
}
