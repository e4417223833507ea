package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.registry.api.ConfigService;
import io.registry.api.model.Config;
import io.registry.client.RegistryClient;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The editor and the versions of entries in Chromium, for a user with rights on one namespace. */
@Tag("console")
@Tag("long")
class EditorIT extends BrowserSuite {
    private static final String USER = "alice";
    private static final String NAMESPACE = "staging";
    private static final String GROUP = "DEFAULT_GROUP";

    private TestServer server;
    private AdminApi api;
    private Entries entries;
    private Tab tab;
    private Page page;

    @BeforeAll
    void start() {
        server = closedAfterAll(
                TestServer.start("--registry.access.mode=required", "--registry.config.cipher-aes=true"));
        api = AdminApi.of(server);
        entries = new Entries(api);
        api.call("POST", "auth/user?username=" + USER + "&password=" + USER);
        api.call("POST", "auth/role?username=" + USER + "&role=" + USER);
        api.call("POST", "auth/permission?action=rw&role=" + USER + "&resource=" + NAMESPACE + ":*:*");
        tab = openSharedTab(server, "deleted?namespaceId=" + NAMESPACE);
        page = tab.logIn(USER, USER).sees("No deleted entry").page();
    }

    @Test
    void aTextIsStoppedAtASyntaxErrorSavedReceivedAndRolledBack(@TempDir Path cache) throws IOException {
        String first = "pool:\r\n  size: 20\r\n";
        store("shop.yaml", first);
        List<String> received = new CopyOnWriteArrayList<>();
        try (ConfigService client = RegistryClient.builder()
                .serverAddr(server.address())
                .namespace(NAMESPACE)
                .credentials(USER, USER)
                .appName("checkout")
                .cacheDirectory(cache)
                .buildConfig()) {
            client.subscribe(
                    "shop.yaml", now -> received.add(now.map(Config::text).orElse("")));
            tab.go(link("entry", "shop.yaml")).sees("1 of 1 up to date").click("Edit");
            focusText("shop.yaml");
            type("Control+End", "port: [8080");
            tab.click("Save").sees("Not saved. Syntax error in line 3");
            assertThat(page.locator(".ace_gutter-cell.malformed")).hasText("3");
            assertThat(page.locator("dialog")).hasCount(0);
            page.keyboard().press("Control+f");
            page.getByPlaceholder("Find").fill("size");
            tab.sees("1 of 1").checkAccessibility("editor");

            press("Escape");
            assertThat(page.locator(".ace_text-input")).isFocused();
            type("Control+End", "]");
            press("Escape", "Tab");
            assertThat(page.getByLabel("Wrap lines")).isFocused();
            page.getByLabel("Tags").fill("shop, eu");
            page.getByLabel("Description").fill("The pool");
            tab.click("Save");
            assertThat(page.locator("dialog text-diff ins")).containsText("port: [8080]");
            assertThat(page.locator("dialog")).containsText("checkout");
            tab.checkAccessibility("save");
            confirm("shop.yaml");
            Await.until("the new text", AdminApi.WAIT, () -> received.contains(first + "port: [8080]"));
            tab.sees("port: [8080]").sees("The pool").sees("1 of 1 up to date").checkAccessibility("entry");
            assertThat(stored("shop.yaml", "configTags")).isEqualTo("shop,eu");

            received.clear();
            tab.click("Versions").seesRow("Current", USER).seesRow("Created", "nacos");
            assertThat(page.locator("text-diff ins")).containsText("port: [8080]");
            tab.checkAccessibility("versions");
            tab.inChinese(() -> tab.seesRow("nacos", "恢复此内容")).click("Restore this text");
            assertThat(page.locator("dialog text-diff del")).containsText("port: [8080]");
            tab.checkAccessibility("rollback");
            confirm("shop.yaml");
            Await.until("the old text", AdminApi.WAIT, () -> received.contains(first));
            assertThat(stored("shop.yaml", "desc")).isEmpty();
        }

        tab.click("Versions").sees("Versions: 3");
        tab.row("Created").getByLabel("Left").check();
        tab.sees("The text is unchanged.");
    }

    @Test
    void savingTheEntriesOfAnExportUnchangedChangesNoByte() throws IOException {
        entries.upload("/import?namespaceId=" + NAMESPACE, Entries.nacosExport());
        List<String> names = List.of(
                "SHOP/orders.yaml",
                "SHOP/flags",
                "DEFAULT_GROUP/app.properties",
                "OPS/rules.json",
                "OPS/misnamed.yaml",
                "OPS/no-ending",
                "OPS/null",
                "OPS/cipher-key",
                "dubbo/demo.Greeter:::provider:demo-p",
                "true/007");
        for (String name : names) {
            String key = "?namespaceId=" + NAMESPACE + "&groupName=" + name.replace("/", "&dataId=");
            String dataId = name.substring(name.indexOf('/') + 1);
            JsonNode before = api.get("admin/cs/config" + key);
            tab.go("edit" + key);
            focusText(dataId);
            // After a key and its undo, the text to save comes from the editor.
            press("x", "Control+z", "Control+s");
            assertThat(page.locator("dialog")).containsText("The text is unchanged.");
            confirm(dataId);

            assertThat(api.get("admin/cs/config" + key)).isEqualTo(before);
        }
    }

    @Test
    void untouchedPartsKeepTheirBytesThroughUndoAndPaste() {
        String rest = "two\rthree\u2028 \t\u0000\u001b\u0085\r\n\n\tfive\r\nsix";
        edit("bytes", "\uFEFFone\n" + rest + "\r\nlast");
        press("Control+a", "Delete", "Control+z", "Control+a", "Control+x", "Control+v");
        type("Control+Home", "0");
        press("End", "Enter");
        type("End", "new");
        save("bytes");

        assertThat(stored("bytes", "content")).isEqualTo("\uFEFF0one\nnew\r\n" + rest + "\r\nlast");

        edit("twins", "a\ra\nb\r\nb\r\n");
        type("Control+Home", "1");
        type("Control+End", "2");
        save("twins");
        assertThat(stored("twins", "content")).isEqualTo("1a\ra\nb\r\nb\r\n2");
    }

    @Test
    void aMegabyteIsEditedInManyLinesAndInOne() {
        for (String end : List.of("\r\n", " ")) {
            String text = IntStream.range(0, 50_000)
                    .mapToObj(i -> "key" + i + "=value" + i)
                    .collect(Collectors.joining(end));
            String dataId = "large" + end.length() + ".properties";
            edit(dataId, text);
            type("Control+Home", "a");
            type("Control+End", "z");
            assertThat(page.locator(".ace_text-layer")).containsText("value49999z");
            assertThat(page.locator(".ace_line").count()).isLessThan(100);
            press("Control+s");
            assertThat(page.locator("dialog ins mark")).hasText(new String[] {"akey0", "value49999z"});
            confirm(dataId);

            assertThat(stored(dataId, "content").equals("a" + text + "z")).isTrue();
        }
    }

    @Test
    void aConcurrentChangeOrDeletionShowsBothTexts() throws IOException {
        edit("shared", "base");
        type("Control+End", " mine");
        press("Control+s");
        assertThat(page.locator("dialog")).isVisible();
        entries.publish(NAMESPACE, GROUP + "/shared", "theirs", "&desc=kept&encryptedDataKey=theirs");
        assertThat(page.locator(".conflict text-diff").first())
                .containsText(Pattern.compile("theirs.*base mine", Pattern.DOTALL));
        tab.click("Save").sees("Nothing was saved").checkAccessibility("conflict");
        assertThat(stored("shared", "content")).isEqualTo("theirs");

        tab.click("Continue with mine");
        api.call("DELETE", "admin/cs/config?" + key("shared"));
        tab.sees("nacos deleted this entry").click("Continue with mine");
        save("shared");
        assertThat(List.of(stored("shared", "content"), stored("shared", "desc"), stored("shared", "encryptedDataKey")))
                .containsExactly("base mine", "kept", "");
    }

    @Test
    void aNewDescriptionLeavesAConcurrentTextAlone() {
        edit("described", "base");
        page.getByLabel("Description").fill("mine");
        entries.publish(NAMESPACE, GROUP + "/described", "theirs", "&appName=shop");
        assertThat(page.locator(".conflict details .detail ins")).hasText("shop");
        tab.click("Continue with mine");
        assertThat(page.locator(".ace_text-layer")).hasText("theirs");
        save("described");

        assertThat(List.of(stored("described", "content"), stored("described", "desc")))
                .containsExactly("theirs", "mine");
    }

    @Test
    void anApplicationIsSetAndRemoved() {
        edit("owned", "base");
        Locator application = page.locator(".fields").getByLabel("Application");
        application.fill(" shop ");
        tab.click("Save");
        assertThat(page.locator("dialog .detail")).hasText("Application none → shop");
        confirm("owned");
        assertThat(stored("owned", "appName")).isEqualTo("shop");

        tab.click("Edit");
        assertThat(application).hasValue("shop");
        // The server would cut a longer name.
        application.pressSequentially("x".repeat(61));
        String longest = application.inputValue();
        save("owned");
        assertThat(stored("owned", "appName")).isEqualTo(longest).hasSize(64);

        tab.click("Edit");
        application.clear();
        save("owned");
        assertThat(List.of(stored("owned", "appName"), stored("owned", "content")))
                .containsExactly("", "base");
    }

    @Test
    void aTextFromALaggingMemberIsReadAgain() {
        store("lagging", "old");
        String old = "{\"code\":0,\"data\":" + api.get("admin/cs/config?" + key("lagging")) + "}";
        tab.go(link("entry", "lagging")).sees("No client listens.").sees("old");
        page.route(
                Pattern.compile("cs/config\\?"),
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody(old)),
                new Page.RouteOptions().setTimes(1));
        store("lagging", "new");

        assertThat(page.locator(".entry-text")).hasText("new");
    }

    @Test
    void aNewEntryTakesItsTypeFromTheExtensionAndReplacesNoOther() {
        store("taken.json", "{}");
        tab.go("edit?namespaceId=" + NAMESPACE);
        page.getByLabel("Data ID").fill("taken.json");
        page.locator(".ace_scroller").click();
        type("End", "{,");
        tab.click("Save").sees("An entry of this name exists");

        page.getByLabel("Data ID").fill("free.json");
        tab.click("Save").click("Save anyway").sees("This text has a syntax error");
        confirm("free.json");
        assertThat(List.of(
                        stored("free.json", "type"), stored("free.json", "content"), stored("taken.json", "content")))
                .containsExactly("json", "{,", "{}");
    }

    @Test
    void aSlipIsShownBeforeItIsSaved() throws IOException {
        edit("slip.yaml", "shop:\n");
        press("Control+End");
        page.keyboard().insertText("\u00A0\u00A0limit: 60");
        tab.sees("Check line 2, column 1: The character U+00A0 only looks like a space")
                .click("Go to the line")
                .checkAccessibility("slip");

        tab.click("Save");

        assertThat(page.locator("dialog")).containsText("Check line 2, column 1");
        assertThat(page.locator("dialog text-diff")).containsText("‹U+00A0›");
        tab.checkAccessibility("slip-dialog");
        confirm("slip.yaml");
    }

    @Test
    void secretsAreMaskedUntilAskedForAndAnEncryptedEntryStaysEncrypted() {
        String name = "cipher-aes-db.yaml";
        Locator body = page.locator("body");
        edit(name, "password: hunter2\nname: 订单");
        assertThat(page.locator(".ace_text-layer")).containsText("password: •••••••");
        type("Control+End", "库");
        tab.click("Save");
        assertThat(page.locator("dialog h2")).hasText("Save staging / DEFAULT_GROUP / " + name);
        assertThat(body).not().containsText("hunter2");
        page.getByLabel("Message").fill("<b>Renamed</b>");
        confirm(name);
        assertThat(page.locator(".entry-text .ace_tag").first()).hasText("password");
        assertThat(body).not().containsText("hunter2");
        tab.click("Show secrets").sees("password: hunter2").click("Edit");

        focusText(name);
        press("Control+Home");
        type("End", "••••••••");
        tab.click("Save").sees("The text holds a copied mask");
        focusText(name);
        press("Control+z");
        type("End", "3");
        save(name);
        assertThat(stored(name, "content")).isEqualTo("password: hunter23\nname: 订单库");
        assertThat(api.get("client/cs/config?" + key(name)).path("content").asString())
                .matches("[0-9a-f]+");

        tab.click("Versions").sees("<b>Renamed</b>");
        assertThat(page.locator("text-diff ins")).containsText("password: ••••••••");
        assertThat(body).not().containsText(Pattern.compile("hunter2|Purge"));
        tab.click("Show secrets").sees("hunter23");
    }

    @Test
    void masksSeeTheNameOfTheEntryAndWaitForTheServer() {
        store("store.db.password", "hunter5");
        store("nested.yaml", "host: db\r\nencrypt:\r\n  key: hunter6");
        Locator body = page.locator("body");
        String masks = "**/cs/config/masks";

        tab.go(link("entry", "store.db.password")).sees("••••••••");
        assertThat(body).not().containsText("hunter5");
        tab.go(link("entry", "nested.yaml")).sees("host: db").sees("key: ••••••••");
        tab.go(link("edit", "nested.yaml"));
        Locator lines = page.locator(".ace_text-layer");
        assertThat(lines).containsText("host: db");

        List<Route> held = new ArrayList<>();
        page.route(masks, held::add);
        focusText("nested.yaml");
        type("Control+End", "78");
        press("Control+Home");
        type("End", "2");
        press("Enter");
        page.keyboard().insertText("token: hunter7");

        assertThat(lines).containsText(Pattern.compile("host: db2\\s*•{14}\\s*encrypt:\\s*key: •{9}$"));
        held.forEach(Route::resume);
        page.unroute(masks);
        assertThat(lines).containsText("token: •••••••");
        save("nested.yaml");
        assertThat(stored("nested.yaml", "content")).contains("token: hunter7", "key: hunter678");
    }

    @Test
    void aTextThatOnlyAClientCanDecryptIsReadOnly() {
        entries.publish(NAMESPACE, GROUP + "/cipher-sm4-a", "opaque", "&encryptedDataKey=k");
        tab.go(link("edit", "cipher-sm4-a")).sees("This server cannot decrypt the text");
        focusText("cipher-sm4-a");
        press("x", "Delete");
        page.getByLabel("Description").fill("kept");
        save("cipher-sm4-a");

        assertThat(List.of("content", "encryptedDataKey", "desc"))
                .map(field -> stored("cipher-sm4-a", field))
                .containsExactly("opaque", "k", "kept");
    }

    @Test
    void anAdministratorFindsALeakWithoutSeeingItAndPurgesIt() throws IOException {
        store("leak", "x".repeat(50_000) + " token=hunter4");
        try (Tab admin = chromium.open(server, "en", "configuration?namespaceId=" + NAMESPACE + "&text=hunter4")) {
            Locator body = admin.page().locator("body");
            admin.logIn("nacos", Administrator.PASSWORD).seesRow("leak", GROUP);
            assertThat(body).not().containsText("token=");
            admin.go(link("edit", "leak")).page().locator(".ace_text-input").press("Control+End");
            admin.sees("•••");
            assertThat(body).not().containsText("hunter4");

            admin.go(link("entry", "leak")).click("Delete").sees("staging / DEFAULT_GROUP / leak");
            admin.page().getByLabel("Message").fill("It has leaked");
            admin.confirm().sees("This entry does not exist.");
            admin.go("deleted?namespaceId=" + NAMESPACE).seesRow("leak", "It has leaked");
            admin.go(link("versions", "leak"))
                    .sees("Versions: 2")
                    .click("Purge versions")
                    .checkAccessibility("purge");
            admin.confirm().sees("No change of this entry is recorded.");
        }
    }

    @Test
    void markupStaysText() {
        String markup = "<img src=x onerror=alert(1)>";
        String encoded = Http.encode(markup);
        entries.publish(
                NAMESPACE,
                GROUP + "/markup.html",
                markup,
                "&desc=" + encoded + "&configTags=" + encoded + "&appName=" + encoded);
        tab.go(link("edit", "markup.html"));
        focusText("markup.html");
        type("Control+End", "!");
        page.getByLabel("Description").fill("");
        page.getByLabel("Description").press("Control+s");
        assertThat(page.locator("dialog .detail del")).hasText(markup);
        assertThat(page.locator(":is(main, dialog) img")).hasCount(0);
        confirm("markup.html");
        assertThat(page.locator(".entry-text")).hasText(markup + "!");
        assertThat(page.locator(".entry-facts .tag")).hasText(markup);
        assertThat(page.locator("main img")).hasCount(0);
        assertThat(stored("markup.html", "desc")).isEmpty();
    }

    @Test
    void aDeletedEntryIsRestoredAndANamespaceTakenBack() throws IOException {
        store("gone", "old");
        long before = Long.parseLong(stored("gone", "modifyTime"));
        Await.until("the clock advances", AdminApi.WAIT, () -> System.currentTimeMillis() > before);
        tab.go(link("entry", "gone")).sees("old").click("Delete").confirm().sees("This entry does not exist.");
        tab.go("deleted?namespaceId=" + NAMESPACE).seesRow("gone", USER).checkAccessibility("deleted");
        tab.row("gone").getByText("Restore").click();
        confirm("gone");
        assertThat(stored("gone", "content")).isEqualTo("old");

        store("gone", "new");
        store("later", "text");
        tab.go("rewind?namespaceId=" + NAMESPACE + "&atMillis=1").sees("The history of that time is incomplete.");
        tab.go("rewind?namespaceId=" + NAMESPACE + "&atMillis=" + before)
                .sees("1 to roll back, 0 to restore, 1 to delete")
                .checkAccessibility("rewind");
        tab.row("gone").getByText("Differences").click();
        assertThat(page.locator("dialog ins")).containsText("old");
        tab.checkAccessibility("rewind-step");
        tab.confirm().click("Take back").checkAccessibility("rewind-dialog");
        store("unseen", "text");
        tab.confirm().sees("Nothing was taken back").click("Cancel").sees("2 to delete");
        tab.click("Take back").confirm().sees("The entries are as they were at that time.");
        assertThat(stored("gone", "content")).isEqualTo("old");
        tab.click("Undo").sees("Undone: Took staging back to ").sees("1 to roll back, 0 to restore, 2 to delete");
    }

    @Test
    void unsavedEditsSurviveNavigationARefusedReloadALostConnectionAndALogin() throws IOException {
        Locator text = page.locator(".ace_text-layer");
        edit("draft", "one");
        type("Control+End", " two");
        tab.go("deleted?namespaceId=" + NAMESPACE).sees("Your edits of draft are not saved");
        page.goBack();
        page.getByText("中文").click();
        tab.sees("编辑 draft");
        page.getByText("English").click();
        assertThat(text).hasText("one two");

        List<String> questions = new ArrayList<>();
        page.onceDialog(question -> {
            questions.add(question.type());
            question.dismiss();
        });
        page.evaluate("setTimeout(() => location.reload())");
        page.waitForCondition(() -> questions.contains("beforeunload"));
        assertThat(text).hasText("one two");

        tab.click("Find");
        page.getByPlaceholder("Replace with").fill("secret");
        page.context().setOffline(true);
        tab.click("Save").sees("The server did not answer.");
        page.context().setOffline(false);
        // A new password ends the user's tokens.
        api.call("PUT", "auth/user?username=" + USER + "&newPassword=" + USER);
        tab.sees("Your session has ended").logIn("nacos", Administrator.PASSWORD);
        tab.sees("This tab keeps unsaved edits by " + USER);
        assertThat(text).hasText("one");
        assertThat(page.getByPlaceholder("Replace with")).hasCount(0);
        page.getByText("Log out").click();
        tab.logIn(USER, USER);
        assertThat(text).hasText("one two");

        tab.click("Discard").checkAccessibility("discard");
        tab.confirm();
        assertThat(page.locator(".entry-text")).hasText("one");
    }

    @Test
    void aRejectionIsShownAfterSavingBesideTheWayBack(@TempDir Path cache) throws IOException {
        edit("limits.yaml", "limit: 1");
        try (ConfigService client = RegistryClient.builder()
                .serverAddr(server.address())
                .namespace(NAMESPACE)
                .credentials(USER, USER)
                .appName("checkout")
                .cacheDirectory(cache)
                .buildConfig()) {
            client.subscribe(
                    "limits.yaml",
                    now -> Integer.parseInt(now.orElseThrow().text().substring("limit: ".length())));
            type("Control+End", "x");
            save("limits.yaml");

            tab.sees("Listeners that have rejected this text: 1.").seesRow("checkout", "NumberFormatException");
            tab.inChinese(() -> tab.sees("1 个监听者拒绝了此内容").seesRow("checkout", "已拒绝"));
            tab.checkAccessibility("rejected");
            tab.click("Go back");
            assertThat(page.locator("dialog text-diff ins")).containsText("limit: 1");
            confirm("limits.yaml");

            tab.seesRow("checkout", "Applied");
            assertThat(page.locator(".notice.bad")).hasCount(0);
            assertThat(api.values("admin/cs/history/list?" + key("limits.yaml"), "id"))
                    .hasSize(3);
        }
    }

    @Test
    void theWayBackFromARejectedNewEntryDeletesIt(@TempDir Path cache) throws IOException {
        store("fresh.yaml", "limit: x");
        try (ConfigService client = RegistryClient.builder()
                .serverAddr(server.address())
                .namespace(NAMESPACE)
                .credentials(USER, USER)
                .cacheDirectory(cache)
                .buildConfig()) {
            client.subscribe("fresh.yaml", now -> now.ifPresent(config -> Integer.parseInt(config.text())));
            tab.go(link("entry", "fresh.yaml")).click("Go back");
            assertThat(page.getByLabel("Also take its values back")).isChecked();
            tab.sees("heal=always").checkAccessibility("delete");

            tab.confirm().sees("This entry does not exist");
            assertThat(page.locator(".notice.bad")).hasCount(0);
        }
    }

    @Test
    void eachWayBackGivesANacosListenerOtherBytesFirst() throws IOException {
        String good = "limit: 1";
        edit("nacos.yaml", good);
        try (ConfigClient listener = new ConfigClient(
                ConfigClient.on(server, GROUP).connection(),
                GROUP,
                api.authorization().substring("Bearer ".length()))) {
            listen(listener, good);
            Runnable takesBothContents = () -> {
                assertThat(take(listener)).isEqualTo("\n" + good);
                assertThat(take(listener)).isEqualTo(good);
                assertThat(page.locator("dialog")).hasCount(0);
            };

            type("Control+End", "x");
            save("nacos.yaml");
            take(listener);
            page.locator(".toast").getByText("Undo").click();
            takesBothContents.run();
            tab.sees("does not report whether it worked").inChinese(() -> tab.sees("不会上报是否生效"));
            tab.checkAccessibility("received");

            store("nacos.yaml", "limit: 0");
            take(listener);
            Await.until("the guess", Duration.ofSeconds(30), () -> {
                listener.query("nacos.yaml", "tenant", NAMESPACE);
                return page.getByText("Listeners that probably fail").isVisible();
            });
            tab.click("Go back").sees("an interim content").confirm();
            // Otherwise it would fade soon after the interim content has ended.
            page.locator(".toast").hover();
            takesBothContents.run();

            page.locator(".toast").getByText("Undo").click();
            assertThat(take(listener)).isEqualTo("\nlimit: 0");
            assertThat(take(listener)).isEqualTo("limit: 0");
            store("nacos.yaml", good);
            take(listener);

            api.call(
                    "PUT",
                    "admin/cs/config/gray?" + key("nacos.yaml") + "&grayName=canary&percent=100&content=limit:+0");
            take(listener);
            tab.click("Stop").sees("an interim content").confirm();
            takesBothContents.run();
        }
    }

    private static void listen(ConfigClient listener, String text) {
        listener.ask(
                "ConfigBatchListenRequest",
                "",
                "configListenContexts",
                List.of(Map.of(
                        "dataId", "nacos.yaml", "group", GROUP, "tenant", NAMESPACE, "md5", ConfigOperator.md5(text))));
    }

    /** Fetches the next text and listens again, as nacos-client does. */
    private static String take(ConfigClient listener) {
        listener.awaitChange();
        String text = listener.query("nacos.yaml", "tenant", NAMESPACE).text("content");
        listen(listener, text);
        return text;
    }

    private static String key(String dataId) {
        return "namespaceId=" + NAMESPACE + "&groupName=" + GROUP + "&dataId=" + dataId;
    }

    private static String link(String screen, String dataId) {
        return screen + "?" + key(dataId);
    }

    private void store(String dataId, String text) {
        byte[] form = (key(dataId) + "&content=" + Http.encode(text)).getBytes(StandardCharsets.UTF_8);
        entries.send("", "application/x-www-form-urlencoded", form).ok();
    }

    private String stored(String dataId, String field) {
        return entries.field(NAMESPACE, GROUP + "/" + dataId, field);
    }

    private void edit(String dataId, String text) {
        store(dataId, text);
        tab.go(link("edit", dataId));
        focusText(dataId);
    }

    private void focusText(String dataId) {
        assertThat(page.locator("h1")).hasText("Edit " + dataId);
        page.locator(".ace_text-input").focus();
    }

    private void press(String... keys) {
        List.of(keys).forEach(page.keyboard()::press);
    }

    private void type(String move, String text) {
        press(move);
        page.keyboard().insertText(text);
    }

    private void save(String dataId) {
        tab.click("Save");
        confirm(dataId);
    }

    /** Confirms a write, which leads to the entry's page. */
    private void confirm(String dataId) {
        tab.confirm();
        assertThat(page.locator(".entry-facts")).isVisible();
        assertThat(page.locator("h1")).hasText(dataId);
    }
}
