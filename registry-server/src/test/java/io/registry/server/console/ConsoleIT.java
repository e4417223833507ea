package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The screens and their actions in Chromium, on a cluster in report mode. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
    private static final String ENTRY = "groupName=DEFAULT_GROUP&dataId=orders.yaml";
    private static final String TEXT = "pool:\r\n  size: 20\r\n  timeout: 2s\r\ncurrency: EUR\r\n";

    private final Deque<Runnable> closers = new ArrayDeque<>();
    private Chromium chromium;
    private TestCluster cluster;
    private AdminApi api;

    /** Logged in as the administrator, and shared because a new profile is expensive. */
    private Tab tab;

    @BeforeAll
    void start() {
        chromium = Chromium.launch();
        closers.push(chromium::close);
        cluster = TestCluster.start(3, "--registry.access.mode=report");
        closers.push(cluster::close);
        cluster.nodes().forEach(AdminApi::of);
        api = AdminApi.of(cluster.node(1));
        api.call("POST", "admin/cs/config?type=yaml&appName=orders&" + ENTRY + "&content=" + AdminApi.encode(TEXT));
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
        api.reader("billing", "public:*:naming/orders").get("admin/cs/config?" + ENTRY);
        tab = chromium.open(cluster.node(0), "en", "now");
        tab.logIn("nacos", Administrator.PASSWORD).sees("Log out");
    }

    private Application application(String name, String ip) {
        Application application = Application.connect(api, name, ip);
        closers.push(application::close);
        return application;
    }

    /** The undo of an earlier test must not be mistaken for this one's. */
    @BeforeEach
    void dismissOutcome() {
        tab.page().locator(".toast button:last-child").all().forEach(button -> button.click());
    }

    @AfterAll
    void stop() {
        try {
            if (tab != null) {
                tab.close();
            }
        } finally {
            closers.forEach(Runnable::run);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "zh"})
    @Order(1)
    void everyScreenIsAccessibleInBothThemes(String language) throws IOException {
        try (Tab fresh = chromium.open(cluster.node(0), language, "")) {
            fresh.page().locator("form").waitFor();
            fresh.checkAccessibility(language + "-login");
            Page page = fresh.logIn("nacos", Administrator.PASSWORD)
                    .sees(language.equals("en") ? "Last 15 minutes" : "最近 15 分钟")
                    .page();
            page.locator("canvas").waitFor();
            Integer bytes = (Integer)
                    page.evaluate(
                            "performance.getEntries().filter(each => !each.name.includes('/v3/')).reduce((sum, each) => sum + (each.encodedBodySize ?? 0), 0)");
            System.out.println("first load, compressed bytes: " + bytes);
            assertThat(bytes).isBetween(30_000, 60_000);

            for (String screen : List.of(
                    "now",
                    "services",
                    "service?serviceName=orders",
                    "consumers?serviceName=payments&ip=127.0.1.1&port=8080",
                    "history?serviceName=orders&atMillis=" + System.currentTimeMillis(),
                    "cluster?serviceName=orders",
                    "access",
                    "access?tab=users",
                    "access?tab=roles",
                    "access?tab=permissions",
                    "access?tab=keys",
                    "configuration",
                    "entry?" + ENTRY,
                    "address?ip=127.0.1.1")) {
                fresh.go(screen)
                        .checkAccessibility(
                                language + "-" + screen.replace("?tab=", "-").split("\\?", 2)[0]);
                assertThat(page.locator("[role=alert]")).hasCount(0);
                assertThat(page.locator("tbody tr").first()).isVisible();
            }
            page.locator("button.danger").click();
            fresh.sees("curl").checkAccessibility(language + "-drain");
            page.keyboard().press("Escape");
            page.setViewportSize(320, 700);
            assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(320);
        }
    }

    @Test
    void twoClicksShowWhoStillHasAnAddressAndWhoTookItAway() throws IOException {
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
        tab.click("What happened").sees("Newest first").seesRow("Deregistered", "nacos");
        assertThat(tab.row("Deregistered").locator("time")).hasText(Pattern.compile("\\d\\d:\\d\\d:\\d\\d"));
        tab.row("Deregistered").getByText("Just before").click();
        tab.sees("127.0.0.7:80#true");
    }

    @Test
    void theKeyboardFindsAServiceAndDisablesItsInstanceWhichUndoRestores() {
        api.register("by-keys", "127.0.2.1", "");
        api.call("PUT", "admin/ns/override?serviceName=by-keys&scope=incarnation&ip=127.0.2.1&port=80&weight=3");
        Page page = tab.go("services").sees("by-keys").page();
        page.locator("h1").press("/");
        page.locator("dialog input:focus").pressSequentially("by-keys\n");
        tab.seesRow("127.0.2.1", "registered: 1")
                .row("Serving")
                .locator("a")
                .first()
                .focus();
        List.of("Tab", "Tab", "Enter").forEach(page.keyboard()::press);
        tab.sees("-d enabled=false");
        List.of("Tab", "Enter").forEach(page.keyboard()::press);

        tab.seesRow("127.0.2.1", "by an operator")
                .click("Undo")
                .seesRow("127.0.2.1", "Serving")
                .seesRow("127.0.2.1", "registered: 1");
        tab.click("End override").confirm();
        assertThat(page.locator("main")).not().containsText("registered: 1");
    }

    @Test
    void markupStaysTextAndTheShownCommandWorks() throws Exception {
        String name = "<img/src=x/onerror=alert(1)>'$(false)&#?%";
        String service = AdminApi.encode(name);
        api.register(
                service,
                "127.0.3.1",
                "&metadata="
                        + AdminApi.encode("{\"<b>\":\"<script>alert(1)</script>\",\"enableClientBeat\":\"true\"}"));
        Page page = tab.go("services").page();
        page.getByLabel("Search", new Page.GetByLabelOptions().setExact(true)).pressSequentially("img onerror");
        tab.sees("1 found").click("onerror").sees("<b>=<script>alert(1)</script>");
        assertThat(page.locator("h1")).hasText(name);
        assertThat(page.locator("main :is(img, b, script)")).hasCount(0);

        String command =
                tab.click("Disable").page().locator("dialog pre").innerText().replace("-u nacos", "-sf --noproxy '*'");
        tab.click("Cancel");
        assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
        tab.seesRow("127.0.3.1", "Disabled").click("Enable").confirm().seesRow("127.0.3.1", "Serving");

        try (Application proxied = Application.connect(api, "proxied-app", "127.0.0.1", "<b>pod-7</b>")) {
            proxied.subscribe("proxied", "");
            tab.go("consumers?serviceName=proxied").seesRow("proxied-app", "127.0.0.1");
            tab.seesRow("proxied-app", "Declares <b>pod-7</b>");
        }
    }

    @Test
    void undoLeavesALaterChangeAloneAndAPauseHoldsTheScreen() {
        api.register("contested", "127.0.8.1", "");
        tab.go("service?serviceName=contested")
                .click("Edit")
                .page()
                .locator("dialog input:focus")
                .fill("2");
        tab.confirm().sees("Done: Save contested").click("Live").sees("Paused");
        api.call("PUT", "admin/ns/override?serviceName=contested&scope=incarnation&ip=127.0.8.1&port=80&enabled=false");

        tab.seesRow("127.0.8.1", "Serving").click("Paused").seesRow("127.0.8.1", "Disabled");
        tab.click("Undo").sees("changed meanwhile").seesRow("127.0.8.1", "Disabled");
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
    void anEditIsComparedFirstAndNeverOverwritesAnUnseenText() throws IOException {
        Page page = tab.go("entry?" + ENTRY)
                .sees("5 of 5 up to date")
                .seesRow("POST", "nacos")
                .click("Edit")
                .page();
        page.locator("textarea").fill(TEXT.replace("\r", "").replace("20", "50").replace("EUR", "CNY"));
        assertThat(page.locator("dialog :is(del, ins)"))
                .hasText(new String[] {"- size: 20", "+ size: 50", "- currency: EUR", "+ currency: CNY"});
        tab.checkAccessibility("en-edit");
        tab.confirm()
                .sees("0 of 5 up to date")
                .sees("Done: Save")
                .click("Undo")
                .sees("5 of 5 up to date")
                .sees("EUR");
        api.await("admin/cs/config?" + ENTRY, "content", TEXT);

        tab.click("Edit").page().locator("textarea").fill("mine");
        api.call("POST", "admin/cs/config?" + ENTRY + "&content=theirs");
        tab.sees("theirs").confirm();
        assertThat(page.locator("dialog [role=alert]")).isVisible();
        tab.click("Cancel")
                .click("Remove")
                .confirm()
                .sees("does not exist")
                .click("Undo")
                .sees("theirs");
    }

    @Test
    void aMissingPermissionIsGrantedFromTheReport() {
        tab.go("access?search=billing")
                .seesRow("billing", "config/orders.yaml")
                .click("Grant")
                .confirm()
                .seesRow("billing", "Granted");
        tab.go("access?tab=permissions&search=bill").seesRow("config/orders.yaml", "billing");
        tab.click("Roles")
                .seesRow("ROLE_ADMIN", "nacos")
                .click("Token keys")
                .sees("never")
                .click("Users")
                .seesRow("billing", "Change password")
                .click("Create");
        tab.page().locator("dialog input:focus").fill("newcomer");
        tab.page().locator("dialog [type=password]").fill("not-shown");
        tab.sees("password=PASSWORD").confirm().seesRow("newcomer", "Remove");
    }

    @Test
    void aLimitedUserLearnsWhatIsMissingAndTheSessionOutlivesARestartButNotThePassword() {
        try (TestServer server = TestServer.start("--registry.access.mode=required");
                Tab user = chromium.open(server, "en", "service?serviceName=orders")) {
            AdminApi admin = AdminApi.of(server);
            admin.reader("viewer", "public:*:naming/orders");
            admin.register("orders", "127.0.5.1", "");
            user.logIn("viewer", "guess").sees("Wrong user or password").logIn("viewer", "viewer");
            user.click("Disable")
                    .confirm()
                    .sees("viewer lacks the permission \"operate\" on public:DEFAULT_GROUP:naming/orders")
                    .click("Cancel");

            server.stop();
            user.sees("may be out of date");
            server.restart();
            admin.register("orders", "127.0.5.2", "");
            user.seesRow("127.0.5.2", "Serving").sees("Live");

            admin.call("PUT", "auth/user?username=viewer&newPassword=another");
            user.sees("Your session has ended");
            assertThat(user.row("127.0.5.2")).hasCount(0);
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
        tab.go("now").sees("Member down").checkAccessibility("en-trouble");
        tab.go("cluster?serviceName=orders").sees("No answer from " + address).sees("Not all members agree");
        // A write succeeds only once there is a leader again.
        Await.until(
                "a leader",
                AdminApi.WAIT,
                () -> api.exchange("PUT", "admin/ns/drain?ip=127.0.7.1").statusCode() == 200);
        tab.row(address).getByText("Remove").click();
        tab.sees("Of the 2 members that remain").confirm();
        assertThat(tab.row(address).getByText("Remove")).hasCount(0);
        tab.click("Repair").confirm().sees("All members have the same records");
    }
}
