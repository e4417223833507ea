package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.FilePayload;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A filtered, partial or stale answer does not look like a whole one, in Chromium. */
@Tag("console")
@Tag("long")
class PartialAnswersIT extends BrowserSuite {

    private TestServer server;
    private AdminApi api;
    private Entries entries;
    private Tab tab;

    @BeforeAll
    void start() {
        server = closedAfterAll(TestServer.start("--registry.access.mode=required", "--registry.loss-guard.hold=10m"));
        api = AdminApi.of(server);
        entries = new Entries(api);
        tab = openSharedTab(server, "services?login=true");
        tab.logIn("nacos", Administrator.PASSWORD).sees("Create service");
    }

    @Test
    void onlyAnUnfilteredQuestionGetsTheAllClear() throws IOException {
        api.register("used", "127.92.0.1", "");
        try (Application consumer = Application.connect(api, "frontend", "127.92.0.9")) {
            consumer.subscribe("used", "");
            for (String filter : new String[] {"name=use&namespaceId=", "search=nobody", "namespaceId=prod"}) {
                tab.go("services").go("consumers?ip=127.92.0.1&" + filter).sees("Others were not asked");
                assertThat(tab.page().locator(".notice.good")).hasCount(0);
            }
            tab.checkInBothLanguages("consumers-filtered", "其余订阅者未被查询");
            tab.click("Ask without filters").sees("These subscribers have it");
        }
        assertThat(tab.page().locator(".notice.good")).containsText("No subscriber has 127.92.0.1");
    }

    @Test
    void instancesWhoseHeartbeatsHaveStoppedDoNotCountAsServing() throws IOException {
        String brief = Http.encode(
                "{\"preserved.heart.beat.interval\":\"1000\",\"preserved.heart.beat.timeout\":\"5000\",\"preserved.ip.delete.timeout\":\"600000\"}");
        for (int i = 1; i <= 12; i++) {
            if (i <= 3) {
                api.register("silent", "127.92.1." + i, "");
            } else {
                api.call(
                        "POST",
                        "client/ns/instance?serviceName=silent&port=80&ip=127.92.1." + i + "&metadata=" + brief);
            }
        }

        tab.go("service?serviceName=silent").sees("retains 9 lost instances").seesRow("127.92.1.9", "Lost, retained");
        assertThat(tab.row("Serving")).hasCount(3);
        tab.checkInBothLanguages("retained", "127.92.1.9");
        tab.go("services?search=silent").seesRow("silent", "3 of 12 serving");
        tab.go("consumers?serviceName=silent&ip=127.92.1.9&port=80").sees("is lost, but mass-loss protection");
    }

    @Test
    void aComparisonCountsWhatTheUserMayReadOnOneSideOnly() throws IOException {
        entries.publish("dev", "OPEN/both", "a", "");
        entries.publish("prod", "OPEN/both", "a", "");
        entries.publish("dev", "SHUT/one", "a", "");
        entries.publish("dev", "SHUT/two", "a", "");
        entries.publish("prod", "SHUT/unseen", "a", "");
        api.reader("narrow", "dev:*:*");
        api.call("POST", "auth/permission?role=narrow&resource=prod:OPEN:*&action=r");

        try (Tab narrow = chromium.open(server, "en", "compare?namespaceId=dev&other=prod")) {
            narrow.logIn("narrow", "narrow").sees("in none of these figures: 2 entries");
            narrow.checkInBothLanguages("compare", "未参与比较");
            narrow.go("compare?namespaceId=prod&other=dev&group=SHUT").sees("in none of these figures: 2 entries");
        }
        Shell shell =
                Shell.at(server.address()).with("REGISTRY_CLI_USER", "narrow").with(ServerOptions.PASSWORD, "narrow");
        assertThat(shell.run("config compare dev prod").is(0).err()).contains("in only one namespace: 2");
    }

    @Test
    void aPromotionLearnsOfAnEditBeforeAndAfterItsDialogOpens() throws IOException {
        entries.publish("public", "G/moving", "old", "");
        api.call("PUT", "admin/cs/config/gray?groupName=G&dataId=moving&grayName=canary&percent=10&content=new");
        tab.go("entry?groupName=G&dataId=moving").sees("Promote");
        entries.publish("public", "G/moving", "first-fix", "");
        tab.sees("first-fix").click("Promote").sees("was changed after this release began");

        entries.publish("public", "G/moving", "second-fix", "");
        tab.confirm().sees("Changed meanwhile: G/moving").checkInBothLanguages("promote", "期间有变更");
        assertThat(tab.page().locator("dialog")).containsText("second-fix");

        tab.confirm().sees("Promoted the gray release canary of moving in public.");
        assertThat(entries.field("public", "G/moving", "content")).isEqualTo("new");
    }

    @Test
    void aRefusedImportShowsTheNewFiguresAndNamesTheEntry() throws IOException {
        tab.go("import?namespaceId=filled");
        tab.page()
                .locator("[type=file]")
                .setInputFiles(new FilePayload("a.zip", "application/zip", Entries.zip("G/a", "1", "G/b", "2")));
        tab.sees("This is a preview");
        assertThat(tab.page().locator(".live")).containsText("As of");
        entries.publish("filled", "G/a", "1", "");
        tab.page().locator(".live").click();
        assertThat(tab.page().locator(".tally")).containsText("New 1");
        entries.publish("filled", "G/a", "theirs", "");

        tab.click("Import…").sees("Creates 1 entry");
        entries.publish("filled", "G/a", "theirs again", "");
        tab.confirm().sees("Changed meanwhile: G/a").checkInBothLanguages("import", "期间有变更");

        tab.confirm().sees("Undo");
        assertThat(entries.field("filled", "G/b", "content")).isEqualTo("2");
    }

    @Test
    void anImportWhoseAnswerIsLostShowsWhatWasWritten() throws IOException {
        tab.go("import?namespaceId=unsure");
        tab.page()
                .locator("[type=file]")
                .setInputFiles(new FilePayload("b.zip", "application/zip", Entries.zip("G/a", "1")));
        tab.page().route("**/config/import?*", route -> {
            route.fetch();
            route.abort();
        });
        try {
            tab.click("Import…").confirm().sees("may have been made").sees("There is nothing to import");
        } finally {
            tab.page().unrouteAll();
        }
    }

    @Test
    void aRefusedCloneShowsTheNewFiguresAndNamesTheEntry() {
        entries.publish("from", "G/a", "1", "");
        entries.publish("from", "G/b", "2", "");
        api.call("POST", "admin/core/namespace?namespaceId=into&namespaceName=into");
        tab.go("configuration?namespaceId=from").seesRow("a", "G");
        tab.page().locator("thead [type=checkbox]").check();
        tab.click("Clone").page().locator("dialog select").first().selectOption("into");
        tab.sees("Creates 2 entries");

        entries.publish("into", "G/a", "theirs", "");
        tab.confirm().sees("Changed meanwhile: G/a").sees("Creates 1 entry");

        tab.confirm().sees("Undo");
        assertThat(entries.count("into")).isEqualTo(2);
    }

    @Test
    void aRefusedRewindOrRestoreShowsThePresentAndNamesTheEntry() throws IOException {
        entries.publish("past", "G/a", "first", "");
        long at = Long.parseLong(entries.field("past", "G/a", "modifyTime")) + 1;
        Await.until("a later time", AdminApi.WAIT, () -> System.currentTimeMillis() > at);
        entries.publish("past", "G/a", "second", "");
        tab.go("rewind?namespaceId=past&atMillis=" + at).click("Take back");

        entries.publish("past", "G/new", "theirs", "");
        tab.confirm().sees("Changed meanwhile:").sees("G/new").checkInBothLanguages("rewind", "期间有变更");
        assertThat(tab.page().locator("dialog")).containsText("1 to roll back, 0 to restore, 1 to delete");
        tab.confirm().sees("Took past back to ");

        tab.go("versions?namespaceId=past&groupName=G&dataId=a").click("Restore this text");
        entries.publish("past", "G/a", "third", "");
        tab.confirm().sees("Changed meanwhile: G/a");
        assertThat(tab.page().locator("dialog")).containsText("third");
        tab.confirm().sees("Restored the earlier text of a in past.");
        assertThat(entries.field("past", "G/a", "content")).isEqualTo("second");
    }

    @Test
    void oneMemberOfTwoSaysThatItHasNoQuorumAndDoubtsItsWrite() throws IOException {
        try (TestCluster cluster = TestCluster.start(2)) {
            TestServer first = cluster.nodes().get(0);
            AdminApi admin = AdminApi.of(first);
            cluster.nodes().forEach(TestServer::stop);
            first.restart();
            try (Tab alone = chromium.open(first, "en", "now?login=true")) {
                alone.logIn("nacos", Administrator.PASSWORD).sees("No quorum");

                admin.exchange("POST", "admin/core/namespace?namespaceId=never&namespaceName=never");
                alone.seesRow("never", "Outcome unknown").checkInBothLanguages("no-quorum", "结果未知");
            }
        }
    }

    @Test
    void aRemovedMemberSaysSo() throws IOException {
        try (TestCluster cluster = TestCluster.start(2)) {
            TestServer staying = cluster.leader();
            TestServer removed = cluster.nodes().get(1 - cluster.nodes().indexOf(staying));
            AdminApi.of(staying).call("DELETE", "admin/core/cluster/member?address=" + removed.address());
            try (Tab outside = chromium.open(removed, "en", "services")) {
                outside.sees("no longer a member of its cluster").checkInBothLanguages("removed", "已不再是集群成员");
                assertThat(outside.page().locator("main")).not().containsText("connection to the server is lost");
            }
        }
    }
}
