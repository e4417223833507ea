package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** Change sets over HTTP. Each test has a namespace of its own. */
@ExtendWith(SharedServer.class)
@Tag("node")
class ChangeSetTest {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String CHANGES = ENTRY + "/changes";
    private static final String CHECK = CHANGES + "/check";

    private final TestServer server;
    private final Http http;
    private final String namespace = Unique.name("sets");

    ChangeSetTest(TestServer server) {
        this.server = server;
        http = server.http();
    }

    @Test
    void aSetIsOneChangeForListenersTheHistoryAndTheAuditLog() {
        send(
                        CHANGES,
                        put("G/a", "", "a: 1", "type", "yaml", "appName", "shop", "desc", "about", "configTags", "x,y"),
                        put("G/old", "", "old"),
                        put("G/same", "", "same"))
                .ok();
        JsonNode done;
        try (ConfigClient listener = ConfigClient.on(server, "G")) {
            var listened = Map.of("dataId", "a", "group", "G", "tenant", namespace, "md5", ConfigOperator.md5("a: 1"));
            listener.ask("ConfigBatchListenRequest", "", "configListenContexts", List.of(listened));

            done = send(
                            CHANGES + "?message=move",
                            put("G/a", "a: 1", "a: 2", "desc", ""),
                            delete("G/old", "old"),
                            put("G/same", "same", "same"),
                            put("H/new", "", "new"))
                    .data();

            assertThat(listener.awaitChange().text("dataId")).isEqualTo("a");
        }

        String id = done.path("id").asString();
        assertThat(rows(done)).containsExactly("a updated", "old deleted", "same unchanged", "new created");
        JsonNode entry = read(ENTRY, "a").data();
        assertThat(List.of("content", "type", "appName", "configTags", "md5"))
                .map(field -> entry.path(field).asString())
                .containsExactly(
                        "a: 2", "yaml", "shop", "x,y", done.at("/entries/0/md5").asString());
        assertThat(entry.path("desc").asString("")).isEmpty();
        assertThat(read(ENTRY, "old").statusCode()).isEqualTo(404);
        assertThat(List.of("a", "old"))
                .map(dataId -> read("/v3/admin/cs/history/list", dataId).data().at("/pageItems/0"))
                .map(row -> row.path("changeSetId").asString() + row.path("changeSetEntries") + row.path("message"))
                .containsOnly(id + "3\"move\"");
        for (String detail : List.of(
                "namespaceId=" + namespace + " changeSet=" + id + " entries=3",
                namespace + "@@H@@new created changeSet=" + id)) {
            Await.until(
                    detail,
                    Duration.ofSeconds(20),
                    () -> http.get("/v3/admin/core/ops/flight", "limit", 1_000)
                            .ok()
                            .contains(detail));
        }
    }

    @Test
    void halfACharacterIsRefusedInsteadOfReplaced() {
        String body = RecordJson.MAPPER.writeValueAsString(Map.of("entries", List.of(put("G/a", "", "HALF"))));

        Response refusal = http.json(body.replace("HALF", "\\ud83d")).post(CHANGES + "?namespaceId=" + namespace);

        assertThat(refusal.expect(400).body()).contains("content: half a surrogate pair");
    }

    @Test
    void aRefusalNamesEveryEntryAtFaultAndChangesNothing() {
        send(CHANGES, put("G/a", "", "a"), put("G/b", "", "b")).ok();
        Object fine = put("G/fine", "", "fine");
        Object[] faults = {
            fine,
            put("G/a", "stale", "x"),
            put("G/long", "", "x", "desc", "d".repeat(1_025)),
            put("G/no name", "", "x"),
            put("G/blank", "", " ")
        };

        Response conflict = send(CHANGES, fine, delete("G/a", "stale"), put("G/b", "", "x"), put("G/c", "c", "x"));
        Response invalid = send(CHANGES, faults);

        assertThat(rows(conflict.expect(409).json().path("data")))
                .containsExactly("a conflict", "b conflict", "c conflict");
        assertThat(invalid.expect(400).json().path("message").asString())
                .isEqualTo(
                        "G/long: desc: 1025 characters (expected: at most 1024); further entries at fault: 3; nothing was changed");
        assertThat(rows(send(CHECK, faults).data()))
                .containsExactly("fine created", "a conflict", "long invalid", "no name invalid", "blank invalid");
        assertThat(read(ENTRY, "fine").statusCode()).isEqualTo(404);
        assertThat(read(ENTRY, "a").data().path("content").asString()).isEqualTo("a");
    }

    @Test
    void aMalformedSetIsRefusedAsAWhole() {
        Object entry = put("G/a", "", "a");

        assertThat(Map.of(
                        send(CHANGES),
                        "entries: 0 (expected: 1 to 2500)",
                        send(
                                CHANGES,
                                Collections.nCopies(ChangeSet.ENTRIES_MAX + 1, entry)
                                        .toArray()),
                        "entries: 2501 (expected: 1 to 2500)",
                        send(CHANGES, entry, entry),
                        "@@G@@a (expected: each once",
                        send(CHANGES, Map.of("groupName", "G", "dataId", "a", "content", "a")),
                        "body.entries[0].expectedMd5",
                        send(CHANGES, put("G/a", "", "a", "expectedMd5", "absent")),
                        "expectedMd5: absent (expected: 32 lower-case",
                        send(CHANGES, put("G/a", "", "a", "delete", true)),
                        "body.entries[0].delete",
                        send(CHANGES, put("G/a", "", "a", "tag", "blue")),
                        "body.entries[0].tag: unknown",
                        send(CHANGES + "?casMd5=1", entry),
                        "casMd5",
                        send(CHANGES + "?betaIps=127.0.0.1", entry),
                        "betaIps"))
                .allSatisfy(
                        (answer, text) -> assertThat(answer.expect(400).body()).contains(text));
        assertThat(read(ENTRY, "a").statusCode()).isEqualTo(404);
    }

    @Test
    void anImportACloneAndARemovalOfManyAreChangeSets() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (int i = 0; i < ChangeSet.ENTRIES_MAX + 2; i++) {
                zip.putNextEntry(new ZipEntry("G/e" + (10_000 + i)));
                zip.write('x');
            }
        }
        for (int repetition = 0; repetition < 2; repetition++) {
            assertThat(http.body("application/zip", archive.toByteArray())
                            .post(ENTRY + "/import?policy=OVERWRITE&namespaceId=" + namespace)
                            .data())
                    .hasToString("{\"succCount\":2502,\"skipCount\":0}");
        }
        assertThat(List.of("e10000", "e12501")).map(this::sizesOfSets).containsExactly(List.of(2_500), List.of(2));

        List<String> ids = Stream.of("e10000", "e10001")
                .map(name -> read(ENTRY, name).data().path("id").asString())
                .toList();
        http.json("[{\"configId\":" + ids.get(0) + ",\"targetDataId\":\"a\"},{\"configId\":" + ids.get(1)
                        + ",\"targetDataId\":\"b\"}]")
                .post(ENTRY + "/clone?namespaceId=" + namespace)
                .ok();
        assertThat(sizesOfSets("a")).containsExactly(2);

        http.delete(ENTRY + "/batch?ids=" + String.join(",", ids)).ok();
        assertThat(sizesOfSets("e10000")).containsExactly(2, 2_500);
        String removal = read("/v3/admin/cs/history/list", "e10000")
                .data()
                .at("/pageItems/0/changeSetId")
                .asString();
        http.post("/v3/admin/cs/history/undo?namespaceId=" + namespace + "&id=" + removal)
                .ok();
        assertThat(read(ENTRY, "e10001").data().path("content").asString()).isEqualTo("x");
    }

    private List<Integer> sizesOfSets(String dataId) {
        return read("/v3/admin/cs/history/list", dataId)
                .data()
                .path("pageItems")
                .valueStream()
                .map(version -> version.path("changeSetEntries").asInt(0))
                .toList();
    }

    private Response send(String path, Object... entries) {
        return http.json(RecordJson.MAPPER.writeValueAsString(Map.of("entries", entries)))
                .post(path + (path.contains("?") ? "&" : "?") + "namespaceId=" + namespace);
    }

    private Response read(String path, String dataId) {
        return http.get(path, "namespaceId", namespace, "groupName", "G", "dataId", dataId);
    }

    /** {@code before} is the expected text, or empty for none. */
    private static Map<String, Object> put(String name, String before, String text, Object... fields) {
        Map<String, Object> entry = delete(name, before);
        entry.remove("delete");
        entry.put("content", text);
        for (int i = 0; i < fields.length; i += 2) {
            entry.put((String) fields[i], fields[i + 1]);
        }
        return entry;
    }

    private static Map<String, Object> delete(String name, String before) {
        String[] parts = name.split("/", 2);
        String md5 = before.isEmpty() ? "" : ConfigOperator.md5(before);
        return new HashMap<>(Map.of("groupName", parts[0], "dataId", parts[1], "expectedMd5", md5, "delete", true));
    }

    private static List<String> rows(JsonNode report) {
        return report.path("entries")
                .valueStream()
                .map(row -> row.path("dataId").asString() + " "
                        + row.path(row.has("error") ? "problem" : "action").asString())
                .toList();
    }
}
