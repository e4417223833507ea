package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.LDAPException;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestProvider;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Signs in through Chromium at a server process. The provider has another address, so it is another site. */
@Tag("console")
@Tag("long")
class CompanyLoginIT extends BrowserSuite {

    private static final String SOURCES = "access?tab=sources";

    private TestProvider provider;
    private TestServer server;

    @BeforeAll
    void start() throws LDAPException, IOException {
        TestDirectory directory = closedAfterAll(new TestDirectory());
        directory.person("mei", "ops", "dev");
        provider = closedAfterAll(new TestProvider(InetAddress.getByName("127.0.0.2")));
        int port = Ports.free();
        server = closedAfterAll(TestServer.prepare(
                port,
                256,
                "-XX:TieredStopAtLevel=1",
                provider.options(
                        "http://127.0.0.1:" + port,
                        TestDirectory.options(
                                directory.port(),
                                "--registry.access.mode=required",
                                "--registry.access.group-roles=ops=ROLE_ADMIN,dev=apps"))));
        server.launch();
        server.awaitReady();
        // Readiness does not wait for the provider.
        Await.until(
                "the provider is discovered",
                Duration.ofSeconds(60),
                () -> server.log().contains("OIDC keys loaded"));
    }

    @Test
    void aPersonSignsInAfterAFailureReturnsToTheirLinkAndTestsLdap() {
        List<String> urls = new ArrayList<>();
        try (Tab tab = chromium.open(server, "en", SOURCES).allowing(provider.issuer())) {
            tab.page().onRequest(request -> urls.add(request.url()));
            provider.expect("1", Map.of("nonce", "other"));
            tab.click("SSO")
                    .sees(
                            "Single sign-on failed. The server has denied this. Details: sign-in refused: Unexpected JWT nonce");

            signIn(tab);

            tab.logIn("mei", "hush-wrong")
                    .seesRow("Map roles", "ROLE_ADMIN, apps")
                    .seesRow("Check the password", "Failed");
            assertThat(tab.page().context().cookies()).isEmpty();
            tab.page().getByText("Log out").click();
            tab.sees("Sign in with SSO")
                    .logIn("mei", TestDirectory.password("mei"))
                    .sees("ldap/mei");
        }
        assertThat(urls.toString()).contains("/callback?").doesNotContain("eyJ", "hush");
        assertThat(server.log()).contains("OIDC sign-in failed").doesNotContain("eyJ", "hush", "code=");
    }

    @Test
    void signingInAgainKeepsUnsavedEdits() {
        server.http()
                .post("/v3/admin/cs/config", "groupName", "G", "dataId", "draft", "content", "one")
                .ok();
        try (Tab tab = chromium.open(server, "en", SOURCES).allowing(provider.issuer())) {
            signIn(tab);
            tab.go("edit?namespaceId=public&groupName=G&dataId=draft").sees("one");
            tab.page().locator(".ace_content").click();
            tab.page().keyboard().type(" two");
            server.http().delete("/v3/auth/user", "username", "oidc/ann").ok();
            tab.sees("Your session has ended");
            provider.expect("1", Map.of("preferred_username", "ann", "groups", List.of("ops")));

            tab.click("SSO").sees("oidc/ann").sees("one two");

            tab.page().waitForCondition(() -> tab.page().context().pages().size() == 1);
        }
    }

    private void signIn(Tab tab) {
        provider.expect("1", Map.of("preferred_username", "ann", "groups", List.of("ops")));
        tab.click("SSO").sees("oidc/ann").seesRow("OIDC", provider.issuer());
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "zh"})
    void theScreensAreAccessibleAndFitAPhone(String language) throws IOException {
        try (Tab tab = chromium.open(server, language, SOURCES).allowing(provider.issuer())) {
            provider.expect("1", Map.of("aud", "other"));
            tab.click("SSO").sees("audience").sees("SSO").checkAccessibility(language + "-sso");
            signIn(tab);
            tab.page().setViewportSize(1280, 1300);
            tab.logIn("mei", "hush-wrong").sees("error code 49").checkAccessibility(language + "-sources");
            tab.checkLayout(language + "-sources", 375);
        }
    }
}
