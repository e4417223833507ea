package io.registry.server.e2e.access;

import static io.registry.server.e2e.access.SignIns.assertAnswer;
import static io.registry.server.e2e.access.SignIns.json;
import static io.registry.server.e2e.access.SignIns.token;
import static io.registry.server.testkit.TestDirectory.password;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.LogCapture;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import no.nav.security.mock.oauth2.http.OAuth2HttpRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** LDAP and OIDC beside local users, in a cluster of two. Every password and secret begins with {@code hush}. */
@Tag("access")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompanyLoginTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String DENIED = "authorization failed";

    private TestDirectory directory;
    private TestProvider provider;
    private TestCluster cluster;
    private SignIns at;
    private Http admin;

    @BeforeAll
    void start() throws Exception {
        directory = new TestDirectory();
        provider = new TestProvider();
        cluster = TestCluster.start(
                2,
                provider.options(
                        SignIns.CONSOLE,
                        TestDirectory.options(
                                directory.port(),
                                "--registry.access.mode=required",
                                "--registry.access.oidc.groups-claim=groups,realm_access.roles",
                                "--registry.access.group-roles=ops=ROLE_ADMIN,dev=apps,qa=testers,\"CN=qa, OU=groups, DC=example, DC=org\"=leads,/sales/ops=sellers")));
        at = new SignIns(cluster.node(0));
        admin = cluster.node(0).http();
        Await.until(
                "the role has its permission",
                SOON,
                () -> admin.post("/v3/auth/permission", "role", "apps", "resource", "public:*:*", "action", "rw")
                                .statusCode()
                        == 200);
        Await.until(
                "the provider is known",
                SOON,
                () -> at.send("GET", "/v1/auth/oidc/login").statusCode() == 302);
    }

    @AfterEach
    void restoreProvider() {
        provider.restore();
    }

    @AfterAll
    void stop() {
        cluster.close();
        provider.close();
        directory.close();
    }

    private JsonNode byProvider(String subject, String name, String... groups) {
        provider.expect(subject, Map.of("preferred_username", name, "groups", List.of(groups)));
        return at.byProvider();
    }

    private static String name(JsonNode login) {
        return login.path("username").asString();
    }

    @Test
    void anExternalUserNamedNacosGainsNothingAndNoLocalPasswordFitsOne() throws Exception {
        directory.person("nacos");

        for (JsonNode login : List.of(at.byDirectory("nacos"), byProvider("1", "nacos", "ROLE_ADMIN", "apps"))) {
            assertThat(name(login)).isIn("ldap/nacos", "oidc/nacos");
            assertThat(login.path("tokenTtl").asInt()).isEqualTo(3600);
            assertAnswer(at.list(token(login)), 403, DENIED);
            assertAnswer(admin.put("/v3/auth/user", "username", name(login), "newPassword", "hush-local"), 400, "");
            for (String local : List.of("hush-local", "nacos", Administrator.PASSWORD)) {
                assertAnswer(at.login(name(login), local), 403, "user not found");
            }
        }
        assertAnswer(at.list(provider.jwt(provider.claims("nacos"))), 403, DENIED);
        assertAnswer(at.login("nacos", Administrator.PASSWORD), 200, "\"globalAdmin\":true,\"username\":\"nacos\"");
    }

    @Test
    void anIdentityFollowsTheEntryOrSubjectAndNotTheName() throws Exception {
        String dn = directory.person("bea");
        for (String spelling : List.of("BEA", "bea", " Bea ", "ldap/bea")) {
            assertThat(name(json(at.login(spelling, password("bea"))))).isEqualTo("ldap/bea");
        }
        directory.server().modifyDN(dn, "uid=beate", true, "ou=people," + TestDirectory.BASE);
        directory.person("bea");

        assertThat(name(json(at.login("beate", password("bea"))))).isEqualTo("ldap/bea");
        assertThat(name(at.byDirectory("bea"))).startsWith("ldap/bea~");

        String namesake = provider.jwt(provider.claims("3").claim("preferred_username", "bea"));
        assertAnswer(at.list(namesake), 403, DENIED);
        assertThat(name(byProvider("2", "Bea"))).isEqualTo("oidc/bea").isEqualTo(name(byProvider("2", "beate")));
        admin.post("/v3/auth/role", "username", "oidc/bea", "role", "apps").ok();
        assertAnswer(at.list(provider.jwt(provider.claims("2"))), 200, "");
        assertAnswer(at.list(namesake), 403, DENIED);
    }

    @Test
    void leavingAGroupRemovesItsRoleAtTheNextLogin() throws Exception {
        String dn = directory.person("carl", "ops", "dev");
        List<String> earlier = List.of(token(at.byDirectory("carl")), token(byProvider("4", "carl", "ops", "dev")));
        earlier.forEach(token -> assertAnswer(at.as(token, "GET", "/v3/auth/source/list"), 200, provider.issuer()));

        directory.member(ModificationType.DELETE, "ops", dn);
        at.byDirectory("carl");
        byProvider("4", "carl", "dev");
        assertAnswer(at.list(provider.jwt(provider.claims("4", "ops"))), 200, "");

        for (String token : earlier) {
            assertAnswer(at.as(token, "GET", "/v3/auth/source/list"), 403, DENIED);
            assertAnswer(at.list(token), 200, "");
        }
    }

    @Test
    void aMappingNamesOneGroup() throws Exception {
        directory.add("cn=qa,ou=groups", "member", directory.person("ida", "ops"));
        String other = directory.person("jan");
        directory.add("ou=mail,ou=groups");
        directory.add("cn=/sales/ops,ou=groups", "member", other);
        directory.add("ou=odd,ou=groups");
        directory.add("cn=opſ,ou=odd,ou=groups", "member", other);
        directory.add("cn=QA,ou=mail,ou=groups", "member", other, "groupType", "-2147483646");
        directory.add("cn=Ops,ou=mail,ou=groups", "member", other, "groupType", "2");
        directory.add("cn=cn\\=qa\\,ou\\=groups\\,dc\\=example\\,dc\\=org,ou=groups", "member", other);

        assertThat(roles(at.byDirectory("ida"))).isEqualTo("[\"ROLE_ADMIN\",\"leads\"]");
        assertThat(roles(at.byDirectory("jan"))).isEqualTo("[]");
        assertThat(roles(byProvider("8", "jan", "/sales/ops"))).isEqualTo("[\"sellers\"]");
        awaitText("/v3/admin/core/state/problems", "The name qa gives no role");
        awaitText("/v3/admin/core/state/problems", "it is a distribution list");
        awaitText("/v3/admin/core/ops/flight?limit=1000", "roles=[sellers] groups=[/sales/ops]");
    }

    private String roles(JsonNode login) {
        return json(at.as(token(login), "GET", "/v3/auth/account"))
                .at("/data/account/groupRoles")
                .toString();
    }

    private void awaitText(String path, String text) {
        Await.until(text, SOON, () -> admin.get(path).ok().contains(text));
    }

    @Test
    void aRepeatedWrongPasswordCostsTheClusterOneBindUntilItBecomesRight() throws Exception {
        String dn = directory.person("kai");
        for (String spelling : List.of("kai", "Kai", "ldap/kai")) {
            cluster.nodes().forEach(node -> assertAnswer(new SignIns(node).login(spelling, "hush-next"), 403, ""));
        }
        assertThat(directory.binds(dn)).isOne();
        at.byDirectory("kai");

        directory.server().modify(dn, new Modification(ModificationType.REPLACE, "userPassword", "hush-next"));

        assertAnswer(at.login("KAI", "hush-next"), 200, "");
    }

    @Test
    void aSuccessfulTestEndsThePauseOfAPasswordOnAllMembers() throws Exception {
        String dn = directory.add("uid=max,ou=people", "uid", "max", "pwdLastSet", "1");
        assertAnswer(at.login("max", password("max")), 403, "");
        directory.server().modify(dn, new Modification(ModificationType.ADD, "userPassword", password("max")));
        SignIns other = new SignIns(cluster.node(1));
        assertAnswer(other.login("Max", password("max")), 403, "");

        assertAnswer(admin.post("/v3/auth/ldap/test", "username", "max", "password", password("max")), 200, "");

        assertAnswer(other.login("max", password("max")), 200, "");
    }

    @Test
    void aDeletionWorksOrFailsAndNamesWhatRemains() throws Exception {
        String dn = directory.person("lea", "ops");
        String login = token(at.byDirectory("lea"));
        byProvider("9", "lea");
        assertAnswer(at.as(login, "POST", "/v3/auth/token?username=nacos&name=deploy"), 200, "");
        directory.server().modifyDN(dn, "uid=married", true);

        for (String spelling : List.of("Lea", "lea@example.org", "CORP\\lea", "married")) {
            assertAnswer(delete(spelling), 400, "such as ldap/lea");
        }
        assertAnswer(delete("ldap/lae"), 400, "nobody was deleted");
        assertAnswer(delete("nobody"), 200, "\"delete user ok!\"");
        assertAnswer(at.list(login), 200, "");

        JsonNode deleted = json(delete("ldap/Lea"));
        assertThat(deleted.path("data").asString()).isEqualTo("delete user ok!");
        assertThat(deleted.path("remaining").toString())
                .contains("remain: deploy of nacos.", "Users with a similar name remain: oidc/lea.");
        assertAnswer(at.list(login), 403, "");
        assertThat(admin.get("/v3/auth/token/list").ok()).contains("\"creator\":\"ldap/lea\"");
    }

    private Response delete(String user) {
        return admin.delete("/v3/auth/user", "username", user);
    }

    @Test
    void aJwtCreatesNoApiTokenEvenAsAnAdministrator() throws Exception {
        String jwt = provider.jwt(provider.claims("automation", "ops"));

        assertAnswer(at.as(jwt, "GET", "/v3/auth/user/list"), 200, "");
        assertAnswer(at.as(jwt, "POST", "/v3/auth/token?username=nacos&name=lasting"), 403, "cannot create API tokens");
    }

    @Test
    void aDeletionOnAnyMemberEndsPresentJwtsAndTheirConnections() throws Exception {
        long now = Instant.now().getEpochSecond();
        String present = provider.jwt(provider.claims("robot", "dev").claim("iat", now));
        try (NamingClient client = NamingClient.on(cluster.node(0).port())) {
            subscribe(client, present);

            cluster.node(1)
                    .http()
                    .delete("/v3/auth/user", "username", "oidc/robot")
                    .ok();

            Await.until("the connection ends", SOON, () -> client.connection().ended());
        }
        assertAnswer(at.list(present), 403, "has been deleted");
        assertAnswer(at.list(provider.jwt(provider.claims("robot", "dev").claim("iat", now + 300))), 200, "");
    }

    @Test
    void theLdapTestNamesEachStepAndStoresNobody() throws Exception {
        directory.person("dora", "dev");

        JsonNode report = json(admin.post("/v3/auth/ldap/test", "username", "dora", "password", password("dora")))
                .path("data");

        assertThat(report.path("ok").asBoolean()).isTrue();
        assertThat(report.findValuesAsString("step"))
                .containsExactly("connect", "bind", "base", "user", "groups", "roles", "password");
        assertThat(report.findValuesAsString("detail"))
                .contains("cn=Dev,ou=groups," + TestDirectory.BASE + "; Dev", "apps");
        assertThat(admin.get("/v3/auth/account/list").ok()).doesNotContain("dora");
        assertAnswer(
                admin.body(Http.FORM, "username=dora&password=hush").post("/v3/auth/ldap/test"),
                200,
                "\"step\":\"password\",\"ok\":false");
        assertAnswer(
                admin.body(Http.FORM, "password=hush").post("/v3/auth/ldap/test"), 400, "only together with username");
    }

    @Test
    void aSignInBegunOnOneMemberEndsOnAnotherBehindAProxy() {
        for (int first = 0; first < 2; first++) {
            SignIns one = new SignIns(cluster.node(first));
            provider.expect("emil" + first, Map.of("realm_access", Map.of("roles", List.of("dev"))));

            Response callback = new SignIns(cluster.node(1 - first)).callback(one.visitProvider());
            Response collected = one.collect(callback);

            assertAnswer(one.list(token(json(collected))), 200, "");
            assertThat(callback.header("Location")).isEqualTo(SignIns.CONSOLE + "#/?login=oidc");
            assertThat(callback.header("Set-Cookie"))
                    .startsWith("__Host-")
                    .contains("HttpOnly", "Secure", "SameSite=Lax");
            assertThat(collected.header("Set-Cookie")).contains("Max-Age=0");
            assertAnswer(one.send("GET", "/v3/auth/account", "Cookie", SignIns.cookie(callback)), 403, "needs a login");
        }
        assertThat(provider.requests("authorize").get(0).getUrl().queryParameter("code_challenge_method"))
                .isEqualTo("S256");
        assertThat(provider.requests("token").get(0).getBody()).contains("code_verifier=");
    }

    @Test
    void aCallbackWorksOnceAndOnlyInItsBrowser() {
        SignIns.Return browser = at.visitProvider();

        assertAnswer(at.send("GET", browser.path()), 403, "state");
        assertAnswer(
                at.callback(
                        new SignIns.Return(browser.path(), at.visitProvider().cookie())),
                403,
                "state");
        Map.of("state=x", "state", "iss=other&state=", "iss: other", "error=access_denied&state=", "access_denied")
                .forEach((change, error) -> assertAnswer(
                        at.callback(new SignIns.Return(browser.path().replace("state=", change), browser.cookie())),
                        403,
                        error));
        assertAnswer(at.callback(browser), 302, "");
        assertAnswer(at.collect(at.callback(browser)), 403, "sign-in refused");
        for (String content : List.of("TOKEN.", "TOKEN.%", "TOKEN.YS5iLmM", "FAILURE.=")) {
            assertAnswer(
                    at.send("POST", "/v1/auth/oidc/session", "Cookie", "__Host-registry-sign-in=" + content), 403, "");
        }
    }

    @Test
    void faultyIdTokensAreRefused() throws Exception {
        Map.of("issuer", Map.of("iss", "other"), "audience", Map.of("aud", "other"), "nonce", Map.of("nonce", "other"))
                .forEach((error, claims) -> {
                    provider.expect("faulty", claims);
                    assertAnswer(at.callback(at.visitProvider()), 403, error);
                });
        SignIns.Return browser = at.visitProvider();
        List<OAuth2HttpRequest> visits = provider.requests("authorize");
        JWTClaimsSet.Builder claims = provider.claims("faulty")
                .audience(TestProvider.CLIENT)
                .claim("iat", 1)
                .claim("nonce", visits.get(visits.size() - 1).getUrl().queryParameter("nonce"));
        for (String token : badlySigned(claims)) {
            answerWith(token);
            assertAnswer(at.callback(browser), 403, "signature");
        }
        answerWith(provider.jwt(claims.claim("exp", 2)));
        assertAnswer(at.callback(browser), 403, "Expired");
        provider.replace("token", "<html>");
        assertAnswer(at.callback(browser), 503, "malformed");
        provider.replace("token", " ".repeat(600_000));
        assertAnswer(at.callback(browser), 503, "more than 512 KB");
    }

    private void answerWith(String idToken) {
        provider.replace(
                "token", "{\"access_token\":\"a\",\"token_type\":\"Bearer\",\"id_token\":\"" + idToken + "\"}");
    }

    /** Unsigned, symmetrically signed with the public key, and with the signature of another, valid token. */
    private List<String> badlySigned(JWTClaimsSet.Builder claims) throws JOSEException {
        JWK shared = new OctetSequenceKey.Builder(
                        provider.key().toRSAKey().toPublicKey().getEncoded())
                .keyID(provider.key().getKeyID())
                .build();
        String valid = provider.jwt(provider.claims("valid", "dev"));
        assertAnswer(at.list(valid), 200, "");
        return List.of(
                new PlainJWT(claims.build()).serialize(),
                TestProvider.sign(claims, shared, JWSAlgorithm.HS256),
                provider.jwt(claims).replaceFirst("\\.[^.]*$", valid.substring(valid.lastIndexOf('.'))));
    }

    @Test
    void groupsMayComeFromUserInfoOfTheSameSubject() {
        provider.replace("userinfo", "{\"sub\":\"5\",\"email\":\"finn@example.org\",\"groups\":\"ops\"}");

        provider.expect("5", Map.of());
        assertThat(at.byProvider().toString()).contains("\"globalAdmin\":true", "oidc/finn@example.org");
        provider.expect("6", Map.of());
        assertAnswer(at.callback(at.visitProvider()), 403, "another subject");
    }

    @Test
    void httpGrpcAndEurekaGiveTheSameVerdicts() throws Exception {
        directory.person("gina", "dev");
        directory.person("guest");
        List<String> refused = new ArrayList<>(badlySigned(provider.claims("app", "dev")));
        refused.addAll(List.of(
                token(at.byDirectory("guest")), provider.jwt(provider.claims("app", "DEV")), "bnVsbA.bnVsbA.bnVsbA"));
        Object[][] faults = {
            {"iss", "other"},
            {"aud", TestProvider.CLIENT},
            {"aud", null},
            {"exp", 1},
            {"exp", null},
            {"exp", "never"},
            {"nbf", 1L << 40},
            {"sub", null}
        };
        for (Object[] fault : faults) {
            refused.add(provider.jwt(
                    provider.claims("app", "dev").serializeNullClaims(true).claim((String) fault[0], fault[1])));
        }

        for (String token : List.of(
                provider.jwt(provider.claims("app", "dev")),
                token(at.byDirectory("gina")),
                token(byProvider("7", "gina", "dev")))) {
            assertThat(at.register(token).resultCode()).isEqualTo(200);
            assertAnswer(at.list(token), 200, "");
            assertAnswer(at.registerByEureka(token), 204, "");
        }
        for (String token : refused) {
            assertAnswer(at.list(token), 403, "");
            assertThat(at.registerByEureka(token).statusCode()).isIn(401, 403);
            assertThat(at.register(token).errorCode()).isEqualTo(403);
        }
        assertAnswer(
                at.send(
                        "GET",
                        "/eureka/apps?username=gina&password=" + Http.encode(password("gina")),
                        "Accept",
                        "application/json"),
                200,
                "");
    }

    @Test
    void aConnectionIsAskedToReconnectWhenItsJwtExpires() throws Exception {
        try (NamingClient idle = NamingClient.on(cluster.node(0).port());
                NamingClient renewing = NamingClient.on(cluster.node(0).port())) {
            // The allowance for clocks leaves it five seconds.
            String brief = provider.jwt(provider.claims("brief", "dev")
                    .expirationTime(Date.from(Instant.now().minusSeconds(25))));
            subscribe(renewing, brief);
            subscribe(idle, brief);
            subscribe(renewing, provider.jwt(provider.claims("brief", "dev")));

            Await.until("expired", SOON, () -> at.list(brief).statusCode() == 403);

            idle.connection().awaitPush("ConnectResetRequest");
            assertThat(renewing.connection().ended()).isFalse();
        }
    }

    private static void subscribe(NamingClient client, String token) {
        String body = client.body("orders", "subscribe", true, "clusters", "");
        assertThat(client.connection()
                        .request("SubscribeServiceRequest", body, Map.of("accessToken", token))
                        .resultCode())
                .isEqualTo(200);
    }

    @Test
    void rotatedKeysWorkWithoutARestartAndCachedTokensEnd() throws Exception {
        String old = provider.jwt(provider.claims("app", "dev"));
        assertAnswer(at.list(old), 200, "");
        JWK next = new ECKeyGenerator(Curve.P_256).keyID("next").generate();
        String rotated = TestProvider.sign(provider.claims("app", "dev"), next, JWSAlgorithm.ES256);

        // Keys that cannot be read, or that have the same id and another curve, must not hide the new one.
        JWK unsuitable = new ECKeyGenerator(Curve.P_384).keyID("next").generate();
        provider.replace("jwks", """
                {"keys": [{"kty": "EC", "crv": "BP-256", "use": "enc", "x": "AQ", "y": "AQ"}, {"kty": "RSA"}, null, 1, %s, %s]}
                """.formatted(unsuitable.toPublicJWK(), next.toPublicJWK()));

        // No other test makes this member load keys, so it is not in the pause after a load.
        assertThat(new SignIns(cluster.node(1)).register(rotated).resultCode()).isEqualTo(200);
        Await.until("the new key works", SOON, () -> at.register(rotated).resultCode() == 200);
        int loads = provider.requests("jwks").size();
        for (int i = 0; i < 50; i++) {
            assertAnswer(at.list(old), 403, "matches no key");
        }
        assertThat(provider.requests("jwks")).hasSizeLessThan(loads + 25);

        // Three seconds are left of the tolerance for clocks.
        String expiring = TestProvider.sign(
                provider.claims("app", "dev").claim("exp", Instant.now().getEpochSecond() - 27),
                next,
                JWSAlgorithm.ES256);
        assertAnswer(at.list(expiring), 200, "");
        Await.until("it expires", SOON, () -> at.list(expiring).body().contains("Expired JWT"));
        provider.restore();
        Await.until(
                "the first key works again",
                SOON,
                () -> at.list(old).statusCode() == 200
                        && new SignIns(cluster.node(1)).list(old).statusCode() == 200);
    }

    @Test
    void historyAndAuditNameTheUserAndNoLogHoldsASecret() throws Exception {
        directory.person("hana", "dev");
        try (LogCapture log = LogCapture.of("io.registry")) {
            assertAnswer(at.login("hana", "hush-mistyped"), 403, "");
            provider.expect("hana", Map.of("groups", List.of("dev")));
            SignIns.Return browser = at.visitProvider();
            List<String> tokens = List.of(
                    token(json(at.collect(at.callback(browser)))),
                    token(at.byDirectory("hana")),
                    provider.jwt(provider.claims("pipeline", "dev")));
            assertAnswer(at.callback(browser), 403, "");
            for (String token : tokens) {
                assertAnswer(
                        at.as(
                                token,
                                "POST",
                                "/v3/admin/cs/config?groupName=G&dataId=app&content=" + tokens.indexOf(token)),
                        200,
                        "");
            }

            String[] users = {"oidc/hana", "ldap/hana", "oidc/pipeline"};
            assertThat(admin.get(
                                    "/v3/admin/cs/history/list",
                                    "groupName",
                                    "G",
                                    "dataId",
                                    "app",
                                    "pageNo",
                                    1,
                                    "pageSize",
                                    10)
                            .ok())
                    .contains(users);
            Supplier<String> audit =
                    () -> admin.get("/v3/admin/core/ops/flight", "limit", 1000).ok();
            Await.until("the audit log is written", SOON, () -> audit.get().contains("oidc/pipeline"));
            assertThat(audit.get()).contains(users).contains("/v1/auth/oidc/callback");
            assertThat(audit.get() + log.all())
                    .contains("user=hana", "error code 49")
                    .doesNotContain("hush", "eyJ", browser.path().replaceAll(".*code=|&.*", ""));
        }
    }
}
