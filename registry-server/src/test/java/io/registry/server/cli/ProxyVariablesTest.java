package io.registry.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.remote.ProxyVariables;
import io.registry.server.testkit.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which proxy a command takes, and what it says of one that fails. */
class ProxyVariablesTest {

    private static final Shell SHELL = Shell.at("registry.invalid:8848").with("REGISTRY_CLI_TOKEN", "token");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://a.corp.test:8848  | ''                    | plain
            https://a.corp.test      | ''                    | secure
            http://localhost:8848    | ''                    | none
            http://127.0.0.2:8848    | ''                    | none
            http://[::1]:8848        | ''                    | none
            http://a.corp.test:8848  | *                     | none
            http://a.corp.test:8848  | other.test, CORP.test | none
            http://a.corp.test:8848  | .corp.test            | none
            http://a.corp.test:8848  | *.corp.test           | none
            http://a.corp.test:8848  | orp.test              | plain
            http://a.corp.test:8848  | a.corp.test:8848      | none
            http://a.corp.test:8848  | a.corp.test:80        | plain
            https://a.corp.test      | a.corp.test:443       | none
            http://10.1.2.3:8848     | ::1,10.0.0.0/8        | none
            http://10.1.2.3:8848     | 10.1.2.3:8848         | none
            http://10.1.2.3:8848     | 2.3,10.2.0.0/16,<a>   | plain
            http://[fd00::1]:8848    | 10.0.0.0/8,fd00::/8   | none
            """)
    void theSchemeAndTheExceptionsDecide(URI server, String exceptions, String expected) {
        Map<String, String> variables = Map.of(
                "http_proxy", "plain:3128",
                "HTTP_PROXY", "other:3128",
                "HTTPS_PROXY", "http://secure:3128/",
                "NO_PROXY", exceptions);

        Proxy proxy = new ProxyVariables(variables, List.of(server))
                .select(server.resolve("/nacos/v1"))
                .get(0);

        assertThat(proxy.address() == null ? "none" : proxy.address().toString())
                .startsWith(expected);
    }

    @Test
    void aCommandLogsInToTheProxyAndToTheServer() throws IOException {
        List<String> seen = new CopyOnWriteArrayList<>();
        try (Stub proxy = new Stub(exchange -> {
            seen.add(exchange.getRequestURI().getAuthority() + " "
                    + exchange.getRequestHeaders().getFirst("Proxy-Authorization") + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            RecordedNacos.send(exchange, 200, "{\"code\":0,\"data\":[]}");
        })) {
            SHELL.with("HTTP_PROXY", "http://mei:p%40ss+@" + proxy.address()).ok("namespace list");
        }

        assertThat(seen).endsWith("registry.invalid:8848 Basic bWVpOnBAc3Mr Bearer token");
    }

    @Test
    void aFailureNamesTheProxy() throws IOException {
        String absent = "127.0.0.1:" + Ports.free();
        assertThat(SHELL.with("http_proxy", "mei:hush@" + absent)
                        .run("namespace list")
                        .is(2)
                        .err())
                .contains("registry.invalid:8848 through the proxy " + absent + ": cannot connect")
                .doesNotContain("hush");

        try (Stub proxy = new Stub(exchange -> RecordedNacos.send(exchange, 502, "<html>Bad Gateway"))) {
            assertThat(SHELL.with("http_proxy", proxy.address())
                            .run("namespace list")
                            .is(2)
                            .err())
                    .contains("status 502: an answer through the proxy " + proxy.address());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace list", "backup -"})
    void aProxyMayRefuseTheLoginForATunnel(String command) throws IOException {
        try (ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            var unused = CompletableFuture.runAsync(() -> refuse(proxy), task -> new Thread(task).start());

            Shell.Ended ended = SHELL.with("https_proxy", "127.0.0.1:" + proxy.getLocalPort())
                    .run(command, "--server", "https://registry.invalid");

            assertThat(ended.err()).contains("status 407: an answer through the proxy");
        }
    }

    private static void refuse(ServerSocket proxy) {
        try (Socket socket = proxy.accept()) {
            socket.getInputStream().skipNBytes(1);
            socket.getOutputStream().write("HTTP/1.1 407 Login\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
            socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://mei:hush@127.0.0.1:1080", "https://127.0.0.1:3128", "mei:hush"})
    void anUnusableProxyIsRefused(String value) {
        assertThat(SHELL.with("http_proxy", value).run("namespace list").is(2).err())
                .contains("http_proxy: *** (expected: http://")
                .doesNotContain("hush");
    }
}
