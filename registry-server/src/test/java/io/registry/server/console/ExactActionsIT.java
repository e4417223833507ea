package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.FilePayload;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An action does what its dialog says, and nothing else, in Chromium. */
@Tag("console")
@Tag("long")
class ExactActionsIT extends BrowserSuite {

    private AdminApi api;
    private Entries entries;
    private Tab tab;

    @BeforeAll
    void start() {
        TestServer server = closedAfterAll(
                TestServer.start("--registry.access.mode=required", "--registry.health-check.networks=127.7.0.0/16"));
        api = AdminApi.of(server);
        entries = new Entries(api);
        tab = openSharedTab(server, "services?login=true");
        tab.logIn("nacos", Administrator.PASSWORD).sees("Create service");
    }

    @Test
    void aGrantGivesOnlyTheDeniedPermission() throws IOException {
        api.call("POST", "auth/role/definition?role=ops");
        api.call("POST", "auth/permission?role=ops&resource=*:*:*&action=rw");
        api.call("POST", "auth/user?username=ops&password=ops-password");
        AdminApi user = api.as("ops", "ops-password");
        String write = "admin/cs/config?groupName=G&content=x&dataId=";
        user.exchange("POST", write + "wanted").expect(403);

        tab.go("access?search=ops").seesRow("ops", "config/wanted").click("Grant");
        field("New role").fill("ROLE_ADMIN");
        tab.sees("The role ROLE_ADMIN exists already");
        assertThat(tab.page().locator("dialog .tools button").last()).isDisabled();
        field("New role").fill("ops-2");
        tab.sees("ops gets the new role ops-2, which has only").checkInBothLanguages("grant", "将获得新角色 ops-2");
        tab.confirm().seesRow("ops", "Granted");

        user.call("POST", write + "wanted");
        user.exchange("POST", write + "other").expect(403);
        tab.click("Undo").sees("Undone");
        user.exchange("POST", write + "wanted").expect(403);
        assertThat(api.values("auth/role/definition/list?search=ops", "role")).containsExactly("ops");
    }

    @Test
    void theRemovalOfAUserNamesTheRolesThatEndWithIt() throws IOException {
        api.reader("pay", "public:PAY:*");

        tab.go("access?tab=users&search=pay").seesRow("pay", "Remove");
        tab.row("pay").getByText("Remove").click();

        tab.sees("also deletes the role pay and its permissions (1)")
                .checkInBothLanguages("remove-user", "角色 pay 没有其他用户");
    }

    @Test
    void aReleaseThatIsStoppedAndResumedStillWarnsOfAnEdit() throws IOException {
        entries.publish("public", "G/fixed", "old", "");
        api.call("PUT", "admin/cs/config/gray?groupName=G&dataId=fixed&grayName=canary&percent=10&content=new");
        entries.publish("public", "G/fixed", "hotfix", "");

        tab.go("entry?groupName=G&dataId=fixed").click("^\\s*Stop\\s*$").confirm();
        tab.click("Undo").sees("Undone").click("Promote");

        tab.sees("was changed after this release began").checkInBothLanguages("resumed", "正式内容有过修改");
    }

    @Test
    void aWeightAndADisablingEachKeepTheirExpiry() throws IOException {
        String overrides = "admin/ns/override/list?serviceName=tuned";
        api.register("tuned", "127.91.0.1", "");
        tab.go("service?serviceName=tuned").seesRow("127.91.0.1", "Serving").click("Edit");
        field("Weight").fill("0.3");
        tab.confirm().seesRow("127.91.0.1", "0.3").click("Disable");
        tab.page().locator("dialog select").selectOption("300");
        tab.checkInBothLanguages("disable", "下线");
        tab.confirm().sees("Weight and metadata: never").checkInBothLanguages("two-expiries", "权重和元数据：");
        assertThat(api.values(overrides, "enabledExpiresAtMillis")).hasSize(1);

        tab.click("^\\s*Enable\\s*$").confirm().seesRow("127.91.0.1", "Serving");
        assertThat(api.get(overrides).toString()).contains("\"weight\":0.3").doesNotContain("xpiresAt", "enabled");

        tab.click("Disable").confirm().seesRow("127.91.0.1", "by an operator").click("Edit");
        tab.page().locator("dialog select").selectOption("300");
        tab.confirm().sees("Disabled: never");
        assertThat(api.values(overrides, "expiresAtMillis")).hasSize(1);
    }

    @Test
    void aServiceIsAnObstacleToTheDeletionOfItsNamespace() throws IOException {
        api.call("POST", "admin/core/namespace?namespaceId=ending&namespaceName=ending");
        api.call("POST", "admin/ns/service?namespaceId=ending&serviceName=idle");

        tab.go("namespaces?search=ending").seesRow("ending", "Delete").click("Delete");
        tab.sees("Its services (1) must be deleted first").checkInBothLanguages("delete-namespace", "还有 1 个服务");
        api.exchange("DELETE", "admin/core/namespace?namespaceId=ending").expect(400);

        tab.go("service?namespaceId=ending&serviceName=idle&tab=settings").click("Delete service");
        assertThat(tab.page().locator("dialog")).containsText("traffic rule");
        tab.checkInBothLanguages("delete-service", "流量规则，无法撤销");
        tab.confirm().sees("The service idle was deleted.");
        api.call("DELETE", "admin/core/namespace?namespaceId=ending");
    }

    @Test
    void aRegistrationNamesTheOverrideThatAwaitsIt() throws IOException {
        api.call("POST", "admin/ns/service?serviceName=db&ephemeral=false");
        api.call("PUT", "admin/ns/override?serviceName=db&scope=address&ip=127.91.0.2&port=80&enabled=false&weight=2");

        tab.go("service?namespaceId=public&serviceName=db").click("Register instance");
        field("IP or host name").fill("127.91.0.2");
        field("Port").fill("80");

        tab.sees("disables this instance").checkInBothLanguages("register", "使该实例下线");
        field("Port").fill("81");
        assertThat(tab.page().locator("dialog")).not().containsText("disables this instance");
    }

    @Test
    void anUndoOfSeveralSetsChecksAllFirst() throws IOException {
        int count = ChangeSet.ENTRIES_MAX + 100;
        api.call("POST", "admin/core/namespace?namespaceId=many&namespaceName=many");
        byte[] zip = Entries.zip(IntStream.range(0, count)
                .boxed()
                .flatMap(i -> Stream.of("G/e" + (10_000 + i), "text"))
                .toArray(String[]::new));
        tab.go("import?namespaceId=many");
        tab.page().locator("[type=file]").setInputFiles(new FilePayload("many.zip", "application/zip", zip));
        tab.click("Import…").confirm().sees("Undo");
        tab.page().locator(".toast").hover();

        entries.publish("many", "G/e10000", "edited", "");
        tab.click("Undo").sees("Nothing was undone").sees("G/e10000").inChinese(() -> tab.sees("未撤销"));
        assertThat(entries.count("many")).isEqualTo(count);

        entries.publish("many", "G/e10000", "text", "");
        tab.click("Undo").sees("Undone");
        assertThat(entries.count("many")).isZero();
    }

    @Test
    void anExportSaysThatItLeavesGrayReleasesOut() throws IOException {
        entries.publish("shipped", "G/tried", "old", "");
        api.call(
                "PUT",
                "admin/cs/config/gray?namespaceId=shipped&groupName=G&dataId=tried&grayName=c&percent=10&content=new");

        tab.go("configuration?namespaceId=shipped").seesRow("tried", "G").click("Export");

        tab.sees("Gray releases are left out").checkInBothLanguages("export", "不含灰度发布");
    }

    @Test
    void aCheckThatWouldNotBeSentAsTypedIsRefused() throws IOException {
        api.call("POST", "admin/ns/instance?serviceName=probed&ip=127.91.0.3&port=80&ephemeral=false");
        tab.go("service?namespaceId=public&serviceName=probed&tab=checks").click("Edit");
        tab.page().locator("dialog select").selectOption("HTTP");

        field("Path").fill("/he alth");
        tab.confirm().sees("The path \"/he alth\" contains a blank");
        field("Path").fill("/health");
        tab.page().locator("dialog textarea").fill("X-Key: 1\nHost: db.local:8080");
        tab.confirm().sees("Header number 2 cannot be sent");
        tab.page().locator("dialog textarea").fill("Host: db.local");
        tab.confirm().sees("may not send the header Host").checkInBothLanguages("check", "不能发送请求头 Host");
        tab.page().locator("dialog textarea").fill("X-Key: 1");
        tab.confirm().sees("The health check of the cluster DEFAULT of");
    }

    private Locator field(String label) {
        return tab.page().locator("dialog").getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
    }
}
