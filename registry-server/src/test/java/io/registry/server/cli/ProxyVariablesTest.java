package io.registry.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.boot.RegistryServer;
import io.registry.server.remote.ProxyVariables;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which proxy a command takes, and what it says of one that fails. */
@Tag("migration")
class ProxyVariablesTest {

    private static final String SERVER = "https://registry.invalid:8848";
    private static final Shell SHELL = Shell.at(SERVER).with("REGISTRY_CLI_TOKEN", "token");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://a.corp.test:8848  | ''                    | none
            https://a.corp.test      | ''                    | secure
            https://localhost:8848   | ''                    | none
            https://127.0.0.2:8848   | ''                    | none
            https://[::1]:8848       | ''                    | none
            https://a.corp.test:8848 | *                     | none
            https://a.corp.test:8848 | other.test, CORP.test | none
            https://a.corp.test:8848 | .corp.test            | none
            https://a.corp.test:8848 | *.corp.test           | none
            https://a.corp.test:8848 | orp.test              | secure
            https://a.corp.test:8848 | a.corp.test:8848      | none
            https://a.corp.test:8848 | a.corp.test:443       | secure
            https://a.corp.test      | a.corp.test:443       | none
            https://10.1.2.3:8848    | ::1,10.0.0.0/8        | none
            https://10.1.2.3:8848    | 10.1.2.3:8848         | none
            https://10.1.2.3:8848    | 2.3,10.2.0.0/16,<a>   | secure
            https://[fd00::1]:8848   | 10.0.0.0/8,fd00::/8   | none
            """)
    void theSchemeAndTheExceptionsDecide(URI server, String exceptions, String expected) {
        Map<String, String> variables = Map.of(
                "http_proxy", "plain:3128",
                "https_proxy", "http://secure:3128/",
                "HTTPS_PROXY", "other:3128",
                "NO_PROXY", exceptions);

        Proxy proxy = new ProxyVariables(variables, List.of(server))
                .select(server.resolve("/nacos/v1"))
                .get(0);

        assertThat(proxy.address() == null ? "none" : proxy.address().toString())
                .startsWith(expected);
    }

    /** Only a new JVM has not yet read whether it may log in for a tunnel. */
    @Test
    @Tag("slow")
    void theProxyGetsItsOwnLoginAndNotThatOfTheServer() throws IOException {
        try (ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            ProcessBuilder command = new Program(Path.of(System.getProperty("java.home"), "bin", "java"))
                    .with("-cp", System.getProperty("java.class.path"), RegistryServer.class.getName(), "services");
            command.environment().clear();
            command.environment().putAll(SHELL.environment());
            command.environment().put("HTTPS_PROXY", "http://mei:p%40ss+@127.0.0.1:" + proxy.getLocalPort());
            Process process = command.start();
            try {
                assertThat(refuse(proxy))
                        .succeedsWithin(Duration.ofMinutes(1), InstanceOfAssertFactories.STRING)
                        .startsWith("CONNECT registry.invalid:8848 ")
                        .contains("Proxy-Authorization: Basic bWVpOnBAc3Mr")
                        .doesNotContain("Bearer");
            } finally {
                process.destroyForcibly();
            }
        }
    }

    @Test
    void aFailureNamesTheProxy() {
        String absent = "127.0.0.1:" + Ports.free();
        assertThat(SHELL.with("https_proxy", "mei:hush@" + absent)
                        .run("namespace list")
                        .is(2)
                        .err())
                .contains("registry.invalid:8848 through the proxy " + absent + ": cannot connect")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace list", "backup -"})
    void aProxyMayRefuseTheLoginForATunnel(String command) throws IOException {
        try (ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            var unused = refuse(proxy);

            Shell.Ended ended = SHELL.with("https_proxy", "127.0.0.1:" + proxy.getLocalPort())
                    .run(command);

            assertThat(ended.err()).contains("status 407: an answer through the proxy");
        }
    }

    /** Returns the head of the request. */
    private static CompletableFuture<String> refuse(ServerSocket proxy) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Socket socket = proxy.accept()) {
                        String head = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                                .lines()
                                .takeWhile(line -> !line.isEmpty())
                                .collect(Collectors.joining("\n"));
                        socket.getOutputStream()
                                .write("HTTP/1.1 407 Login\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
                        return head;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://mei:hush@127.0.0.1:1080", "https://127.0.0.1:3128", "mei:hush"})
    void anUnusableProxyIsRefused(String value) {
        assertThat(SHELL.with("https_proxy", value).run("namespace list").is(2).err())
                .contains("https_proxy: *** (expected: http://")
                .doesNotContain("hush");
    }
}
