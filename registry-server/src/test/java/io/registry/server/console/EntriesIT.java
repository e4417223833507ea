package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.FilePayload;
import io.registry.server.compat.NpmPackages;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestServer;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The screens about many configuration entries and about namespaces. */
@Tag("console")
@Tag("long")
class EntriesIT extends BrowserSuite {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private AdminApi api;
    private Entries entries;

    /** Logged in as the administrator. */
    private Tab tab;

    private Page page;

    @BeforeAll
    void start() {
        TestServer server = closedAfterAll(TestServer.start("--registry.access.mode=required"));
        api = AdminApi.of(server);
        entries = new Entries(api);
        tab = openSharedTab(server, "configuration");
        page = tab.logIn("nacos", Administrator.PASSWORD).sees("Log out").page();
    }

    @Test
    void anExportOfNacosIsImportedClonedComparedAndExported() throws IOException {
        createNamespace("dev", "Development");
        createNamespace("prod", "Production");
        entries.publish("dev", "SHOP/orders.yaml", "port: 1", "&type=yaml");

        tab.go("import?namespaceId=dev").sees("to Development");
        upload(tab, Entries.nacosExport());
        counts(tab, 1, 9, 0, 0);
        tab.checkAccessibility("import");
        tab.click("Differences");
        assertThat(page.locator("dialog")).containsText("port: 1");
        assertThat(page.locator("dialog")).containsText("order settings");
        tab.checkAccessibility("import-differences");
        entries.publish("dev", "SHOP/flags", "since the preview", "");
        tab.confirm().click("Import…").sees("Keeps 2 entries");
        assertThat(entries.count("dev")).isEqualTo(2);
        page.locator("dialog select").selectOption("OVERWRITE");
        tab.sees("Replaces 2 entries").checkAccessibility("import-dialog");
        tab.confirm().sees("Imported into Development").seesRow("orders.yaml", "order settings");

        tab.click("Show them").sees("demo.Greeter:::provider:demo-p");
        page.getByLabel("Select this page").check();
        tab.sees("10 of 10 selected");
        page.locator("main button:has-text('Clone')").evaluate("button => { button.click(); button.click(); }");
        page.locator("dialog select").first().selectOption("prod");
        tab.sees("Creates 10 entries").checkAccessibility("clone");
        tab.confirm().sees("Cloned into Production");
        entries.publish("prod", "SHOP/flags", "a=changed", "&desc=theirs&appName=theirs");
        entries.publish("prod", "OPS/extra", "extra", "");
        tab.go("compare?namespaceId=dev&other=prod").seesRow("extra", "Only in Production");
        counts(tab, 1, 0, 1, 9);

        tab.click("^flags$").sees("a=changed");
        entries.publish("prod", "SHOP/flags", "a=changed", "&desc=unseen");
        tab.click("Copy to Production").confirm().sees("Nothing was saved");
        assertThat(entries.field("prod", "SHOP/flags", "desc")).isEqualTo("unseen");
        tab.click("Cancel").sees("unseen").click("Copy to Production").confirm();
        assertThat(page.locator("main h2")).hasText("Equal");

        // The export also has the entry that the list hides.
        tab.go("configuration?namespaceId=prod").sees("10 entries").click("Export");
        Download download = page.waitForDownload(tab::confirm);
        tab.go("import?namespaceId=dev");
        upload(tab, Files.readAllBytes(download.path()));
        counts(tab, 0, 1, 10, 0);
    }

    @Test
    void theErrorsOfAnArchiveAreTranslated() throws IOException {
        tab.go("import?namespaceId=public");
        page.getByText("中文").click();
        try {
            upload(tab, new byte[100]);
            tab.sees("该文件不是 zip 压缩包，或文件不完整。");
            upload(tab, Entries.zip("G/a b", "x"));
            tab.seesRow("G/a b", "最多 256 个字符");
        } finally {
            page.getByText("English").click();
        }
    }

    @Test
    void selectedLinesAreCopiedInEitherDirection() {
        entries.publish("stage", "G/a.yaml", "db: stage\npool: 20\nx: 1\nlast: 1\nnew: 1", "");
        entries.publish("live", "G/a.yaml", "db: live\npool: 10\nx: 1\nlast: 1", "&desc=kept");
        tab.go("compare?namespaceId=stage&other=live&groupName=G&dataId=a.yaml");

        page.getByLabel("difference in line 2").check();
        page.getByLabel("difference in line 5").check();
        tab.click("Copy 2 selected to live").confirm().sees("Saved a.yaml in live.");

        assertThat(entries.field("live", "G/a.yaml", "content")).isEqualTo("db: live\npool: 20\nx: 1\nlast: 1\nnew: 1");
        assertThat(entries.field("live", "G/a.yaml", "desc")).isEqualTo("kept");
        assertThat(page.locator("text-diff input")).hasCount(1);
        page.getByLabel("difference in line 1").check();
        tab.click("Copy 1 selected to stage").confirm().sees("Saved a.yaml in stage.");
        assertThat(entries.field("stage", "G/a.yaml", "content")).startsWith("db: live\n");
    }

    @Test
    void plainFilesAreImportedIntoAGroupAndADumpGetsItsCommand() throws IOException {
        entries.publish("loose", "SHOP/flags", "a=1", "");
        tab.go("import?namespaceId=loose");
        page.locator("[type=file]").setInputFiles(plain("ry_config.sql", "INSERT INTO config_info VALUES (1);"));
        tab.sees("registry import --from=ry_config.sql");

        page.locator("[type=file]").setInputFiles(new FilePayload[] {
            plain("cart.yaml", "name: 订单\r\n"), plain("flags", "a=2"), plain("README.md", "Copy these.")
        });
        tab.sees("3 files").seesRow("cart.yaml", "DEFAULT_GROUP").checkAccessibility("import-files");
        page.getByLabel("Into the group").fill("a/b");
        counts(tab, 0, 0, 0, 3);
        page.getByLabel("Into the group").fill("SHOP");
        counts(tab, 1, 1, 0, 1);
        tab.click("Skipped").seesRow("README.md", "a README or the like");
        tab.click("Import…").sees("Creates 1 entry").confirm().sees("Imported into loose");

        assertThat(entries.field("loose", "SHOP/cart.yaml", "content")).isEqualTo("name: 订单\r\n");
        assertThat(entries.field("loose", "SHOP/cart.yaml", "type")).isEqualTo("yaml");
        assertThat(entries.field("loose", "SHOP/flags", "content")).isEqualTo("a=1");
    }

    private static FilePayload plain(String name, String text) {
        return new FilePayload(name, "text/plain", text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aMalformedTextIsImportedOnlyOnRequest() throws IOException {
        tab.go("import?namespaceId=broken");
        upload(tab, Entries.zip("G/bad.yaml", "a: [1, 2", "G/slip.yaml", "limit:60"));
        tab.sees("Syntax warnings").seesRow("slip.yaml", "Line 1, column 6");
        tab.seesRow("bad.yaml", "Line 1").click("Import…").sees("Creates 2 entries");
        assertThat(page.locator("dialog .primary")).isDisabled();

        page.getByLabel("Import despite the syntax errors").check();

        tab.confirm()
                .sees("Imported into broken")
                .go("configuration")
                .click("broken 2")
                .seesRow("bad.yaml", "yaml");
    }

    @Test
    void aTextIsReleasedToSomeWidenedPromotedAndStopped() throws IOException {
        String name = "DEFAULT_GROUP/pool.yaml";
        String key = "groupName=DEFAULT_GROUP&dataId=pool.yaml";
        String gray = "admin/cs/config/gray?" + key;
        entries.publish("public", name, "password: hush\nsize: 1", "&type=yaml");
        String md5 = entries.field("public", name, "md5");
        try (Application near = Application.connect(api, "near", "127.0.0.1", "127.0.9.1");
                Application far = Application.connect(api, "far", "127.0.0.1", "127.0.9.2")) {
            near.listen("pool.yaml", md5);
            far.listen("pool.yaml", md5);

            append("edit?" + key, "0");
            tab.click("Release to some first");
            page.getByPlaceholder("10.1.0.7").fill("127.0.9");
            tab.sees("is no address. Write IP addresses");
            page.getByPlaceholder("10.1.0.7").clear();
            tab.click("near 127.0.9.1").sees("1 of 2 listeners would get").checkAccessibility("gray-start");
            tab.confirm().seesRow("near", "canary").seesRow("far", "Base text");
            assertThat(page.locator("text-diff ins")).containsText("size: 10");
            assertThat(page.locator("main")).not().containsText("hush");
            near.listen("pool.yaml", api.values(gray, "md5").get(0));
            tab.sees("2 of 2").click("Widen");
            page.getByLabel("Choose clients by").selectOption("labels");
            tab.click("AppName=near").click("AppName=far").sees("2 of 2 listeners would get");
            page.getByPlaceholder("env=canary").fill("AppName=near，far");
            tab.confirm().seesRow("far", "canary");
            assertThat(api.values(gray, "labels")).containsExactly("AppName=near,far");

            append("edit?grayName=canary&" + key, "0");
            tab.click("^\\s*Save\\s*$")
                    .confirm()
                    .sees("Saved the text of the gray release")
                    .click("Versions");
            assertThat(tab.row("Gray release canary"))
                    .containsText(new String[] {"AppName=near, far", "AppName=near, far", "127.0.9.1"});
            assertThat(page.locator("text-diff :is(del, ins) code")).hasText(new String[] {"size: 10", "size: 100"});
            assertThat(page.getByText("Restore this text")).hasCount(0);

            append("edit?" + key, "1");
            tab.click("^\\s*Save\\s*$");
            assertThat(page.locator("dialog")).containsText("will not reach everybody");
            tab.confirm();
            assertThat(page.locator(".entry-text")).containsText("size: 11");
            tab.click("Promote").sees("changed after this release began");
            entries.publish("public", name, "size: unseen", "");
            tab.confirm().sees("Nothing was saved").click("Cancel").sees("size: unseen");
            tab.click("Promote").confirm().sees("Promoted the gray release");
            assertThat(entries.field("public", name, "content")).isEqualTo("password: hush\nsize: 100");
            assertThat(api.get(gray)).isEmpty();
        }
        tab.go("versions?" + key + "&pageNo=2").click("Restore this text");
        assertThat(page.locator("dialog ins code").last()).hasText("size: 1");
        tab.click("Cancel").go("history?kind=operated").seesRow("Promote gray release", "pool.yaml");

        api.call("PUT", "admin/cs/config/gray?groupName=G&dataId=only&grayName=first&percent=5&content=a");
        api.reader("onlooker", "public:*:config/*");
        try (Tab reader = chromium.open(api.server(), "en", "entry?groupName=G&dataId=only")) {
            reader.logIn("onlooker", "onlooker").sees("5% of the addresses").sees("+1");
            assertThat(reader.page().locator("main .tools :is(a, button)")).hasCount(0);
        }
        tab.go("configuration").click("^Show$").seesRow("only", "No base text");
        tab.click("^only$").click("Stop").sees("lose the entry").confirm().sees("does not exist");
        tab.click("Undo").sees("Gray release first");
    }

    private void append(String editor, String text) {
        tab.go(editor);
        page.locator(".ace_line").first().waitFor();
        page.locator(".ace_text-input").press("Control+End");
        page.keyboard().insertText(text);
    }

    @Test
    void aUserOfOneNamespaceSearchesClonesAndDeletesAllThatMatch() throws IOException {
        api.reader("team", "team:*:config/*");
        api.call("POST", "auth/permission?action=w&role=team&resource=team:*:config/*");
        entries.publish(
                "team", "G/kept", "other", "&desc=" + Http.encode(MARKUP) + "&configTags=" + Http.encode(MARKUP));
        try (Tab own = chromium.open(api.server(), "en", "import?namespaceId=team")) {
            own.logIn("team", "team");
            upload(
                    own,
                    Entries.zip(Stream.concat(files(0, 60), Stream.of("G/<img src=x>", "x"))
                            .toArray(String[]::new)));
            own.click("Skipped")
                    .seesRow("A data id", "<img src=x>")
                    .click("Import…")
                    .confirm();
            own.sees("61 entries");
            Page list = own.page();
            list.getByPlaceholder("Name or description").fill("ONERROR");
            own.sees("1 entry").seesRow("kept", MARKUP).checkAccessibility("entries");
            assertThat(list.locator("main img")).hasCount(0);

            own.go("configuration?namespaceId=team&text=redis").sees("60 entries");
            list.getByLabel("Select this page").check();
            own.click("Select all 60").click("Clone").sees("Equal already: 60 entries");
            assertThat(list.locator("dialog .primary")).isDisabled();
            list.getByLabel("Into the group").fill("COPY");
            own.sees("Creates 60 entries").confirm().sees("120 of 120 selected");
            own.click("^\\s*Delete$").sees("Deletes 120 entries").checkAccessibility("delete");
            own.confirm().sees("Deleted 120 entries");
            assertThat(list.locator(".toast a").first()).hasAttribute("href", "#/deleted?namespaceId=team");
            assertThat(entries.count("team")).isEqualTo(1);

            own.go("compare?namespaceId=team").sees("no other namespace").go("namespaces?namespaceId=team");
            assertThat(list.locator("tbody tr")).hasCount(1);
            assertThat(list.locator("main table button")).hasCount(0);
        }
        assertThat(api.values("admin/core/access/denials", "user")).doesNotContain("team");
    }

    @Test
    void aTeamWorksWithItsGroupBesideAnother() throws IOException {
        api.http().newUser("orders", "beside:ORDERS:config/*", "rw");
        entries.publish("beside", "ORDERS/ours.yaml", "limit: 7", "");
        entries.publish("beside", "STOCK/theirs.yaml", "limit: 8", "");
        try (Tab own = chromium.open(api.server(), "en", "configuration?namespaceId=beside")) {
            own.logIn("orders", "orders").sees("1 entry").seesRow("ours.yaml", "Edit");
            assertThat(own.page().locator("main")).not().containsText("theirs");
            own.page().getByLabel("Select this page").check();
            own.click("^\\s*Delete$").confirm().sees("no entries that your permissions cover");
            own.go("deleted?namespaceId=beside").seesRow("ours.yaml", "Restore");
            own.go("import?namespaceId=beside");
            upload(own, Entries.zip("STOCK/theirs.yaml", "limit: 9"));
            own.sees("beside:STOCK:config/theirs.yaml");
        }
    }

    @Test
    void aRowLeadsToTheEditorIfTheUserMayWrite() {
        api.reader("author", "rows:*:config/*");
        api.call("POST", "auth/permission?action=w&role=author&resource=rows:MINE:config/*");
        entries.publish("rows", "MINE/mine.yaml", "limit: 7", "");
        entries.publish("rows", "OTHER/theirs.yaml", "limit: 8", "");
        try (Tab own = chromium.open(api.server(), "en", "configuration?namespaceId=rows")) {
            own.logIn("author", "author").seesRow("theirs.yaml", "Code example");
            assertThat(own.row("theirs.yaml")).not().containsText("Edit");
            own.row("mine.yaml").getByText("Edit").click();
            assertThat(own.page().locator("h1")).hasText("Edit mine.yaml");
            assertThat(own.page().locator(".ace_text-layer")).hasText("limit: 7");
        }
    }

    @Test
    void theCodeExamplesOfARowReadItsEntry(@TempDir Path home) throws Exception {
        api.reader("learner", "samples:SHOP:config/*");
        entries.publish("samples", "SHOP/pool", "size: 1", "&type=yaml");
        tab.go("configuration?namespaceId=samples").seesRow("pool", "Code example");
        tab.click("Code example").sees("Replace USER and PASSWORD").checkAccessibility("examples");
        tab.checkLayout("examples", 390);
        tab.checkLayout("examples", 1280);

        assertThat(example("Spring Cloud Alibaba").lines())
                .contains(
                        "spring.cloud.nacos.server-addr=" + api.server().address(),
                        "spring.cloud.nacos.username=learner",
                        "spring.cloud.nacos.config.namespace=samples",
                        "spring.cloud.nacos.config.file-extension=yaml",
                        "spring.config.import=nacos:pool?group=SHOP");
        assertThat(example("Spring Boot starter").lines())
                .contains(
                        "registry.client.server-addr=" + api.server().address(),
                        "registry.client.username=learner",
                        "registry.client.namespace=samples",
                        "spring.config.import=registry:pool?group=SHOP");
        assertThat(example("nacos-client")).contains("\"namespace\", \"samples\"", "(\"pool\", \"SHOP\", ");
        String curl = example("curl").replace("curl ", "curl --noproxy '*' ");
        assertThat(Program.assume("sh").output("-c", curl)).contains("size: 1");

        Path source = Files.writeString(home.resolve("Example.java"), example("Java client"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        followsTheEntry(
                home,
                new ProcessBuilder(
                        java, "-XX:TieredStopAtLevel=1", "-Duser.home=" + home, "-cp", classPath, source.toString()));
        ProcessBuilder node = Program.assume("node").with("-e", example("Node.js"));
        node.environment().put("HOME", home.toString());
        followsTheEntry(
                home, node.directory(NpmPackages.install("nacos", "2.6.3").toFile()));
    }

    /** Returns an example of the open dialog, with the login filled in. */
    private String example(String client) {
        Locator choice = page.locator("dialog button:text-is('" + client + "')");
        choice.click();
        assertThat(choice).hasAttribute("aria-pressed", "true");
        return page.locator("dialog pre").innerText().replaceAll("USER|PASSWORD", "learner");
    }

    private void followsTheEntry(Path directory, ProcessBuilder program) throws Exception {
        File output = directory.resolve("output").toFile();
        Process process =
                program.redirectErrorStream(true).redirectOutput(output).start();
        try {
            for (String text : List.of("size: 1", "size: 2")) {
                entries.publish("samples", "SHOP/pool", text, "");
                Await.until(
                        text,
                        Duration.ofMinutes(2),
                        () -> !process.isAlive() || contentOf(output).contains(text));
                assertThat(contentOf(output)).contains(text);
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void namespacesAreInTheMenuAndKeepTheirLink() {
        tab.go("services?namespaceId=public");
        Locator item = page.locator(".menu a:has-text('Namespaces')");
        item.click();
        assertThat(page).hasURL(Pattern.compile("#/namespaces\\?namespaceId=public$"));
        assertThat(page.locator("h1")).hasText("Namespaces");

        tab.go("services").go("namespaces?search=public").seesRow("public", "It is always there");
        assertThat(page.locator(".menu [aria-current]")).hasText("Namespaces");
    }

    @Test
    void aNamespaceIsCreatedRenamedAndDeletedOnceItIsEmpty() throws IOException {
        tab.go("namespaces").click("New namespace");
        page.locator("dialog input").first().fill("Shop");
        page.locator("dialog input").nth(1).fill("shop");
        page.locator("dialog input").nth(2).fill(MARKUP);
        tab.checkAccessibility("namespace-create");
        tab.confirm().seesRow("Shop", MARKUP);

        entries.publish("shop", "G/a", "a", "");
        tab.row("shop").getByText("Rename").click();
        page.locator("dialog input").first().fill("<b>Store");
        tab.confirm().seesRow("shop", "<b>Store");
        assertThat(page.locator("header option[value=shop]")).hasText("<b>Store");
        assertThat(page.locator("main :is(img, b)")).hasCount(0);

        tab.row("shop").getByText("Delete").click();
        tab.sees("It holds 1 entry");
        assertThat(page.locator("dialog .danger")).isDisabled();
        page.locator("dialog a").click();
        page.getByLabel("Select a in G").check();
        tab.click("^\\s*Delete$").confirm().sees("has no entries yet").go("namespaces");
        tab.row("shop").getByText("Delete").click();
        tab.confirm();
        assertThat(tab.row("shop")).hasCount(0);
    }

    @Test
    void twentyThousandEntriesAreExportedClonedComparedAndDeleted() throws IOException {
        createNamespace("large", "Large");
        createNamespace("copy", "Copy");
        for (int first : List.of(0, 10_000)) {
            entries.upload(
                    "/import?namespaceId=large",
                    Entries.zip(files(first, 10_000).toArray(String[]::new)));
        }
        List<Download> downloads = new ArrayList<>();
        page.onDownload(downloads::add);

        tab.go("configuration?namespaceId=large")
                .sees("Large")
                .sees("20,000 entries")
                .click("Export")
                .sees("need 2 archives")
                .confirm();
        page.waitForCondition(() -> downloads.size() == 2);
        page.getByLabel("Select this page").check();
        tab.click("Select all 20,000").click("Clone");
        page.locator("dialog select").first().selectOption("copy");
        tab.sees("Creates 20,000 entries").confirm();
        awaitEntries("copy", 20_000);
        tab.sees("Cloned into Copy").go("compare?namespaceId=large&other=copy");
        counts(tab, 0, 0, 0, 20_000);
        for (Download download : downloads) {
            tab.go("import?namespaceId=copy");
            upload(tab, Files.readAllBytes(download.path()));
            counts(tab, 0, 0, 10_000, 0);
        }
        tab.go("configuration?namespaceId=copy").sees("20,000 entries");
        page.getByLabel("Select this page").check();
        tab.click("Select all 20,000").click("^\\s*Delete$").confirm();
        awaitEntries("copy", 0);
        tab.sees("Deleted 20,000 entries");
        assertThat(entries.count("large")).isEqualTo(20_000);
    }

    private void awaitEntries(String namespace, int count) {
        page.waitForCondition(
                () -> !page.locator("dialog").isVisible(), new Page.WaitForConditionOptions().setTimeout(300_000));
        assertThat(entries.count(namespace)).isEqualTo(count);
    }

    private void createNamespace(String id, String name) {
        api.call("POST", "admin/core/namespace?namespaceId=" + id + "&namespaceName=" + name);
    }

    private static Stream<String> files(int first, int count) {
        return IntStream.range(first, first + count).boxed().flatMap(i -> Stream.of("G/entry-" + i, "redis " + i));
    }

    private static void upload(Tab into, byte[] zip) {
        into.page().locator("[type=file]").setInputFiles(new FilePayload("export.zip", "application/zip", zip));
    }

    private static void counts(Tab in, int... expected) {
        assertThat(in.page().locator(".tally strong"))
                .hasText(IntStream.of(expected)
                        .mapToObj(count -> String.format(Locale.ENGLISH, "%,d", count))
                        .toArray(String[]::new));
    }
}
