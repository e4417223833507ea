package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.query.Paging;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The configuration calls as scripts, consoles and typed clients make them, in each version of the API. */
@ExtendWith(SharedServer.class)
@Tag("configuration")
@Tag("node")
class ConfigHttpApiTest {
    private static final String V1 = "/v1/cs/configs";
    private static final String V2 = "/v2/cs/config";
    private static final String ADMIN = "/v3/admin/cs/config";
    private static final String CONSOLE = "/v3/console/cs/config";
    private static final List<String> LISTS =
            List.of(V1, V2 + "/searchDetail", ADMIN + "/list", CONSOLE + "/list", CONSOLE + "/searchDetail");

    private final Http http;
    private final String namespace = Unique.name("api");

    ConfigHttpApiTest(TestServer server) {
        http = server.http();
    }

    @ParameterizedTest
    @ValueSource(strings = {V1, V2, ADMIN, CONSOLE})
    void writeKeepsWhatItDoesNotName(String path) {
        String tags = path.equals(V1) ? "config_tags" : "configTags";
        done(write(path, "dataId=a&group=G&content=1&type=yml&appName=shop&desc=Limits&" + tags + "=eu,+pay"));
        String id = id("a");

        done(write(path, "dataId=a&group=G&content=2&type=&src_user=alice"));
        assertThat(fields(namespace, "a")).containsExactly("2", "yaml", "shop", "Limits", "eu,pay");
        assertThat(id("a")).isEqualTo(id);
        assertThat(Long.parseLong(id)).isNotNegative();

        done(write(path, "dataId=a&group=G&content=3&desc=&" + tags + "="));
        assertThat(fields(namespace, "a")).containsExactly("3", "yaml", "shop", "", "");

        assertThat(write(path, "dataId=a&group=G&content=4&clearAppName=true&appName=x")
                        .statusCode())
                .isEqualTo(400);
        done(write(path, "dataId=a&group=G&content=4&clearAppName=true&appName="));
        assertThat(fields(namespace, "a")).containsExactly("4", "yaml", "", "", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {V1, V2, ADMIN, CONSOLE})
    void conditionCountsWhereverItStands(String path) {
        publish("dataId=a&group=G&content=new");
        String md5 = entry(namespace, "a").path("md5").asString();

        Response stale = write(path, "dataId=a&group=G&content=mine&casMd5=STALE");
        assertThat(stale.statusCode()).isEqualTo(500);
        assertThat(stale.body()).contains("Cas publish fail");
        String address = path + "?dataId=a&group=G&content=mine&casMd5=STALE&namespaceId=" + namespace;
        assertThat(http.header("casMd5", md5).post(address).statusCode()).isEqualTo(400);
        assertThat(http.delete(address).body()).contains("Cas publish fail");
        assertThat(fields(namespace, "a")).startsWith("new");

        done(write(path, "dataId=a&group=G&content=mine&casMd5=" + md5));
        assertThat(fields(namespace, "a")).startsWith("mine");

        String removal =
                address.replace("STALE", entry(namespace, "a").path("md5").asString());
        done(http.delete(removal));
        done(http.delete(removal));
        assertThat(names(V1, "search=blur")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {V1, V2, ADMIN, CONSOLE})
    void twoNamesOfAParameterMustAgree(String path) {
        String entry = "dataId=a&group=G&content=1&";
        done(write(path, entry + "groupName=G&tenant=" + namespace + "&configTags=x&config_tags=x"));
        done(write(path, entry + (path.equals(V1) ? "groupName=" : "groupName=&tenant=")));

        assertThat(write(path, entry + "groupName=H").body()).contains("'groupName': H", "the same as group");
        Response retagged = write(path, entry + "configTags=x&config_tags=y");
        Response elsewhere = write(path, entry + "tenant=" + namespace + "2");
        if (path.equals(V1)) {
            // As Nacos's console sends them.
            assertThat(fields(namespace, "a")).endsWith("y");
            assertThat(fields(namespace + "2", "a")).startsWith("1");
        } else {
            assertThat(retagged.body()).contains("the same as configTags");
            assertThat(elsewhere.body()).contains("'namespaceId': " + namespace, "the same as tenant");
        }
    }

    @Test
    void aBlankTenantNamesTheDefaultNamespace() {
        String entry = "dataId=" + namespace + "&group=G";
        String blank = entry + "&tenant=&namespaceId=" + namespace;
        publish(entry + "&content=own");

        done(http.body(Http.FORM, blank + "&content=shared").post(V1));
        assertThat(http.get(V1 + "?" + blank).body()).isEqualTo("shared");
        assertThat(fields("public", namespace)).startsWith("shared");
        done(http.body(Http.FORM, blank).delete(V1));
        assertThat(http.get(V1 + "?" + entry).statusCode()).isEqualTo(404);

        assertThat(List.of(
                        http.body(Http.FORM, "delType=ids&tenant=&ids=" + id(namespace))
                                .delete(V1),
                        http.body(Http.FORM, "namespaceId=&ids=" + id(namespace))
                                .delete(ADMIN + "/batch"),
                        http.body(Http.FORM, entry + "&namespaceId=&tenant=" + namespace)
                                .delete(ADMIN)))
                .allMatch(answer -> answer.statusCode() == 400);
        assertThat(fields(namespace, namespace)).startsWith("own");
    }

    @Test
    void twoNamesMustAgreeInNamingToo() {
        String instance = "serviceName=" + namespace + "&ip=127.0.0.9&port=80&";

        assertThat(List.of(
                        http.body(Http.FORM, instance + "enabled=false&enable=true")
                                .post("/v1/ns/instance"),
                        http.body(Http.FORM, instance + "clusterName=A&cluster=B")
                                .post("/v1/ns/instance"),
                        http.body(Http.FORM, instance + "healthy=false&valid=true")
                                .put("/v1/ns/health/instance")))
                .allMatch(answer -> answer.statusCode() == 400 && answer.body().contains("the same as"));
    }

    @Test
    void anyValueOfSearchOrDelTypeIsTaken() {
        publish("dataId=a&group=G&content=1");

        assertThat(names(V1, "search=true&dataId=a")).containsExactly("a");
        done(http.body(Http.FORM, "delType=one&dataId=a&group=G&tenant=" + namespace)
                .delete(V1));
        assertThat(names(V1, "search=blur")).isEmpty();
    }

    @Test
    void catalogHasTheDetailsOfAnEntry() {
        String catalog = V1 + "/catalog?dataId=a&group=G&tenant=" + namespace;
        assertThat(done(http.get(catalog))).isEqualTo("{\"code\":200,\"message\":null,\"data\":null}");

        publish("dataId=a&group=G&content=secret&type=json&desc=Limits");

        assertThat(done(http.get(catalog)))
                .contains("\"createIp\":\"127.0.0.1\",\"desc\":\"Limits\",\"type\":\"json\",\"configTags\":null")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {V2, ADMIN, CONSOLE})
    void missingContentHasTheCodeOfAMissingParameter(String path) {
        assertThat(List.of(write(path, "dataId=a&group=G"), write(path, "dataId=a&group=G&content=")))
                .allMatch(answer -> answer.statusCode() == 400 && answer.body().startsWith("{\"code\":10000,"));
    }

    @ParameterizedTest
    @ValueSource(strings = {V1, V2, ADMIN, CONSOLE})
    void multipartFormIsStoredToTheByte(String path) {
        String text = " a: 名 + 100%\r\n\r\n--\n";

        done(multipart(path, "dataId", "a", "group", "G", "namespaceId", namespace, "type", "yaml", "content", text));

        assertThat(fields(namespace, "a")).startsWith(text, "yaml");
    }

    @Test
    void multipartFormServesNamingAndLoginsToo() {
        done(multipart("/v1/ns/instance", "serviceName", namespace, "ip", "127.0.0.9", "port", "80"));
        done(multipart("/v3/auth/user/login", "username", "nacos", "password", Administrator.PASSWORD));

        assertThat(http.get("/v1/ns/instance/list", "serviceName", namespace).ok())
                .contains("127.0.0.9");
    }

    @Test
    void textWithinTheLimitPassesWithEveryByteEscaped() {
        int limit = 2 * 1024 * 1024;
        String form = "dataId=a&group=G&content=" + "%41".repeat(limit);

        done(write(V1, form));
        Response longer = write(ADMIN, form + "%41");

        assertThat(fields(namespace, "a").get(0).length()).isEqualTo(limit);
        assertThat(longer.statusCode()).isEqualTo(400);
        assertThat(longer.body()).contains("at most " + limit);
        http.delete(V1, "dataId", "a", "group", "G", "tenant", namespace).ok();
    }

    @Test
    void everyFilterNarrowsEveryList() {
        publish("dataId=a&group=PAY1&content=url:+redis://x&type=yaml&appName=shop&desc=The+cache&configTags=eu,pay");
        publish("dataId=b&group=G&content=other&type=json&configTags=us");
        List<String> filters = List.of(
                "group=PAY*",
                "groupName=PAY*",
                "dataId=a",
                "configDetail=*redis*",
                "config_detail=*redis*",
                "type=yml",
                "types=xml,yaml",
                "appName=shop",
                "configTags=pay,none",
                "config_tags=e*",
                "desc=*cache");

        for (String list : LISTS) {
            for (String filter : filters) {
                assertThat(names(list, "search=blur&" + filter))
                        .as("%s %s", list, filter)
                        .containsExactly("a");
            }
            assertThat(names(list, "search=blur&ids=" + id("b"))).containsExactly("b");
            assertThat(names(list, "search=blur&groupName=*%E5%90%8D+*")).isEmpty();
            assertThat(names(list, "search=accurate&groupName=PAY*")).isEmpty();
            assertThat(names(list, "search=accurate&groupName=PAY1&group=&config_tags="))
                    .containsExactly("a");
            assertThat(names(list, "search=other&groupName=PAY*")).isEmpty();
        }
    }

    @Test
    void searchSpansNamespacesButAnExportDoesNot() {
        publish("dataId=" + namespace + "&group=G&content=1");
        done(http.body(Http.FORM, "dataId=" + namespace + "&group=G&content=2&tenant=" + namespace + "2")
                .post(V1));

        for (String list : LISTS) {
            assertThat(json(http.get(list, "search", "blur", "namespaceId", "*", "dataId", namespace))
                            .findValuesAsString("namespaceId"))
                    .containsExactly(namespace, namespace + "2");
        }
        assertThat(http.get(ADMIN + "/export", "namespaceId", "*").statusCode()).isEqualTo(400);
    }

    @Test
    @Tag("slow")
    void pageHasTheSizeThatWasAskedFor() {
        publish("dataId=a&group=G&content=1");
        String id = id("a");
        String copies = IntStream.range(0, Paging.SIZE_MAX + 1)
                .mapToObj(i -> "{\"cfgId\":" + id + ",\"dataId\":\"copy" + i + "\"}")
                .collect(Collectors.joining(",", "[", "]"));
        done(send(V1 + "?clone=true&tenant=" + namespace, "application/json", copies));

        for (String list : LISTS) {
            assertThat(names(list, "search=accurate&dataId=&group=&pageNo=1&pageSize=1000"))
                    .hasSize(Paging.SIZE_MAX + 2);
        }
        List<String> ids = json(http.get(ADMIN + "/list", "tenant", namespace, "pageSize", 1000))
                .findValuesAsString("id");
        done(http.body(Http.FORM, "ids=" + String.join(",", ids)).delete(ADMIN + "/batch"));
        assertThat(names(V1, "search=blur")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        V1 + "?clone=true&tenant=, cfgId, dataId",
        ADMIN + "/clone?namespaceId=, configId, targetDataId",
        CONSOLE + "/clone?namespaceId=&targetNamespaceId=, cfgId, dataId"
    })
    void cloneFollowsItsPolicy(String start, String idField, String nameField) {
        String target = namespace + "2";
        publish("dataId=a&group=G&content=1&type=json&appName=shop&desc=Limits&configTags=eu");
        done(http.body(Http.FORM, "dataId=a&group=G&content=old&tenant=" + target)
                .post(V1));
        String same = "{\"" + idField + "\":\"" + id("a") + "\"}";
        String both = "[" + same + ",{\"" + idField + "\":" + id("a") + ",\"" + nameField + "\":\"b\"}]";
        String path = start + target;

        assertThat(done(send(path, "application/json", both))).contains("\"succCount\":0", "failData");
        assertThat(send(path + "&policy=OVERWRITE", "application/json", "[" + same + ",{\"" + idField + "\":0}]")
                        .statusCode())
                .isEqualTo(404);
        assertThat(List.of("[]", "[null]", "[{}]", "[{\"" + idField + "\":\"x\"}]", "[" + same + "," + same + "]"))
                .allMatch(body -> send(path + "&policy=OVERWRITE", "application/json", body)
                                .statusCode()
                        == 400);
        assertThat(done(send(path + "&policy=SKIP", "application/json", both)))
                .contains("\"succCount\":1,\"skipCount\":1");
        assertThat(fields(target, "a")).startsWith("old");
        assertThat(done(send(path + "&policy=OVERWRITE", "application/json", both)))
                .contains("\"succCount\":2");

        assertThat(List.of(fields(target, "a"), fields(target, "b")))
                .containsOnly(List.of("1", "json", "shop", "Limits", "eu"));
    }

    @ParameterizedTest
    @ValueSource(strings = {V1 + "?delType=ids&ids=", ADMIN + "/batch?ids=", CONSOLE + "/batchDelete?ids="})
    void entriesAreRemovedByTheirIds(String start) {
        List.of("a", "b", "c").forEach(name -> publish("group=G&content=1&dataId=" + name));
        String both = start + id("a") + "&ids=" + id("b");

        assertThat(List.of(start, both + ",x", both + "&namespaceId=other"))
                .allMatch(path -> http.delete(path).statusCode() == 400);
        assertThat(names(V1, "search=blur")).hasSize(3);

        assertThat(done(http.delete(both))).endsWith("\"data\":true}");
        done(http.delete(both));
        assertThat(names(V1, "search=blur")).containsExactly("c");
    }

    @Test
    void archiveWithTheTypeOfAFormIsImported() {
        String empty = "PK\5\6" + "\0".repeat(18);
        assertThat(done(send(V1 + "?import=true&namespace=" + namespace, "application/x-www-form-urlencoded", empty)))
                .contains("\"succCount\":0");
    }

    @Test
    void otherFileWithTheTypeOfAFormIsRefusedAsAFile() {
        String compressed = "\u001f\u008b\b%zz";

        assertThat(send(V1 + "?import=true&namespace=" + namespace, "application/x-www-form-urlencoded", compressed)
                        .body())
                .contains("zip archive");
        assertThat(send(ADMIN + "?dataId=a&group=G", "application/x-www-form-urlencoded", compressed)
                        .body())
                .contains("binary file");
    }

    @Test
    void syntaxCheckTakesEveryTextThatCanBePublished() {
        String form = "type=properties&content=" + "%E4%B8%AD".repeat(240_000);
        assertThat(done(send(ADMIN + "/syntax", "application/x-www-form-urlencoded", form)))
                .contains("\"valid\":true");
    }

    @Test
    void cloneIsBoundedLikeAnArchive() {
        String form = "namespaceId=" + namespace + "&groupName=G&dataId=long&content=" + "x".repeat(100_000);
        done(send(ADMIN, "application/x-www-form-urlencoded", form));
        String id = id("long");
        List<String> copies = IntStream.range(0, 200)
                .mapToObj(i -> "{\"configId\":" + id + ",\"targetDataId\":\"copy" + i + "\"}")
                .toList();
        Response answer = send(ADMIN + "/clone?namespaceId=" + namespace, "application/json", copies.toString());
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("20000000 characters");
    }

    private void publish(String form) {
        done(write(ADMIN, form));
    }

    private Response write(String path, String form) {
        return http.body(Http.FORM, "namespaceId=" + namespace + "&" + form).post(path);
    }

    /** Takes names and values in turn. */
    private Response multipart(String path, String... fields) {
        StringBuilder body = new StringBuilder();
        for (int i = 0; i < fields.length; i += 2) {
            body.append("--edge\r\nContent-Disposition: form-data; name=\"" + fields[i] + "\"\r\n\r\n" + fields[i + 1]
                    + "\r\n");
        }
        return send(path, "multipart/form-data; boundary=edge", body + "--edge--\r\n");
    }

    private Response send(String path, String type, String body) {
        return http.body(type, body).post(path);
    }

    private List<String> names(String list, String query) {
        return json(http.get(list + "?namespaceId=" + namespace + "&" + query)).findValuesAsString("dataId");
    }

    private JsonNode entry(String tenant, String dataId) {
        return json(http.get(CONSOLE, "namespaceId", tenant, "groupName", "G", "dataId", dataId))
                .path("data");
    }

    private String id(String dataId) {
        return entry(namespace, dataId).path("id").asString();
    }

    private List<String> fields(String tenant, String dataId) {
        JsonNode entry = entry(tenant, dataId);
        return Stream.of("content", "type", "appName", "desc", "configTags")
                .map(name -> entry.path(name).asString(""))
                .toList();
    }

    private static JsonNode json(Response answer) {
        return JsonMapper.shared().readTree(done(answer));
    }

    private static String done(Response answer) {
        assertThat(answer.statusCode()).as("%s %s", answer.uri(), answer.body()).isEqualTo(200);
        return answer.body();
    }
}
