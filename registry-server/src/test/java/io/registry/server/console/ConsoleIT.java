package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.SelectOption;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The frame of the console and the screens about the whole cluster in Chromium, on a cluster in report mode. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("console")
class ConsoleIT extends BrowserSuite {
    private static final String ENTRY = "groupName=DEFAULT_GROUP&dataId=orders.yaml";
    private static final String TEXT = "pool:\r\n  size: 20\r\n  timeout: 2s\r\ncurrency: EUR\r\n";

    private static final String EUROPE = "7c1f0a52-3b1e-4c55-9a10-5d2f6e8b9c01";
    private static final int DESKTOP = 1280;
    private static final int PHONE = 390;

    private TestCluster cluster;
    private AdminApi api;

    /** Logged in as the administrator. */
    private Tab tab;

    @BeforeAll
    void start() {
        cluster = closedAfterAll(TestCluster.start(3, "--registry.access.mode=report"));
        cluster.nodes().forEach(AdminApi::of);
        api = AdminApi.of(cluster.node(1));
        api.call("POST", "admin/cs/config?type=yaml&appName=orders&" + ENTRY + "&content=" + Http.encode(TEXT));
        for (int i = 1; i <= 5; i++) {
            Application host = application("shop", "127.0.1." + i);
            for (String service : List.of("orders", "payments", "inventory", "shipping", "invoices", "mailer")
                    .subList(0, 7 - i)) {
                host.publish(service, "127.0.1." + i);
            }
            host.subscribe("payments", "")
                    .listen(
                            "orders.yaml",
                            api.get("admin/cs/config?" + ENTRY).path("md5").asString());
        }
        application("shop", "127.0.1.6").publish("orders", "127.0.1.6").close();
        api.call(
                "PUT",
                "admin/ns/override?serviceName=orders&scope=address&ip=127.0.1.3&port=8080&weight=0.2&expiresAfterSeconds=3600");
        api.call("PUT", "admin/ns/drain?ip=127.0.1.5&expiresAfterSeconds=1800");
        api.call("POST", "admin/core/namespace?namespaceName=Production+EU&namespaceId=" + EUROPE);
        api.call("POST", "admin/cs/config?type=yaml&content=a&namespaceId=" + EUROPE + "&" + ENTRY);
        api.register("legacy-erp", "127.0.1.9", "&healthy=false&namespaceId=" + EUROPE);
        api.reader("billing", "public:*:naming/orders").get("admin/cs/config?" + ENTRY);
        tab = openSharedTab(cluster.node(0), "now");
        tab.logIn("nacos", Administrator.PASSWORD).sees("Log out");
    }

    private Application application(String name, String ip) {
        return closedAfterAll(Application.connect(api, name, ip));
    }

    @Test
    @Order(1)
    void theFirstLoadIsSmallAndTheFrameIsAccessibleAndFitsAPhone() throws IOException {
        Page page = tab.sees("Unhealthy instances").page();
        page.locator("canvas").waitFor();
        Integer bytes = (Integer)
                page.evaluate(
                        "performance.getEntries().filter(each => !each.name.includes('/v3/')).reduce((sum, each) => sum + (each.encodedBodySize ?? 0), 0)");
        System.out.println("first load, compressed bytes: " + bytes);
        assertThat(bytes).isBetween(30_000, 115_000);
        tab.checkAccessibility("en-now");
        tab.go("history?kind=operated&fromMillis=1700000000000").checkAccessibility("en-history");

        try {
            tab.checkLayout("history", 320);
            Locator cluster = page.locator(".menu a:has-text('Cluster')");
            assertThat(cluster).isHidden();
            page.locator(".menu [aria-expanded]").click();
            cluster.click();
            tab.seesRow("this member", " min").checkLayout("cluster", 320);
            assertThat(cluster).isHidden();
        } finally {
            page.setViewportSize(DESKTOP, 800);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "zh"})
    @Tag("long")
    @Order(2)
    void everyScreenIsAccessibleInBothThemesAndWidths(String language) throws IOException {
        String retired = "groupName=DEFAULT_GROUP&dataId=retired.json";
        api.call("POST", "admin/cs/config?content=1&" + retired);
        api.call("DELETE", "admin/cs/config?" + retired);
        String released = "groupName=DEFAULT_GROUP&dataId=pool.yaml";
        api.call("POST", "admin/cs/config?content=1&" + released);
        api.call("PUT", "admin/cs/config/gray?grayName=canary&labels=AppName%3Dcheckout&content=2&" + released);
        api.call("POST", "admin/ns/instance?serviceName=database&ip=127.0.1.8&port=5432&ephemeral=false");
        try (Application caller = Application.connect(api, "checkout", "127.0.1.7");
                Tab fresh = chromium.open(cluster.node(0), language, "")) {
            caller.publish("checkout", "127.0.1.7").subscribe("payments", "").listen("pool.yaml", "");
            fresh.page().locator("form").waitFor();
            checkBothWidths(fresh, language + "-login");
            fresh.logIn("nacos", Administrator.PASSWORD)
                    .page()
                    .locator("canvas")
                    .waitFor();
            List<String> screens = List.of(
                    "now",
                    "services",
                    "service?serviceName=orders",
                    "service?serviceName=orders&tab=settings",
                    "service?serviceName=orders&tab=traffic",
                    "service?serviceName=database&tab=checks",
                    "graph?serviceName=payments",
                    "consumers?serviceName=payments&ip=127.0.1.1&port=8080",
                    "configuration",
                    "entry?" + ENTRY,
                    "edit?" + ENTRY,
                    "edit",
                    "versions?" + ENTRY,
                    "configuration?gray=true",
                    "entry?" + released,
                    "edit?" + released,
                    "edit?grayName=canary&" + released,
                    "versions?" + released,
                    "deleted",
                    "rewind?atMillis=1",
                    "import",
                    "compare?other=" + EUROPE,
                    "compare?other=" + EUROPE + "&" + ENTRY,
                    "namespaces",
                    "history?kind=operated&fromMillis=1700000000000",
                    "history?serviceName=orders&atMillis=" + System.currentTimeMillis(),
                    "mirror",
                    "cluster?serviceName=orders",
                    "access",
                    "access?tab=users",
                    "access?tab=roles",
                    "access?tab=permissions",
                    "access?tab=sources",
                    "access?tab=keys",
                    "address?ip=127.0.1.1");
            for (String screen : screens) {
                String name = language + "-" + screens.indexOf(screen) + "-" + screen.split("\\?", 2)[0];
                fresh.go(screen);
                if (screen.startsWith("edit")) {
                    fresh.page().locator(".ace_line").first().waitFor();
                }
                checkBothWidths(fresh, name);
                assertThat(fresh.page().locator("[role=alert]")).hasCount(0);
            }
            fresh.page().locator("button.danger").click();
            fresh.page().locator("dialog summary").click();
            checkBothWidths(fresh, language + "-drain");

            fresh.go("entry?" + released).click("Widen|扩大范围");
            fresh.page().locator("dialog .effect .tag").waitFor();
            checkBothWidths(fresh, language + "-widen");
            fresh.click("Cancel|取消").click("Promote|全量发布");
            checkBothWidths(fresh, language + "-promote");
        }
    }

    private static void checkBothWidths(Tab tab, String name) throws IOException {
        assertThat(tab.page().locator("[aria-busy]")).hasCount(0);
        for (int width : List.of(PHONE, DESKTOP)) {
            tab.checkLayout(name + "-" + width, width);
            tab.checkAccessibility(name + "-" + width);
        }
    }

    @Test
    void problemsAndEventsHavePlainNamesInBothLanguages() {
        Page page = tab.go("now")
                .sees("1 of 1 in legacy-erp (Production EU): 127.0.1.9:80.")
                .page();
        page.locator(".problems summary:has-text('legacy-erp')").click();
        assertThat(page.getByText("Heartbeats timed out")).isVisible();
        tab.inChinese(() -> {
            tab.sees("legacy-erp (Production EU) 的 1 个实例中有 1 个不健康");
            // It is still unfolded, so the page was not loaded anew.
            assertThat(page.getByText("心跳超时，或")).isVisible();
        });

        tab.go("history?kind=started").sees("First start");
        tab.go("history?kind=operated&namespaceId=" + EUROPE)
                .seesRow("orders.yaml", "Publish entry")
                .seesRow("Production EU", "Create namespace");
        assertThat(page.locator("tbody tr")).hasCount(2);
        assertThat(page.locator("main")).not().containsText(Pattern.compile("@@|/v3/|" + EUROPE));

        page.getByLabel("Period").selectOption("custom");
        page.locator("[type=datetime-local]").last().fill("2001-02-03T04:05:06");
        page.locator("[type=datetime-local]").first().fill("2001-01-01T04:05:06");
        assertThat(page.locator("main .empty")).containsText("Nothing");
        page.getByLabel("Period").selectOption("60");
        tab.seesRow("orders.yaml", "Publish entry");
    }

    @Test
    void aDenialIsExplainedInPlainWords() {
        Locator problem = tab.go("now?all=true").page().locator(".problems summary:has-text('Denied calls')");
        cluster.node(0).http().as("nobody", "wrong").get("/v3/auth/user/list").expect(403);
        assertThat(problem).containsText("(Wrong user name or password).");
        cluster.node(0).http().anonymous().get("/v3/auth/user/list").expect(403);
        assertThat(problem).containsText("(Not logged in).");
        tab.inChinese(() -> tab.sees("（未登录）。"));

        tab.go("history?kind=refused").sees("Not logged in").sees("Wrong user name or password");
        assertThat(tab.page().locator("main")).not().containsText(Pattern.compile("user not found|expected"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "[0:0:0:0:0:0:0:0]"})
    @Tag("long")
    void aServerOnAllInterfacesIsNamedByTheAddressInTheBrowser(String wildcard) {
        // This is what such a server advertises. Setting it keeps the test's ports on loopback.
        try (TestServer server = TestServer.start("--registry.cluster.advertise=" + wildcard + ":8858");
                Tab own = chromium.open(server, "en", "now")) {
            AdminApi admin = AdminApi.of(server);
            own.seesRow("First start", server.address());
            admin.call("POST", "admin/cs/config?content=a&" + ENTRY);
            admin.call("POST", "admin/ns/instance?serviceName=database&ip=127.0.1.8&port=5432&ephemeral=false");
            try (Application shop = Application.connect(admin, "shop", "127.0.1.1")) {
                shop.subscribe("database", "").listen("orders.yaml", "");
                own.go("cluster?serviceName=database").seesRow("this member", server.address());
                assertThat(own.row(server.address())).hasCount(2);
                own.go("consumers?serviceName=database").seesRow("shop", server.address());
                own.go("entry?" + ENTRY).seesRow("shop", server.address());
                own.go("service?serviceName=database&tab=checks").sees(server.address());
            }
            assertThat(admin.values("admin/core/state/summary", "address")).containsExactly(wildcard + ":8858");
        }
    }

    @Test
    void theNamespaceIsChosenByNameAndKeptInLinks() {
        Page page = tab.go("services").page();
        Locator selector = page.locator(".selector select");
        selector.selectOption(new SelectOption().setLabel("Production EU"));
        assertThat(page.locator("tbody tr")).containsText(new String[] {"legacy-erp"});
        assertThat(page.locator("tbody tr")).hasCount(1);

        page.locator(".menu a:has-text('Configuration')").click();
        assertThat(page).hasURL(Pattern.compile("#/configuration\\?namespaceId=" + EUROPE));
        assertThat(selector).hasValue(EUROPE);
    }

    @Test
    void twoClicksShowStaleConsumersAndTheDeregisteringUser() throws IOException {
        api.register("stock", "127.0.0.7", "");
        api.register("stock", "127.0.0.8", "");
        application("quick-app", "127.0.0.1").subscribe("stock", "");
        application("stuck-app", "127.0.0.1").subscribe("stock", "").hang();
        api.remove("stock", "127.0.0.7");

        tab.go("now").click("Search services").page().locator("dialog input").fill("127.0.0.7");
        tab.sees("What happened").checkAccessibility("en-search");
        tab.click("Consumers that still have").seesRow("stuck-app", "behind");
        assertThat(tab.row("quick-app")).hasCount(0);

        tab.go("now").click("Search services").page().locator("dialog input").fill("127.0.0.7");
        tab.click("What happened").sees("Newest first").seesRow("Removed by an operator", "nacos");
        assertThat(tab.row("Removed by an operator").locator("time")).hasText(Pattern.compile("\\d\\d:\\d\\d:\\d\\d"));
        tab.row("Removed by an operator").getByText("Just before").click();
        tab.sees("127.0.0.7:80 (HTTP)");
    }

    @Test
    void theKeyboardFindsAServiceAndAnEntry() {
        Page page = tab.go("cluster").sees("Replication").page();
        page.locator("h1").press("/");
        page.locator("dialog input:focus").pressSequentially("mailer\n");
        assertThat(page.locator("h1")).hasText("mailer");

        page.locator("h1").press("/");
        page.locator("dialog input:focus").pressSequentially("orders.y\n");
        assertThat(page.locator("h1")).hasText("orders.yaml");
    }

    @Test
    void markupStaysText() {
        String name = "<img/src=x/onerror=alert(1)>'$(false)&#?%";
        api.register(Http.encode(name), "127.0.3.1", "");
        Page page = tab.go("history?search=onerror").seesRow("127.0.3.1", name).page();
        tab.click("onerror");
        assertThat(page.locator("h1")).hasText(name);
        assertThat(page.locator("main :is(img, b, script)")).hasCount(0);

        try (Application proxied = Application.connect(api, "proxied-app", "127.0.0.1", "<b>pod-7</b>")) {
            proxied.subscribe("proxied", "");
            tab.go("consumers?serviceName=proxied").seesRow("proxied-app", "127.0.0.1");
            tab.seesRow("proxied-app", "Declares <b>pod-7</b>");
        }
    }

    @Test
    void aPauseHoldsTheScreen() {
        api.register("paused", "127.0.8.1", "");
        tab.go("service?serviceName=paused")
                .seesRow("127.0.8.1", "Serving")
                .click("Live")
                .sees("Paused");
        api.call("PUT", "admin/ns/override?serviceName=paused&scope=incarnation&ip=127.0.8.1&port=80&enabled=false");
        tab.seesRow("127.0.8.1", "Serving").click("Paused").seesRow("127.0.8.1", "Disabled");
    }

    @Test
    void aDrainIsPreviewedAndUndone() {
        tab.go("address?ip=127.0.1.1").click("Drain").sees("Services: 6");
        assertThat(tab.page().locator("dialog li")).hasText(new String[] {"mailer"});
        tab.confirm().seesRow("mailer", "Drained").click("Undo").seesRow("mailer", "Serving");
    }

    @Test
    void aHoldCountsDownAndEndsOnAllMembers() {
        List<Application> hosts = IntStream.rangeClosed(1, 10)
                .mapToObj(i -> application("rack", "127.0.4." + i).publish("rack", "127.0.4." + i))
                .toList();
        tab.go("service?serviceName=rack").seesRow("127.0.4.10", "Serving");
        hosts.forEach(Application::close);

        tab.sees("retains 10 lost instances")
                .seesRow("127.0.4.10", "Lost, retained")
                .click("Let go")
                .confirm()
                .seesRow("127.0.4.10", "Gone");
        api.await("admin/ns/hold/list", "serviceName");
    }

    @Test
    void theReportModeDoesNotSoundProtected() {
        String anybody = "anybody may change services and configuration";
        tab.go("access").sees("Mode report: " + anybody);
        tab.inChinese(() -> tab.sees("report 模式：任何人"));
        assertThat(cluster.node(0).log()).contains("access: report; " + anybody);
    }

    @Test
    void aMissingPermissionIsGrantedFromTheReport() {
        // The console follows these, so that looking at it adds nothing to the report.
        assertThat(api.as("billing", "billing").values("admin/core/access/grants", "name"))
                .containsExactly("orders");
        tab.go("access?search=billing")
                .seesRow("billing", "config/orders.yaml")
                .click("Grant")
                .confirm()
                .seesRow("billing", "Granted");
        tab.go("access?tab=permissions&search=bill").seesRow("config/orders.yaml", "billing");
        tab.click("Roles")
                .seesRow("ROLE_ADMIN", "All")
                .click("Token keys")
                .sees("never")
                .click("Users")
                .seesRow("billing", "Change password")
                .click("Create");
        tab.page().locator("dialog input:focus").fill("newcomer");
        tab.page().locator("dialog [type=password]").all().forEach(field -> field.fill("not-shown"));
        tab.page().keyboard().press("Escape");
        tab.sees("Discard what you typed?").click("Keep editing");
        tab.sees("password=PASSWORD").confirm().seesRow("newcomer", "Remove");
        tab.inChinese(() -> tab.seesRow("newcomer", "分配角色"));
        tab.row("newcomer").getByText("Give role").click();
        tab.confirm().seesRow("newcomer", "billing");
        tab.click("newcomer").seesRow("config/orders.yaml", "billing");
        tab.click("Create token").page().locator("dialog input").fill("deploy");
        tab.confirm().sees("rgt_").confirm().seesRow("deploy", "Only reading");
    }

    @Test
    void tabsShareALoginAndANarrowUserMeetsNoDenial() throws Exception {
        try (TestServer server = TestServer.start("--registry.access.mode=required");
                Tab first = chromium.open(server, "en", "")) {
            AdminApi admin = AdminApi.of(server);
            admin.reader("viewer", "staging:*:*");
            first.logIn("nacos", Administrator.PASSWORD).sees("Register your first instance");
            String command = first.page()
                    .locator("main pre")
                    .innerText()
                    .replace("-u nacos", "-sf --noproxy '*' -u 'nacos:" + Administrator.PASSWORD + "'");
            assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor())
                    .isZero();
            first.seesRow("orders", "Registered");
            admin.register("stock", "127.0.5.1", "&namespaceId=staging");

            try (Tab second = first.another("access")) {
                // It misses the logout, as a sleeping tab would.
                second.sees("Token keys")
                        .sees("Mode required: clients and operators need a login")
                        .page()
                        .evaluate(
                                "addEventListener('storage', event => event.stopImmediatePropagation(), {capture: true, once: true})");
                first.page().getByText("Log out nacos").click();
                assertThat(second.page().locator("h1")).hasText("Log in");
                first.logIn("viewer", "viewer").seesRow("stock", "staging");
                second.sees("Your permissions").seesRow("staging", "discover");
            }
            Page page = first.page();
            Locator menu = page.locator(".screens a");
            assertThat(menu)
                    .hasText(
                            new String[] {"Services", "Consumers", "Configuration", "Namespaces", "History", "Access"});
            for (Locator item : menu.all()) {
                item.click();
                assertThat(page.locator("h1")).hasText(item.innerText());
                assertThat(page.locator("[aria-busy]")).hasCount(0);
                assertThat(page.locator("[role=alert]")).hasCount(0);
            }
            assertThat(page.locator(".selector option")).hasText(new String[] {"All namespaces", "staging"});
            first.go("cluster").sees("viewer may not see this");
            admin.call("POST", "auth/permission?action=r&role=viewer&resource=unused:*:*");
            first.go("services?namespaceId=unused").sees("no services here that your permissions cover");
            first.go("service?namespaceId=staging&serviceName=stock").seesRow("127.0.5.1", "Serving");
            assertThat(admin.values("admin/ns/history?audit=true&kind=refused", "user"))
                    .doesNotContain("viewer");

            server.stop();
            first.sees("may be out of date");
            server.restart();
            admin.register("stock", "127.0.5.2", "&namespaceId=staging");
            first.seesRow("127.0.5.2", "Serving").sees("Live");

            admin.call("PUT", "auth/user?username=viewer&newPassword=another");
            first.sees("Your session has ended");
            assertThat(first.row("127.0.5.2")).hasCount(0);
            first.logIn("viewer", "viewer").sees("Wrong user name or password");
        }
    }

    @Test
    void anotherSiteCanNeitherFrameTheConsoleNorPostToIt() {
        try (Page other = chromium.browser().newPage()) {
            TestServer server = cluster.node(0);
            other.setContent("<iframe src='" + server.url("/") + "'></iframe><form method=post action='"
                    + server.url("/v1/ns/instance?serviceName=forged&ip=127.0.6.1&port=80")
                    + "'><button>go</button></form>");
            assertThat(other.frames().get(1).url()).startsWith("chrome-error:");
            other.locator("button").click();
            assertThat(other.locator("body")).containsText("Sec-Fetch-Site: cross-site");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppedMemberIsNamedAndCanBeRemoved() throws IOException {
        String address = cluster.node(2).address();
        cluster.node(2).stop();
        tab.go("now").sees("Member down").sees("2 / 3");
        tab.go("cluster?serviceName=orders").sees("No answer from " + address).sees("Not all members agree");
        // A write succeeds only once there is a leader again.
        Await.until(
                "a leader",
                AdminApi.WAIT,
                () -> api.exchange("PUT", "admin/ns/drain?ip=127.0.7.1").statusCode() == 200);
        tab.row(address).getByText("Remove").click();
        tab.sees("Of the 2 members that remain").confirm();
        assertThat(tab.row(address).getByText("Remove")).hasCount(0);
        tab.sees("Add member").click("Repair").confirm().sees("All members have the same records");
    }
}
