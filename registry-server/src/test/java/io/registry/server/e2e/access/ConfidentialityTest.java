package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Stores recognizable names and secrets, and looks for them in every read call, in the logs and on the disk. */
@Tag("access")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConfidentialityTest {
    private static final String ENTRY = "/v3/admin/cs/config?groupName=G&dataId=";
    private static final String ENTRY_NAME = "hidden-entry";
    private static final String SERVICE_NAME = "hidden-service";
    private static final List<String> OF_ENTRY = List.of("former-text", "present-text", "gray-text", "its-reason");
    private static final List<String> OF_SERVICE = List.of("its-metadata", "its-override");
    private static final String CHECK_HEADER = "header-of-the-check";

    private TestServer server;
    private ConfigClient listener;
    private Http admin;
    private String login;
    private String apiToken;

    /** Queries that name neither the hidden entry nor the hidden service, which a response may echo. */
    private List<String> searches;

    private String byName;

    @BeforeAll
    void start() {
        server = TestServer.start("--registry.access.mode=required", "--registry.flight-recorder.stdout=true");
        login = server.http().login("nacos", Administrator.PASSWORD);
        admin = server.http().bearer(login);
        apiToken = newApiToken("name=full");
        admin.post(ENTRY + "own&content=own").ok();
        admin.post(ENTRY + ENTRY_NAME + "&content=former-text").ok();
        admin.post(ENTRY + ENTRY_NAME + "&content=present-text&message=its-reason")
                .ok();
        admin.post(ENTRY + ENTRY_NAME + "&content=gray-text&betaIps=127.0.0.9").ok();
        admin.post(ENTRY + ENTRY_NAME + "-deleted&content=former-text").ok();
        admin.delete(ENTRY + ENTRY_NAME + "-deleted").ok();
        listener = new ConfigClient(ConfigClient.on(server, "G").connection(), "G", apiToken);
        assertThat(listener.listen("", ENTRY_NAME).resultCode()).isEqualTo(200);

        String instance = "?groupName=G&ip=127.0.0.1&port=1&serviceName=";
        admin.post("/v3/admin/ns/instance" + instance + "own&ephemeral=false").ok();
        admin.post("/v3/admin/ns/instance" + instance + SERVICE_NAME + "&ephemeral=false", "metadata", "a=its-metadata")
                .ok();
        admin.put("/v3/admin/ns/override" + instance + SERVICE_NAME + "&scope=address", "metadata", "b=its-override")
                .ok();
        admin.put(
                        "/v3/admin/ns/cluster?groupName=G&clusterName=DEFAULT&checkPort=1&useInstancePort4Check=true",
                        "serviceName",
                        SERVICE_NAME,
                        "healthChecker",
                        "{\"type\":\"HTTP\",\"path\":\"/\",\"headers\":\"Authorization:" + CHECK_HEADER + "\"}")
                .ok();

        String id = admin.get(ENTRY + ENTRY_NAME).data().required("id").asString();
        String version = admin.get("/v3/admin/cs/history/list?groupName=G&dataId=" + ENTRY_NAME)
                .data()
                .at("/pageItems/1/id")
                .asString();
        String group = "namespaceId=public&groupName=G&pageNo=1&pageSize=99";
        String details = group + "&ip=127.0.0.1&port=1&clusterName=DEFAULT&atMillis=0&id=" + id + "&nid=" + version;
        searches = List.of(
                group + "&visible=true&withInstances=true",
                "visible=true&ip=127.0.0.1&all=true&search=hidden",
                "tenant=*&search=blur&pageNo=1&pageSize=99",
                details + "&dataId=own&serviceName=own&exportV2=true&ids=" + id,
                details + "&dataId=own&serviceName=own");
        byName = details + "&dataId=" + ENTRY_NAME + "&serviceName=" + SERVICE_NAME;
    }

    @AfterAll
    void stop() {
        listener.close();
        server.close();
    }

    private String newApiToken(String query) {
        return admin.post("/v3/auth/token?" + query).data().required("token").asString();
    }

    private Http user(String name, String resource, String action) {
        return admin.bearer(admin.newUser(name, resource, action).login(name, name));
    }

    private List<Route> routes() {
        return server.bean(Routes.class).all();
    }

    private static Http.Response call(Http caller, Route route, String query) {
        return caller.exchange(route.method(), route.path().replaceAll("\\{[^}]*}", "public") + "?" + query);
    }

    /** Returns the responses of all read calls, by call. */
    private Map<String, String> read(Http caller, List<String> queries) {
        Map<String, String> bodies = new TreeMap<>();
        for (Route route : routes()) {
            if (route.method().equals("GET")) {
                queries.forEach(query -> bodies.put(
                        route.path() + "?" + query, call(caller, route, query).body()));
            }
        }
        return bodies;
    }

    private static void assertHides(Map<String, String> bodies, List<String> secrets) {
        bodies.forEach((call, body) -> assertThat(body).as(call).doesNotContain(secrets));
    }

    private void assertHides(Http caller, String name, List<String> values) {
        Map<String, String> found = read(caller, searches);
        assertHides(found, List.of(name));
        assertHides(found, values);
        assertHides(read(caller, List.of(byName)), values);
    }

    @Test
    void aPermissionForAllServicesShowsNothingOfAnEntry() {
        assertHides(user("services", "*:*:naming/*", "rw"), ENTRY_NAME, OF_ENTRY);
    }

    @Test
    void aPermissionForAllEntriesShowsNothingOfAService() {
        assertHides(user("entries", "*:*:config/*", "rw"), SERVICE_NAME, OF_SERVICE);
    }

    @Test
    void aPermissionForOneNameShowsNothingOfItsNeighbours() {
        Http narrow = user("narrow", "public:G:own", "rw");

        assertHides(read(narrow, searches), List.of(ENTRY_NAME, SERVICE_NAME, "-text", "its-metadata"));
        assertHides(read(narrow, List.of(byName)), List.of("-text", "its-reason", "its-metadata", "its-override"));
    }

    /** It also shows that the queries of the other tests reach what is hidden there. */
    @Test
    void aReadOnlyTokenOfAnAdministratorReadsEverythingButCredentials() {
        Http reader = admin.bearer(newApiToken("name=reader&readOnly=true"));
        Map<String, String> found = read(reader, searches);
        Map<String, String> named = read(reader, List.of(byName));

        assertThat(found.values().toString()).contains(ENTRY_NAME, SERVICE_NAME);
        assertThat(named.values().toString()).contains(OF_ENTRY).contains(OF_SERVICE);
        for (Map<String, String> bodies : List.of(found, named)) {
            assertHides(bodies, List.of(CHECK_HEADER, "$2a$", login, apiToken, Administrator.PASSWORD));
        }
    }

    @Test
    void aReadOnlyTokenIsDeniedWhereverAReaderIs() {
        Http reader = user("reader", "*:*:*", "r");
        Http token = admin.bearer(newApiToken("name=read-only&readOnly=true"));
        String query = "groupName=G&dataId=own&serviceName=own&ip=127.0.0.1&port=1&content=changed";

        assertThat(routes())
                .filteredOn(route -> call(reader, route, query).statusCode() == 403)
                .hasSizeGreaterThan(100)
                .allSatisfy(route -> call(token, route, query).expect(403));
    }

    @Test
    void noTokenChangesAccountsOnAnyRoute() {
        assertThat(routes())
                .filteredOn(route -> !route.method().equals("GET")
                        && route.path().matches("/v\\d/auth/(user|role|permission|account).*")
                        && !route.path().matches(".*/(login|admin)"))
                .hasSizeGreaterThan(15)
                .allSatisfy(route -> assertThat(
                                call(admin.bearer(apiToken), route, "").body())
                        .contains("An API token cannot"));
    }

    @Test
    void listsOfEntriesHaveNoTexts() {
        assertThat(admin.get("/v3/admin/cs/config/list").ok())
                .contains(ENTRY_NAME)
                .doesNotContain(OF_ENTRY);
    }

    /** Other servers take a token in place of the user name, so people try that here too. */
    @Test
    void noLogOrFileHoldsATokenEvenIfItIsSentAsTheUserName() {
        admin.as(apiToken, "x").get("/v3/auth/user/list").expect(403);
        admin.anonymous()
                .form("username", apiToken, "password", "y")
                .post("/v3/auth/user/login")
                .expect(403);

        String audit = admin.get("/v3/admin/core/ops/flight?limit=1000").ok();

        for (String log : List.of(audit, server.log())) {
            assertThat(log)
                    .contains("PUT /v3/admin/ns/cluster")
                    .doesNotContain(apiToken, login, Administrator.PASSWORD, CHECK_HEADER)
                    .doesNotContain(OF_ENTRY);
        }
        assertThat(server.log()).contains("login refused");
        assertThat(FileSearch.holding(apiToken, server.dataDirectory().resolve("raft")))
                .isEmpty();
    }
}
