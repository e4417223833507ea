package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** API tokens, named administrators, and what an operator of one namespace sees. */
@Tag("console")
@Tag("slow")
class AccessCallsTest {

    private static final String REQUIRED = "--registry.access.mode=required";
    private static final String ENTRY = "admin/cs/config?groupName=G&dataId=app.yaml&namespaceId=";
    private static final String SERVICE = "admin/ns/catalog/service?serviceName=orders";

    private static TestServer server;
    private static AdminApi admin;

    @BeforeAll
    static void start() {
        server = TestServer.start(REQUIRED);
        admin = AdminApi.of(server);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static AdminApi operator(String name) {
        AdminApi user = admin.reader(name, name + ":*:*");
        admin.call("POST", "auth/permission?action=w&role=" + name + "&resource=" + name + ":*:*");
        return user;
    }

    private static String token(AdminApi creator, String query) {
        return creator.call("POST", "auth/token?" + query).at("/data/token").asString();
    }

    private static AdminApi basic(String user, String password) {
        return new AdminApi(server, Http.basic(user, password));
    }

    private static List<AdminApi> everyUse(String user, String token) {
        return List.of(new AdminApi(server, "Bearer " + token), basic(user, token), admin.as(user, token));
    }

    private static void assertStatus(int status, AdminApi caller, String... calls) {
        for (String call : calls) {
            String[] parts = call.split(" ", 2);
            var response = caller.exchange(parts[0], parts[1]);
            assertThat(response.statusCode())
                    .as("%s: %s", call, response.body())
                    .isEqualTo(status);
        }
    }

    @Test
    void aWrongPasswordNamesItsUserOnlyIfThatExists() {
        operator("wanda");

        assertStatus(403, basic("wanda", "not hers"), "GET " + ENTRY + "wanda");
        assertStatus(403, basic("typed-password", "wanda"), "GET " + ENTRY + "wanda");

        String denials = "admin/core/access/denials?denied=true&search=";
        assertThat(admin.call("GET", denials + "wanda").at("/data/pageItems"))
                .filteredOn(row -> row.at("/denial/user").asString().equals("wanda"))
                .singleElement()
                .satisfies(
                        row -> assertThat(row.at("/denial/action").asString()).isEmpty());
        assertThat(admin.call("GET", denials + "typed-password").at("/data/pageItems"))
                .isEmpty();
    }

    @Test
    void aTokenActsForItsUserUnderItsOwnNameUntilItIsRevoked() {
        AdminApi user = operator("ci");
        String token = token(user, "name=deploy");
        List<AdminApi> uses = everyUse("ci", token);
        for (AdminApi use : uses) {
            use.call("POST", ENTRY + "ci&content=a");
            assertStatus(403, use, "POST " + ENTRY + "other&content=a");
        }
        assertStatus(403, basic("nacos", token), "GET " + ENTRY + "ci");
        assertStatus(403, basic("ci", token.substring(0, 20) + "0".repeat(32)), "GET " + ENTRY + "ci");
        assertThat(user.get("admin/cs/history/list?groupName=G&dataId=app.yaml&namespaceId=ci")
                        .toString())
                .contains("ci (token deploy)");
        assertThat(admin.values("admin/core/ops/flight?user=ci&kind=operated", "user"))
                .containsOnly("ci", "ci (token deploy)");
        assertThat(user.get("auth/token/list").at("/pageItems/0/lastUsedMillis").asLong())
                .isPositive();
        for (String path : List.of("auth/token/list", "admin/core/ops/backup", "admin/core/ops/flight")) {
            assertThat(admin.exchange("GET", path).body()).contains("deploy").doesNotContain(token.substring(20));
        }

        user.call("DELETE", "auth/token?name=deploy");
        token(user, "name=deploy");

        uses.forEach(use -> assertStatus(403, use, "GET " + ENTRY + "ci"));
    }

    @Test
    void aReadOnlyTokenOfAnAdministratorOnlyReads() {
        for (AdminApi use : everyUse("nacos", token(admin, "name=report&readOnly=true"))) {
            use.get(SERVICE);
            assertStatus(
                    403,
                    use,
                    "POST " + ENTRY + "a&content=a",
                    "POST client/ns/instance?serviceName=a&ip=127.0.0.2&port=1",
                    "POST admin/core/namespace?namespaceId=a&namespaceName=a",
                    "GET admin/core/ops/backup",
                    "DELETE auth/token?name=report");
        }
    }

    @Test
    void noTokenCreatesOtherAccess() {
        for (AdminApi use : everyUse("nacos", token(admin, "name=full"))) {
            use.get("auth/user/list");
            assertStatus(
                    403,
                    use,
                    "POST auth/token?name=more",
                    "PUT auth/user?username=nacos&newPassword=another",
                    "POST auth/user?username=a&password=another",
                    "POST ../v1/auth/users?username=a&password=another",
                    "POST auth/user/hash",
                    "POST auth/account?source=ldap&username=a",
                    "POST auth/role?username=a&role=ROLE_ADMIN",
                    "POST auth/permission?role=a&resource=*&action=rw",
                    "POST admin/core/ops/restore");
        }
    }

    @Test
    void usersManageOnlyTheirOwnTokensAndBadInputCreatesNone() {
        AdminApi user = operator("dev");
        String id = admin.call("POST", "auth/token?name=private").at("/data/id").asString();
        token(admin, "username=dev&name=given");

        assertStatus(
                403,
                user,
                "POST auth/token?username=nacos&name=a",
                "GET auth/token/list?username=nacos",
                "GET auth/account?username=nacos",
                "DELETE auth/token?username=nacos&name=private");
        assertStatus(404, user, "DELETE auth/token?id=" + id);
        assertStatus(
                400,
                user,
                "POST auth/token?name=given",
                "POST auth/token?name=a%0Ab",
                "POST auth/token?name=a&expiresAtMillis=1",
                "POST auth/token?name=a&readOnly=perhaps",
                "POST auth/token?name=a&expiresIn=60");
        assertStatus(400, admin, "POST auth/token?name=a&username=nobody");
        assertThat(user.values("auth/token/list", "name")).containsExactly("given");
    }

    @Test
    @Tag("long")
    void aRevocationEndsTheConnectionsAndStreamsOfALoginWithTheToken() {
        AdminApi login = admin.as("nacos", token(admin, "name=open"));
        try (NamingClient client = NamingClient.on(server.port());
                AdminApi.Lines stream = login.watch(SERVICE)) {
            assertThat(client.connection()
                            .request(
                                    "SubscribeServiceRequest",
                                    client.body("orders", "subscribe", true),
                                    Map.of("Authorization", login.authorization()))
                            .resultCode())
                    .isEqualTo(200);
            stream.await(0, "orders");

            admin.call("DELETE", "auth/token?name=open");

            assertThat(client.connection().awaitEnd(AdminApi.WAIT).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            stream.await(0, "revoked");
        }
    }

    @Test
    void anOperatorSeesTheOwnNamespaceAndNothingOfAnother() {
        AdminApi user = operator("mine");
        for (String namespace : List.of("mine", "hidden")) {
            admin.register(namespace + "-service", "127.0.7.1", "&healthy=false&namespaceId=" + namespace);
            admin.call("POST", ENTRY + namespace + "&content=a");
        }
        Await.until(
                "both problems",
                AdminApi.WAIT,
                () -> admin.values("admin/core/state/problems", "serviceName")
                        .containsAll(List.of("mine-service", "hidden-service")));

        for (String path : List.of("core/state/problems?", "ns/history?", "ns/hosts?", "ns/address?ip=127.0.7.1&")) {
            assertThat(user.get("admin/" + path + "visible=true").toString())
                    .contains("mine-service")
                    .doesNotContain("hidden");
        }
        assertThat(user.get("admin/core/state/summary?visible=true")
                        .path("services")
                        .asInt())
                .isOne();
        assertThat(user.get("admin/ns/history?namespaceId=mine").toString())
                .contains("mine@@G@@app.yaml", "\"user\":\"nacos\"");
        assertThat(admin.reader("naming", "mine:*:naming/*")
                        .get("admin/ns/history?namespaceId=mine")
                        .toString())
                .doesNotContain("app.yaml");
        assertThat(user.values("admin/ns/history?visible=true&namespaceId=hidden", "kind"))
                .isEmpty();
        assertStatus(403, user, "GET admin/ns/history?visible=true&audit=true");
    }

    @Test
    void aNamedAdministratorReplacesTheFirstAndIsPrintedInTheAuditLines() {
        PrintStream original = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try (TestServer own = TestServer.start(REQUIRED, "--registry.flight-recorder.stdout=true")) {
            AdminApi first = AdminApi.of(own);
            AdminApi ann = first.reader("ann", "a:*:*");
            first.call("POST", "auth/role?username=ann&role=ROLE_ADMIN");
            ann.call("DELETE", "auth/user?username=nacos");
            assertStatus(
                    400,
                    ann,
                    "DELETE auth/user?username=ann",
                    "DELETE auth/role?username=ann&role=ROLE_ADMIN",
                    "DELETE auth/role/definition?role=ROLE_ADMIN");
            AdminApi pipeline = new AdminApi(own, "Bearer " + token(ann, "name=ci"));

            own.stop();
            own.restart();

            assertThat(pipeline.values("auth/account/list", "username")).containsExactly("ann");
        } finally {
            System.setOut(original);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith("{\"log\":\"audit\""))
                        .map(line -> RecordJson.MAPPER.readTree(line))
                        .map(line -> line.path("user").asString("") + " "
                                + line.path("cause").asString("")))
                .contains("ann DELETE /v3/auth/user");
    }

    @Test
    @Tag("long")
    void allMembersLearnOfAUseAndOfARevocation() {
        try (TestCluster cluster = TestCluster.start(3, REQUIRED)) {
            AdminApi first = AdminApi.of(cluster.node(0));
            Await.until(
                    "the feature level",
                    AdminApi.WAIT,
                    () -> first.exchange("POST", "auth/role/definition?role=a").statusCode() == 200);
            String bearer = "Bearer " + token(first, "name=ci");
            List<AdminApi> others =
                    List.of(new AdminApi(cluster.node(1), bearer), new AdminApi(cluster.node(2), bearer));
            Await.until(
                    "accepted",
                    AdminApi.WAIT,
                    () -> others.stream()
                            .allMatch(each -> each.exchange("GET", SERVICE).statusCode() == 200));
            Await.until(
                    "the use",
                    AdminApi.WAIT,
                    () -> first.get("auth/token/list")
                                    .at("/pageItems/0/lastUsedMillis")
                                    .asLong()
                            > 0);

            first.call("DELETE", "auth/token?name=ci");

            Await.until(
                    "refused",
                    AdminApi.WAIT,
                    () -> others.stream()
                            .allMatch(each -> each.exchange("GET", SERVICE).statusCode() == 403));
        }
    }
}
