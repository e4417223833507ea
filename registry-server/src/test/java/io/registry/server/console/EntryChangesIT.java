package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of entries in Chromium while a colleague writes too, and their undoing. Each test has its own namespaces. */
@Tag("console")
@Tag("long")
class EntryChangesIT extends BrowserSuite {
    private static final Pattern WRITE = Pattern.compile("cs/config(/changes)?\\?(?!.*dataId)");

    private TestServer server;
    private AdminApi api;
    private Entries entries;
    private Tab tab;
    private Page page;

    @BeforeAll
    void start() {
        server = closedAfterAll(
                TestServer.start("--registry.access.mode=required", "--registry.config.refuse-malformed=true"));
        api = AdminApi.of(server);
        entries = new Entries(api);
        tab = openSharedTab(server, "configuration");
        page = tab.logIn("nacos", Administrator.PASSWORD).sees("Log out").page();
    }

    @Test
    void aCloneSparesAHotfixAndIsUndoneAsOne() throws IOException {
        for (String name : List.of("equal", "changed", "new")) {
            entries.publish("from", "G/" + name, "1", "");
        }
        entries.publish("to", "G/equal", "1", "");
        entries.publish("to", "G/changed", "old", "&configTags=eu");
        tab.go("compare?namespaceId=from&other=to").seesRow("new", "Only in from");
        tab.go("configuration?namespaceId=from").sees("3 entries");
        page.getByLabel("Select this page").check();
        tab.click("Clone");
        page.getByLabel("Into the namespace").selectOption("to");
        page.getByLabel("Entries that differ").selectOption("OVERWRITE");
        tab.sees("Equal already: 1 entry");

        entries.publish("to", "G/equal", "hotfix", "");

        tab.confirm().sees("Changed meanwhile: G/equal").click("Cancel");
        assertThat(entries.field("to", "G/equal", "content")).isEqualTo("hotfix");
        tab.go("compare?namespaceId=from&other=to").seesRow("equal", "Different");
        page.getByLabel("Select this page").check();
        page.getByLabel("Select equal in G").uncheck();
        tab.click("Clone to to").sees("Replaces 1 entry").checkInBothLanguages("clone-differing", "将覆盖");
        tab.confirm().sees("Cloned into to: 2 entries");
        page.locator(".toast").hover();
        assertThat(entries.field("to", "G/changed", "configTags")).isEmpty();
        tab.go("versions?namespaceId=to&groupName=G&dataId=changed").seesRow("Current", "Change set of 2 entries");
        tab.seesRow("Current", "Clone");
        tab.seesRow("new", "Created").checkAccessibility("change-set");
        undo();
        assertThat(entries.field("to", "G/changed", "configTags")).isEqualTo("eu");
        assertThat(entries.count("to")).isEqualTo(2);

        tab.sees("Versions: 3")
                .seesRow("Current", "Undo · Changed")
                .seesRow("new", "Deleted")
                .click("Undo the change set");
        tab.sees("Restores, without").checkAccessibility("change-set-undo");
        tab.confirm().sees("Undid the change set");
        assertThat(entries.count("to")).isEqualTo(3);
    }

    @Test
    void anImportSparesAHotfixAndSaysThatTagsStay() throws IOException {
        entries.publish("imports", "G/equal", "1", "&configTags=eu");
        entries.publish("imports", "G/changed", "old", "");
        tab.go("import?namespaceId=imports");
        byte[] zip = Entries.zip("G/equal", "1", "G/changed", "1");
        page.locator("[type=file]").setInputFiles(new FilePayload("export.zip", "application/zip", zip));
        tab.click("Import…");
        page.getByLabel("Entries that differ").selectOption("OVERWRITE");

        entries.publish("imports", "G/equal", "hotfix", "");

        tab.confirm().sees("Changed meanwhile: G/equal").click("Cancel");
        tab.sees("keeps its tags").click("Import…");
        page.getByLabel("Entries that differ").selectOption("OVERWRITE");
        tab.sees("Replaces 2 entries").confirm().sees("Imported into imports: 2 entries");
        undo();
        assertThat(entries.field("imports", "G/equal", "content")).isEqualTo("hotfix");
    }

    @Test
    void allButOneAreDeletedUnlessOneHasChanged() throws IOException {
        fill("many", 101);
        tab.go("configuration?namespaceId=many&pageNo=3").sees("Page 3 of 3");
        page.getByLabel("Select this page").check();
        tab.click("^\\s*Delete$").confirm().sees("Page 2 of 2");
        page.getByLabel("Select this page").check();
        tab.click("Select all 100");
        page.getByLabel("Select e-60 in G").uncheck();
        tab.sees("99 of 100 selected").click("^\\s*Delete$").sees("Deletes 99 entries");

        entries.publish("many", "G/e-1", "1", "&desc=needed");

        tab.confirm().sees("Nothing was saved").click("Cancel");
        tab.click("^\\s*Delete$").confirm().sees("Deleted 99 entries").seesRow("e-60", "G");
        undo();
        assertThat(entries.count("many")).isEqualTo(100);
    }

    @Test
    void moreThanOneSetHoldsGoInStepsThatOneUndoTakesBack() throws IOException {
        fill("steps", 2_501);
        tab.go("configuration?namespaceId=steps").sees("2,501 entries");
        page.getByLabel("Select this page").check();
        tab.click("Select all").click("Clone");
        page.getByLabel("Into the namespace").selectOption("public");
        tab.sees("This takes 2 steps").confirm().sees("Cloned into public: 2,501 entries");
        undo();
        assertThat(api.values("admin/cs/config/list?groupName=G", "id")).isEmpty();

        tab.click("^\\s*Delete$").sees("This takes 2 steps").confirm().sees("Deleted 2,501 entries");
        undo();
        assertThat(entries.count("steps")).isEqualTo(2_501);
    }

    @Test
    void aDeletionThatStopsAGrayReleaseOffersNoUndo() {
        entries.publish("gray", "G/a", "1", "");
        String release = "admin/cs/config/gray?namespaceId=gray&groupName=G&dataId=a&grayName=canary";
        api.call("PUT", release + "&percent=5&content=2");
        edit("gray", "a&grayName=canary", "3");
        api.call("POST", release.replace("gray?", "gray/promote?"));
        tab.sees("This release was promoted").click("Discard mine").confirm();
        api.call("PUT", release + "&percent=5&content=4");

        tab.sees("5% of the addresses").click("Delete").sees("also stops its gray releases");
        tab.confirm().sees("Deleted a in gray.");

        assertThat(page.locator(".toast")).not().containsText("Undo");
    }

    @Test
    void aSaveKeepsItsMessageLosesNoDescriptionAndIsUndoneWhole() throws IOException {
        entries.publish("saves", "G/a", "text", "");
        edit("saves", "a", "");
        page.locator(".fields").getByLabel("Application").fill("shop");
        tab.click("Save").confirm().sees("Saved a in saves.");
        undo();
        assertThat(entries.field("saves", "G/a", "appName")).isEmpty();

        edit("saves", "a", "");
        page.getByLabel("Description").fill("mine");
        tab.click("Save");
        page.getByLabel("Message").fill("Because");
        interceptWrite(route -> {
            entries.publish("saves", "G/a", "text", "&desc=theirs");
            route.resume();
        });
        tab.confirm().sees("Nothing was saved").sees("nacos changed this entry");
        tab.checkInBothLanguages("conflict", "nacos 修改了此配置");
        assertThat(entries.field("saves", "G/a", "desc")).isEqualTo("theirs");

        tab.click("Continue with mine").click("Save");
        assertThat(page.getByLabel("Message")).hasValue("Because");
        interceptWrite(route -> {
            route.fetch();
            route.abort();
        });
        tab.confirm().sees("The server did not answer");
        assertThat(page.getByText("Unsaved")).hasCount(0);
        tab.confirm().sees("Saved a in saves.").sees("Because");
    }

    @Test
    void anUndoNamesTheEntryInItsWayAndIsRecordedInTheReadersLanguage() {
        entries.publish("undos", "G/a", "1", "");
        edit("undos", "a", "2");
        tab.click("Save")
                .confirm()
                .sees("Saved a in undos.")
                .page()
                .locator(".toast")
                .hover();
        entries.publish("undos", "G/a", "3", "");
        tab.click("Undo").sees("Nothing was undone, because entries have changed since then: G/a.");

        entries.publish("undos", "G/a", "12", "");
        undo();

        tab.sees("Undo of the change set").inChinese(() -> tab.sees("撤销变更集"));
    }

    @Test
    void aNewEntryInheritsNothingAndHasNoDotsAsItsName() {
        entries.publish("names", "DEFAULT_GROUP/taken", "{}", "&type=json&appName=shop&configTags=eu");
        tab.go("edit?namespaceId=names");
        page.getByLabel("Data ID").fill("taken");
        page.locator(".ace_scroller").click();
        page.keyboard().insertText("mine");
        tab.click("Save").click("Continue with mine");
        page.getByLabel("Data ID").fill("free");
        tab.click("Save").confirm().sees("Saved free in names.");

        assertThat(Stream.of("content", "type", "appName", "configTags")
                        .map(field -> entries.field("names", "DEFAULT_GROUP/free", field)))
                .containsExactly("mine", "text", "", "");
        assertThat(api.exchange("POST", "admin/cs/config?groupName=G&dataId=..&content=a")
                        .expect(400)
                        .body())
                .contains("names other than . and ..");
    }

    @Test
    void theUndoOfARollbackRestoresAMalformedText() {
        String key = "?namespaceId=malformed&groupName=G&dataId=a.json";
        // Only its history brings such a text into a server that refuses them.
        String imported = """
                {"entry": {"content": "{}"}, "versions": [
                  {"opType": "I", "entry": {"content": "{"}, "srcUser": "", "srcIp": "", "modifyTime": 1000},
                  {"opType": "U", "entry": {"content": "{"}, "srcUser": "", "srcIp": "", "modifyTime": 2000}]}""";
        api.http()
                .body("application/json", imported.getBytes(StandardCharsets.UTF_8))
                .post("/v3/admin/cs/history/import" + key)
                .expect(200);
        for (String text : List.of("{", "{}")) {
            tab.go("versions" + key).click("Restore this text").confirm();
            assertThat(page.locator(".entry-text")).hasText(text);
        }

        undo();

        assertThat(page.locator(".entry-text")).hasText("{");
    }

    @Test
    void textsAreComparedByKey() throws IOException {
        entries.publish("left", "G/a.yaml", "pool: {size: 1}\npassword: hunter2", "");
        entries.publish("right", "G/a.yaml", "password: hunter3\npool: {size: 2, idle: 0}", "");
        entries.publish("left", "G/b.yaml", "a: 1 # why", "");
        entries.publish("right", "G/b.yaml", "a: 1", "");
        tab.go("compare?namespaceId=left&other=right");

        page.getByLabel("Compare texts").selectOption("true");

        tab.seesRow("a.yaml", "pool.size: 1 ≠ 2").seesRow("a.yaml", "pool.idle: none ≠ 0");
        tab.seesRow("b.yaml", "Only comments").checkAccessibility("compare-keys");
        assertThat(page.locator("main")).not().containsText("hunter");
        tab.click("Show secrets").sees("hunter2 ≠ hunter3");
    }

    @Test
    void pointsInTimeGoByTheClockOfTheServer() {
        entries.publish("clock", "G/a", "1", "");
        try (Tab ahead = chromium.open(server, "en", "rewind?namespaceId=clock")) {
            ahead.page().clock().setSystemTime(System.currentTimeMillis() + 3_600_000);
            ahead.logIn("nacos", Administrator.PASSWORD).click("15 minutes ago").sees("1 to delete");
            ahead.go("rewind?namespaceId=clock&atMillis=" + (System.currentTimeMillis() + 600_000));
            ahead.sees("This time lies in the future");
        }
    }

    @Test
    void aReaderAndATeamAreOfferedOnlyWhatWorks() throws IOException {
        api.reader("reader", "rights:*:config/*");
        api.http().newUser("team", "rights:OURS:config/*", "rw");
        entries.publish("rights", "OURS/a", "1", "");
        try (Tab own = chromium.open(server, "en", "configuration?namespaceId=rights")) {
            Locator main = own.page().locator("main");
            own.logIn("reader", "reader").seesRow("OURS", "Code example");
            assertThat(main).not().containsText(Pattern.compile("New entry|Import|Edit"));
            own.go("edit?namespaceId=rights&groupName=OURS&dataId=a").sees("You cannot save");
            assertThat(main.locator("button.primary")).hasCount(0);

            own.go("configuration?namespaceId=rights")
                    .page()
                    .getByText("Log out")
                    .click();
            own.logIn("team", "team").click("New entry");
            assertThat(main.getByLabel("Group")).hasValue("OURS");
            main.getByLabel("Data ID").fill("b");
            main.getByLabel("Group").fill("THEIRS");
            own.sees("rights:THEIRS:config/b");
            assertThat(main.locator("button.primary")).hasCount(0);
            own.go("import?namespaceId=rights");
            main.locator("[type=file]").setInputFiles(new FilePayload("c", "text/plain", new byte[] {'1'}));
            own.seesRow("OURS", "c").sees("Import…");
        }
    }

    @Test
    void aSaveOutlastsTheExpiryOfTheLogin() {
        try (TestServer brief =
                        TestServer.start("--registry.access.mode=required", "--registry.access.session-life=10s");
                Tab own = chromium.open(brief, "en", "edit")) {
            AdminApi.of(brief);
            own.logIn("nacos", Administrator.PASSWORD);
            own.page().getByLabel("Data ID").fill("late");
            own.page().locator(".ace_scroller").click();
            own.page().keyboard().insertText("kept");
            own.click("Save").page().getByLabel("Message").fill("In time");
            own.page().getByText("Your session has ended").waitFor(new Locator.WaitForOptions().setTimeout(60_000));

            own.confirm().page().locator("dialog a").click();
            own.logIn("nacos", Administrator.PASSWORD);

            assertThat(own.page().getByLabel("Message")).hasValue("In time");
            own.confirm().sees("Saved late in public.");
            assertThat(own.page().locator(".entry-text")).hasText("kept");
        }
    }

    @Test
    void versionsNameTheirActionsAndAreFoundByThem() throws IOException {
        String key = "namespaceId=acts&groupName=G&dataId=a";
        String release = "admin/cs/config/gray?" + key + "&grayName=canary";
        entries.upload("/import?namespaceId=acts", Entries.zip("G/a", "size: 1"));
        api.call("PUT", release + "&percent=5&content=2");
        api.call("DELETE", release);
        api.call("PUT", release + "&percent=5&content=3");
        api.call("PUT", release + "&percent=50");
        tab.go("versions?" + key).seesRow("50% of the addresses", "Widen · Changed");
        assertThat(page.locator("#differences .detail")).containsText("5% of the addresses → 50% of the addresses");
        tab.checkInBothLanguages("versions-widened", "扩大范围 · 修改");

        api.call("POST", release.replace("gray?", "gray/promote?"));
        tab.seesRow("Current", "Promote · Changed").seesRow("Promote · Ended", "canary");
        tab.seesRow("Stop · Ended", "canary").checkInBothLanguages("versions", "全量发布 · 结束");
        page.getByRole(AriaRole.COMBOBOX, new Page.GetByRoleOptions().setName("Action"))
                .selectOption("import");
        tab.sees("1 of 7 versions").seesRow("Import · Created", "nacos");
        assertThat(page.locator("text-diff ins")).containsText("size: 1");
        tab.checkInBothLanguages("versions-found", "导入 · 创建");

        tab.click("Restore this text").confirm().sees("Restored the earlier text of a in acts.");
        tab.go("versions?" + key).seesRow("Current", "Restore · Changed");
    }

    @Test
    void deletedEntriesAreFoundAndRestoredAsOne() throws IOException {
        fill("gone", 60);
        entries.publish("gone", "G/other", "1", "&desc=Billing");
        tab.go("configuration?namespaceId=gone").sees("61 entries");
        page.getByLabel("Select this page").check();
        tab.click("Select all").click("^\\s*Delete$").confirm().sees("Deleted 61 entries");

        tab.go("deleted?namespaceId=gone&search=billing").seesRow("other", "Restore");
        assertThat(page.locator("tbody tr")).hasCount(1);
        tab.click("Just before").sees("0 to roll back, 61 to restore, 0 to delete");

        tab.go("deleted?namespaceId=gone");
        page.locator("main [type=search]").fill("e-");
        assertThat(page.locator("main .card h2")).containsText("60");
        page.getByLabel("Select this page").check();
        tab.click("Select all 60");
        page.getByLabel("Select e-9 in G").uncheck();
        tab.sees("59 of 60 selected").checkInBothLanguages("deleted", "已选 59 个");
        tab.click("Restore selected").sees("Restores 59 entries").checkInBothLanguages("deleted-restore", "将恢复");

        entries.publish("gone", "G/e-8", "theirs", "");
        tab.confirm().sees("Changed meanwhile: G/e-8").sees("Restores 58 entries");
        assertThat(entries.count("gone")).isEqualTo(1);
        tab.confirm().sees("Restored 58 entries.");
        assertThat(entries.field("gone", "G/e-8", "content")).isEqualTo("theirs");
        assertThat(entries.count("gone")).isEqualTo(59);
        tab.go("versions?namespaceId=gone&groupName=G&dataId=e-1").seesRow("Current", "Restore · Created");
        tab.seesRow("Current", "Change set of 58 entries");
        tab.go("history?namespaceId=gone&search=restore%20e-1").seesRow("e-1", "Restore");
        tab.go("history?namespaceId=gone&search=clone").sees("Nothing found.");
    }

    @Test
    void tagsTakeAChineseCommaAndASearchExplainsItsAsterisk() throws IOException {
        entries.publish("typed", "G/jobs", "cron: 0 1", "");
        edit("typed", "jobs", "");
        page.getByLabel("Tags").fill("订单，支付");
        tab.click("Save").confirm().sees("Saved jobs in typed.");
        assertThat(page.locator(".entry-facts .tag")).hasText(new String[] {"订单", "支付"});

        tab.go("configuration?namespaceId=typed&tag=支付&text=cron*1").seesRow("jobs", "订单");
        tab.sees("* stands for any text").checkInBothLanguages("search", "* 代表任意内容");

        entries.publish("typed", "G/stored", "a: 1", "&configTags=" + Http.encode("订单，支付"));
        edit("typed", "stored", "");
        page.getByLabel("Description").fill("only this");
        tab.click("Save").confirm().sees("Saved stored in typed.");
        assertThat(page.locator(".entry-facts .tag")).hasText(new String[] {"订单，支付"});
    }

    @Test
    void aNameThatOnlySpeaksOfASecretIsNotMasked() throws IOException {
        String harmless = "token-header: X-Auth-Token\npassword-reset-url: https://login.example.com/reset\n";
        entries.publish("masks", "G/login.yaml", harmless + "secret-header: hush", "");

        tab.go("entry?namespaceId=masks&groupName=G&dataId=login.yaml");

        assertThat(page.locator(".entry-text")).hasText(harmless + "secret-header: ••••••••");
        tab.checkInBothLanguages("masks", "显示敏感值");
    }

    @Test
    void allDialogsNameAListenerByItsDeclaredAddress() throws IOException {
        entries.publish("public", "DEFAULT_GROUP/named", "1", "");
        String entry = "entry?groupName=DEFAULT_GROUP&dataId=named";
        try (Application near = Application.connect(api, "near", "127.0.0.1", "127.0.9.1");
                Application far = Application.connect(api, "far", "127.0.0.1", "127.0.9.2")) {
            near.listen("named", "");
            far.listen("named", "");
            api.call(
                    "PUT",
                    "admin/cs/config/gray?groupName=DEFAULT_GROUP&dataId=named&grayName=c&addresses=127.0.9.1&content=2");

            for (List<String> each : List.of(
                    List.of("Stop", "near 127.0.9.1"),
                    List.of("Promote", "far 127.0.9.2"),
                    List.of("Delete", "near 127.0.9.1"))) {
                tab.go(entry).seesRow("far", "Base text").click(each.get(0));
                assertThat(page.locator("dialog")).containsText(each.get(1));
                tab.checkInBothLanguages("listeners-" + each.get(0), "监听者");
                tab.click("Cancel");
            }
            tab.go(entry.replace("entry", "edit")).click("^\\s*Save\\s*$");
            assertThat(page.locator("dialog")).containsText("far 127.0.9.2");
        }
    }

    @Test
    void aVisitorIsOfferedNoPurge() {
        try (TestServer open = TestServer.start()) {
            new Entries(AdminApi.of(open)).publish("public", "G/a", "1", "");
            try (Tab visitor = chromium.open(open, "en", "versions?groupName=G&dataId=a")) {
                visitor.sees("Versions: 1");
                assertThat(visitor.page().getByText("Purge versions")).hasCount(0);
            }
        }
    }

    private void undo() {
        page.locator(".toast button").getByText("Undo").click();
        tab.sees("Undone");
    }

    private void interceptWrite(Consumer<Route> handler) {
        page.route(WRITE, handler, new Page.RouteOptions().setTimes(1));
    }

    private void edit(String namespace, String dataId, String appended) {
        tab.go("edit?namespaceId=" + namespace + "&groupName=G&dataId=" + dataId);
        page.locator(".ace_line").first().waitFor();
        page.locator(".ace_text-input").press("Control+End");
        page.keyboard().insertText(appended);
    }

    private void fill(String namespace, int count) throws IOException {
        entries.upload(
                "/import?namespaceId=" + namespace,
                Entries.zip(IntStream.range(0, count)
                        .boxed()
                        .flatMap(i -> Stream.of("G/e-" + i, "1"))
                        .toArray(String[]::new)));
    }
}
