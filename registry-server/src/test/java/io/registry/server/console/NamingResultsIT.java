package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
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
            tab.confirm()
                    .sees("The instance 127.82.0.1:8080 of tuned was changed.")
                    .seesRow("127.82.0.1", "0.2");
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
            tab.go("history?" + filter).seesRow("127.86.0.0/24", "Drained").seesRow("north", "Drained");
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

    @Test
    void theHistoryHasTheWordsOfTheButtons() throws IOException {
        api.register("worded", "127.91.0.1", "");
        api.register("worded", "127.91.0.2", "");
        String override = "admin/ns/override?serviceName=worded&scope=address&ip=127.91.0.1&port=80";
        tab.go("service?serviceName=worded")
                .row("127.91.0.1")
                .getByText("Disable")
                .click();
        tab.confirm().sees("The instance 127.91.0.1:80 of worded was disabled.");
        tab.page().locator(".toast").hover();
        tab.checkInBothLanguages("confirmation", "worded 的实例 127.91.0.1:80 已下线。");
        api.call("PUT", override + "&enabled=false&weight=2");
        tab.seesRow("127.91.0.1", "registered: 1").click("^Enable$").confirm().sees("was enabled.");
        api.remove("worded", "127.91.0.2");

        finds("worded Disable", "Disable");
        finds("worded Enable 127.91.0.1 weight", "Enable", "Set override");
        finds("worded Remove", "Remove instance", "Removed by an operator");
        tab.inChinese(() -> {
            finds("worded 下线 127.91.0.1", "下线");
            finds("worded 上线", "上线");
            finds("worded 删除", "删除实例", "被运维删除");
        });
        tab.go("history?serviceName=worded&kind=gone").seesRow("Removed by an operator", "nacos");
        tab.go("history?serviceName=worded").sees("Set override").checkInBothLanguages("history-words", "被运维删除");

        api.reader("hears", "public:DEFAULT_GROUP:naming/worded");
        try (Tab own = chromium.open(server, "en", "history?search=Disable")) {
            own.logIn("hears", "hears").seesRow("127.91.0.1", "Disable");
            assertThat(own.page().locator("main")).not().containsText("nacos");
        }
    }

    @Test
    void eventsNameTheirSubjectAndAreFoundByIt() throws IOException {
        api.call("POST", "admin/core/namespace?namespaceName=Generated");
        String id = api.get("admin/core/namespace/list")
                .valueStream()
                .filter(each -> each.path("namespaceShowName").asString().equals("Generated"))
                .findFirst()
                .orElseThrow()
                .path("namespace")
                .asString();
        api.register("affected", "127.92.0.1", "&namespaceId=" + id);
        api.call("PUT", "admin/ns/drain?network=127.92.0.0/24");
        api.call("PUT", "admin/ns/drain?network=127.92.1.0/24");
        api.call("DELETE", "admin/ns/instance?serviceName=affected&ip=127.92.0.1&port=80&namespaceId=" + id);

        for (String filter : List.of("namespaceId=" + id, "ip=127.92.0.0/24")) {
            tab.go("history?" + filter).seesRow("127.92.0.1", "affected");
            assertThat(tab.row("Drained").locator("td:nth-child(3)")).hasText(new String[] {"127.92.0.0/24Network"});
        }
        tab.go("history?namespaceId=" + id).seesRow("Create namespace", "GeneratedNamespace");
        tab.checkInBothLanguages("history-subjects", "127.92.0.0/24网段");
        api.call("DELETE", "admin/core/namespace?namespaceId=" + id);
        tab.go("namespaces").page().reload();
        tab.go("history?search=" + id).seesRow("Delete namespace", "GeneratedNamespace");
    }

    @Test
    void valuesReadAsInTheirForms() throws IOException {
        api.call("POST", "admin/ns/service?serviceName=spelled&ephemeral=false&protectThreshold=0.3");
        api.call("PUT", "admin/ns/service?serviceName=spelled&protectThreshold=-1");
        api.register("spelled", "127.93.0.1", "&ephemeral=false");

        tab.go("history?serviceName=spelled&atMillis=" + (System.currentTimeMillis() + 1_000));

        tab.sees("Protection threshold: 30%").sees("Protection threshold: Off").sees("127.93.0.1:80 (Persistent)");
        tab.checkInBothLanguages("history-values", "保护阈值: 关闭");
        tab.go("service?serviceName=spelled")
                .row("127.93.0.1")
                .getByText("Persistent")
                .click();
        assertThat(tab.page().locator("h1")).hasText("127.93.0.1:80 (Persistent)");
    }

    @Test
    void wrongPasswordsHaveTheirUserAndTheirOwnCount() throws IOException {
        server.http().newUser("forgets", "dev:*:*", "r");
        Http stranger = server.http().anonymous();
        for (String user : List.of("forgets", "forgets", "my-password")) {
            stranger.exchange("POST", "/v3/auth/user/login?password=wrong&username=" + user)
                    .expect(403);
            stranger.get("/v3/admin/ns/catalog").expect(403);
        }

        tab.go("access?tab=denied");

        assertThat(tab.row("Wrong user name").locator("td:nth-child(4)")).hasText(new String[] {"1", "2"});
        tab.seesRow("forgets", "Wrong user name or password").seesRow("Unknown name", "Wrong user name");
        assertThat(main()).not().containsText("my-password");
        tab.checkInBothLanguages("denied-calls", "用户名或密码错误");
    }

    @Test
    void theSearchOfServicesFindsWhatPeopleType() throws IOException {
        api.call("POST", "admin/core/namespace?namespaceId=n94&namespaceName=Depot");
        api.register("typed-1237-a", "127.94.6.3", "&namespaceId=n94&groupName=STOCK");
        api.register("typed-1237-a", "127.94.6.30", "");
        api.register("typed-other", "127.94.7.39", "");

        for (String search : List.of("127.94.6.3", "127.94.6.3:80", "depot", "STOCK@@typed-1237-a")) {
            tab.go("namespaces").go("services?search=" + Http.encode(search)).sees("1 found");
            tab.seesRow("typed-1237-a", "Depot / STOCK");
        }
        for (String search : List.of("*1237*", "typed*a", "127.94.6.0/24", "127.94.6.", "127.94.6.3*")) {
            tab.go("namespaces").go("services?search=" + Http.encode(search)).sees("2 found");
        }
        tab.seesRow("STOCK", "127.94.6.3:80").checkInBothLanguages("services-by-address", "127.94.6.30:80");
    }

    @Test
    void theSearchOverEverythingFindsNetworksAndTheAddressesOfNarrowUsers() throws IOException {
        api.register("narrow", "127.95.0.1", "&groupName=NARROW");
        api.register("foreign", "127.95.0.2", "");
        api.reader("narrow", "public:NARROW:*");

        tab.go("now").click("Search services").page().locator("dialog input").fill("127.95.0.0/24");
        tab.sees("What happened to 127.95.0.0/24").checkInBothLanguages("search-network", "127.95.0.2");
        assertThat(dialog().locator("a[href*=consumers]")).hasCount(0);
        dialog().locator("a").first().click();
        tab.seesRow("127.95.0.2", "foreign").checkInBothLanguages("network", "对网段摘流");
        assertThat(main().locator("a[href*=consumers]")).hasCount(0);

        try (Tab own = chromium.open(server, "en", "services")) {
            own.logIn("narrow", "narrow").sees("1 found").click("Search services");
            own.page().locator("dialog input").fill("127.95.0.");
            assertThat(own.page().locator("dialog a")).hasText(new String[] {"127.95.0.1 Address"});
            own.page().keyboard().press("Enter");
            own.seesRow("127.95.0.1:80", "narrow");
        }
    }

    @Test
    void explainNeedsNoNamespaceAndNoWholeNameAndLeadsToTheHistory() throws IOException {
        api.register("explained", "127.96.0.1", "");
        api.register("explained", "127.96.0.2", "&namespaceId=dev");
        try (Application consumer = Application.connect(api, "frontend", "127.96.0.9")) {
            consumer.subscribe("explained", "");

            tab.go("consumers?name=explained&ip=127.96.0.1:80").sees("is shown: it is registered");
            tab.sees("it is not registered in this service").checkInBothLanguages("explain-anywhere", "可见：已注册");

            tab.go("consumers?serviceName=explained&ip=127.96.0.1:80&consumer=front");
            tab.sees("No subscriber is named front.").seesRow("frontend", "Up to date");
            assertThat(main()).not().containsText("has no subscription");
            tab.checkInBothLanguages("explain-similar", "没有名为 front 的订阅者");
            tab.click("^frontend$").sees("is shown: it is registered");
        }
        api.remove("explained", "127.96.0.1");
        tab.go("consumers?serviceName=explained&ip=127.96.0.1:80").sees("it was removed");
        tab.click("History").seesRow("127.96.0.1", "explained").sees("Newest first");
    }

    @Test
    void namesakesCanBeToldApart() throws IOException {
        api.call("POST", "admin/core/namespace?namespaceId=twin-a&namespaceName=Twin");
        for (String group : List.of("A", "B")) {
            api.call("PUT", "admin/ns/traffic?namespaceId=twin-a&serviceName=same&nearby=true&groupName=" + group);
        }
        tab.go("namespaces?search=twin-a").seesRow("twin-a", "Delete").click("Delete");
        tab.sees("The traffic rule of A / same").checkInBothLanguages("rule-obstacles", "B / same");

        tab.click("Cancel").click("New namespace");
        field("Name").fill("Twin");
        field("ID").fill("twin-b");
        tab.sees("The namespace twin-a has this name already").checkInBothLanguages("same-name", "已使用此名称");
        tab.confirm().sees("was created.").page().reload();

        tab.sees("Twin (twin-a)").sees("Twin (twin-b)");
    }

    private void finds(String search, String... causes) {
        tab.go("history?search=" + Http.encode(search));
        assertThat(tab.page().locator("tbody td:nth-child(5) > span")).hasText(causes);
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
