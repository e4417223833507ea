package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The calls behind the screens about many entries and about namespaces, on a server that requires logins. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("configuration")
@Tag("slow")
class ManyEntriesTest {
    private static final String CONFIG = "admin/cs/config";

    private TestServer server;
    private AdminApi api;
    private Entries entries;

    /** May read the entries of {@code own}, one service of {@code part}, and anything in {@code empty}. */
    private AdminApi narrow;

    @BeforeAll
    void start() {
        server = TestServer.start("--registry.access.mode=required");
        api = AdminApi.of(server);
        entries = new Entries(api);
        narrow = api.reader("narrow", "own:*:config/*");
        api.call("POST", "auth/permission?action=r&role=narrow&resource=part:*:naming/orders");
        api.call("POST", "auth/permission?action=r&role=narrow&resource=empty:*:*");
        entries.publish("own", "G/a", "mine", "");
        entries.publish("part", "G/a", "secret", "");
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @Test
    void aUserSeesOnlyTheNamespacesAndCountsOfItsPermissions() {
        api.call("POST", "admin/core/namespace?namespaceId=own&namespaceName=Ours&namespaceDesc=Text");
        api.register("orders", "127.0.0.5", "&namespaceId=part");
        String visible = "admin/core/namespace/visible";

        assertThat(narrow.get(visible + "?counts=true"))
                .isEqualTo(JsonMapper.shared().readTree("""
                [{"namespaceId": "empty", "name": "empty", "description": "", "created": false,
                  "services": 0, "instances": 0, "entries": 0},
                 {"namespaceId": "own", "name": "Ours", "description": "Text", "created": true,
                  "entries": 1},
                 {"namespaceId": "part", "name": "part", "description": "", "created": false,
                  "services": 1, "instances": 1}]"""));
        assertThat(narrow.values(visible, "entries")).isEmpty();
        assertThat(api.values(visible, "namespaceId"))
                .startsWith("public")
                .contains("own", "part")
                .doesNotContain("empty");
        assertThat(api.values(visible + "?counts=true", "instances")).containsOnlyOnce("1");
    }

    @Test
    void aPreviewSortsTheFilesOfAnArchiveAndWritesNothing() throws IOException {
        entries.publish("preview", "G/equal", "same", "&desc=kept&type=xml");
        entries.publish("preview", "G/changed", "old", "");
        entries.publish("preview", "G/typed.json", "{}", "");
        byte[] zip = Entries.zip(
                "G/new",
                "new",
                "G/equal",
                "same",
                "G/changed",
                "newer",
                "G/typed.json",
                "{}",
                "G/binary",
                "\u00ff",
                "G/a b",
                "b",
                "loose",
                "x");

        JsonNode preview = entries.upload("/import/preview?namespaceId=preview", zip);

        assertThat(preview.path("added").findValuesAsString("dataId")).containsExactly("new");
        assertThat(preview.path("equal").findValuesAsString("dataId")).containsExactly("equal");
        assertThat(preview.path("changed").findValues("differences")).hasToString("[[\"content\"], [\"type\"]]");
        assertThat(preview.findValuesAsString("content")).containsExactly("newer");
        assertThat(preview.findValuesAsString("file")).containsExactly("G/a b", "G/binary");
        assertThat(preview.findValuesAsString("reason").get(1)).contains("UTF-8");
        assertThat(preview.path("unrecognized")).hasToString("[\"loose\"]");
        String replacing = "/import?namespaceId=preview&policy=OVERWRITE";
        assertThat(entries.send(replacing, "application/zip", zip).statusCode()).isEqualTo(400);
        assertThat(entries.count("preview")).isEqualTo(3);
        assertThat(entries.field("preview", "G/changed", "content")).isEqualTo("old");

        JsonNode report = entries.upload(replacing + "&skipInvalid=true", zip);

        assertThat(report.findValuesAsString("itemName")).containsExactly("loose", "G/a b", "G/binary");
        assertThat(entries.upload("/import/preview?namespaceId=preview", zip).path("equal"))
                .hasSize(4);
    }

    @Test
    void aPreviewMarksMalformedTexts() throws IOException {
        entries.publish("syntax", "G/typed", "{}", "&type=json");
        byte[] zip = Entries.zip("G/bad.yaml", "a: [1, 2", "G/good.yaml", "a: 1", "G/typed", "{", "G/plain", "{");

        JsonNode syntax =
                entries.upload("/import/preview?namespaceId=syntax", zip).path("syntax");

        assertThat(syntax.findValuesAsString("dataId")).containsExactly("bad.yaml", "typed");
        assertThat(syntax.findValuesAsString("line")).containsOnly("1");
        assertThat(syntax.path("unchecked").asInt()).isZero();
    }

    @Test
    void aPreviewWarnsOfSlipsWithoutCallingThemMalformed() throws IOException {
        byte[] zip = Entries.zip("G/slip.yaml", "shop:\n  limit:60", "G/good.yaml", "a: 1");

        JsonNode preview = entries.upload("/import/preview?namespaceId=slips", zip);

        assertThat(preview.path("warnings").findValuesAsString("dataId")).containsExactly("slip.yaml");
        assertThat(preview.has("syntax")).isFalse();
    }

    @Test
    void aStrictImportShowsARefusalInItsStatus() throws IOException {
        entries.publish("strict", "G/a", "old", "");
        byte[] conflicting = Entries.zip("G/a", "new", "G/b", "b");
        byte[] untidy = Entries.zip("G/c", "c", "loose", "x");
        String path = "/import?namespaceId=strict&strict=";

        Response refused = entries.send(path + "true", "application/zip", conflicting);

        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("such as G/a; written: 0");
        assertThat(entries.send(path + "true", "application/zip", untidy).statusCode())
                .isEqualTo(400);
        assertThat(entries.upload(path + "false", conflicting).path("failData")).hasSize(1);
        assertThat(entries.count("strict")).isEqualTo(1);
        entries.upload(path + "true&policy=SKIP", conflicting);
        entries.upload(path + "true&skipInvalid=true", untidy);
        assertThat(entries.count("strict")).isEqualTo(3);
    }

    @Test
    void longTextsAreExportedInBatchesAndPreviewedWithinBounds() throws IOException {
        String text = "x".repeat(1_900_000);
        entries.upload("/import?namespaceId=long", Entries.zip("A/b", text, "A/c", text, "A.B/a", text, "B/a", text));
        entries.publish("short", "A/b", "short", "");
        entries.publish("short", "A/c", "short", "");

        JsonNode batches = api.get(CONFIG + "/batches?namespaceId=long");

        assertThat(batches.findValues("ids")).extracting(JsonNode::size).containsExactly(3, 1);
        assertThat(batches.findValuesAsString("beforeEntry")).containsExactly("B/a");
        assertThat(batches.findValuesAsString("fromEntry")).containsExactly("B/a");
        assertThat(api.values(CONFIG + "/list?namespaceId=long&fromEntry=B/a", "groupName"))
                .containsExactly("B");
        JsonNode preview =
                entries.upload("/import/preview?namespaceId=short", entries.export("namespaceId=long&beforeEntry=B/a"));
        assertThat(preview.path("added").findValuesAsString("groupName")).containsExactly("A.B");
        assertThat(preview.path("changed").size()).isEqualTo(2);
        assertThat(preview.findValues("content").size()).isEqualTo(1);
        assertThat(api.get(CONFIG + "/batches?namespaceId=long&dataId=none")).isEmpty();
    }

    @Test
    void aCloneIsPreviewedUnderTheNamesOfItsCopies() {
        entries.publish("source", "G/a", "new", "");
        entries.publish("source", "G/b", "b", "");
        entries.publish("target", "H/a", "old", "");
        String body = "[{\"configId\":%s,\"targetGroupName\":\"H\"},{\"configId\":%s}]"
                .formatted(entries.field("source", "G/a", "id"), entries.field("source", "G/b", "id"));

        JsonNode preview = previewClone(api, "target", body).data();

        assertThat(preview.path("changed").findValuesAsString("groupName")).containsExactly("H");
        assertThat(preview.path("added").findValuesAsString("dataId")).containsExactly("b");
        assertThat(entries.count("target")).isEqualTo(1);
    }

    @Test
    void aMissingFieldIsNotBlamedOnTheTypeOfTheBody() {
        assertThat(previewClone(api, "target", "[{}]").body())
                .contains("body[0].configId: absent")
                .doesNotContain("was not read");
    }

    private static Response previewClone(AdminApi user, String namespace, String body) {
        return new Entries(user)
                .send(
                        "/clone/preview?namespaceId=" + namespace,
                        "application/json",
                        body.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aComparisonCountsAllAndListsDifferencesFirst() {
        for (String side : List.of("left", "right")) {
            entries.publish(side, "G/equal", "same", "");
            entries.publish(side, "G/" + side, "alone", "");
            entries.publish(side, "G/text", side, "");
            entries.publish(side, "G/tags", "same", "&configTags=" + side);
        }
        String compare = CONFIG + "/compare?namespaceId=left&otherNamespaceId=right";

        JsonNode page = api.get(compare + "&pageSize=2");

        assertThat(Stream.of("different", "onlyHere", "onlyThere", "equal")
                        .map(state -> page.path(state).asInt()))
                .containsExactly(2, 1, 1, 1);
        assertThat(page.findValues("differences")).hasToString("[[\"configTags\"], [\"content\"]]");
        assertThat(api.values(compare + "&pageSize=2&pageNo=2", "state")).containsExactly("onlyHere", "onlyThere");
        assertThat(api.values(compare + "&state=equal", "dataId")).containsExactly("equal");
        assertThat(api.values(compare + "&dataId=*t", "dataId")).containsExactly("text", "left", "right");
    }

    @Test
    void aKeywordFindsNamesAndLabelsInAnyCase() {
        entries.publish("words", "G/Cache", "a", "");
        entries.publish("words", "G/described", "a", "&desc=The+CACHE");
        entries.publish("words", "G/tagged", "a", "&configTags=eu,caches");
        entries.publish("words", "G/text", "cache", "");

        assertThat(api.values(CONFIG + "/list?namespaceId=words&keyword=cachE", "dataId"))
                .containsExactly("Cache", "described", "tagged");
    }

    @Test
    void aTeamSeesItsGroupInEveryListAndNothingOfAnother() throws IOException {
        AdminApi team = api.reader("orders", "shared*:ORDERS:config/*");
        api.call("POST", "auth/permission?action=r&role=orders&resource=shared:BILLING:config/open");
        for (String name : List.of("ORDERS/a", "ORDERS/b", "ORDERS/gone", "BILLING/theirs", "BILLING/theirs-gone")) {
            entries.publish("shared", name, "host: pg-1", "");
        }
        entries.publish("shared", "BILLING/open", "same", "");
        for (String name : List.of("ORDERS/a", "ORDERS/c", "BILLING/open", "BILLING/theirs-too")) {
            entries.publish("shared2", name, "other", "");
        }
        String in = "?namespaceId=shared";
        api.call("DELETE", CONFIG + in + "&groupName=ORDERS&dataId=gone");
        api.call("DELETE", CONFIG + in + "&groupName=BILLING&dataId=theirs-gone");
        for (String name : List.of("ORDERS&dataId=a", "BILLING&dataId=theirs")) {
            api.call("PUT", CONFIG + "/gray" + in + "&grayName=g&percent=5&content=x&groupName=" + name);
        }
        BiConsumer<String, List<String>> lists = (path, names) ->
                assertThat(team.values(path, "dataId")).as(path).isEqualTo(names);

        lists.accept(CONFIG + "/list" + in, List.of("open", "a", "b"));
        lists.accept(CONFIG + "/list" + in + "&groupName=ORDERS", List.of("a", "b"));
        lists.accept(CONFIG + "/list" + in + "&groupName=ORDERS&dataId=b", List.of("b"));
        lists.accept(CONFIG + "/list?namespaceId=*&content=*pg-1*", List.of("a", "b"));
        lists.accept(CONFIG + "/gray/list" + in, List.of("a"));
        lists.accept(CONFIG + "/compare" + in + "&otherNamespaceId=shared2", List.of("a", "b", "c"));
        lists.accept("admin/cs/history/deleted" + in, List.of("gone"));
        lists.accept("admin/cs/history/configs" + in, List.of("open", "a", "b"));
        JsonNode last = team.get(CONFIG + "/list" + in + "&pageSize=2&pageNo=2");
        assertThat(last.findValuesAsString("dataId")).containsExactly("b");
        assertThat(last.path("totalCount").asInt()).isEqualTo(3);
        assertThat(team.get(CONFIG + "/batches" + in).at("/0/ids")).hasSize(3);
        assertThat(team.values("admin/core/namespace/visible?counts=true", "entries"))
                .containsExactly("3", "2");
        assertThat(team.values("admin/core/namespace/list", "configCount").stream()
                        .filter(count -> !count.equals("0")))
                .containsExactly("3", "2");

        StringBuilder exported = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(
                team.exchange("GET", CONFIG + "/export" + in).expect(200).bytes()))) {
            for (var file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                exported.append(file.getName()).append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(exported).contains("ORDERS/a", "ORDERS/b", "BILLING/open").doesNotContain("theirs");

        assertThat(team.exchange("GET", CONFIG + "/list" + in + "&groupName=STOCK")
                        .expect(403)
                        .body())
                .contains("authorization failed! (missing permission: discover on shared:STOCK:config/*)");
        team.exchange("GET", CONFIG + "/list" + in + "&complete=true").expect(403);
        lists.accept(CONFIG + "/list" + in + "&complete=true&groupName=ORDERS", List.of("a", "b"));
        String theirs = entries.field("shared", "BILLING/theirs", "id");
        assertThat(List.of(
                        team.exchange("DELETE", CONFIG + "/batch?ids=" + theirs),
                        previewClone(team, "shared", "[{\"configId\":" + theirs + "}]")))
                .allSatisfy(denial -> assertThat(denial.expect(403).body())
                        .contains("missing permission")
                        .doesNotContain("BILLING"));
    }

    @Test
    void aTeamImportsOnlyArchivesWithinItsRights() throws IOException {
        api.http().newUser("importer", "imports:ORDERS:config/*", "rw");
        Entries team = new Entries(api.as("importer", "importer"));
        for (String call : List.of("/import/preview", "/import")) {
            String path = call + "?namespaceId=imports";
            assertThat(team.send(path, "application/zip", Entries.zip("ORDERS/b", "1", "STOCK/a", "2"))
                            .expect(403)
                            .body())
                    .contains("on imports:STOCK:config/a");
            team.send(path, "application/zip", Entries.zip("ORDERS/a", "1")).expect(200);
        }

        assertThat(api.values(CONFIG + "/list?namespaceId=imports", "dataId")).containsExactly("a");
    }

    @Test
    void nothingTellsOfANamespaceThatTheCallerMayNotRead() throws IOException {
        api.call("POST", "auth/permission?action=w&role=narrow&resource=part:*:config/*");
        api.call("POST", "auth/permission?action=w&role=narrow&resource=own:*:config/*");
        byte[] guess = Entries.zip("G/a", "secret");
        Function<String, String> cloneOf =
                namespace -> "[{\"configId\":" + entries.field(namespace, "G/a", "id") + "}]";
        Function<String, List<Integer>> statuses = other -> Stream.of(
                        narrow.exchange("GET", CONFIG + "/compare?namespaceId=own&otherNamespaceId=" + other),
                        narrow.exchange("GET", CONFIG + "/compare?otherNamespaceId=own&namespaceId=" + other),
                        narrow.exchange("GET", CONFIG + "/batches?namespaceId=" + other),
                        new Entries(narrow)
                                .send("/import/preview?namespaceId=own&namespace=" + other, "application/zip", guess),
                        previewClone(narrow, other, cloneOf.apply("own")),
                        previewClone(narrow, "own", cloneOf.apply(other)))
                .map(Response::statusCode)
                .toList();

        assertThat(statuses.apply("part")).containsOnly(403);
        assertThat(statuses.apply("own")).containsOnly(200);
    }

    @ParameterizedTest
    @CsvSource({
        "compare,otherNamespaceId",
        "compare?otherNamespaceId=*,otherNamespaceId",
        "compare?namespaceId=*&otherNamespaceId=a,namespaceId",
        "compare?otherNamespaceId=a&state=new,state",
        "compare?otherNamespaceId=a&pageNo=0,pageNo",
        "batches?namespaceId=*,namespaceId",
        "batches?fromEntry=a,fromEntry"
    })
    void badInputNamesItsParameter(String path, String parameter) {
        Response response = api.exchange("GET", CONFIG + "/" + path);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(parameter);
    }
}
