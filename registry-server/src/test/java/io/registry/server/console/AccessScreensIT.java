package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.SelectOption;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An administrator sets up an operator in Chromium, who then looks around. */
@Tag("console")
@Tag("long")
class AccessScreensIT extends BrowserSuite {

    @ParameterizedTest
    @ValueSource(strings = {"en", "zh"})
    void anOperatorIsSetUpFromListsAndMeetsNoDenial(String language) throws IOException {
        try (TestServer server = TestServer.start("--registry.access.mode=required");
                Tab tab = chromium.open(server, language, "access?tab=roles")) {
            AdminApi admin = AdminApi.of(server);
            admin.call("POST", "admin/core/namespace?namespaceId=prod&namespaceName=Production");
            admin.call("POST", "auth/role/definition?role=operators");
            admin.call("POST", "auth/account?source=ldap&username=mei");
            admin.call("POST", "auth/user?username=mei&password=long-enough");
            admin.reader("typo", "Production:*:*");
            admin.register("orders", "127.0.1.1", "&namespaceId=prod&healthy=false");
            admin.register("hidden", "127.0.1.1", "");
            Page page = tab.logIn("nacos", Administrator.PASSWORD).page();

            tab.row("operators").waitFor();
            check(tab, language + "-roles");
            tab.row("operators").locator("button").first().click();
            page.locator("dialog select").nth(1).selectOption(":");
            page.locator("dialog .fields input").first().fill("Production");
            assertThat(page.locator("dialog .notice")).containsText("Production");
            check(tab, language + "-grant");
            page.locator("dialog select").nth(1).selectOption(new SelectOption().setLabel("Production (prod)"));
            page.locator("dialog select").last().selectOption("rw");
            tab.confirm().seesRow("operators", "1").go("access?tab=permissions").seesRow("operators", "prod:*:*");
            assertThat(tab.row("typo").locator(".badge")).isVisible();
            check(tab, language + "-permissions");

            tab.go("access?tab=users").seesRow("ldap/mei", "LDAP");
            page.locator("main .primary").click();
            page.locator("dialog input").first().fill("olga");
            page.locator("dialog [type=password]").all().forEach(field -> field.fill("1"));
            assertThat(page.locator("dialog input:invalid")).hasCount(1);
            page.locator("dialog [type=password]").all().forEach(field -> field.fill("long-enough"));
            tab.confirm().row("olga").waitFor();
            check(tab, language + "-users");

            Locator namesake = tab.row("mei").filter(new Locator.FilterOptions().setHasNotText("ldap/"));
            namesake.locator("button").last().click();
            tab.confirm();
            assertThat(namesake).hasCount(0);
            assertThat(page.locator(".toast"))
                    .containsText(
                            language.equals("en")
                                    ? "Users with a similar name remain: ldap/mei."
                                    : "仍存在名称相近的用户：ldap/mei。");
            check(tab, language + "-deleted-user");

            tab.row("olga").locator("a").click();
            assertThat(page.locator("h1")).hasText("olga");
            page.locator(".card .tools button").first().click();
            tab.confirm().seesRow("prod:*:*", "Production");
            page.locator("main .primary").click();
            page.locator("dialog input").fill("deploy");
            page.locator("dialog select").first().selectOption("false");
            check(tab, language + "-create-token");
            tab.confirm().sees("rgt_");
            check(tab, language + "-new-token");
            new AdminApi(server, "Bearer " + page.locator("dialog pre").innerText())
                    .call("POST", "admin/cs/config?namespaceId=prod&groupName=G&dataId=orders.yaml&content=a");
            tab.confirm().row("deploy").locator("time").waitFor();
            check(tab, language + "-user");
            tab.go("access?tab=tokens").seesRow("deploy", "olga");
            check(tab, language + "-tokens");

            page.locator(".preferences button:has-text('nacos')").click();
            tab.logIn("olga", "long-enough").sees("prod:*:*");
            for (String screen : List.of("access", "now", "address?ip=127.0.1.1", "cluster", "history")) {
                check(tab.go(screen), language + "-operator-" + screen.split("\\?", 2)[0]);
                assertThat(page.locator("main")).not().containsText("hidden");
            }
            tab.seesRow("orders.yaml", "olga (token deploy)").go("address").seesRow("127.0.1.1", "orders");
            tab.go("access").row("deploy").locator("button").click();
            assertThat(tab.confirm().row("deploy")).hasCount(0);
            assertThat(admin.values("admin/ns/history?audit=true&kind=refused", "user"))
                    .doesNotContain("olga");
        }
    }

    private static void check(Tab tab, String name) throws IOException {
        tab.checkAccessibility(name);
        assertThat(tab.page().locator("[role=alert]")).hasCount(0);
        tab.checkLayout(name, 390);
        tab.checkLayout(name, 1280);
    }
}
