package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.ReverseProxy;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console behind the manual's load balancers, which send each call to another member, while the members die. */
@Tag("console")
@Tag("long")
class BalancedClusterIT extends BrowserSuite {

    @ParameterizedTest
    @ValueSource(strings = {"nginx", "haproxy"})
    @SuppressWarnings("try")
    void itWritesAndSaysWhatIsLeftOfTheCluster(String program, @TempDir Path directory) throws IOException {
        Program.assume(program);
        int port = Ports.free();
        try (TestCluster cluster = TestCluster.forkApart(3, "--registry.access.mode=required");
                ReverseProxy proxy = program.equals("nginx")
                        ? ReverseProxy.nginx(directory, port, ReverseProxy.recipe(program, port, cluster.nodes()))
                        : ReverseProxy.haproxy(directory, port, ReverseProxy.recipe(program, port, cluster.nodes()));
                Tab tab = chromium.open(
                        "http://127.0.0.1:" + port + "/",
                        new Browser.NewContextOptions().setLocale("en"),
                        "namespaces")) {
            cluster.nodes().forEach(AdminApi::of);
            tab.logIn("nacos", Administrator.PASSWORD).click("New namespace");
            tab.page().locator("dialog input").first().fill("Staging");
            tab.confirm().sees("The namespace Staging was created.").click("Rename");
            tab.page().locator("dialog input").first().fill("Trial");
            tab.confirm()
                    .seesRow("Trial", "Rename")
                    .click("Undo")
                    .sees("Undone")
                    .seesRow("Staging", "Rename");

            List<TestServer> others = cluster.nodes().stream()
                    .filter(node -> !node.equals(cluster.leader()))
                    .toList();
            TestServer first = cluster.leader();
            first.kill();
            AdminApi api = new AdminApi(others.get(0), Administrator.AUTHORIZATION);
            Await.until(
                    "a successor",
                    AdminApi.WAIT,
                    () -> api.exchange("PUT", "admin/ns/drain?ip=127.0.7.1").statusCode() == 200);
            tab.go("cluster?serviceName=orders").seesRow(first.address(), "No answer");
            tab.click("Repair").confirm().sees("After the repair of orders, not all members agree or answered");
            Locator leaders = tab.row("Leader");
            assertThat(leaders).hasCount(1);

            TestServer second = cluster.leader();
            second.kill();

            tab.sees("This member reaches no leader, so writes have stopped").seesRow(second.address(), "No answer");
            assertThat(leaders).hasCount(0);
            tab.checkAccessibility("en-no-leader");
            TestServer last = others.get(others.get(0).equals(second) ? 1 : 0);
            assertThat(last.http().get("/v3/admin/core/cluster/member").data().findValuesAsString("leader"))
                    .containsOnly("false");

            tab.go("namespaces").seesRow("Staging", "Rename");
            last.kill();
            tab.sees("may be out of date").sees("Reconnecting").seesRow("Staging", "Rename");
        }
    }
}
