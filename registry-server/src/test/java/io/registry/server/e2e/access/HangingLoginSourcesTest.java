package io.registry.server.e2e.access;

import static io.registry.server.e2e.access.SignIns.assertAnswer;
import static io.registry.server.e2e.access.SignIns.json;
import static io.registry.server.e2e.access.SignIns.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestProvider;
import io.registry.server.testkit.TestServer;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Directory and provider accept connections and never answer. */
@Tag("access")
@Tag("slow")
class HangingLoginSourcesTest {

    private static final Duration SOON = Duration.ofSeconds(40);

    /** The timeouts outlast the test, so whatever is answered has not waited for either. */
    @Test
    void theServerStartsAndServesWhileABoundedNumberOfLoginsWait() throws Exception {
        try (TestDirectory directory = new TestDirectory();
                CutProxy link = CutProxy.to(directory.port());
                TestProvider provider = new TestProvider()) {
            directory.person("alice", "ops");
            String jwt = provider.jwt(provider.claims("app", "ops"));
            link.silence();
            provider.network().silence();
            try (TestServer server = start(link, provider, "mode=required", "60s")) {
                SignIns at = new SignIns(server);
                List<CompletableFuture<Response>> calls = new ArrayList<>();
                for (int i = 0; i < 45; i++) {
                    calls.add(at.start("POST", "/v1/auth/login?password=hush&username=user" + i));
                    calls.add(at.start("GET", "/v3/auth/user/list?accessToken=" + jwt));
                }
                Await.until(
                        "all wait for the directory, and only 16 for the provider", SOON, () -> waiting(calls) == 61);

                String local = token(json(at.login("nacos", Administrator.PASSWORD)));
                String apiToken = json(at.as(local, "POST", "/v3/auth/token?username=nacos&name=ci"))
                        .at("/data/token")
                        .asString();
                for (String token : List.of(local, apiToken, token(json(at.login("nacos", apiToken))))) {
                    assertThat(at.register(token).resultCode()).isEqualTo(200);
                }
                assertThat(at.register(jwt).text("message")).contains("the OIDC provider is unavailable");
                assertThat(waiting(calls)).isEqualTo(61);

                link.cut();
                provider.network().cut();
                calls.forEach(call -> assertAnswer(call.join(), 503, " is unavailable: "));
                link.restore();
                provider.network().restore();
                String external = token(at.byDirectory("alice"));
                Await.until("the provider is back", SOON, () -> at.list(jwt).statusCode() == 200);

                link.silence();
                provider.network().silence();
                for (String token : List.of(external, jwt, provider.jwt(provider.claims("new", "ops")))) {
                    assertThat(at.register(token).resultCode()).isEqualTo(200);
                }

                String delete = "/v3/auth/user?username=";
                assertAnswer(at.as(local, "DELETE", delete + "alice"), 400, "such as ldap/alice");
                assertAnswer(at.as(local, "DELETE", delete + "ldap/Alice"), 200, "delete user ok!");
                assertThat(at.register(external).errorCode()).isEqualTo(403);
                link.cut();
                assertAnswer(at.as(local, "DELETE", delete + "renamed"), 503, "nobody was deleted");
            }
        }
    }

    @Test
    void callersLearnTheCauseUnlessTheyNeedNoLogin() throws Exception {
        try (TestProvider provider = new TestProvider()) {
            provider.network().silence();
            try (TestServer server = start(provider.network(), provider, "clients=open", "200ms")) {
                SignIns at = new SignIns(server);
                String jwt = provider.jwt(provider.claims("app", "ops"));
                Await.until(
                        "the first load has failed",
                        SOON,
                        () -> server.http().get("/v3/auth/source/list").ok().contains("timed out"));

                assertAnswer(at.login("alice", "hush"), 503, "timed out after 200 ms");
                assertAnswer(at.send("GET", "/v1/auth/oidc/login"), 503, "openid-configuration: timed out");
                assertAnswer(at.as(jwt, "GET", "/v3/auth/user/list"), 503, "timed out");
                assertAnswer(at.list(jwt), 200, "");
            }
        }
    }

    @Test
    void anExpiredJwtServesItsClientThroughAnOutageAndARestartUntilItsUserIsDeleted() throws Exception {
        try (TestProvider provider = new TestProvider();
                TestServer server = TestServer.start(provider.options(
                        SignIns.CONSOLE,
                        "--registry.access.mode=required",
                        "--registry.access.group-roles=ops=ROLE_ADMIN",
                        "--registry.access.external-session-life=10s"))) {
            SignIns at = new SignIns(server);
            JWK next = new ECKeyGenerator(Curve.P_256).keyID("rotated").generate();
            provider.replace("jwks", new JWKSet(List.of(provider.key(), next)).toString());
            File saved = server.dataDirectory().resolve("oidc-last-contact").toFile();
            Await.until(
                    "a key that no caller has used is saved",
                    SOON,
                    () -> saved.exists() && contentOf(saved).contains("rotated"));
            provider.network().silence();
            Await.until(
                    "the outage is a problem",
                    SOON,
                    () -> server.http()
                            .get("/v3/admin/core/state/problems")
                            .ok()
                            .contains("login-source-down"));
            assertThat(server.http().get("/actuator/prometheus").ok())
                    .contains("registry_access_source_up{source=\"oidc\"} 0.0");
            // The allowance for clocks has just ended.
            long expiry = Instant.now().getEpochSecond() - 30;
            String jwt =
                    TestProvider.sign(provider.claims("app", "ops").claim("exp", expiry), next, JWSAlgorithm.ES256);
            assertThat(at.register(jwt).resultCode()).isEqualTo(200);

            server.stop();
            server.restart();

            assertThat(at.register(jwt).resultCode()).isEqualTo(200);
            assertAnswer(at.as(jwt, "GET", "/v3/auth/user/list"), 403, "Expired JWT");
            assertAnswer(
                    at.list(provider.jwt(provider.claims("app", "ops").claim("exp", expiry - 600))),
                    403,
                    "Expired JWT");
            assertAnswer(
                    at.list(provider.jwt(
                            provider.claims("app", "ops").claim("exp", expiry).audience("other"))),
                    403,
                    "aud");
            server.http().delete("/v3/auth/user", "username", "oidc/app").ok();
            assertAnswer(at.list(jwt), 403, "has been deleted");
        }
    }

    private static TestServer start(CutProxy directory, TestProvider provider, String mode, String timeout) {
        return TestServer.start(provider.options(
                SignIns.CONSOLE,
                TestDirectory.options(
                        directory.port(),
                        "--registry.access." + mode,
                        "--registry.access.group-roles=ops=ROLE_ADMIN",
                        "--registry.access.ldap.timeout=" + timeout,
                        "--registry.access.oidc.timeout=" + timeout)));
    }

    private static long waiting(List<CompletableFuture<Response>> calls) {
        return calls.stream().filter(call -> !call.isDone()).count();
    }
}
