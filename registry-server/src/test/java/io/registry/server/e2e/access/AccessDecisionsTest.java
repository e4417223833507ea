package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Every way of being denied is counted, and reported or audited, whichever protocol or route it takes. */
@Tag("access")
@Tag("slow")
class AccessDecisionsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String PASSWORD = "not-a-real-password";
    private static final String POLL = "POST /v1/cs/configs/listener";
    private static final List<String> SERVICE_PAGES = List.of(
            "/v1/ns/service",
            "/v1/ns/catalog/service",
            "/v2/ns/service",
            "/v3/admin/ns/service",
            "/v3/console/ns/service");

    private static TestServer required;
    private static TestServer reporting;

    @BeforeAll
    static void start() {
        required = TestServer.start("--registry.access.mode=required");
        reporting = TestServer.start("--registry.access.mode=report");
    }

    @AfterAll
    static void stop() {
        required.close();
        reporting.close();
    }

    @Test
    void reportListsEachEntryOfALongPollThatWouldBeDenied() {
        String token = user(reporting, "poller", "*:g:config/a.yaml", "r");

        Response poll = poll(reporting, token, "a.yaml", "b.yaml");

        assertThat(poll.body()).contains("a.yaml", "b.yaml");
        assertThat(json(reporting.http().get("/v3/admin/core/access/report").ok())
                        .findValue("refusals"))
                .filteredOn(line -> line.path("user").asString().equals("poller"))
                .extracting(line -> line.path("resource").asString() + " " + line.path("count"))
                .containsExactly("public:g:config/b.yaml 1");
    }

    @Test
    void eachEntryOfAChangeSetNeedsItsOwnPermission() {
        String changes = "/v3/admin/cs/config/changes";
        String own = "{\"groupName\":\"SETS\",\"dataId\":\"a\",\"expectedMd5\":\"\",\"content\":\"a\"}";
        String one = "{\"entries\":[" + own + "]}";
        String both = "{\"entries\":[" + own + "," + own.replace("SETS", "OTHERS") + "]}";
        Http team = required.http().newUser("setter", "public:SETS:config/*", "rw");
        Http reviewer = required.http().newUser("set-reviewer", "public:SETS:config/*", "r");

        assertThat(team.json(both).post(changes).expect(403).json().findValuesAsString("groupName"))
                .containsExactly("OTHERS");
        reviewer.json(one).post(changes + "?asReader=true").expect(403);
        assertThat(reviewer.json(both).post(changes + "/check").data().findValuesAsString("problem"))
                .containsExactly("denied", "denied");
        assertThat(reviewer.json(both)
                        .post(changes + "/check?asReader=true")
                        .data()
                        .path("entries"))
                .map(row ->
                        row.path("action").asString("") + row.path("problem").asString(""))
                .containsExactly("created", "denied");
        assertThat(team.json(one).post(changes).data().findValuesAsString("action"))
                .containsExactly("created");
        assertThat(denials("setter")).containsExactly("POST " + changes);

        String wide = "?id="
                + required.http()
                        .json(both.replace("\"a\",\"e", "\"b\",\"e"))
                        .post(changes)
                        .data()
                        .path("id")
                        .asString();
        assertThat(team.get("/v3/admin/cs/history/changeSet" + wide).data().findValuesAsString("groupName"))
                .containsExactly("SETS");
        assertThat(team.post("/v3/admin/cs/history/undo" + wide).expect(403).body())
                .doesNotContain("OTHERS");
        String undo = "/v3/admin/cs/history/undo?id="
                + team.json(one.replace("\"a\",\"e", "\"c\",\"e"))
                        .post(changes)
                        .data()
                        .path("id")
                        .asString();
        reviewer.get(undo).ok();
        reviewer.post(undo).expect(403);
        team.post(undo).ok();
    }

    @Test
    void aNewKeyWithoutTheOldOnesEndsAllLoginsButNoApiToken() {
        Http admin = required.http();
        String ofEarlierKey = user(required, "leaked", "*:*:*", "r");
        admin.post("/v3/auth/key").ok();
        String apiToken = admin.post("/v3/auth/token?username=leaked&name=job")
                .data()
                .required("token")
                .asString();
        List<Http> logins = List.of(
                admin.bearer(ofEarlierKey),
                admin.bearer(admin.login("leaked", "leaked")),
                admin.bearer(admin.login("leaked", apiToken)));
        logins.forEach(login -> login.get("/v3/auth/account").ok());

        admin.post("/v3/auth/key?keep=false").ok();

        logins.forEach(login -> login.get("/v3/auth/account").expect(403));
        admin.put("/v3/auth/user?username=leaked&newPassword=" + PASSWORD).ok();
        admin.bearer(apiToken).get("/v3/auth/account").ok();
    }

    @Test
    void deniedEntryOfALongPollIsAuditedAndCountedOnce() {
        String token = user(required, "partial", "*:g:config/a.yaml", "r");
        long before = refusedCount();

        Response poll = poll(required, token, "a.yaml", "b.yaml");

        assertThat(poll.body()).contains("a.yaml").doesNotContain("b.yaml");
        assertThat(denials("partial")).containsExactly(POLL);
        assertThat(refusedCount()).isEqualTo(before + 1);

        assertThat(poll(required, token, "b.yaml").statusCode()).isEqualTo(403);
        assertThat(refusedCount()).isEqualTo(before + 2);
    }

    @Test
    void denialsOutsideOfPermissionsAreAuditedAndCounted() {
        String token = user(required, "curious", "*:*:*", "r");
        long before = refusedCount();

        assertThat(List.of(
                        send(
                                required,
                                "PUT",
                                "/v3/auth/user?username=nacos&newPassword=" + PASSWORD,
                                "accessToken",
                                token),
                        send(required, "POST", "/v3/auth/user/login?username=curious&password=wrong", "x", "y"),
                        send(
                                required,
                                "OPTIONS",
                                "/v1/ns/instance",
                                "Origin",
                                "http://other.test",
                                "Access-Control-Request-Method",
                                "POST")))
                .extracting(Response::statusCode)
                .containsOnly(403);

        assertThat(denials("curious")).containsExactlyInAnyOrder("PUT /v3/auth/user", "POST /v3/auth/user/login");
        assertThat(denials("")).contains("OPTIONS /v1/ns/instance");
        assertThat(refusedCount()).isEqualTo(before + 3);
    }

    @Test
    void configurationListenerIsDisconnectedWhenItsUserOrPermissionGoes() {
        Http admin = required.http();
        try (ConfigClient kept = listener("kept");
                ConfigClient deleted = listener("deleted");
                ConfigClient revoked = listener("revoked")) {
            admin.delete("/v3/auth/user", "username", "deleted").ok();
            admin.delete("/v3/auth/permission", "role", "revoked", "resource", "*:L:config/*", "action", "r")
                    .ok();

            assertThat(List.of(deleted, revoked))
                    .extracting(client -> client.connection().awaitEnd(SOON).getCode())
                    .containsOnly(Status.Code.PERMISSION_DENIED);
            assertThat(denials("deleted")).containsExactly("listener");
            admin.post("/v1/cs/configs", "dataId", "a", "group", "L", "content", "x")
                    .ok();
            assertThat(kept.awaitChange().text("dataId")).isEqualTo("a");
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            SubscribeServiceRequest, naming, subscription
            NamingFuzzyWatchRequest, naming, watch
            ConfigFuzzyWatchRequest, config, watch
            """)
    void aSubscriberOrWatcherIsDisconnectedWhenItsPermissionGoes(String request, String kind, String use) {
        String resource = "*:W:" + kind + "/*";
        Map<String, String> login = Map.of("accessToken", user(required, request, resource, "r"));
        String body = """
                {"namespace": "public", "groupName": "W", "serviceName": "a", "subscribe": true,
                 "groupKeyPattern": "public>>W>>*", "watchType": "WATCH", "initializing": true}""";
        try (SdkConnection connection = SdkConnection.register(required.port())) {
            assertThat(connection.request(request, body, login).resultCode()).isEqualTo(200);

            required.http()
                    .delete("/v3/auth/permission", "role", request, "resource", resource, "action", "r")
                    .ok();

            assertThat(connection.awaitEnd(SOON).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(denials(request)).containsExactly(use);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SubscribeServiceRequest, naming",
        "NamingFuzzyWatchRequest, naming",
        "ConfigFuzzyWatchRequest, config",
        "ConfigBatchListenRequest, config",
        "InstanceRequest, naming"
    })
    void aRevokedPermissionLeavesTheInstancesThatAreStillPermitted(String request, String kind) {
        String name = "keeps-" + request;
        String revoked = "*:" + name + ":" + kind + "/*";
        Map<String, String> login = Map.of("accessToken", user(required, name, revoked, "rw"));
        Http admin = required.http();
        admin.post("/v3/auth/permission", "role", name, "resource", "*:KEPT:*", "action", "w")
                .ok();
        String body = """
                {"namespace": "public", "groupName": "%1$s", "serviceName": "%2$s", "subscribe": true,
                 "type": "registerInstance", "instance": {"ip": "127.0.0.7", "port": 80},
                 "groupKeyPattern": "public>>%1$s>>*", "watchType": "WATCH", "initializing": true,
                 "listen": true, "configListenContexts": [{"group": "%1$s", "dataId": "%2$s", "md5": ""}]}""";
        try (SdkConnection connection = SdkConnection.register(required.port())) {
            assertThat(List.of(
                            connection.request("InstanceRequest", body.formatted("KEPT", name), login),
                            connection.request(request, body.formatted(name, "a"), login),
                            connection.request(request, body.formatted(name, "b"), login)))
                    .allMatch(answer -> answer.resultCode() == 200);

            admin.delete("/v3/auth/permission", "role", name, "resource", revoked, "action", "rw")
                    .ok();

            assertThat(connection.awaitEnd(SOON).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        }
        // This write waits for the event loop, which has the disconnect before it.
        admin.post("/v1/ns/instance?serviceName=KEPT@@later&ip=127.0.0.7&port=80")
                .ok();
        String list = "/v1/ns/instance/list?serviceName=";
        assertThat(admin.get(list + "KEPT@@" + name).ok()).contains("127.0.0.7");
        assertThat(admin.get(list + name + "@@a").ok()).doesNotContain("127.0.0.7");
        assertThat(admin.get(list + name + "@@b").ok()).doesNotContain("127.0.0.7");
    }

    @Test
    void versionsAreShownAndRolledBackOnlyUnderTheNameOfTheirEntry() {
        Http admin = required.http();
        admin.post("/v1/cs/configs?dataId=mine&group=H&content=own").ok();
        admin.post("/v1/cs/configs?dataId=theirs&group=H&content=s3cret").ok();
        String nid = json(admin.get("/v2/cs/history/list?dataId=theirs&group=H").ok())
                .findValue("id")
                .asString();
        String id = json(admin.get("/v3/admin/cs/config?dataId=theirs&group=H").ok())
                .findValue("id")
                .asString();
        String token = user(required, "historian", "public:H:config/mine", "rw");
        String ids = "&group=H&nid=" + nid + "&id=" + id;

        for (String base : List.of("/v1", "/v2", "/v3/admin", "/v3/console")) {
            for (String call :
                    List.of("?dataId=mine", "?dataId=theirs", "/detail?dataId=mine", "/previous?dataId=mine")) {
                assertThat(send(required, "GET", base + "/cs/history" + call + ids, "accessToken", token)
                                .body())
                        .as(base + call)
                        .doesNotContain("s3cret", "\"md5\"");
            }
        }
        String history = "/v3/admin/cs/history";
        assertThat(List.of(
                        send(required, "GET", history + "/list?dataId=mine&group=H", "accessToken", token),
                        send(required, "POST", history + "/rollback?dataId=mine" + ids, "accessToken", token),
                        send(required, "POST", history + "/rollback?dataId=theirs" + ids, "accessToken", token),
                        send(required, "GET", history + "/deleted?dataId=mine&group=H", "accessToken", token),
                        send(
                                required,
                                "POST",
                                history + "/rewind?namespaceId=public&atMillis=0&dataId=mine&group=H",
                                "accessToken",
                                token)))
                .extracting(Response::statusCode)
                .containsExactly(200, 404, 403, 400, 403);
        assertThat(admin.get("/v1/cs/configs?dataId=mine&group=H").ok()).isEqualTo("own");
        assertThat(admin.get("/v2/cs/history/list?dataId=mine&group=H").ok()).contains("\"srcUser\":\"nacos\"");
    }

    private static ConfigClient listener(String name) {
        String token = user(required, name, "*:L:config/*", "r");
        ConfigClient client = new ConfigClient(ConfigClient.on(required, "L").connection(), "L", token);
        assertThat(client.listen("", "a").resultCode()).isEqualTo(200);
        return client;
    }

    @Test
    void checkHeaderValuesNeedWritePermission() {
        for (TestServer server : List.of(required, reporting)) {
            addCheckedService(server);
            String consumer = user(server, "consumer", "*:*:naming/db", "r,register");
            String operator = user(server, "operator", "*:*:naming/db", "rw");

            for (String page : SERVICE_PAGES) {
                String path = page + "?serviceName=db";
                assertThat(send(server, "GET", path, "accessToken", consumer).body())
                        .as(page)
                        .contains("\"headers\":\"Authorization:***|***|Cookie:***\"");
                assertThat(send(server, "GET", path, "accessToken", operator).body())
                        .as(page)
                        .contains("\"headers\":\"Authorization:Bearer s3cret|s3cret|Cookie:a:s3cret\"");
            }
        }
        assertThat(denials("consumer")).isEmpty();
    }

    /** Mode {@code open} does not otherwise check the password of a read. */
    @Test
    void headerValuesOfACheckNeedALoginInModeOpen() {
        try (TestServer open = TestServer.start("--registry.access.mode=open")) {
            addCheckedService(open);
            String path = "/v1/ns/service?serviceName=db";

            assertThat(send(open, "GET", path, "x", "y").body()).contains("Authorization:***");
            for (int i = 0; i < 12; i++) {
                // The last ones exceed the limit of logins.
                assertThat(send(open, "GET", path, "username", "nacos", "password", "wrong" + i)
                                .body())
                        .contains("Authorization:***");
            }
            Http admin = open.http();
            assertThat(admin.get(path).ok()).contains("Bearer s3cret");
            assertThat(admin.get("/v3/admin/core/ops/flight", "kind", "refused", "user", "nacos")
                            .ok())
                    .contains("GET /v1/ns/service");
        }
    }

    /** The instance is ephemeral, so no probe is sent. */
    private static void addCheckedService(TestServer server) {
        Http admin = server.http();
        admin.post("/v1/ns/instance?serviceName=db&ip=127.0.0.9&port=1").ok();
        admin.put(
                        "/v1/ns/cluster",
                        "serviceName",
                        "db",
                        "clusterName",
                        "DEFAULT",
                        "checkPort",
                        1,
                        "useInstancePort4Check",
                        true,
                        "healthChecker",
                        "{\"type\":\"HTTP\",\"path\":\"/\",\"headers\":\"Authorization:Bearer s3cret|s3cret|Cookie:a:s3cret\"}")
                .ok();
    }

    /** Creates a user with one permission, and returns a token. */
    private static String user(TestServer server, String name, String resource, String action) {
        return server.http().newUser(name, resource, action).login(name, name);
    }

    /** Deletes each entry, and polls with a copy of it. */
    private static Response poll(TestServer server, String token, String... dataIds) {
        StringBuilder path = new StringBuilder("/v1/cs/configs/listener?Listening-Configs=");
        for (String dataId : dataIds) {
            server.http()
                    .delete("/v1/cs/configs", "group", "g", "dataId", dataId)
                    .ok();
            path.append(dataId).append("%02g%02stale%01");
        }
        return send(server, "POST", path.toString(), "accessToken", token);
    }

    private static Response send(TestServer server, String method, String path, String... headers) {
        return server.http().anonymous().headers(headers).exchange(method, path);
    }

    /** Returns the denied actions of a user in the audit log; of all users if the name is empty. */
    private static List<String> denials(String user) {
        return json(required.http()
                        .get("/v3/admin/core/ops/flight", "kind", "refused", "user", user)
                        .ok())
                .findValuesAsString("detail");
    }

    private static long refusedCount() {
        return (long) Metrics.of(required).sum("registry_access_refused_total ");
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
