package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import io.registry.server.compat.NpmPackages;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.OpenLdap;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins in Chromium with OpenLDAP, and with Node's oidc-provider, which tells groups only when asked for UserInfo. */
@Tag("console")
@Tag("long")
class RealSourcesIT extends BrowserSuite {
    private final String issuer = "http://127.0.0.2:" + Ports.free();

    private TestServer server;

    @BeforeAll
    void start(@TempDir Path files) throws IOException {
        int ldap = Ports.free();
        int port = Ports.free();
        Process slapd = OpenLdap.start(
                files, "ldap://127.0.0.1:" + ldap, TestCertificates.in(files).issue("directory", "RSA"));
        closedAfterAll(() -> slapd.destroyForcibly().waitFor());
        String script = NpmPackages.install("oidc-provider", "8.8.1")
                .resolve("provider.js")
                .toString();
        Process provider = Program.assume("node")
                .with(script, issuer, "http://127.0.0.1:" + port + "/nacos/v1/auth/oidc/callback")
                .redirectOutput(files.resolve("provider.log").toFile())
                .start();
        closedAfterAll(() -> provider.destroyForcibly().waitFor());
        server = closedAfterAll(TestServer.prepare(
                port,
                256,
                "-XX:TieredStopAtLevel=1",
                TestDirectory.options(
                        ldap,
                        "--registry.access.oidc.issuer=" + issuer,
                        "--registry.access.oidc.client-id=registry",
                        "--registry.access.oidc.client-secret=hush-of-the-client",
                        "--registry.access.oidc.redirect-base=http://127.0.0.1:" + port,
                        "--registry.access.mode=required",
                        "--registry.access.group-roles=ops=ROLE_ADMIN,dev=apps")));
        server.launch();
        server.awaitReady();
        Await.until(
                "the provider is discovered", AdminApi.WAIT, () -> server.log().contains("OIDC keys loaded"));
    }

    @Test
    void aUserOfTheDirectoryHasTheRolesOfHerGroupsAndTestsIt() {
        String password = TestDirectory.password("alice");
        try (Tab tab = chromium.open(server, "en", "access?tab=sources")) {
            tab.logIn("alice", "hush-wrong").sees("Wrong user name or password");
            tab.logIn("alice", password).sees("Log out ldap/alice").sees("Test LDAP");

            tab.logIn("alice", password)
                    .seesRow("Map roles", "ROLE_ADMIN, apps")
                    .seesRow("Check the password", "Passed");
            tab.click("Your account").seesRow("apps", "A group");
            assertThat(tab.page().getByText("Change password")).hasCount(0);
        }
    }

    @Test
    void aUserOfTheProviderReturnsToHerLinkWithTheRoleOfHerGroup() {
        try (Tab tab = chromium.open(server, "en", "access?tab=users").allowing(issuer)) {
            tab.click("SSO").sees("Log out oidc/ann").seesRow("oidc/ann", "ROLE_ADMIN");
        }
    }
}
