package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What all actions and screens share: results, rights and time. Namespaces and accounts serve as the examples. */
@Tag("console")
@Tag("long")
class FrameIT extends BrowserSuite {
    private static final String NAMESPACE = "admin/core/namespace";

    private TestServer server;
    private AdminApi api;
    private Tab tab;
    private Page page;

    @BeforeAll
    void start() {
        server = closedAfterAll(TestServer.start("--registry.access.mode=required"));
        api = AdminApi.of(server);
        tab = openSharedTab(server, "namespaces");
        page = tab.logIn("nacos", Administrator.PASSWORD).sees("Log out").page();
    }

    @AfterEach
    void letWritesPass() {
        page.unrouteAll();
    }

    private Tab namespace(String id) {
        api.call("POST", NAMESPACE + "?namespaceDesc=first&namespaceName=" + id + "&namespaceId=" + id);
        return tab.go("namespaces?namespaceId=" + id + "&search=" + id).seesRow(id, "first");
    }

    private void onWrites(Consumer<Route> handler) {
        page.route("**/" + NAMESPACE, handler);
    }

    private Locator field(String label) {
        return page.locator("dialog").getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
    }

    private Route next(List<Route> held) {
        page.waitForCondition(() -> !held.isEmpty());
        return held.remove(0);
    }

    @Test
    void aWriteAndItsUndoShowProgressAndThenTheResultInTheChosenLanguage() throws IOException {
        List<Route> held = new ArrayList<>();
        namespace("slow").click("Rename");
        onWrites(held::add);
        field("Name").fill("slower");
        tab.confirm();
        Route write = next(held);

        assertThat(page.locator("dialog progress")).isVisible();
        page.keyboard().press("Escape");
        page.keyboard().press("Escape");
        assertThat(page.locator("dialog[open] .tools button")).hasText(new String[] {"Rename"});
        tab.checkAccessibility("en-waiting");
        write.resume();
        tab.sees("The namespace slow was renamed to").inChinese(() -> tab.sees("命名空间 slow 已重命名为"));

        tab.click("Undo");
        Route undo = next(held);
        assertThat(page.locator(".toast progress")).isVisible();
        undo.fulfill(new Route.FulfillOptions()
                .setResponse(undo.fetch())
                .setBody("{\"code\":0,\"data\":true,\"unreachable\":[\"127.0.0.9:1\"]}"));
        tab.sees("Undone: The namespace slow was renamed to")
                .sees("No answer from 127.0.0.9:1")
                .checkAccessibility("en-undone");
        api.await(NAMESPACE + "?namespaceId=slow", "namespaceShowName", "slow");
    }

    @Test
    void aFinishedWriteLeavesAUserWhoHasGoneElsewhere() {
        List<Route> held = new ArrayList<>();
        namespace("left").click("Delete");
        onWrites(held::add);
        tab.confirm();
        Route write = next(held);

        tab.go("history?namespaceId=left");
        assertThat(page.locator(".toast progress")).isVisible();
        write.resume();

        tab.sees("The namespace left was deleted.");
        assertThat(page.url()).endsWith("#/history?namespaceId=left");
    }

    @Test
    void aLostResponseIsNotTakenForARefusal() {
        namespace("lost").click("Rename");
        onWrites(write -> {
            write.fetch();
            write.abort();
        });
        field("Name").fill("lost and found");

        tab.confirm().sees("may have been made").confirm().sees("perhaps by your earlier attempt");
    }

    @Test
    void theMessageCoversNoButtonOfTheEditor() {
        namespace("covering").click("Rename").confirm().sees("The description of the namespace covering was saved.");
        page.locator(".toast").hover();
        tab.go("edit").page().locator(".ace_line").first().waitFor();
        page.mouse().wheel(0, 5000);

        page.waitForFunction("""
                () => {
                  const toast = document.querySelector('.toast').getBoundingClientRect();
                  return [...document.querySelectorAll('.bar button, .editing')].map(each => each.getBoundingClientRect())
                      .every(box => box.bottom <= toast.top + 1);
                }""");
    }

    @Test
    void namespacesFollowOthersAndNeitherRenameNorDeletionLosesAnything() throws IOException {
        namespace("shared").click("Rename");
        api.call("PUT", NAMESPACE + "?namespaceId=shared&namespaceName=shared&namespaceDesc=second");
        tab.seesRow("shared", "second").confirm().sees("changed meanwhile").click("Cancel");

        tab.click("Delete").sees("Deletes the name");
        api.call("PUT", "admin/ns/traffic?namespaceId=shared&warmUpSeconds=7");
        tab.sees("Its default traffic rule must be removed first").checkAccessibility("en-obstacle");
        assertThat(page.locator("dialog .tools .danger")).isDisabled();
        api.exchange("DELETE", NAMESPACE + "?namespaceId=shared").expect(400);
        tab.click("Remove rule").confirm().sees("The default traffic rule of the namespace shared was removed.");

        tab.click("Delete")
                .confirm()
                .sees("The namespace shared was deleted.")
                .click("Undo")
                .sees("Undone: The namespace shared was deleted.");
        tab.seesRow("shared", "second");
    }

    @Test
    void aRoleIsCreatedOnceAndLeadsToItsOwnPermissions() {
        api.reader("dev-readers", "all:*:*");
        tab.go("access?tab=roles&search=dev").click("Create");
        field("Role").fill("dev");
        tab.confirm().sees("The role dev was created.").click("Create");
        field("Role").fill("dev-readers");
        tab.confirm()
                .sees("The role dev-readers exists already")
                .click("Cancel")
                .click("Discard");
        api.call("POST", "auth/permission?role=dev&action=rw&resource=own:*:*");

        tab.row("dev").first().locator("a").last().click();

        tab.seesRow("dev", "own:*:*");
        assertThat(page.locator("tbody tr")).hasCount(1);
    }

    @Test
    void aPasswordIsTypedTwiceAndTheWidestRoleIsNeverPreselected() {
        tab.go("access?tab=users&search=rita").click("Create");
        field("User").fill("rita");
        page.locator("dialog [type=password]").first().fill("long-enough");
        page.locator("dialog [type=password]").last().fill("long-enuogh");
        assertThat(tab.sees("The two passwords differ").page().locator("dialog .primary"))
                .isDisabled();
        page.locator("dialog [type=password]").last().fill("long-enough");
        tab.confirm().sees("The user rita was created.");
        server.http().login("rita", "long-enough");
        api.get("auth/role/search")
                .valueStream()
                .map(role -> role.asString())
                .filter(role -> !role.equals("ROLE_ADMIN"))
                .forEach(role -> api.call("POST", "auth/role?username=rita&role=" + role));
        page.reload();

        // The dialog first reads the roles.
        List<Route> held = new ArrayList<>();
        page.route("**/auth/role/search*", held::add);
        tab.row("rita").getByText("Give role").dblclick();
        page.waitForCondition(() -> held.size() == 2);
        page.waitForResponse("**/auth/role/search*", () -> next(held).resume());
        page.waitForResponse("**/auth/role/search*", () -> next(held).resume());

        assertThat(page.locator("dialog select")).hasValue("");
        assertThat(page.locator("dialog .primary")).isDisabled();
        assertThat(page.locator("dialog")).hasCount(1);
    }

    @Test
    void aDeniedCallIsGrantedFromItsRowDespiteANoisyClient() throws IOException {
        AdminApi quiet = api.reader("quiet", "other:*:*");
        AdminApi noisy = api.reader("noisy", "other:*:*");
        String write = "admin/cs/config?groupName=G&content=a&dataId=";
        quiet.exchange("POST", write + "wanted").expect(403);
        quiet.exchange("POST", write + "wanted").expect(403);
        for (int i = 0; i < 60; i++) {
            noisy.exchange("POST", write + i).expect(403);
        }

        tab.go("access").seesRow("quiet", "config/wanted").seesRow("quiet", "operate");
        assertThat(tab.row("quiet").locator(".number")).hasText("2");
        assertThat(tab.row("noisy")).hasCount(10);
        tab.checkAccessibility("en-denied");
        tab.row("quiet").getByText("Grant").click();
        tab.confirm().seesRow("quiet", "Granted");

        quiet.call("POST", write + "wanted");
        assertThat(api.values("admin/core/access/denials", "user")).isEmpty();
    }

    @Test
    void rightsChangeWithoutANewLogin() {
        api.reader("team", "public:G:*");
        api.call("POST", "admin/cs/config?groupName=G&dataId=theirs&content=readable");
        String permission = "auth/permission?role=team&action=r&resource=public:G:*";
        try (Tab team = chromium.open(server, "en", "entry?groupName=G&dataId=theirs")) {
            Locator cluster = team.page().locator(".menu a:has-text('Cluster')");
            team.logIn("team", "team").sees("readable");

            api.call("DELETE", permission);
            assertThat(team.page().locator("main")).containsText(Pattern.compile("team (lacks|may not)"));
            api.call("POST", permission);
            assertThat(team.page().locator("main")).not().containsText(Pattern.compile("team (lacks|may not)"));
            team.sees("readable").go("namespaces");

            api.call("POST", "auth/role?username=team&role=ROLE_ADMIN");
            assertThat(cluster).isVisible();
            team.sees("New namespace");
            api.call("DELETE", "auth/role?username=team&role=ROLE_ADMIN");
            assertThat(cluster).isHidden();
            assertThat(team.page().getByText("New namespace")).isHidden();
        }
    }

    @Test
    void timesComeFromTheServerAndASnapshotIsNotCalledLive() {
        try (Tab ahead = chromium.open(server, "en", "cluster")) {
            ahead.page().clock().setSystemTime(System.currentTimeMillis() + 5 * 3_600_000L);

            ahead.logIn("nacos", Administrator.PASSWORD).seesRow("this member", " min");

            assertThat(ahead.row("this member").locator("time")).hasText(Pattern.compile("^\\d+ min$"));
            ahead.sees("Live").go("cluster?serviceName=orders");
            assertThat(ahead.page().locator(".live")).containsText("As of");
        }
    }
}
