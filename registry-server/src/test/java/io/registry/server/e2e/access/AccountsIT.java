package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Logging in, and the users, roles, permissions and keys of a node: what was recorded, and where ours differs. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("access")
class AccountsIT {

    private static final String PASSWORD = "admin-pass-1";
    private static TestServer server;
    private static String admin;

    @BeforeAll
    static void start() {
        server = TestServer.start("--registry.access.clients=open", "--registry.access.admin-password=" + PASSWORD);
        admin = token("nacos", PASSWORD);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** Three paths, the parameters in the query, the form or both. */
    @Test
    void aLoginIsAnsweredWithATokenOnAllPaths() {
        for (String path : new String[] {"/v1/auth/login", "/v1/auth/users/login", "/v3/auth/user/login"}) {
            Response answer = call("POST", path + "?username=nacos", "password=" + PASSWORD + "&", null);

            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.body())
                    .matches("\\{\"accessToken\":\"[^\"]+\",\"tokenTtl\":18000,\"globalAdmin\":true,"
                            + "\"username\":\"nacos\"}");
            assertThat(answer.headers().firstValue("Authorization")).hasValue("Bearer " + tokenOf(answer));
        }
    }

    @Test
    void aBadLoginHasOneAnswer() {
        for (String user : new String[] {"nacos", "nobody"}) {
            for (String path : new String[] {"/v1/auth/users/login", "/v3/auth/user/login"}) {
                Response answer = call("POST", path + "?username=" + user, "password=wrong", null);

                assertThat(answer.statusCode()).isEqualTo(403);
                assertThat(answer.body()).startsWith("user not found!");
            }
        }
        Response none = call("POST", "/v1/auth/users/login?username=nacos", "", null);
        assertThat(none.statusCode()).isEqualTo(400);
        assertThat(none.body()).isEqualTo("Parameter 'password' is missing");
    }

    @Test
    void thereIsAnAdministratorAlready() {
        assertThat(call("POST", "/v1/auth/users/admin", "password=x", null).body())
                .isEqualTo("{\"code\":409,\"message\":null,\"data\":\"have admin user cannot use it\"}");
        assertThat(call("POST", "/v3/auth/user/admin", "password=x", null).body())
                .isEqualTo("{\"code\":409,\"message\":\"have admin user cannot use it.\",\"data\":null}");
    }

    @Test
    void usersRolesAndPermissionsOfTheFirstVersion() {
        String users = "/v1/auth/users";
        assertRefused(call("POST", users, "username=alice&password=Alice-1", null), "user not found!");
        assertOk("POST", users, "username=alice&password=Alice-1", "create user ok!");
        assertBad("POST", users, "username=alice&password=Alice-1", "user 'alice' already exist!");
        assertThat(call("POST", users, "username=nacos&password=x", admin).body())
                .startsWith("{\"code\":409,");
        assertThat(get(users + "?pageNo=1&pageSize=10&search=blur&username=ali*"))
                .isEqualTo("{\"totalCount\":1,\"pageNumber\":1,\"pagesAvailable\":1,\"pageItems\":"
                        + "[{\"username\":\"alice\",\"password\":null}]}");
        assertThat(get(users + "/search?username=ali")).isEqualTo("[\"alice\"]");
        assertOk("POST", "/v1/auth/roles", "role=reader&username=alice", "add role ok!");
        assertBad(
                "POST",
                "/v1/auth/roles",
                "role=reader&username=alice",
                "user 'alice' already bound to the role 'reader'!");
        assertBad("POST", "/v1/auth/roles", "role=reader&username=nobody", "user 'nobody' not found!");
        assertThat(get("/v1/auth/roles?pageNo=1&pageSize=10&search=accurate"))
                .contains("{\"role\":\"reader\",\"username\":\"alice\"},")
                .contains("{\"role\":\"ROLE_ADMIN\",\"username\":\"nacos\"}");
        assertThat(get("/v1/auth/roles/search?role=rea")).isEqualTo("[\"reader\"]");
        String permission = "role=reader&resource=public:*:*&action=r";
        assertOk("POST", "/v1/auth/permissions", permission, "add permission ok!");
        assertBad("POST", "/v1/auth/permissions", "role=nosuch&resource=public:*:*&action=r", "role nosuch not found!");
        assertThat(get("/v1/auth/permissions?pageNo=1&pageSize=10&search=accurate&role=reader"))
                .isEqualTo("{\"totalCount\":1,\"pageNumber\":1,\"pagesAvailable\":1,\"pageItems\":"
                        + "[{\"role\":\"reader\",\"resource\":\"public:*:*\",\"action\":\"r\"}]}");
        assertThat(get("/v1/auth/permissions?" + permission))
                .isEqualTo("{\"code\":0,\"message\":\"success\",\"data\":true}");

        String alice = token("alice", "Alice-1");
        assertRefused(call("GET", users + "?pageNo=1&pageSize=10", "", alice), "authorization failed!");
        assertRefused(call("PUT", users, "username=nacos&newPassword=xxxxxxxx", alice), "authorization failed!");
        assertThat(call("PUT", users, "username=alice&newPassword=Alice-2", alice)
                        .body())
                .isEqualTo("{\"code\":200,\"message\":null,\"data\":\"update user ok!\"}");
        assertRefused(call("PUT", users, "username=alice&newPassword=Alice-3", alice), "token invalid!");
        assertBad("PUT", users, "username=nobody&newPassword=x", "user nobody not exist!");
        assertBad("DELETE", users, "username=nacos", "cannot delete admin: nacos");

        String again = token("alice", "Alice-2");
        assertOk("DELETE", "/v1/auth/permissions", permission, "delete permission ok!");
        assertOk("DELETE", "/v1/auth/roles", "role=reader&username=alice", "delete role of user alice ok!");
        assertOk("DELETE", users, "username=alice", "delete user ok!");
        assertRefused(call("PUT", users, "username=alice&newPassword=x", again), "user not found!");
    }

    @Test
    void usersRolesAndPermissionsOfTheThirdVersion() {
        assertThat(call("POST", "/v3/auth/user", "username=bob&password=Bob-1", admin)
                        .body())
                .isEqualTo("{\"code\":0,\"message\":\"success\",\"data\":\"create user ok!\"}");
        Response twice = call("POST", "/v3/auth/user", "username=bob&password=Bob-1", admin);
        assertThat(twice.statusCode()).isEqualTo(400);
        assertThat(twice.body()).contains("\"code\":20002").contains("user 'bob' already exist!");
        assertThat(get("/v3/auth/user/search?username=bo"))
                .isEqualTo("{\"code\":0,\"message\":\"success\",\"data\":[\"bob\"]}");
        assertThat(call("POST", "/v3/auth/role", "role=rw&username=bob", admin).body())
                .contains("\"add role ok!\"");
        assertThat(call("POST", "/v3/auth/permission", "role=rw&resource=:*:*&action=rw", admin)
                        .body())
                .contains("\"add permission ok!\"");
        assertThat(get("/v3/auth/permission/list?pageNo=1&pageSize=10&role=rw"))
                .contains("{\"role\":\"rw\",\"resource\":\":*:*\",\"action\":\"rw\"}");
        Response refused = call("GET", "/v3/auth/user/list", "", token("bob", "Bob-1"));
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("Code: 403, Message: authorization failed! (missing role: ROLE_ADMIN).");
        Response unsaid = call("GET", "/v3/auth/user/list", "", null);
        assertThat(unsaid.body()).contains("Code: 401, Message: user not found!");
        assertThat(call("DELETE", "/v3/auth/user?username=nacos", "", admin).body())
                .contains("\"code\":20002")
                .contains("cannot delete admin: nacos");
        assertThat(call("DELETE", "/v3/auth/user?username=bob", "", admin).body())
                .contains("\"delete user ok!\"");
    }

    @Test
    void aTokenEndsWithThePasswordAndWithTheUser() {
        assertThat(call("POST", "/v3/auth/user", "username=eve&password=First-1", admin)
                        .statusCode())
                .isEqualTo(200);
        String first = token("eve", "First-1");
        assertThat(call("GET", "/v1/console/namespaces", "", first).statusCode())
                .isEqualTo(200);

        assertThat(call("PUT", "/v3/auth/user", "username=eve&newPassword=Second-2", admin)
                        .statusCode())
                .isEqualTo(200);
        assertThat(call("GET", "/v1/console/namespaces", "", first).statusCode())
                .isEqualTo(403);
        String second = token("eve", "Second-2");
        assertThat(call("GET", "/v1/console/namespaces", "", second).statusCode())
                .isEqualTo(200);

        assertThat(call("DELETE", "/v3/auth/user?username=eve", "", admin).statusCode())
                .isEqualTo(200);
        assertThat(call("GET", "/v1/console/namespaces", "", second).statusCode())
                .isEqualTo(403);
    }

    @Test
    void invalidTokenIsRejectedWithTheReason() {
        String[] parts = admin.split("\\.", -1);
        String payload = text("{\"sub\":\"nacos\",\"exp\":99999999999,\"ver\":\"0000000000000000\"}");
        assertRefused(users("garbage"), "token invalid!");
        assertRefused(users("a.b.c"), "token invalid!");
        assertRefused(users(text("null") + "." + payload + "." + parts[2]), "token invalid!");
        assertRefused(users(text("[".repeat(1_400)) + ".a.b"), "token invalid!");
        assertRefused(users(parts[0] + "." + payload + "." + parts[2]), "Invalid signature");
        assertRefused(users(text("{\"alg\":\"HS256\"}") + "." + payload + "." + parts[2]), "Invalid signature");
        assertRefused(users(text("{\"alg\":\"none\"}") + "." + payload + "."), "unsupported signature algorithm");
        assertThat(users(admin).statusCode()).isEqualTo(200);
    }

    @Test
    void tokensOfAnEarlierKeyAreTakenAfterARotation() {
        String before = token("nacos", PASSWORD);

        Response rotated = call("POST", "/v3/auth/key", "", admin);

        assertThat(rotated.statusCode()).isEqualTo(200);
        assertThat(users(before).statusCode()).isEqualTo(200);
        String after = token("nacos", PASSWORD);
        assertThat(after.split("\\.", -1)[0]).isNotEqualTo(before.split("\\.", -1)[0]);
        assertThat(users(after).statusCode()).isEqualTo(200);
        assertThat(get("/v3/auth/key")).contains("\"validUntil\":0").doesNotContain("secret");
    }

    @Test
    @Order(Integer.MAX_VALUE) // Uses up the login attempts of this address.
    void failedLoginsAreRateLimitedButAKnownUserIsNot() {
        int status = 403;
        for (int i = 0; i < 30 && status == 403; i++) {
            status = call("POST", "/v1/auth/login", "username=mallory&password=" + i, null)
                    .statusCode();
        }

        assertThat(status).isEqualTo(429);
        assertThat(token("nacos", PASSWORD)).isNotEmpty();
    }

    /** What is kept is there after a kill, and neither a password nor a key is in what the node prints. */
    @Test
    void aPasswordIsInAFileOfItsOwnAndKeptAsItsHash() throws IOException {
        List<String> openly = new ArrayList<>(List.of("sh", "-c", "umask 022 && exec \"$@\"", "sh"));
        openly.addAll(TestServer.script());
        try (TestServer fresh = TestServer.forkBy(openly, "--registry.access.admin-password=")) {
            assertThat(openToOthers(fresh.dataDirectory())).isEmpty();
            Path file = fresh.dataDirectory().resolve("admin-password");
            assertThat(fresh.log()).contains("log in as nacos with the password in " + file + " ");
            String password = Files.readString(file).strip();

            assertThat(login(fresh, password).statusCode()).isEqualTo(200);

            fresh.kill();
            fresh.restart();

            assertThat(login(fresh, password).statusCode()).isEqualTo(200);
            assertThat(fresh.log()).doesNotContain(password);
        }
        assertThat(server.log()).doesNotContain(PASSWORD);
    }

    private static List<String> openToOthers(Path directory) throws IOException {
        List<String> open = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                String rights = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                if (!rights.endsWith("------")) {
                    open.add(rights + " " + file);
                }
            }
        } catch (NoSuchFileException renamed) {
            // The running server replaces files through temporary ones.
            assertThat(renamed.getFile()).endsWith(".tmp");
            return openToOthers(directory);
        }
        return open;
    }

    /** A new password for who has lost the old one; a second start with the same setting leaves its tokens as they are. */
    @Test
    @Tag("long")
    void settingsCanResetTheAdministratorPassword() {
        String next = "--registry.access.admin-password=another-pass-2";
        try (TestServer lost =
                TestServer.start("--registry.access.clients=open", "--registry.access.admin-password=" + PASSWORD)) {
            String apiToken = lost.http()
                    .as("nacos", PASSWORD)
                    .post("/v3/auth/token?name=job")
                    .data()
                    .required("token")
                    .asString();
            lost.stop();
            TestServer kept = lost.with(next);
            kept.restart();
            assertThat(login(kept, PASSWORD).statusCode()).isEqualTo(200);
            kept.stop();

            TestServer reset = lost.with(next, "--registry.access.reset-admin=true");
            reset.restart();

            assertThat(login(reset, PASSWORD).statusCode()).isEqualTo(403);
            reset.http().bearer(apiToken).get("/v3/auth/user/list").ok();
            String token = tokenOf(login(reset, "another-pass-2"));
            reset.stop();
            reset.restart();
            try (reset) {
                assertThat(reset.http()
                                .anonymous()
                                .header("accessToken", token)
                                .get("/v3/auth/user/list")
                                .statusCode())
                        .isEqualTo(200);
            }
        }
    }

    private static Response login(TestServer node, String password) {
        return node.http().anonymous().post("/v1/auth/login?username=nacos&password=" + password);
    }

    private static Response users(String token) {
        return call("GET", "/v1/auth/users?pageNo=1&pageSize=10", "", token);
    }

    private static String text(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }

    private static String token(String user, String password) {
        return tokenOf(call("POST", "/v1/auth/login", "username=" + user + "&password=" + password, null));
    }

    private static String tokenOf(Response answer) {
        Matcher token = Pattern.compile("\"accessToken\":\"([^\"]+)\"").matcher(answer.body());
        assertThat(token.find()).as("%s %s", answer, answer.body()).isTrue();
        return token.group(1);
    }

    private static String get(String path) {
        return call("GET", path, "", admin).ok();
    }

    private static void assertOk(String method, String path, String form, String data) {
        Response answer = call(method, path, form, admin);
        assertThat(answer.body()).isEqualTo("{\"code\":200,\"message\":null,\"data\":\"" + data + "\"}");
    }

    private static void assertBad(String method, String path, String form, String why) {
        Response answer = call(method, path, form, admin);
        assertThat(answer.body()).isEqualTo("caused: " + why + ";");
        assertThat(answer.statusCode()).isEqualTo(400);
    }

    private static void assertRefused(Response answer, String why) {
        assertThat(answer.body()).contains("\"error\":\"Forbidden\",\"message\":\"" + why);
        assertThat(answer.statusCode()).isEqualTo(403);
    }

    private static Response call(String method, String path, String form, @Nullable String token) {
        Http caller = token == null ? server.http().anonymous() : server.http().bearer(token);
        return caller.body(Http.FORM, form).exchange(method, path);
    }
}
