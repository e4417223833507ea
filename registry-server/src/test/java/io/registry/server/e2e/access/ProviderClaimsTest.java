package io.registry.server.e2e.access;

import static io.registry.server.e2e.access.SignIns.assertAnswer;
import static io.registry.server.e2e.access.SignIns.json;
import static io.registry.server.e2e.access.SignIns.token;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestProvider;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** Tokens with the claims that Keycloak, Okta and Entra ID document. Members of {@code ops} are administrators. */
@Tag("access")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProviderClaimsTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final List<String> OPS = List.of("ops");
    private static final String NAME = "preferred_username";
    private static final String DELETED = "has been deleted";
    private static final String MAY_REMAIN = "those work until they expire";

    private TestProvider provider;
    private SignIns at;

    @BeforeAll
    void start() {
        provider = new TestProvider();
        at = new SignIns(TestServer.start(options()));
    }

    private String[] options() {
        return provider.options(
                SignIns.CONSOLE,
                "--registry.access.mode=required",
                "--registry.access.oidc.timeout=30s",
                "--registry.access.group-roles=ops=ROLE_ADMIN");
    }

    @AfterEach
    void restoreProvider() {
        provider.restore();
    }

    @AfterAll
    void stop() {
        at.server().close();
        provider.close();
    }

    private Response signIn(SignIns where, String subject, Map<String, ?> claims) {
        provider.expect(subject, claims);
        return where.collect(where.callback(where.visitProvider()));
    }

    private String jwt(String subject, Map<String, ?> more) throws JOSEException {
        JWTClaimsSet.Builder claims =
                provider.claims(subject).claim("iat", Instant.now().getEpochSecond());
        more.forEach(claims::claim);
        return provider.jwt(claims);
    }

    /** Returns what remains. */
    private static String delete(SignIns where, String user) {
        return json(where.server().http().delete("/v3/auth/user", "username", user))
                .path("remaining")
                .toString();
    }

    private static void makeAdministrator(SignIns where, String user) {
        where.server()
                .http()
                .post("/v3/auth/role", "username", user, "role", "ROLE_ADMIN")
                .ok();
    }

    @Test
    void oktasAccessTokensBelongToTheUserWithTheirUid() throws Exception {
        signIn(at, "00u1", Map.of(NAME, "mei@corp.test")).expect(200);
        makeAdministrator(at, "oidc/mei@corp.test");
        String used = jwt("mei@corp.test", Map.of("uid", "00u1"));
        String unused = jwt("renamed@corp.test", Map.of("uid", "00u1", "groups", OPS));
        String successor = jwt("mei@corp.test", Map.of("uid", "00u2", "groups", OPS));
        assertAnswer(at.list(used), 200, "");
        assertAnswer(at.list(jwt("mei@corp.test", Map.of("uid", "00u3"))), 403, "authorization failed");

        assertThat(delete(at, "oidc/mei@corp.test")).doesNotContain(MAY_REMAIN);

        assertAnswer(at.list(used), 403, DELETED);
        assertAnswer(at.list(unused), 403, DELETED);
        assertAnswer(at.list(successor), 200, "");
    }

    @Test
    void aUidOrOidOfAnotherMeaningMakesNoTwoPeopleOne() throws Exception {
        signIn(at, "f81d", Map.of(NAME, "ann", "uid", "ann", "oid", "company")).expect(200);
        makeAdministrator(at, "oidc/ann");
        String own = jwt("f81d", Map.of("uid", "ann"));
        String colleague = jwt("c0de", Map.of(NAME, "cem", "uid", "f81d", "oid", "company", "groups", OPS));
        assertAnswer(at.list(own), 200, "");
        assertAnswer(at.list(jwt("c0de", Map.of(NAME, "cem", "uid", "f81d", "oid", "company"))), 403, "failed");
        assertAnswer(at.list(jwt("beef", Map.of(NAME, "ann", "oid", "company"))), 403, "failed");

        assertThat(delete(at, "oidc/ann")).doesNotContain(MAY_REMAIN);

        assertAnswer(at.list(own), 403, DELETED);
        assertAnswer(at.list(colleague), 200, "");
    }

    @Test
    void aDeletionEndsTheJwtsAndConnectionsWithTheSameOidAndName() throws Exception {
        Map<String, ?> claims = Map.of(NAME, "bo", "oid", "7c9e", "groups", OPS);
        signIn(at, "AAAA", claims).expect(200);
        String used = jwt("BBBB", claims);
        String unused = jwt("CCCC", claims);
        try (NamingClient client = NamingClient.on(at.server().port())) {
            String body = client.body("orders", "subscribe", true, "clusters", "");
            assertThat(client.connection()
                            .request("SubscribeServiceRequest", body, Map.of("accessToken", used))
                            .resultCode())
                    .isEqualTo(200);

            assertThat(delete(at, "oidc/bo")).isEmpty();

            assertAnswer(at.list(unused), 403, DELETED);
            Await.until("the connection ends", SOON, () -> client.connection().ended());
        }
    }

    @Test
    void aDeletionSaysWhenItMayHaveMissedJwtsAndTheCommandEndsThose() throws Exception {
        signIn(at, "DDDD", Map.of(NAME, "dan")).expect(200);
        String unrelated = jwt("EEEE", Map.of(NAME, "dan", "groups", OPS));

        assertThat(delete(at, "oidc/dan")).contains(MAY_REMAIN);

        assertAnswer(at.list(unrelated), 200, "");
        Shell.at(at.server().address())
                .with(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD)
                .ok("user delete oidc/dan");
        assertAnswer(at.list(unrelated), 403, DELETED);
    }

    @Test
    void aNamesakeWhoCameFirstKeepsTheirJwt() throws Exception {
        String namesake = jwt("FFFF", Map.of(NAME, "eva", "groups", OPS));
        assertAnswer(at.list(namesake), 200, "");
        signIn(at, "GGGG", Map.of(NAME, "eva")).expect(200);

        assertThat(delete(at, "oidc/eva")).contains("similar name remain: oidc/eva~");

        assertAnswer(at.list(namesake), 200, "");
    }

    @Test
    void entrasUsersKeepWhatTheyHaveAndGetTheirAliasAfterTheUpgrade() throws Exception {
        provider.replace("openid-configuration", """
                {"issuer": "@", "jwks_uri": "@/jwks", "authorization_endpoint": "@/authorize", "token_endpoint": "@/token",
                 "subject_types_supported": ["pairwise"]}""".replace("@", provider.issuer()));
        try (TestServer server = ReleasedData.open(ReleasedVersion.V2_0_0, options())) {
            SignIns old = new SignIns(server);
            String admin = token(json(old.login("nacos", "password of the release")));
            for (String name : List.of("fay", "gil", "hal", "ida")) {
                signIn(old, name, Map.of("oid", "o-" + name)).expect(200);
                old.as(admin, "POST", "/v3/auth/role?role=ROLE_ADMIN&username=oidc/" + name)
                        .expect(200);
            }
            String login = token(json(signIn(old, "fay", Map.of("oid", "o-fay"))));
            String apiToken = apiToken(old, login);
            String delete = "/v3/auth/user?username=oidc/";
            assertAnswer(old.as(admin, "DELETE", delete + "gil"), 200, MAY_REMAIN);

            old.as(admin, "POST", "/v3/admin/core/cluster/upgrade/finalize").expect(200);

            assertAnswer(old.as(admin, "DELETE", delete + "hal"), 200, MAY_REMAIN);
            String ofFay = jwt("other", Map.of(NAME, "renamed", "oid", "o-fay"));
            Await.until("a sign-in has stored the alias", SOON, () -> {
                assertAnswer(signIn(old, "fay", Map.of("oid", "o-fay")), 200, "\"oidc/fay\"");
                return old.list(ofFay).statusCode() == 200;
            });
            assertAnswer(old.list(login), 200, "");
            assertAnswer(old.list(apiToken), 200, "");
            signIn(old, "jon", Map.of("oid", "o-jon")).expect(200);
            server.stop();
            server.restart();
            assertThat(old.as(admin, "DELETE", delete + "jon").expect(200).body())
                    .doesNotContain("remaining");
            assertAnswer(old.list(jwt("unseen", Map.of("oid", "o-jon", "iat", 1))), 403, DELETED);
            assertAnswer(old.list(ofFay), 200, "");
        }
    }

    private static String apiToken(SignIns where, String login) {
        return json(where.as(login, "POST", "/v3/auth/token?name=pipeline"))
                .at("/data/token")
                .asString();
    }

    @Test
    void unknownGroupsTakeNoRoleAway() {
        JsonNode login = json(signIn(at, "kim", Map.of("groups", OPS)));
        String pipeline = apiToken(at, token(login));
        signIn(at, "lou", Map.of("groups", List.of())).expect(200);
        Map<String, ?> overage = Map.of("_claim_names", Map.of("groups", "src1"));

        for (String user : List.of("kim", "newcomer")) {
            provider.replace("userinfo", "{\"sub\":\"" + user + "\"}");
            assertAnswer(signIn(at, user, overage), 403, "unknown: the provider has left out the claim groups");
            provider.replace("userinfo", 403, "text/plain", "no");
            assertAnswer(signIn(at, user, Map.of()), 403, "unknown: the ID token has none, and UserInfo answered 403");
        }

        assertAnswer(at.list(pipeline), 200, "");
        assertAnswer(signIn(at, "lou", overage), 200, "oidc/lou");
        provider.replace("userinfo", "{\"sub\":\"kim\"}");
        assertAnswer(signIn(at, "kim", Map.of()), 200, "\"globalAdmin\":false");
        assertAnswer(at.list(pipeline), 403, "");
    }

    @Test
    void theRefusalOfAnotherIssuerNamesBoth() throws Exception {
        Map<String, String> other = Map.of("iss", "urn:example:v1");
        String both = "issuer: urn:example:v1 (expected: " + provider.issuer() + ")";

        assertAnswer(at.list(jwt("max", other)), 403, both);
        assertAnswer(signIn(at, "max", other), 403, both);
    }

    @Test
    void aSignedUserInfoCountsIfItIsTheProvidersAndMeantForThisClient() throws Exception {
        JWTClaimsSet.Builder claims = provider.claims("ned", "ops").expirationTime(null);
        provider.replace("userinfo", 200, "application/jwt", provider.jwt(claims));
        assertAnswer(signIn(at, "ned", Map.of()), 403, "UserInfo: aud");

        claims.audience(TestProvider.CLIENT);
        String foreign = TestProvider.sign(claims, new ECKeyGenerator(Curve.P_256).generate(), JWSAlgorithm.ES256);
        provider.replace("userinfo", 200, "application/jwt", foreign);
        assertAnswer(signIn(at, "ned", Map.of()), 403, "UserInfo: JWT signature");

        provider.replace("userinfo", 200, "application/jwt;charset=UTF-8", provider.jwt(claims));
        assertAnswer(signIn(at, "ned", Map.of()), 200, "\"globalAdmin\":true");
    }
}
