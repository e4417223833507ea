package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The arguments that the commands of the jar take, and what they print when they fail. */
@ExtendWith(SharedServer.class)
class CommandsTest {

    private record Ended(int status, String output) {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--server=@",
                "--server @",
                "--server=@/",
                "--server=@/nacos",
                "--server=HTTP://@",
                "--server http://@/nacos --user nacos",
                "--server=http://@/nacos/index.html?x=1#/services"
            })
    void everyFormOfAnAddressReachesTheServer(String form, TestServer server) {
        Ended ended = run(("status " + form.replace("@", server.address())).split(" ", -1));

        // Other tests may have left problems on the shared server.
        assertThat(ended.status()).as(ended.output()).isIn(0, 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status --sever=a:1              | status: --sever: unknown option (expected: --server or --user)
            status --server                 | status: --server: no value (expected: --server=VALUE)
            status a:1                      | status: a:1: unexpected argument (expected: only options)
            status --user=a --user b        | status: --user: given twice (expected: once)
            status --server=a:1,b:1         | status: --server: a:1,b:1 (expected: one address; any member will do)
            status --server=a:70000         | status: --server: a:70000 (expected: HOST:PORT, [IPV6]:PORT, or an http
            status --server=nacos:hush@a:1  | status: --server: contains a login
            backup                          | backup: FILE: missing (expected: one path)
            backup --allow-stale=no f       | backup: --allow-stale: has a value (expected: none)
            restore --password=hush f       | restore: --password: unknown option
            verify-backup a b               | verify-backup: FILE: a, b (expected: one path)
            force-new-cluster -y data       | force-new-cluster: -y: unknown option (expected: --yes)
            """)
    void aUsageErrorGivesItsReason(String line, String reason) {
        Ended ended = run(line.split(" ", -1));

        assertThat(ended.status()).isEqualTo(2);
        assertThat(ended.output()).startsWith(reason).contains("\nusage: ").doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            503 | {"code":30000,"message":"server error","data":"not now"} | refused with status 503: not now
            500 | {"code":30000,"data":"errCode: 500, errMsg: no leader "} | refused with status 500: no leader
            404 | {"status":404,"error":"Not Found"}                       | refused with status 404: Not Found
            400 | requires TLS                                             | refused with status 400: requires TLS
            502 | <html>Bad Gateway</html>                                 | refused with status 502: the answer is not a registry's (expected: its HTTP port in --server)
            200 | {}                                                       | the answer is not a registry's (expected: its HTTP port in --server)
            """)
    void aRefusalIsPrintedWithoutItsWrapping(int status, String body, String printed) throws IOException {
        HttpServer stub = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        stub.createContext("/proxy/nacos/v3/admin/core/state/problems", exchange -> {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        stub.start();
        try {
            assertThat(run("status", "--server=127.0.0.1:" + stub.getAddress().getPort() + "/proxy"))
                    .isEqualTo(new Ended(2, "status failed: " + printed));
        } finally {
            stub.stop(0);
        }
    }

    @Test
    void aServerThatIsDownIsNamed() {
        String address = "127.0.0.1:" + Ports.free();

        assertThat(run("status", "--server=" + address).output())
                .startsWith("status failed: no answer from http://" + address + "/nacos/: cannot connect (expected: ");
    }

    @Test
    void anUnusableFileIsNamedWithTheReason(@TempDir Path directory) {
        Path nowhere = directory.resolve("no/first.backup");

        assertThat(run("verify-backup", directory.toString()).output()).contains(directory + ": is a directory");
        assertThat(run("backup", "--server=127.0.0.1:" + Ports.free(), nowhere.toString())
                        .output())
                .contains(nowhere + ": no such directory");
    }

    @Test
    void statusSaysWhatAFormingClusterWaitsFor() {
        try (TestCluster cluster = TestCluster.start(2)) {
            TestServer first = cluster.node(0);
            TestServer second = cluster.node(1);
            assertThat(cluster.nodes()).allMatch(node -> node.log().contains("first password of the administrator"));
            cluster.nodes().forEach(TestServer::stop);
            cluster.nodes().forEach(TestServer::deleteData);
            first.launch();
            try {
                Await.until("status names the missing member", Duration.ofMinutes(1), () -> {
                    Ended ended = run("status", "--server=" + first.address());
                    return ended.status() == 1
                            && ended.output().matches("(?s).*waiting for .*" + second.address() + ".*");
                });
            } finally {
                // A node in this JVM stops only after it has started.
                second.restart();
                first.awaitReady();
            }
            assertThat(run("status", "--server=" + first.address()).output()).doesNotContain("is starting");
        }
    }

    private static Ended run(String... args) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        int status = StatusCommand.isMeant(args)
                ? StatusCommand.run(args, out)
                : BackupCommand.isMeant(args) ? BackupCommand.run(args, out) : ForceNewClusterCommand.run(args, out);
        return new Ended(status, printed.toString(StandardCharsets.UTF_8).strip());
    }
}
