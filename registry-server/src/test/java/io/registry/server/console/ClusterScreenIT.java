package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Table;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backups and certificates of a cluster, in the console and in {@code status}. Each member has other settings. */
@Tag("console")
class ClusterScreenIT extends BrowserSuite {

    private static final String SUMMARY = "admin/core/state/summary";

    private TestServer bare;
    private TestServer backingUp;
    private TestServer expiringFirst;
    private Path firstCertificate;

    @BeforeAll
    void start(@TempDir Path directory) {
        TestCertificates authority = TestCertificates.in(directory);
        TestCertificates.Pair early = authority.issueWith("early", "-ext", "san=ip:127.0.0.1", "-validity", "1");
        firstCertificate = early.certificate();
        TestCluster cluster = closedAfterAll(TestCluster.prepare(3, "--registry.access.mode=required"));
        bare = cluster.nodes().get(0);
        backingUp = withTls(
                cluster, 1, authority.issue("late"), "--registry.backup.directory=" + directory.resolve("backups"));
        expiringFirst = withTls(cluster, 2, early);
        cluster.nodes().forEach(TestServer::launch);
        cluster.nodes().forEach(TestServer::awaitReady);
        AdminApi api = AdminApi.of(bare);
        Await.until("a backup", AdminApi.WAIT, () -> latestBackup(api) > 0);
    }

    private static TestServer withTls(TestCluster cluster, int index, TestCertificates.Pair own, String... more) {
        Stream<String> tls = Stream.of(
                "--registry.tls.grpc=required",
                "--registry.tls.certificate=" + own.certificate(),
                "--registry.tls.private-key=" + own.key());
        TestServer node = cluster.nodes().get(index);
        TestServer changed =
                cluster.changed(node, Stream.concat(tls, Stream.of(more)).toArray(String[]::new));
        cluster.replace(node, changed);
        return changed;
    }

    private static long latestBackup(AdminApi api) {
        return api.get(SUMMARY).findPath("latestBackupMillis").asLong(0);
    }

    @Test
    void statusNamesTheNewestBackupAndTheFirstExpiry() throws IOException, CertificateException {
        String expiry;
        try (InputStream pem = Files.newInputStream(firstCertificate)) {
            X509Certificate first =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
            expiry = Table.time(first.getNotAfter().toInstant().toEpochMilli());
        }
        Shell shell = Shell.at(bare.address()).with(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD);

        assertThat(shell.run("status").out().lines())
                .endsWith(
                        "Latest scheduled backup: " + Table.time(latestBackup(AdminApi.of(bare))) + ", on "
                                + backingUp.address(),
                        "Certificate expiry: " + expiry + ", first on " + expiringFirst.address() + "; unknown for "
                                + bare.address());
    }

    @Test
    void anOperatorSeesThemInBothLanguagesButNobodyWithoutALogin() throws IOException {
        bare.http().newUser("team", "dev:*:*", "discover,operate");
        bare.http().anonymous().get("/v3/" + SUMMARY, "visible", "true").expect(403);

        try (Tab tab = chromium.open(bare, "en", "cluster")) {
            tab.logIn("team", "team")
                    .sees("Latest scheduled backup: ")
                    .sees("), on " + backingUp.address())
                    .sees("(in 23 hours), first on " + expiringFirst.address() + "; unknown for " + bare.address())
                    .checkAccessibility("en-cluster-backups");
            tab.inChinese(() -> tab.sees("最近一次定时备份：")
                    .sees("），位于 " + backingUp.address())
                    .sees(expiringFirst.address() + " 最先到期；" + bare.address() + " 的到期时间未知"));
            tab.checkLayout("cluster-backups", 320);
            assertThat(tab.page().locator("main")).not().containsText("Instances");
        }
    }

    @Test
    @Tag("long")
    void aMemberThatIsDownComesWithAdviceAndARemovedOneSaysWhy() throws IOException {
        try (TestCluster cluster = TestCluster.start(3, "--registry.access.mode=required")) {
            cluster.nodes().forEach(AdminApi::of);
            TestServer staying = cluster.nodes().get(0);
            TestServer leaving = cluster.nodes().get(1);
            try (Tab tab = chromium.open(staying, "en", "cluster")) {
                tab.logIn("nacos", Administrator.PASSWORD).seesRow(leaving.address(), "Up");
                leaving.stop();
                tab.sees("What to do: Start it again.").checkInBothLanguages("member-down", "建议：");
                leaving.restart();
                tab.seesRow(leaving.address(), "Up");

                try (Tab own = chromium.open(leaving, "en", "cluster")) {
                    own.logIn("nacos", Administrator.PASSWORD).sees("this member");
                    tab.row(leaving.address()).getByText("Remove").click();
                    tab.confirm().sees("The member " + leaving.address() + " was removed");

                    own.sees("no longer a member of its cluster").checkInBothLanguages("removed-member", "已不再是集群成员");
                    own.go("services").sees("All services that you may see").sees("no longer a member of its cluster");
                    assertThat(own.page().locator("body")).not().containsText("connection to the server is lost");
                    own.page().reload();
                    own.sees("no longer a member of its cluster");
                }
                tab.go("history?search=" + leaving.address()).seesRow("Remove member", leaving.address() + "Member");
                tab.checkInBothLanguages("history-member", "删除节点");
            }
        }
    }
}
