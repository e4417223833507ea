package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpServer;
import io.registry.server.boot.RegistryServer;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

/** The arguments that the commands of the jar take, and what they print when they fail. */
@ExtendWith(SharedServer.class)
@Tag("delivery")
@Tag("slow")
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
            status --sever=a:1              | status: --sever: unknown option (expected: --server or --user or
            status --server                 | status: --server: no value (expected: --server=VALUE)
            status --user nacos hush        | status: unexpected argument (expected: only options)
            status --user=a --user b        | status: --user: given twice (expected: once)
            status --server=a:hush,x@b:1    | status: --server: contains a login
            status --server=nacos:hush      | status: --server: nacos:... (expected: HOST:PORT
            status --server --token=hush    | status: --server: no value
            status --server --password=hush | status: --server: no value
            status --server --user hush     | status: --server: no value
            status -phush                   | status: -p: unknown option
            status --server=                | status: --server: no value
            status --server=a:70000         | status: --server: a:70000 (expected: HOST:PORT, [IPV6]:PORT, or an http
            status --server=nacos:hush@a:1  | status: --server: contains a login
            backup                          | backup: FILE: missing (expected: one path)
            backup --allow-stale=no f       | backup: --allow-stale: has a value (expected: none)
            restore --password=hush f       | restore: --password: unknown option
            verify-backup a b               | verify-backup: unexpected argument (expected: only FILE)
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
            400 | user not found! This needs a login                       | refused with status 400: This needs a login
            400 | no such thing                                            | refused with status 400: no such thing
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

    @ParameterizedTest
    @CsvSource({
        "200, 403, anonymous login login, nothing is wrong",
        "403, 200, anonymous login anonymous anonymous, nothing is wrong",
        "401, 403, anonymous login anonymous, status 401"
    })
    void statusTriesAPasswordThatIsSetBeforeACallWithoutLogin(
            int withLogin, int without, String expected, String printed) throws IOException {
        List<String> calls = new CopyOnWriteArrayList<>();
        try (Stub server = new Stub(exchange -> {
            boolean login = exchange.getRequestHeaders().containsKey("Authorization");
            calls.add(login ? "login" : "anonymous");
            RecordedNacos.send(exchange, login ? withLogin : without, "{\"data\":[]}");
        })) {
            assertThat(run(Map.of(ServerOptions.ADMIN_PASSWORD, "hush"), "status", "--server=" + server.address())
                            .output())
                    .contains(printed);
        }
        assertThat(String.join(" ", calls)).isEqualTo(expected);
    }

    @Test
    void theVariableThatSetThePasswordAlsoLogsInAtTheSecondAddress(TestServer server, @TempDir Path directory) {
        Ended ended = run(
                Map.of(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD + " \r"),
                "backup",
                "--server=127.0.0.1:" + Ports.free() + "," + server.address(),
                directory.resolve("saved").toString());

        assertThat(ended.status()).as(ended.output()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, this version cannot read the backup", "1, 1, backup failed"})
    void aBackupOfANewerServerIsKeptIfItIsWhole(int bytesLost, int status, String printed, @TempDir Path directory)
            throws IOException {
        byte[] backup = newerBackup();
        Path file = directory.resolve("saved");
        try (Stub server = new Stub(exchange -> {
            exchange.sendResponseHeaders(200, backup.length - bytesLost);
            exchange.getResponseBody().write(backup, 0, backup.length - bytesLost);
            exchange.close();
        })) {
            Ended ended = run(
                    Map.of(ServerOptions.ADMIN_PASSWORD, "hush"),
                    "backup",
                    "--server=" + server.address(),
                    file.toString());

            assertThat(ended.status()).as(ended.output()).isEqualTo(status);
            assertThat(ended.output()).contains(printed);
        }
        if (status == 0) {
            assertThat(file).hasBinaryContent(backup);
        } else {
            assertThat(directory).isEmptyDirectory();
        }
    }

    private static byte[] newerBackup() {
        byte[] content = "RGBACKUP\0\0\0\2 in a later format".getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(content.length + 32)
                .put(content)
                .put(Hashing.sha256().hashBytes(content).asBytes())
                .array();
    }

    @ParameterizedTest
    @CsvSource({"saved, 1", "saved.tmp, 0"})
    void aBackupReplacesNoFileEvenIfItAppearsDuringTheDownload(String other, int status, @TempDir Path directory)
            throws IOException {
        byte[] backup = newerBackup();
        try (Stub server = new Stub(exchange -> {
            Files.writeString(directory.resolve(other), "of another run");
            exchange.sendResponseHeaders(200, backup.length);
            exchange.getResponseBody().write(backup);
            exchange.close();
        })) {
            Ended ended = run(
                    Map.of(ServerOptions.ADMIN_PASSWORD, "hush"),
                    "backup",
                    "--server=" + server.address(),
                    directory.resolve("saved").toString());

            assertThat(directory.resolve(other)).hasContent("of another run");
            assertThat(ended.status()).as(ended.output()).isEqualTo(status);
            assertThat(directory.toFile().list()).containsOnly("saved", other);
        }
    }

    @Test
    void aDenialIsOneSentence(TestServer server, @TempDir Path directory) {
        Ended ended = run(
                Map.of(ServerOptions.PASSWORD, "hush"),
                "backup",
                "--user=nobody",
                "--server=" + server.address(),
                directory.resolve("saved").toString());

        assertThat(ended.status()).isOne();
        assertThat(ended.output())
                .startsWith("backup failed: refused with status 403: wrong user name or password")
                .doesNotContain("{");
    }

    @Test
    void aServerThatIsDownIsNamed() {
        String address = "127.0.0.1:" + Ports.free();

        assertThat(run("status", "--server=" + address).output())
                .startsWith("status failed: no answer from " + address + ": cannot connect (expected: ");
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
    void statusNamesTheMissingMemberUnlessThatNeedsALogin(@TempDir Path directory) throws IOException {
        String open = "127.0.0.1:" + Ports.free();
        String required = "127.0.0.1:" + Ports.free();
        String missing = "127.0.0.1:" + Ports.free();
        Path members = Files.write(directory.resolve("members"), List.of(open, required, missing));
        List<CompletableFuture<ConfigurableApplicationContext>> nodes = new ArrayList<>();
        try {
            try {
                nodes.add(launch(open, "open", members));
                assertThat(awaitStatus(open, "(?s).*waiting for .*" + missing + ".*")
                                .status())
                        .isEqualTo(1);

                nodes.add(launch(required, "required", members));
                Ended anonymous = awaitStatus(required, ".*server is starting.* To form the cluster .*");
                assertThat(anonymous.status()).isEqualTo(2);
                assertThat(anonymous.output()).doesNotContain("127.0.0.1", members.toString());
            } finally {
                // A node in this JVM stops only after it has started.
                Files.write(members, List.of(open, required));
            }
            nodes.forEach(CompletableFuture::join);
            assertThat(run("status", "--server=" + open).output()).doesNotContain("is starting");
        } finally {
            nodes.forEach(node -> node.join().close());
        }
    }

    private static CompletableFuture<ConfigurableApplicationContext> launch(String address, String mode, Path members) {
        String[] arguments = {
            "--server.port=" + address.substring(address.indexOf(':') + 1),
            "--registry.data-dir=" + members.resolveSibling(mode),
            "--registry.access.mode=" + mode,
            "--registry.access.admin-password=not-a-real-password",
            "--registry.cluster.file=" + members,
            "--registry.cluster.secret=a secret of the tests"
        };
        return CompletableFuture.supplyAsync(() -> RegistryServer.start(arguments), task -> new Thread(task).start())
                .orTimeout(3, TimeUnit.MINUTES);
    }

    private static Ended awaitStatus(String address, String pattern) {
        AtomicReference<Ended> last = new AtomicReference<>(new Ended(0, ""));
        Await.until("status prints " + pattern, Duration.ofMinutes(1), () -> {
            Ended ended = run("status", "--server=" + address);
            last.set(ended);
            return ended.output().matches(pattern);
        });
        return Objects.requireNonNull(last.get());
    }

    private static Ended run(String... args) {
        return run(Map.of(), args);
    }

    private static Ended run(Map<String, String> environment, String... args) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Map<String, String> variables = new HashMap<>(environment);
        // No test may reach a server on the default port.
        if (Stream.of(args).noneMatch(word -> word.matches("--server(=.*)?"))) {
            variables.put(ServerOptions.SERVER, "no address");
        }
        int status = Commands.run(args, new Terminal(InputStream.nullInputStream(), out, out, variables, Set.of()));
        return new Ended(status, printed.toString(StandardCharsets.UTF_8).strip());
    }
}
