package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a Chinese reader is told of mistakes and outages, by a member that must forward changes to the leader. */
@Tag("console")
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ErrorsIT extends BrowserSuite {
    private static final String SEND = """
            async ([method, path, query]) => {
              const [{send}, {plainSentence}] = await Promise.all(['api', 'errors'].map(name => import(`./console/${name}.js`)));
              const {failure} = await send({method, path, params: Object.fromEntries(new URLSearchParams(query))});
              return failure ? plainSentence(failure) : 'accepted';
            }""";
    private static final String FORM_ACCEPTS =
            "async ([rule, value]) => !(await import('./console/names.js')).mistake({name: '', rule}, value)";

    private static final Pattern ENGLISH = Pattern.compile("[a-z]+ [a-z]+ [a-z]+ [a-z]+|authorization failed");

    private TestCluster cluster;
    private TestServer follower;
    private AdminApi api;
    private Tab tab;

    @BeforeAll
    void start() {
        cluster = closedAfterAll(TestCluster.start(3, "--registry.access.mode=required"));
        TestServer leader = cluster.leader();
        follower = cluster.nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
        api = AdminApi.of(follower);
        Await.until(
                "the feature level",
                AdminApi.WAIT,
                () -> api.exchange("POST", "auth/token?name=laptop").statusCode() == 200);
        api.reader("rita", "dev:*:*");
        api.call("POST", "admin/core/namespace?namespaceId=dev&namespaceName=dev");
        api.call("POST", "admin/cs/config?namespaceId=dev&groupName=G&dataId=a&content=1");
        tab = closedAfterAll(chromium.open(follower, "zh-CN", "namespaces"));
        tab.logIn("nacos", Administrator.PASSWORD).sees("新建命名空间");
    }

    @AfterEach
    void closeDialog() {
        tab.page().evaluate("document.querySelector('dialog')?.close()");
    }

    private String send(String method, String call) {
        String[] parts = call.split("\\?", 2);
        return String.valueOf(tab.page().evaluate(SEND, List.of(method, parts[0], parts[1])));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST   | admin/core/namespace?namespaceId=dev&namespaceName=x | 该命名空间 ID 已存在。
            POST   | admin/core/namespace?namespaceId=a/b&namespaceName=x | 命名空间 ID 最多 64 个字符，只能包含英文字母、数字、- 和 _。
            POST   | auth/user?username=rita&password=long-enough         | 用户 rita 已存在。
            POST   | auth/user?username=a b&password=long-enough          | 用户名和角色名最多 64 个字符，且不能包含空格、双引号或反斜杠。
            DELETE | auth/user?username=nacos                             | nacos 是最后一个本地管理员。请先为其他本地用户绑定 ROLE_ADMIN 角色。
            POST   | auth/role?role=r&username=张三                         | 用户 张三 不存在。
            POST   | auth/token?name=laptop                               | 用户 nacos 已有名为“laptop”的令牌。
            POST   | admin/ns/service?serviceName=%20                     | 请填写服务名。
            POST   | admin/ns/instance?serviceName=s&ip=127.0.2.1&port=21171.5 | 端口必须是 0 到 65535 之间的整数。
            PUT    | admin/ns/drain?network=127.0.2.0/99                  | “127.0.2.0/99”不是有效的网段。请填写 IP 地址和前缀长度，例如 10.0.0.0/8。
            POST   | admin/cs/config?groupName=G&dataId=a b&content=1     | Data ID 不能是“.”或“..”，最多 256 个字符，只能包含英文字母、数字以及 - _ : . 这四种符号。
            POST   | admin/cs/config?namespaceId=dev&groupName=G&dataId=a&content=2&casMd5=00000000000000000000000000000000 | 未保存：内容已被他人修改，或已存在。
            POST   | admin/core/cluster/member?address=a b                | 节点地址应为主机加 HTTP 端口，例如 10.0.0.4:8848。
            DELETE | admin/core/cluster/member?id=gone                    | gone 不是本集群的节点。
            POST   | admin/cs/config/syntax?type=pdf&content=1           | 类型不能为“pdf”。
            PUT    | admin/ns/drain?ip=127.0.2,1                          | 请填写 IP 地址或主机名，不要带端口。
            DELETE | admin/core/namespace?namespaceId=public              | 命名空间 public 不能修改，也不能删除。
            """)
    void aMistakeGetsASentence(String method, String call, String sentence) {
        assertThat(send(method, call)).isEqualTo(sentence);
    }

    @Test
    void theLeadersRefusalKeepsItsKindAndFollowsTheLanguage() {
        tab.go("cluster").click("添加节点").page().locator("dialog input").fill(follower.address());
        Locator alert = tab.confirm().page().locator("dialog [role=alert]");
        assertThat(alert).hasText(follower.address() + " 已经是集群节点。");

        String switchLanguage = "async () => (await import('./console/text.js')).switchLanguage()";
        tab.page().evaluate(switchLanguage);
        assertThat(alert).hasText(follower.address() + " is a member already.");
        tab.page().evaluate(switchLanguage);
    }

    @Test
    void aFormNamesAMistakeBeforeItIsSent() throws IOException {
        Locator id =
                tab.go("namespaces").click("新建命名空间").page().locator("dialog").getByLabel("ID");
        Locator confirm = tab.page().locator("dialog .tools button").last();
        id.fill("测试 环境");
        assertThat(tab.page().locator("dialog .mistake")).containsText("命名空间 ID 最多 64 个字符");
        assertThat(confirm).isDisabled();
        tab.checkAccessibility("zh-mistake");

        id.fill("test");
        assertThat(confirm).isEnabled();
    }

    @Test
    void theEditorNamesAMistakeInANameAndInTheText() {
        Locator dataId = tab.go("edit?namespaceId=dev").page().getByLabel("Data ID");
        dataId.fill("订单.yaml");
        assertThat(tab.page().locator(".mistake").first()).containsText("最多 256 个字符");

        dataId.fill("orders.yaml");
        tab.page().locator(".ace_content").click();
        tab.page().keyboard().insertText("version: @version@");
        tab.sees("以该字符开头的值需要加引号。");

        tab.page().keyboard().press("ControlOrMeta+a");
        tab.page().keyboard().insertText("port: 1\nport: 2");
        Locator error = tab.page().locator("main .notice.bad");
        assertChinese(error, "该键重复出现");
        error.getByText("服务器原文").click();
        assertThat(error.innerText()).contains("port");
    }

    @Test
    void aGrantNamesAMistakeInAPatternAndTrimsIt() throws IOException {
        Locator dialog =
                tab.go("access?tab=permissions").click("^\\s*授权").page().locator("dialog");
        Locator group = dialog.getByLabel("分组");
        for (String mistake : List.of("订单", "A,B")) {
            group.fill(mistake);
            assertThat(dialog.locator(".mistake")).containsText("分组名最多 128 个字符");
            assertThat(dialog.locator(".tools button").last()).isDisabled();
        }
        tab.checkAccessibility("zh-grant");

        group.fill("PAY* ");
        dialog.getByLabel("范围").selectOption("config/");
        dialog.getByLabel("服务名或 Data ID").fill("a,b");
        assertThat(dialog.locator(".mistake")).containsText("Data ID");
        dialog.getByLabel("服务名或 Data ID").fill(" *.yaml");

        assertThat(tab.confirm().page().locator(".toast"))
                .containsText(Pattern.compile("已授予.*:PAY\\*:config/\\*\\.yaml 的"));
    }

    @Test
    void aMistypedAddressOfConsumersGetsItsRule() throws IOException {
        Locator alert = tab.go("consumers?ip=127.0.2,1").page().locator("main [role=alert]");

        assertThat(alert).hasText("请填写 IP 地址或主机名，不要带端口。");
        tab.checkAccessibility("zh-consumers");
    }

    @Test
    void copiedLinesThatBreakTheSyntaxGetASentence() throws IOException {
        String entry = "admin/cs/config?groupName=G&dataId=lines.yaml&type=yaml&namespaceId=";
        api.call("POST", entry + "dev&content=" + Http.encode("a: [\n  1\n  ]"));
        api.call("POST", entry + "public&content=" + Http.encode("a: {\n  1\n  }"));
        tab.go("compare?namespaceId=dev&other=public&groupName=G&dataId=lines.yaml")
                .page()
                .getByLabel("选择第 1 行的差异")
                .check();

        Locator error = tab.click("复制所选 1 行").page().locator("dialog .notice.bad");
        assertChinese(error, "有语法错误");
        assertThat(error).containsText("服务器原文");
        tab.checkAccessibility("zh-copied-lines");
    }

    @Test
    void theServersWordsAreShownOnRequest() throws IOException {
        tab.go("cluster").click("添加节点").page().locator("dialog input").fill("127.0.0.1:" + Ports.free());
        Locator alert = tab.confirm().page().locator("dialog [role=alert]");

        assertChinese(alert, "没有响应");
        tab.checkAccessibility("zh-add-member");
        alert.getByText("服务器原文").click();
        assertThat(alert.innerText()).containsPattern(ENGLISH);
        tab.checkAccessibility("zh-add-member-original");
    }

    @ParameterizedTest
    @CsvSource({"STARTING, 该节点正在启动", "WRITE_ONLY, 该节点的状态为 WRITE_ONLY"})
    void aMemberThatDoesNotServeSaysWhy(String status, String sentence) {
        String set = "admin/ns/ops/switches?debug=true&entry=overriddenServerStatus&value=";
        api.call("PUT", set + status);
        try {
            assertThat(send("GET", "admin/ns/service/list?pageNo=1")).startsWith(sentence);
        } finally {
            api.call("PUT", set + "null");
        }
    }

    @Test
    void aDenialByAHandlerIsListedWithWhatIsMissing() throws IOException {
        try (Tab other = chromium.open(follower, "zh-CN", "access")) {
            other.logIn("rita", "rita").sees("rita");
            assertThat(other.page().evaluate(SEND, List.of("GET", "auth/account", "username=nacos")))
                    .isEqualTo("你没有执行该操作的权限。");
        }

        assertChinese(tab.go("access").row("rita 没有管理员角色"), "缺少权限");
        tab.checkAccessibility("zh-denied");
    }

    /** Awaits the text first. What is folded away does not count. */
    private static void assertChinese(Locator place, String text) {
        assertThat(place).containsText(text);
        assertThat(place.innerText()).doesNotContainPattern(ENGLISH);
    }

    @Test
    void theRulesOfFormsAreThoseOfTheServer() {
        Map<String, String> calls = Map.ofEntries(
                Map.entry("namespace-id", "POST admin/core/namespace?namespaceName=n&namespaceId="),
                Map.entry("namespace-name", "POST admin/core/namespace?namespaceName="),
                Map.entry("service-name", "POST admin/ns/service?serviceName=G%40%40"),
                Map.entry("group-name", "POST admin/ns/service?serviceName=g&groupName="),
                Map.entry("data-id", "POST admin/cs/config?groupName=G&content=1&dataId="),
                Map.entry("cluster-name", "POST admin/ns/instance?serviceName=c&ip=127.0.2.1&port=1&clusterName="),
                Map.entry("host", "POST admin/ns/instance?serviceName=h&ephemeral=true&port=1&ip="),
                Map.entry("port", "POST admin/ns/instance?serviceName=p&ip=127.0.2.1&port="),
                Map.entry("account-name", "POST auth/role/definition?role="),
                Map.entry("token-name", "POST auth/token?name="),
                Map.entry("zone-name", "GET admin/ns/drain/preview?zone="),
                Map.entry(
                        "gray-name",
                        "PUT admin/cs/config/gray?namespaceId=dev&groupName=G&content=2&percent=1&dataId="));
        List<String> values = List.of(
                "a",
                "A-1",
                "a_b",
                "a.b",
                "a:b",
                "-a",
                "..",
                "a b",
                "a\u3000b",
                "a\u00a0b",
                "a/b",
                "a\"b",
                "a\\b",
                "a*",
                "@a",
                "a@b",
                "a@@b",
                "订单",
                "é",
                "::1",
                "[::1]",
                "1::2::3",
                "127.0.2.1:80",
                "0",
                "65535",
                "65536",
                "1.5",
                "-1",
                "b".repeat(64),
                "b".repeat(65),
                "b".repeat(128),
                "b".repeat(129),
                "b".repeat(256),
                "b".repeat(257),
                "b".repeat(512),
                "b".repeat(513));
        SoftAssertions.assertSoftly(softly -> calls.forEach((rule, call) -> {
            String[] parts = call.split(" ", 2);
            for (String value : values) {
                String path = parts[1];
                if (rule.equals("gray-name")) {
                    // An entry takes only a few releases.
                    path += "gray" + values.indexOf(value) + "&grayName=";
                }
                int status = api.exchange(parts[0], path + Http.encode(value)).statusCode();
                softly.assertThat(tab.page().evaluate(FORM_ACCEPTS, List.of(rule, value)))
                        .as("%s: %s, status %d", rule, value, status)
                        .isEqualTo(status == 200);
            }
        }));
    }

    @Test
    void aDenialNamesThePermissionAndFailedLoginsTheWait() {
        try (Tab other = chromium.open(follower, "zh-CN", "entry?namespaceId=public&groupName=G&dataId=a")) {
            other.logIn("rita", "wrong").sees("用户名或密码错误。");
            other.logIn("rita", "rita").sees("rita");
            assertThat(other.page()
                            .evaluate(
                                    SEND, List.of("DELETE", "admin/cs/config", "namespaceId=dev&groupName=G&dataId=a")))
                    .isEqualTo("你没有对 dev:G:config/a 的 operate 权限。");
        }
        String[] said = {""};
        Await.until("the limit", AdminApi.WAIT, () -> {
            said[0] = send("POST", "auth/user/login?username=guessed&password=" + System.nanoTime());
            return !said[0].equals("用户名或密码错误。");
        });
        assertThat(said[0]).matches("登录失败次数过多，请在 \\d+ 秒后重试。");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aSilentMemberIsToldWithoutTheServersWords() throws IOException {
        api.call("POST", "admin/ns/service?serviceName=compared");
        cluster.nodes().stream()
                .filter(node -> !node.equals(follower))
                .findFirst()
                .orElseThrow()
                .stop();

        tab.go("cluster?namespaceId=public&serviceName=compared");
        assertChinese(tab.page().locator("main table:has(th:text('记录'))").last(), "服务器原文");
        tab.page().locator("main table").last().scrollIntoViewIfNeeded();
        tab.checkAccessibility("zh-compare-members");
    }

    /** The server reports this only in the seconds between a member's death and its detection. */
    @Test
    void theCauseOfAProblemIsShownOnRequest() throws IOException {
        tab.go("now").page().evaluate("""
                async () => {
                  const {render} = await import('./console/lit.js');
                  const {problemList} = await import('./console/parts/problems.js');
                  const values = {cause: 'there is no stream to it at 127.0.0.1:9849'};
                  const problem = {kind: 'member-down', reason: 'no-report', subject: '127.0.0.1:8848', values};
                  const dialog = document.body.appendChild(document.createElement('dialog'));
                  dialog.addEventListener('close', () => dialog.remove());
                  render(problemList([{...problem, severity: 'warning'}]), dialog);
                  dialog.showModal();
                }""");
        Locator problem = tab.page().locator("dialog li");

        problem.locator("summary").first().click();

        assertChinese(problem, "服务器原文");
        tab.checkAccessibility("zh-silent-member");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anOutageIsToldWithoutTheServersWords() throws IOException {
        List<TestServer> others =
                cluster.nodes().stream().filter(node -> !node.equals(follower)).toList();
        tab.go("now");
        others.forEach(TestServer::stop);

        Locator problems = tab.page().locator(".problems summary");
        assertThat(problems.first()).isVisible();
        Await.until(
                "the loss of the leader",
                AdminApi.WAIT,
                () -> send("POST", "admin/core/namespace?namespaceName=late").startsWith("多数节点没有响应"));
        assertThat(problems.filter(new Locator.FilterOptions().setHasText(Pattern.compile("[a-z]+ [a-z]+ [a-z]+"))))
                .hasCount(0);
        tab.checkAccessibility("zh-outage");
    }
}
