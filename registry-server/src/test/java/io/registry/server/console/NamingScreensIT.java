package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.sun.net.httpserver.HttpServer;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Services, their instances and who calls whom, in Chromium. */
@Tag("console")
class NamingScreensIT extends BrowserSuite {

    private AdminApi api;
    private Tab tab;

    @BeforeAll
    void start() {
        TestServer server = closedAfterAll(TestServer.start(
                "--registry.health-check.networks=127.7.0.0/16",
                "--registry.override.incarnation-gap=1s",
                // A subscriber that hangs would be disconnected while a test still reads about it.
                "--registry.connection.idle-probe-after=1h",
                "--registry.empty-service.expire-after=1s"));
        api = AdminApi.of(server);
        tab = openSharedTab(server, "services?login=true");
        tab.logIn("nacos", Administrator.PASSWORD).sees("Create service");
    }

    @Test
    void aCheckOfEphemeralInstancesIsTriedSetAndRemoved() throws IOException {
        HttpServer provider = HttpServer.create(new InetSocketAddress("127.7.0.2", 0), 0);
        provider.createContext("/ready", exchange -> {
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        provider.start();
        try {
            api.register("checked", "127.7.0.2", "");
            tab.go("service?serviceName=checked")
                    .click("Health checks")
                    .sees("only notices")
                    .click("Set check");
            field("Port").fill(String.valueOf(provider.getAddress().getPort()));
            tab.click("Try it first").sees("Not judged: 1").seesRow("127.7.0.2", "404");
            field("Path").fill("/ready");
            tab.click("Try it first").sees("Unhealthy: 1").checkAccessibility("en-try-check");
            api.await("admin/ns/check/list", "path");

            tab.confirm().sees("own check").click("Set default check");
            select("Type", "TCP connection");
            tab.confirm().seesRow("All other services", "TCP connection").checkAccessibility("en-check-rules");
            api.await("admin/ns/check/list", "path", "/ready");
            tab.inChinese(() -> tab.click("设置检查").click("先试一下").sees("不健康：1").click("取消"));

            tab.click("Remove check").confirm().sees("The default of the namespace public");
            tab.click("Remove check").confirm().sees("only notices");
            api.await("admin/ns/check/list", "type");
        } finally {
            provider.stop(0);
            api.remove("checked", "127.7.0.2");
        }
    }

    @Test
    void aPersistentServiceIsCreatedCheckedAndDeleted() throws IOException {
        tab.go("services").click("Create service");
        field("Service").fill("db");
        select("Type", "Persistent");
        tab.click("Add key");
        field("Key 1").fill("owner");
        field("Value 1").fill("dba");
        tab.checkAccessibility("en-create-service");
        tab.confirm().sees("Register the first one").click("Register instance");
        field("IP or host name").fill("127.7.0.1");
        field("Port").fill(String.valueOf(Ports.free()));
        tab.checkAccessibility("en-register");
        tab.confirm().seesRow("127.7.0.1", "Connection refused").click("Edit");
        field("Weight").fill("3");
        tab.confirm().sees("was changed.");
        api.await("admin/ns/catalog/service?serviceName=db", "weight", "3.0", "3.0");

        tab.click("Connection refused").seesRow("127.7.0.1", "Failed").checkAccessibility("en-checks");
        tab.click("Edit");
        select("Type", "HTTP request");
        field("Path").fill("/ready");
        tab.checkAccessibility("en-edit-check");
        tab.confirm().seesRow("HTTP request", "GET /ready").click("Edit");
        select("Type", "No check");
        tab.confirm().click("Mark healthy").confirm().seesRow("127.7.0.1", "Mark unhealthy");

        tab.click("Settings").sees("owner=dba").sees("Only a service without").checkAccessibility("en-settings");
        tab.click("Instances").click("Remove").confirm().seesRow("127.7.0.1", "Gone");
        tab.click("Settings").click("Delete service").confirm().sees("was deleted.");
        api.await("admin/ns/catalog?search=db", "serviceName");
    }

    @Test
    void openAccessDoesNotSoundProtected() {
        tab.go("access").sees("Mode open: anybody may change services and configuration");
        tab.inChinese(() -> tab.sees("open 模式：任何人"));
    }

    @Test
    void aDrainLeadsToTheSubscribersThatStillHaveTheAddress() {
        api.register("leaving", "127.48.0.1", "&ephemeral=false");
        api.register("leaving", "127.48.0.2", "&ephemeral=false");
        Locator toast = tab.page().locator(".toast");
        try (Application stuck = Application.connect(api, "stuck-app", "127.48.0.3")) {
            stuck.subscribe("leaving", "").hang();
            tab.go("address?ip=127.48.0.1").click("^\\s*Drain\\s*$").confirm();
            assertThat(toast).containsText("127.48.0.1 is drained, but consumers may still call it.");
            toast.getByText("Who still has it?").click();
            tab.seesRow("stuck-app", "behind");

            tab.go("address?ip=127.48.0.0/31").inChinese(() -> {
                tab.click("^\\s*摘流\\s*$").confirm().sees("已摘流，但消费者可能仍在调用它。");
                toast.getByText("谁还持有它？").click();
                tab.seesRow("stuck-app", "leaving");
            });
        } finally {
            api.exchange("DELETE", "admin/ns/drain?ip=127.48.0.1");
            api.exchange("DELETE", "admin/ns/drain?network=127.48.0.0/31");
        }
    }

    @Test
    void anAddressIsFoundDrainedAndEnabledInAnotherSpelling() {
        String override = "admin/ns/override?serviceName=spelled&scope=address&ip=2001:db8::48&port=80";
        api.exchange("PUT", override + "&enabled=false");
        api.register("spelled", "2001:db8:0:0:0:0:0:48", "");
        api.exchange("PUT", "admin/ns/drain?ip=2001:DB8:0::48");
        try {
            tab.go("address?ip=2001:db8::48").seesRow("spelled", "Drained").sees("[2001:db8:0:0:0:0:0:48]:80");
            tab.sees("2001:DB8:0::48")
                    .click("^\\s*Drain\\s*$")
                    .sees("Instances now: 1")
                    .sees("This is already drained")
                    .confirm();
            // Ending the replaced drain would be refused as a conflict.
            assertThat(tab.page().locator("main")).not().containsText("2001:DB8:0::48");
            assertThat(tab.page().locator("main").getByText("End drain")).hasCount(1);
            tab.click("End drain").confirm().seesRow("spelled", "Disabled");
            tab.click("^\\s*Enable\\s*$").confirm().seesRow("spelled", "Serving");
        } finally {
            api.exchange("DELETE", "admin/ns/drain?ip=2001:db8::48");
        }
    }

    @Test
    void aStandaloneServerOffersNoNewMember() {
        tab.go("cluster").sees("This server is standalone");
        assertThat(tab.page().locator("main")).not().containsText(Pattern.compile("scheduled backup|Certificate"));
        assertThat(tab.page().getByText("Add member")).hasCount(0);
        tab.inChinese(() -> tab.sees("以单机模式运行"));
    }

    @Test
    void warningsAboutASubscriberAreWhollyTranslated() {
        try (Application stuck = Application.connect(api, "frozen-app", "127.49.0.1");
                SdkConnection small = SdkConnection.open(api.server().port());
                NamingClient provider = NamingClient.on(api.server().port())) {
            stuck.subscribe("unseen", "").hang();
            api.register("unseen", "127.49.0.3", "&ephemeral=false");
            small.setup(SdkConnection.SETUP
                    .replace("unknown", "small-app")
                    .replace("\"source\"", "\"maxMessageBytes\":\"65536\",\"source\""));
            small.awaitPush("SetupAckRequest");
            new NamingClient(small, NamingClient.NAMESPACE, NamingClient.GROUP).subscribe("large");
            Map<String, String> metadata = Map.of("m", "x".repeat(8_000));
            provider.batch(
                    "large",
                    IntStream.rangeClosed(1, 9)
                            .mapToObj(port -> NamingClient.instance("127.49.0.2", port, "metadata", metadata))
                            .toList());

            tab.go("now?all=true").sees("frozen-app at 127.49.0.1:").sees("small-app at 127.");
            tab.sees("raise the client's property registry.max-message-bytes.");
            tab.inChinese(() -> {
                tab.sees("frozen-app（127.49.0.1:").sees("small-app（127.");
                tab.sees("客户端的属性 registry.max-message-bytes。");
            });
        }
    }

    @Test
    void zonesAndARuleAreSetAndAZoneIsDrained() throws IOException {
        api.register("near", "127.47.1.1", "&ephemeral=false");
        api.register("near", "127.47.2.1", "&ephemeral=false&metadata=zone%3Dwest");
        tab.go("service?serviceName=near").click("Traffic").sees("No rule").click("Add zone");
        field("Zone").fill("east");
        field("Networks").fill("127.47.1.0/24");
        tab.confirm().seesRow("east", "Too small").click("Set rule");
        field("Nearby first").check();
        field("Minimum instances").fill("1");
        field("Warm-up (seconds)").fill("3600");
        tab.checkAccessibility("en-traffic-rule");
        tab.confirm().seesRow("east", "Serves alone");

        api.register("near", "127.47.1.2", "&ephemeral=false");
        tab.seesRow("127.47.1.2", "% of its share").seesRow("west", "Serves alone");
        api.register("near", "127.47.1.1", "&ephemeral=false&weight=3");
        tab.seesRow("west", "Spills").checkAccessibility("en-traffic");
        tab.row("west").getByText("Drain").click();
        tab.sees("Instances now: 1").confirm().seesRow("west", "Drained");
        tab.go("address")
                .seesRow("Zone west", "End drain")
                .click("End drain")
                .confirm()
                .sees("No address is drained");
        tab.go("address?ip=127.47.1.0/24")
                .click("Drain")
                .sees("Instances now: 2")
                .confirm();
        tab.seesRow("127.47.1.0/24", "End drain").click("End drain").confirm();
        tab.go("service?serviceName=near&tab=traffic")
                .click("Remove rule")
                .confirm()
                .sees("No rule");
    }

    @Test
    @Tag("long")
    void aServiceThatIsDownStaysListedUntilItIsDeleted() throws IOException {
        try (Application consumer = Application.connect(api, "shop", "127.46.0.2")) {
            api.register("vanished", "127.46.0.1", "");
            consumer.subscribe("vanished", "");
            tab.go("address?hosts=127.46.").seesRow("127.46.0.1", "vanished");
            api.remove("vanished", "127.46.0.1");
            api.await("admin/ns/catalog?search=vanished&state=down", "subscriptions", "1");

            tab.go("now?all=true").sees("vanished has lost all its instances");
            tab.go("services?state=down").seesRow("vanished", "Down").click("vanished");
            tab.sees("No instance has served since").checkAccessibility("en-outage");
            tab.click("Delete service").confirm().sees("was deleted.");

            api.await("admin/ns/catalog?search=vanished", "serviceName");
            tab.page().waitForCondition(() -> tab.page().locator(".toast").count() == 0);
        }
    }

    @Test
    @Tag("long")
    void editsLeaveTheThresholdOffAndTheHealthAsItIsNow() {
        String instance = "?serviceName=legacy&ip=127.0.6.1&port=80";
        String detail = "admin/ns/catalog/service?serviceName=legacy";
        api.call("POST", "admin/ns/instance" + instance + "&ephemeral=false");
        tab.go("service?serviceName=legacy&tab=checks").click("Edit");
        select("Type", "No check");
        tab.confirm()
                .sees("Mark unhealthy")
                .click("Instances")
                .seesRow("127.0.6.1", "Serving")
                .click("Edit");
        field("Weight").fill("3");

        api.call("PUT", "admin/ns/health/instance" + instance + "&healthy=false");
        assertThat(tab.page().locator("dialog pre")).containsText("healthy=false");
        tab.confirm();

        api.await(detail, "weight", "3.0", "3.0");
        api.await(detail, "healthy", "false", "false");
        api.await(detail, "reachProtectionThreshold", "false");
        tab.click("Undo");
        api.await(detail, "weight", "1.0", "1.0");
        api.await(detail, "healthy", "false", "false");
    }

    @Test
    void settingsShowTheirValuesAndKeepWhatTheyDoNotShow() {
        String service = "admin/ns/service?serviceName=tuned";
        api.call(
                "POST",
                service + "&protectThreshold=0.3&metadata=a%3D1,b%3D2&selector="
                        + Http.encode("{\"type\":\"label\",\"expression\":\"CONSUMER.label.x\"}"));
        tab.go("service?serviceName=tuned&tab=settings").sees("30%").click("Edit");
        assertThat(field("Value 2")).hasValue("2");
        field("Protection threshold (%)").fill("55");
        field("Key 2").fill("a");
        tab.confirm();
        assertThat(field("Key 2")).hasJSProperty("validationMessage", "This key occurs twice.");
        tab.page().getByLabel("Remove key a").first().click();
        tab.confirm().sees("a=2").sees("were saved.");

        api.await(service, "protectThreshold", "0.55");
        api.await(service, "expression", "CONSUMER.label.x");
        tab.click("Undo").sees("b=2").sees("30%");
    }

    @Test
    void aDisabledInstanceStaysDisabledWhenItsApplicationComesBack() throws IOException {
        String overrides = "admin/ns/override/list?serviceName=faulty";
        try (Application first = Application.connect(api, "faulty", "127.0.0.1")) {
            first.publish("faulty", "127.0.2.1");
            api.call(
                    "PUT",
                    "admin/ns/override?serviceName=faulty&scope=incarnation&ip=127.0.2.1&port=8080&weight=3&enabled=true");
            tab.go("service?serviceName=faulty")
                    .click("Disable")
                    .sees("until you enable it")
                    .checkAccessibility("en-disable");
            tab.confirm().seesRow("127.0.2.1", "by an operator").click("Undo").seesRow("127.0.2.1", "Serving");
            tab.click("Disable").confirm().seesRow("127.0.2.1", "by an operator");
            api.await(overrides, "expiresAtMillis");
        }
        // It stays away until the override of its incarnation has ended, and the empty service is forgotten.
        api.await(overrides, "scope", "address");
        api.await("admin/ns/catalog?search=faulty", "serviceName");
        try (Application second = Application.connect(api, "faulty", "127.0.0.1")) {
            second.publish("faulty", "127.0.2.1");
            tab.seesRow("127.0.2.1", "by an operator").click("Enable").confirm().seesRow("127.0.2.1", "Serving");
            api.await(overrides, "scope");
        }
    }

    @Test
    void disablingWarnsOfTheLastServingAddress() throws IOException {
        String warning = "Services left without a serving instance: 1";
        String register = "client/ns/instance?serviceName=scarce&metadata=enableClientBeat%3Dtrue&port=8080&ip=";
        api.call("POST", register + "127.0.12.1&clusterName=west");
        api.call("POST", register + "127.0.12.2");
        api.call("POST", register + "127.0.12.3&weight=0");
        try (Application application = Application.connect(api, "scarce", "127.0.0.1")) {
            // The same address in a second cluster.
            application.publish("scarce", "127.0.12.1");
            api.await("admin/ns/catalog?search=scarce", "serving", "3");
            tab.go("service?serviceName=scarce");

            assertThat(disableDialog("127.0.12.2")).not().containsText(warning);
            tab.confirm().seesRow("127.0.12.2", "by an operator");
            assertThat(disableDialog("127.0.12.3")).not().containsText(warning);
            tab.click("Cancel");
            assertThat(disableDialog("127.0.12.1")).containsText(warning);
            tab.checkAccessibility("en-disable-last");
        }
    }

    private Locator disableDialog(String ip) {
        tab.row(ip).first().locator("button:has-text('Disable')").click();
        Locator dialog = tab.sees("until you enable it").page().locator("dialog");
        assertThat(dialog.locator("[aria-busy]")).hasCount(0);
        return dialog;
    }

    @Test
    void anEditStoresOnlyWhatDiffersAndItsUndoLeavesALaterChangeAlone() throws IOException {
        try (Application application = Application.connect(api, "edited", "127.0.0.1")) {
            application.publish("edited", "127.0.3.1");
            tab.go("service?serviceName=edited")
                    .seesRow("127.0.3.1", "version=2.4")
                    .click("Edit");
            assertThat(field("Weight")).hasValue("1");
            assertThat(field("Value 1")).hasValue("2.4");
            tab.click("Add key").page().keyboard().type("canary");
            field("Value 2").fill("yes");
            tab.checkAccessibility("en-edit-instance");
            tab.confirm().seesRow("127.0.3.1", "canary=yes").sees("was changed.");
            assertThat(api.get("admin/ns/override/list?serviceName=edited").toString())
                    .contains("\"metadata\":{\"canary\":\"yes\"}")
                    .doesNotContain("weight", "expiresAtMillis");

            api.call("PUT", "admin/ns/override?serviceName=edited&scope=address&ip=127.0.3.1&port=8080&weight=7");
            tab.click("Undo").sees("changed meanwhile").seesRow("127.0.3.1", "registered: 1");
            tab.click("End override").confirm();
            api.await("admin/ns/override/list?serviceName=edited", "scope");
        }
    }

    @Test
    void markupStaysTextAndTheShownCommandWorks() throws Exception {
        String name = "<img/src=x/onerror=alert(1)>'$(false)&#?%";
        api.register(
                Http.encode(name),
                "127.0.4.1",
                "&metadata=" + Http.encode("{\"<b>\":\"<script>alert(1)</script>\",\"enableClientBeat\":\"true\"}"));
        Page page = tab.go("services?search=onerror")
                .click("onerror")
                .sees("<b>=<script>alert(1)</script>")
                .page();
        assertThat(page.locator("main :is(img, b, script)")).hasCount(0);

        String command = Objects.requireNonNull(
                tab.click("Disable").page().locator("dialog pre").textContent());
        tab.click("Cancel");
        Process curl = new ProcessBuilder("sh", "-c", command.replace("-u nacos", "-sf --noproxy '*'")).start();
        assertThat(curl.waitFor()).isZero();
        tab.seesRow("127.0.4.1", "Disabled").click("Who calls whom");
        assertThat(page.locator(".graph .centre strong")).hasText(name);
    }

    @Test
    void callGraphLinksServices() throws IOException {
        try (Application shop = Application.connect(api, "unknown", "127.0.0.1");
                Application orders = Application.connect(api, "unknown", "127.0.0.1");
                Application job = Application.connect(api, "<b>job</b>", "127.0.0.1", "<b>pod-7</b>")) {
            shop.publish("shop", "127.0.5.1").subscribe("orders", "");
            orders.publish("orders", "127.0.5.2").subscribe("orders", "");
            IntStream.range(0, 9).forEach(i -> orders.subscribe("store-" + i, ""));
            job.subscribe("orders", "");
            Page page = tab.go("graph?serviceName=shop")
                    .sees("No other application")
                    .page();

            page.locator(".graph .callees a").press("Enter");
            tab.seesRow("shop", "1 of 1 serving")
                    .seesRow("store-8", "No instances")
                    .sees("to itself (1)");
            assertThat(page.locator(".graph .callees li").last()).hasText("and 2 more");
            tab.checkAccessibility("en-graph");

            tab.click("job").seesRow("job", "127.0.0.1").seesRow("job", "Declares <b>pod-7</b>");
        }
    }

    private Locator field(String label) {
        return tab.page().locator("dialog").getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
    }

    private void select(String label, String option) {
        tab.page()
                .locator("dialog")
                .getByRole(AriaRole.COMBOBOX, new Locator.GetByRoleOptions().setName(label))
                .selectOption(option);
    }
}
