package io.registry.server.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsServer;
import io.registry.api.ConfigService;
import io.registry.client.RegistryClient;
import io.registry.server.boot.RegistryServer;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client and the commands reach a server at the second address of its name. Only a new JVM takes a hosts file. */
@Tag("sdk")
@Tag("slow")
class SeveralAddressesTest {

    private static final String NAME = "registry.test";

    /** Has the same addresses, but is not in the certificate, which does have the server's IP. */
    private static final String OTHER_NAME = "other.test";

    private static final String FIRST = "127.0.0.2";
    private static final String SECOND = "127.0.0.1";

    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static TestCertificates.Pair pair;

    private final List<HttpServer> stubs = new ArrayList<>();

    /** Logs in over HTTP, and publishes an entry over gRPC. Takes the server and, for TLS, the authority. */
    public static final class Publisher {
        private Publisher() {}

        public static void main(String[] args) {
            RegistryClient client =
                    RegistryClient.builder().serverAddr(args[0]).credentials("nacos", Administrator.PASSWORD);
            if (args[0].startsWith("https:")) {
                client.tlsTrust(Path.of(args[1]));
            }
            try (ConfigService config = client.buildConfig()) {
                config.publishConfig("app.txt", "DEFAULT_GROUP", "from the client", "text");
            }
        }
    }

    private record Run(int status, String output) {}

    @BeforeAll
    static void prepare() throws IOException {
        Files.write(
                directory.resolve("hosts"),
                List.of(FIRST + " " + NAME + " " + OTHER_NAME, SECOND + " " + NAME + " " + OTHER_NAME + " localhost"));
        certificates = TestCertificates.in(directory);
        pair = certificates.issueWith("server", "-ext", "san=ip:" + SECOND + ",dns:" + NAME);
    }

    @AfterEach
    void stopStubs() {
        stubs.forEach(stub -> stub.stop(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aCommandReadsWhatTheClientHasPublished(String scheme) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(List.of("--registry.access.mode=required"));
        if (scheme.equals("https")) {
            options.addAll(List.of(
                    "--registry.tls.http=required",
                    "--registry.tls.grpc=required",
                    "--registry.tls.certificate=" + pair.certificate(),
                    "--registry.tls.private-key=" + pair.key()));
        }
        try (TestServer server = TestServer.start(options.toArray(String[]::new))) {
            String url = scheme + "://" + NAME + ":" + server.port();

            Run published = publish(url);
            assertThat(published.status()).as(published.output()).isZero();
            assertThat(command(url, "config", "get", "DEFAULT_GROUP/app.txt")).isEqualTo(new Run(0, "from the client"));
        }
    }

    @Test
    @Tag("long")
    void theNameIsSentAndVerified() throws IOException, InterruptedException {
        List<String> names = new CopyOnWriteArrayList<>();
        HttpsServer stub = HttpsServer.create(address(SECOND, 0), 0);
        stub.setHttpsConfigurator(new HttpsConfigurator(pair.managers(null).createSslContext("TLS")));
        stub.createContext("/", exchange -> {
            ExtendedSSLSession session = (ExtendedSSLSession) ((HttpsExchange) exchange).getSSLSession();
            names.add(exchange.getRequestHeaders().getFirst("Host") + " "
                    + session.getRequestedServerNames().stream()
                            .map(name -> ((SNIHostName) name).getAsciiName())
                            .toList());
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        int port = start(stub);
        String expected = NAME + ":" + port + " [" + NAME + "]";

        publish("https://" + NAME + ":" + port);
        assertThat(names).containsOnly(expected);
        names.clear();
        command("https://" + NAME + ":" + port, "services");
        assertThat(names).containsOnly(expected);
        names.clear();

        assertThat(publish("https://" + OTHER_NAME + ":" + port).output()).contains("matching " + OTHER_NAME);
        assertThat(command("https://" + OTHER_NAME + ":" + port, "services").output())
                .contains("matching " + OTHER_NAME);
        assertThat(names).isEmpty();
    }

    @Test
    void aCommandRepeatsNoWriteThatMayHaveArrived() throws IOException, InterruptedException {
        List<String> writes = new CopyOnWriteArrayList<>();
        int port = 0;
        for (String ip : List.of(SECOND, FIRST)) {
            HttpServer stub = HttpServer.create(address(ip, port), 0);
            stub.createContext("/", exchange -> {
                exchange.getRequestBody().readAllBytes();
                if (exchange.getRequestURI().getPath().endsWith("/finalize")) {
                    writes.add(ip);
                } else {
                    byte[] body = "{\"code\":0,\"data\":{},\"accessToken\":\"T\"}".getBytes(UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                }
                exchange.close();
            });
            port = start(stub);
        }

        Run run = command("http://" + NAME + ":" + port, "upgrade", "finalize");

        assertThat(run.status()).as(run.output()).isEqualTo(2);
        assertThat(writes).as(run.output()).containsExactly(FIRST);
    }

    private int start(HttpServer stub) {
        stub.start();
        stubs.add(stub);
        return stub.getAddress().getPort();
    }

    private static InetSocketAddress address(String ip, int port) throws IOException {
        return new InetSocketAddress(InetAddress.getAllByName(ip)[0], port);
    }

    private static Run publish(String url) throws IOException, InterruptedException {
        return java(Publisher.class, List.of(url, certificates.authority().toString()));
    }

    private static Run command(String url, String... words) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--server=" + url + "/nacos");
        if (url.startsWith("https:")) {
            arguments.add("--ca-file=" + certificates.authority());
        }
        return java(RegistryServer.class, arguments);
    }

    private static Run java(Class<?> main, List<String> arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + directory,
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                "-cp",
                System.getProperty("java.class.path"),
                main.getName());
        builder.command().addAll(arguments);
        builder.environment().put(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD);
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Run(process.waitFor(), output.strip());
    }
}
