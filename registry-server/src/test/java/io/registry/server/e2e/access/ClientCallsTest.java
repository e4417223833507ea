package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.LDAPException;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tries the sentences of {@code docs/reference/access.md} about client calls and caches on every published route. */
@Tag("access")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientCallsTest {

    /** "Health probes, server status and state, access mode, login, the console's files, openapi.json" need nothing. */
    private static final Pattern NEEDS_NOTHING = Pattern.compile("GET .*/(liveness|readiness|health/server|cs/health)"
            + "|GET .*/ns/(ops|operator)/metrics|GET .*/(core|server)/state|GET .*/access/mode"
            + "|POST .*/auth/.*(login|admin)|.*/auth/oidc/.*|GET /(index.html|openapi.json|console/.*)?");

    private static final String ENTRY = "dataId=orders&groupName=SHOP";
    private static final String SECRET = "hush-of-the-database";

    private TestServer server;
    private Http anonymous;

    private record Call(String method, String path) {

        Http.Response by(Http caller, String query) {
            return caller.exchange(method, path.replaceAll("\\{[^}]*}", "a") + "?" + query);
        }

        boolean isAdmin() {
            return path.startsWith("/v3/admin/") || path.startsWith("/v3/console/");
        }

        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    @BeforeAll
    void start() {
        server = TestServer.start("--registry.access.clients=open");
        anonymous = server.http().anonymous();
        anonymous.post("/v1/cs/configs?" + ENTRY + "&content=" + SECRET).ok();
    }

    @AfterAll
    void stop() {
        server.close();
    }

    private List<Call> published() {
        List<Call> calls = new ArrayList<>();
        for (var path : anonymous.get("/openapi.json").json().required("paths").properties()) {
            for (String method : path.getValue().propertyNames()) {
                calls.add(new Call(method.toUpperCase(Locale.ROOT), path.getKey()));
            }
        }
        assertThat(calls).hasSizeGreaterThan(300);
        return calls;
    }

    /** Returns the calls that take the caller, other than those that need nothing. */
    private List<Call> admitting(Http caller) {
        return published().stream()
                .filter(call -> !NEEDS_NOTHING.matcher(call.toString()).matches())
                .filter(call -> !List.of(401, 403).contains(call.by(caller, "").statusCode()))
                .toList();
    }

    @Test
    void theStartLogSaysWhatAnybodyMayDo() {
        assertThat(server.log()).contains("access: open for clients; operators log in, but anybody may register");
    }

    @Test
    void inModeRequiredEveryCallNeedsALogin() {
        try (TestServer secured = TestServer.start("--registry.access.mode=required")) {
            assertThat(admitting(secured.http().anonymous())).isEmpty();
        }
    }

    @Test
    void adminCallsAlwaysNeedALogin() {
        assertThat(admitting(anonymous)).isNotEmpty().noneMatch(Call::isAdmin);
    }

    @Test
    void withoutALoginNoRouteShowsAnEntryThatTheCallDoesNotName() {
        for (String query : List.of("", "search=blur&dataId=*", "search=accurate", "exportV2=true", "export=true")) {
            assertThat(reads())
                    .allSatisfy(call -> assertThat(call.by(anonymous, query + "&namespaceId=public&pageNo=1&pageSize=9")
                                    .body())
                            .as("%s?%s", call, query)
                            .doesNotContain("SHOP", SECRET));
        }
    }

    @Test
    void withoutALoginNoRouteShowsAnEarlierVersion() {
        String entry = "dataId=rotated&groupName=G";
        anonymous.post("/v1/cs/configs?" + entry + "&content=" + SECRET).ok();
        anonymous.post("/v1/cs/configs?" + entry + "&content=harmless").ok();

        for (var version :
                server.http().get("/v3/admin/cs/history/list?" + entry).data().required("pageItems")) {
            String query = entry + "&nid=" + version.required("id").asString();
            assertThat(reads())
                    .noneMatch(call -> call.by(anonymous, query).body().contains(SECRET));
        }
    }

    private Stream<Call> reads() {
        return published().stream()
                .filter(call -> call.method().equals("GET") && call.path().startsWith("/v"));
    }

    @Test
    void noParameterTurnsAClientCallIntoAnOperators() {
        String entry = "/v1/cs/configs?" + ENTRY;
        for (String more : List.of("&show=all", "&beta=true", "&search=accurate", "&exportV2=true")) {
            anonymous.get(entry + more).expect(403);
        }
        for (String choice : List.of("import", "clone")) {
            anonymous.post(entry + "&" + choice + "=true").expect(403);
            anonymous.form(choice, true).post(entry).expect(403);
        }
        anonymous.delete("/v1/cs/configs?delType=ids&ids=1").expect(403);
        anonymous.delete(entry + "&beta=true").expect(403);
        anonymous.delete("/v2/cs/config?" + ENTRY + "&beta=true").expect(403);

        assertThat(anonymous.get(entry).ok()).isEqualTo(SECRET);
    }

    @Test
    void anOperatorNeedsThePermissionAlthoughClientsDoNot() {
        Http other = server.http().newUser("other", "elsewhere:*:*", "rw");
        String id = server.http()
                .get("/v3/admin/cs/config?" + ENTRY)
                .data()
                .required("id")
                .asString();

        other.get("/v3/admin/cs/config/export").expect(403);
        other.delete("/v3/admin/cs/config/batch?ids=" + id).expect(403);
        other.get("/v3/admin/cs/config/compare?namespaceId=elsewhere&otherNamespaceId=public")
                .expect(403);
        for (String list : List.of(
                "/v3/admin/cs/config/list?search=blur&namespaceId=*",
                "/v3/admin/ns/search?search=orders",
                "/v3/admin/ns/history?visible=true")) {
            Await.until(
                    "the entry in " + list,
                    Duration.ofSeconds(30),
                    () -> server.http().get(list).ok().contains("SHOP"));
            assertThat(other.get(list).ok()).as(list).doesNotContain("SHOP");
        }
    }

    @Test
    void theGraceInAnOutageCoversTheSameCalls() throws LDAPException {
        try (TestDirectory directory = new TestDirectory();
                TestServer secured = TestServer.start(TestDirectory.options(
                        directory.port(),
                        "--registry.access.mode=required",
                        "--registry.access.external-session-life=10s",
                        "--registry.access.group-roles=ops=ROLE_ADMIN"))) {
            directory.person("mei", "ops");
            Http mei = secured.http().bearer(secured.http().login("mei", TestDirectory.password("mei")));
            directory.server().shutDown(true);
            Await.until(
                    "the login has expired and is in its grace",
                    Duration.ofSeconds(60),
                    () -> !mei.succeeds("/v3/auth/user/list") && mei.succeeds("/v1/ns/instance/list?serviceName=a"));

            assertThat(admitting(mei)).noneMatch(Call::isAdmin).isEqualTo(admitting(anonymous));
        }
    }

    @Test
    void noResponseOfTheApiMayBeStored() {
        Stream<Http.Response> refusedOrOpen = published().stream()
                .filter(call -> call.path().matches("/(v\\d|eureka|prometheus).*"))
                .map(call -> call.by(anonymous, ""));
        Stream<Http.Response> ofOtherWriters = Stream.of(
                        "/v3/admin/cs/config?" + ENTRY,
                        "/v3/auth/user/list",
                        "/v3/admin/core/ops/backup",
                        "/v3/admin/core/ops/flight",
                        "/actuator/prometheus",
                        "/actuator/health",
                        "/unknown",
                        "/%00")
                .map(server.http()::get);

        assertThat(Stream.concat(refusedOrOpen, ofOtherWriters))
                .allSatisfy(response -> assertThat(response.headers().allValues("Cache-Control"))
                        .singleElement()
                        .asString()
                        .contains("no-store"));
    }

    @Test
    void theConsolesFilesMayBeStored() {
        Http.Response first = anonymous.get("/console/main.js").expect(200);
        Http.Response again = anonymous
                .header("If-None-Match", first.header("ETag"))
                .get("/console/main.js")
                .expect(304);

        assertThat(List.of(first, again))
                .allSatisfy(response -> assertThat(response.headers().allValues("Cache-Control"))
                        .containsExactly("no-cache"));
    }
}
