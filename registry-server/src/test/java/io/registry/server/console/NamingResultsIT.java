package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the screens of services say is what the server has done and knows, in Chromium. */
@Tag("console")
@Tag("long")
class NamingResultsIT extends BrowserSuite {

    private static final String LAST = "Services left without a serving instance: 1";

    private TestServer server;
    private AdminApi api;
    private Tab tab;

    @BeforeAll
    void start() {
        server = closedAfterAll(TestServer.start(
                "--registry.access.mode=required",
                "--registry.health-check.networks=127.7.0.0/16",
                "--registry.override.incarnation-gap=1s"));
        api = AdminApi.of(server);
        api.call("POST", "admin/core/namespace?namespaceId=dev&namespaceName=dev");
        tab = openSharedTab(server, "services?login=true");
        tab.logIn("nacos", Administrator.PASSWORD).sees("Create service");
    }

    @Test
    void nobodyIsSaidToLackAnAddressWhileSubscribersMayBeReconnecting() {
        tab.go("consumers?ip=127.80.0.1").sees("No subscriber has 127.80.0.1");

        server.stop();
        server.restart();

        tab.sees("may still be reconnecting");
        assertThat(main()).not().containsText("No subscriber");
        tab.sees("No subscriber has 127.80.0.1");
    }

    @Test
    void aDrainThatEmptiesAServiceSaysWhatToWaitFor() {
        api.register("alone", "127.81.0.1", "");
        try (Application consumer = Application.connect(api, "frontend", "127.81.0.9")) {
            consumer.subscribe("alone", "");
            tab.go("consumers?ip=127.81.0.1").sees("These subscribers have it");
            api.call("PUT", "admin/ns/drain?ip=127.81.0.1");

            tab.sees("alone has no other serving instance").inChinese(() -> tab.sees("请启动另一个实例"));
            api.register("alone", "127.81.0.2", "");
            tab.sees("No subscriber has 127.81.0.1");
        }
    }

    @Test
    void aWeightOutlastsItsRegistrationAndAnEndedOverrideSaysWhy() {
        String overrides = "admin/ns/override?serviceName=tuned&scope=incarnation&ip=127.82.0.1&port=8080";
        try (Application first = Application.connect(api, "tuned", "127.0.0.1")) {
            first.publish("tuned", "127.82.0.1");
            api.call("PUT", overrides + "&weight=5&enabled=true");
            tab.go("service?serviceName=tuned")
                    .seesRow("127.82.0.1", "registered: 1")
                    .click("Edit");
            field("Weight").fill("0.2");
            field("Value 1").fill("canary");
            tab.confirm().sees("The instance 127.82.0.1:8080 of tuned was changed.").seesRow("127.82.0.1", "0.2");
        }
        tab.go("history?serviceName=tuned").seesRow("Override ended", "Its instance stayed unregistered");

        try (Application second = Application.connect(api, "tuned", "127.0.0.1")) {
            second.publish("tuned", "127.82.0.1");
            tab.go("service?serviceName=tuned").seesRow("127.82.0.1", "Serving");
            tab.seesRow("127.82.0.1", "0.2").seesRow("127.82.0.1", "version=canary");
        }
    }

    @Test
    void everyWayToTakeOutTheLastServingInstanceWarns() {
        api.register("last", "127.83.0.1", "");
        api.register("raised", "127.83.0.2", "&weight=0");
        api.call("PUT", "admin/ns/override?serviceName=raised&scope=address&ip=127.83.0.2&port=80&weight=1");
        api.call("POST", "admin/ns/instance?serviceName=kept&ip=127.83.0.3&port=80&ephemeral=false");
        check("kept", "{\"type\":\"NONE\"}");

        for (String service : List.of("last", "kept")) {
            tab.go("service?serviceName=" + service).sees(service).click("Edit");
            field("Weight").fill("0");
            tab.sees(LAST);
            field("Weight").fill("1");
            assertThat(dialog()).not().containsText(LAST);
            tab.click("Cancel").click("Remove").sees(LAST).click("Cancel");
        }
        tab.click("Register instance");
        field("IP or host name").fill("127.83.0.3");
        field("Port").fill("80");
        field("Weight").fill("0");
        tab.sees(LAST).click("Cancel").click("Discard");
        tab.click("Health checks").click("Mark unhealthy").sees(LAST).click("Cancel");
        tab.go("service?serviceName=raised").click("End override").sees(LAST).click("Cancel");
        api.register("wide", "127.83.0.4", "&weight=0");
        api.call("PUT", "admin/ns/override?serviceName=wide&scope=service&weight=1");
        tab.go("service?serviceName=wide")
                .sees("All instances")
                .click("End override")
                .sees(LAST);
        api.register("wide", "127.83.0.5", "");
        assertThat(dialog()).not().containsText(LAST);
    }

    @Test
    void aZoneIsRemovedAndRestoredOnlyAsItWasSeen() {
        String zone = "admin/ns/zone?name=shared&networks=";
        api.call("PUT", zone + "127.91.1.0/24");
        tab.go("service?serviceName=zoned&tab=traffic")
                .row("shared")
                .getByText("Remove")
                .click();
        api.call("PUT", zone + "127.91.2.0/24");
        tab.confirm().sees("Nothing was saved").click("Cancel").seesRow("shared", "127.91.2.0/24");

        tab.row("shared").getByText("Remove").click();
        tab.confirm().sees("The zone shared was removed.");
        api.call("PUT", zone + "127.91.3.0/24");

        tab.click("Undo").sees("Nothing was saved").seesRow("shared", "127.91.3.0/24");
    }

    @Test
    void anUndoThatCouldNotRestoreEverythingIsNotOffered() {
        api.register("plain", "127.84.0.1", "");

        tab.go("service?serviceName=plain&tab=settings").click("Edit");
        field("Protection threshold (%)").fill("50");
        tab.confirm().sees("The settings of plain were saved.");
        assertThat(tab.page().locator(".toast")).not().containsText("Undo");

        tab.click("Instances").click("Remove").confirm().sees("The instance 127.84.0.1:80 was removed from plain.");
        assertThat(tab.page().locator(".toast")).not().containsText("Undo");
    }

    @Test
    void aUserIsOfferedOnlyWhatWorks() {
        api.register("seen", "127.85.0.1", "&namespaceId=dev&groupName=TEAM&ephemeral=false");
        api.call("PUT", "admin/ns/override?namespaceId=dev&serviceName=TEAM@@seen&scope=service&weight=2");
        server.http().newUser("looks", "dev:TEAM:*", "r");
        server.http().newUser("acts", "dev:TEAM:*", "rw");
        String service = "service?namespaceId=dev&groupName=TEAM&serviceName=seen";

        try (Tab own = chromium.open(server, "en", "services?login=true")) {
            own.logIn("looks", "looks").seesRow("seen", "TEAM");
            assertThat(own.page().locator("main button")).hasCount(0);
            for (List<String> shown : List.of(
                    List.of("", "All instances"),
                    List.of("&tab=settings", "Protection threshold"),
                    List.of("&tab=traffic", "No rule"),
                    List.of("&tab=checks", "TCP connection"),
                    List.of("-absent", "does not exist"))) {
                own.go(service + shown.get(0)).sees(shown.get(1));
                assertThat(own.page().locator("main button")).hasCount(0);
            }
        }
        try (Tab own = chromium.open(server, "en", "services?login=true")) {
            own.logIn("acts", "acts").seesRow("seen", "TEAM").click("Create service");
            own.page().locator("dialog input").first().fill("made");
            own.confirm().sees("The service made was created.");
            api.await("admin/ns/catalog?namespaceId=dev&search=made", "groupName", "TEAM");
            assertThat(own.click("Traffic").sees("Set rule").page().locator("main button:has-text('default')"))
                    .hasCount(0);
        }
    }

    @Test
    void theHistoryOfAnAddressHasTheDrainsOfItsNetworkAndZone() {
        api.call(
                "POST",
                "admin/ns/instance?serviceName=zoned&ip=127.86.0.1&port=80&ephemeral=false&metadata=zone%3Dnorth");
        api.call("PUT", "admin/ns/drain?network=127.86.1.0/24");
        api.call("PUT", "admin/ns/drain?network=127.86.0.0/24");
        api.call("PUT", "admin/ns/drain?zone=north");

        for (String filter : List.of("ip=127.86.0.1", "serviceName=zoned")) {
            tab.go("history?" + filter)
                    .seesRow("Network: 127.86.0.0/24", "Drained")
                    .seesRow("Zone: north", "Drained");
            assertThat(main()).not().containsText("127.86.1.0/24");
        }
    }

    @Test
    void unknownHealthIsNotGreen() {
        api.register("former", "127.87.0.1", "&healthy=false");
        tab.go("history?serviceName=former").seesRow("127.87.0.1", "Registered");
        api.remove("former", "127.87.0.1");

        tab.row("Removed").getByText("Just before").click();

        assertThat(tab.page().locator(".card:has(.slider) .badge.plain")).hasText("Registered, health unknown");
    }

    @Test
    void aRecentPeriodFollowsTheClockOfTheServer() {
        api.register("timely", "127.87.1.1", "");
        try (Tab own = chromium.open(server, "en", "services")) {
            own.page().clock().setSystemTime(System.currentTimeMillis() + 3_600_000);
            own.page().reload();
            own.logIn("nacos", Administrator.PASSWORD);

            own.sees("timely").go("history?lastMinutes=15&search=timely").seesRow("127.87.1.1", "Registered");
        }
    }

    @Test
    void theHistoryFindsAServiceOfAnyNamespaceAndTheWordsOfItsTable() {
        api.register("faraway", "127.88.0.1", "&namespaceId=dev&groupName=G");
        api.call("PUT", "admin/ns/override?namespaceId=dev&serviceName=G@@faraway&scope=service&weight=2");

        filter("history", "Service").fill("faraway");
        assertThat(tab.page().locator("tbody tr")).hasCount(2);
        tab.go("history?search=faraway%20Registration").seesRow("127.88.0.1", "Registered");
        assertThat(tab.page().locator("tbody tr")).hasCount(1);
        tab.go("history?search=faraway%20set%20override").seesRow("faraway", "Operator call");
        tab.inChinese(() -> tab.go("history?search=" + Http.encode("注册请求")).seesRow("127.88.0.1", "注册"));
    }

    @Test
    void theHistoryShowsWholeValuesAndTheKindOfACheck() {
        tab.go("services").click("Create service");
        field("Service").fill("owned");
        dialog().locator("select").last().selectOption("false");
        tab.click("Add key");
        field("Key 1").fill(" owner ");
        field("Value 1").fill("dba team, a=b");
        tab.confirm().sees("was created.");
        check("owned", "{\"type\":\"HTTP\",\"path\":\"/ready?key=hush\",\"headers\":\"X-Key:hush\"}");

        tab.go("history?serviceName=owned").sees("Metadata: {\"owner\":\"dba team, a=b\"}");
        tab.sees("Check: HTTP request · Path: /ready");
        assertThat(api.get("admin/ns/history?audit=true&serviceName=owned").toString())
                .doesNotContain("hush");
    }

    @Test
    void searchesLeadToWhatIsMeant() {
        for (int i = 0; i < 10; i++) {
            api.register("many-" + i, "127.89.0." + i, "");
            api.call("POST", "admin/cs/config?namespaceId=dev&groupName=G&content=a&dataId=many-" + i);
        }
        for (String kind : List.of("Services", "Configuration / dev")) {
            tab.go("now").click("Search services");
            dialog().locator("input").fill("many-");
            tab.click("Show all 10\\s+" + kind);
            assertThat(tab.row("many-")).hasCount(10);
        }

        filter("services", "Search").fill("127.89.0.3");
        assertThat(tab.page().locator("tbody tr")).hasText(new Pattern[] {Pattern.compile("many-3")});

        try (Application consumer = Application.connect(api, "frontend", "127.89.1.1");
                Application other = Application.connect(api, "backend", "127.89.1.2")) {
            consumer.subscribe("many-1", "");
            other.subscribe("frontend", "");
            filter("consumers", "Application or its IP").fill("front");
            assertThat(tab.page().locator("tbody tr")).hasText(new Pattern[] {Pattern.compile("many-1")});
        }
    }

    @Test
    void aRuleForAnAbsentServiceAndANameWithAGroupAreNotTakenSilently() {
        tab.go("service?serviceName=misspelt&tab=traffic").click("Set rule");
        assertThat(dialog()).containsText("This service does not exist now");
        tab.click("Cancel").go("services").click("Create service");

        field("Service").fill("a@@b");

        assertThat(dialog().locator(".tools button").last()).isDisabled();
    }

    @Test
    void theActionsOfAnAddressStayInViewBesideLongNames() {
        String name = "providers:com.example.shop.InternationalWarehouseReplenishmentFacadeService:1.0.0:wholesale";
        String metadata = "{\"enableClientBeat\":\"true\",\"methods\":\"" + "findByNumber,".repeat(30) + "\"}";
        api.call(
                "POST",
                "client/ns/instance?ip=127.90.100.100&port=20880&clusterName=FRANKFURT&serviceName=" + name
                        + "&metadata=" + Http.encode(metadata));

        tab.go("address?ip=127.90.100.100").seesRow("Warehouse", "Remove");

        Locator list = tab.page().locator(".scroll").first();
        assertThat(list.evaluate("list => list.scrollWidth - list.clientWidth")).isEqualTo(0);
    }

    private void check(String service, String checker) {
        api.call(
                "PUT",
                "admin/ns/cluster?clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true&serviceName=" + service
                        + "&healthChecker=" + Http.encode(checker));
    }

    private Locator main() {
        return tab.page().locator("main");
    }

    private Locator dialog() {
        return tab.page().locator("dialog");
    }

    private Locator field(String label) {
        return dialog().getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
    }

    private Locator filter(String screen, String label) {
        return tab.go(screen).page().locator("main").getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
    }
}
