package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The screen of the mirror in Chromium, beside a second server. */
@Tag("console")
@Tag("long")
class MirrorScreenIT extends BrowserSuite {

    @Test
    void screenLeadsThroughAMove() throws IOException {
        AdminApi there = AdminApi.of(closedAfterAll(TestServer.start()));
        AdminApi here = AdminApi.of(closedAfterAll(TestServer.start(MirrorReportTest.beside(there.server()))));
        there.register("orders", "127.0.5.1", "");
        there.register("database", "127.0.5.2", "&ephemeral=false");
        here.register("payments", "127.0.5.3", "");
        String entry = "admin/cs/config?groupName=G&dataId=shop.properties&content=a";
        there.call("POST", entry);
        Application gateway = closedAfterAll(Application.connect(there, "gateway", "127.0.5.4"))
                .subscribe("orders", "");
        Tab tab = openSharedTab(here.server(), "services");

        tab.seesRow("orders", "1 mirrored").click("^orders$").seesRow("127.0.5.1", "Mirrored");
        tab.click("Disable")
                .sees("only for consumers on this side")
                .page()
                .keyboard()
                .press("Escape");
        tab.click("Explain").sees("It is a copy");

        tab.go("history").seesRow("127.0.5.1", "(Mirror)");

        tab.page().locator(".menu a:has-text('Mirror')").click();
        tab.sees("Not safe to move").sees("Services that have moved: 1 of 2");
        tab.seesRow("database", "Run the import command.").seesRow("gateway", "127.0.5.4");
        tab.sees("Entries that are missing here: 1").sees("public/G/shop.properties");
        tab.sees("Persistent instances there: 1").sees("gateway 127.0.5.4 (naming)");
        Locator standing = tab.page().getByText("HTTP clients that only read configuration");
        assertThat(standing).isHidden();
        tab.page().locator(".verdicts summary").last().click();
        assertThat(standing).isVisible();
        for (String language : List.of("中文", "English")) {
            tab.page().getByText(language).click();
            assertThat(tab.page().getByText(language)).hasCount(0);
            for (int width : List.of(390, 1280)) {
                tab.checkLayout("mirror-" + language, width);
                tab.checkAccessibility("mirror-" + language + "-" + width);
            }
        }
        tab.click("missing here: 1");
        assertThat(tab.row("payments")).hasCount(0);

        here.register("database", "127.0.5.2", "&ephemeral=false");
        here.call("POST", entry);
        tab.sees("Safe to move").sees("Keep the other side running");
        there.remove("orders", "127.0.5.1");
        gateway.close();
        tab.sees("The other side can be switched off");

        try (Tab plain = chromium.open(there.server(), "en", "mirror")) {
            plain.sees("No mirror is set");
            assertThat(plain.page().locator(".menu a:has-text('Mirror')")).hasCount(0);
        }
        there.server().stop();
        tab.sees("Not safe to move").seesRow(here.server().address(), "Cut off");
    }

    @Test
    void permanentMirrorShowsLinksAndServicesButNoMove() throws IOException {
        AdminApi there = AdminApi.of(closedAfterAll(TestServer.start()));
        TestServer here = closedAfterAll(
                TestServer.start(MirrorReportTest.beside(there.server(), "--registry.mirror.permanent=true")));
        there.register("orders", "127.0.5.1", "");

        try (Tab tab = chromium.open(here, "en", "mirror")) {
            tab.seesRow("orders", "Equal").seesRow(here.address(), "Connected");
            assertThat(tab.page().getByText("move")).hasCount(0);
        }
    }
}
