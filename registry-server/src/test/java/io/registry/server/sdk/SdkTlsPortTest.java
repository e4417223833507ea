package io.registry.server.sdk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.client.Transport;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.TlsProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the Java client and the mirror send when a plain address names a server that requires TLS. */
@Tag("sdk")
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class SdkTlsPortTest {

    private static final String NO_HTTPS = "the port requires TLS (expected: https:// before the server's address)";

    @TempDir
    private static Path directory;

    private static TestServer secured;
    private static TestServer plain;

    private CutProxy http = CutProxy.to(secured.port()).recording();
    private final CutProxy grpc = CutProxy.to(secured.port() + 1000).recording();

    @BeforeAll
    static void start() {
        TestCertificates.Pair own = TestCertificates.in(directory).issueFor("localhost");
        secured = TestServer.start(
                "--registry.tls.http=required",
                "--registry.tls.grpc=required",
                "--registry.tls.certificate=" + own.certificate(),
                "--registry.tls.private-key=" + own.key());
        plain = TestServer.start("--registry.access.mode=required");
    }

    @AfterAll
    static void stop() {
        secured.close();
        plain.close();
    }

    @AfterEach
    void noSecretHasCrossedTheNetwork() {
        http.close();
        grpc.close();
        assertThat(sent(http) + sent(grpc))
                .doesNotContain("Authorization", "accessToken", "password", "hush")
                .startsWith("POST /nacos/ ");
    }

    @Test
    void aClientKeepsItsPasswordAndItsText() {
        try (ConfigService config = client().buildConfig()) {
            assertThatThrownBy(() -> config.publishConfig("db", "", "hush", "text"))
                    .hasMessageContainingAll(NO_HTTPS, "registry.tls-trust", "registry.client.tls.trust");
        }
        assertThat(grpc.recorded()).isNotEmpty();
    }

    @Test
    void aClientOverHttpKeepsItsPassword() {
        try (NamingService naming = client().transport(Transport.HTTP).build()) {
            assertThatThrownBy(() -> naming.registerInstance("s", "127.0.0.1", 80))
                    .hasMessageContaining(NO_HTTPS);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {TlsProxy.DROP, 301, 400, 404})
    void theTlsPortOfAProxyIsKnownWhateverItAnswers(int status) throws IOException {
        try (TlsProxy proxy = new TlsProxy(secured.port(), status)) {
            http.close();
            http = CutProxy.to(proxy.port()).recording();

            aClientOverHttpKeepsItsPassword();
        }
    }

    @Test
    void theTokenOfOneServerDoesNotGoToAnother() {
        try (CutProxy first = CutProxy.to(plain.port())) {
            // The client begins with either server, and so leaves one that is down.
            http.cut();
            try (NamingService naming = client().serverAddr(first.address() + "," + http.address())
                    .transport(Transport.HTTP)
                    .build()) {
                assertThat(naming.getAllInstances("s", false)).isEmpty();

                http.restore();
                first.cut();

                assertThatThrownBy(() -> naming.registerInstance("s", "127.0.0.1", 80))
                        .hasMessageContaining(NO_HTTPS);
            }
        }
    }

    @Test
    void theMirrorKeepsItsPassword() {
        try (TestServer mirror = TestServer.start(
                "--registry.mirror.servers=" + http.address(),
                "--registry.mirror.grpc-port-offset=" + (grpc.port() - http.port()),
                "--registry.mirror.namespaces=public",
                "--registry.mirror.username=nacos",
                "--registry.mirror.password=hush")) {
            Await.until(
                    "the report names the setting",
                    Duration.ofSeconds(30),
                    () -> mirror.http()
                            .get("/v3/admin/core/mirror")
                            .body()
                            .contains("https:// before the address in registry.mirror.servers"));
        }
        assertThat(grpc.recorded()).isNotEmpty();
    }

    private RegistryClient client() {
        return RegistryClient.builder()
                .serverAddr(http.address())
                .grpcPortOffset(grpc.port() - http.port())
                .credentials("nacos", Administrator.PASSWORD)
                .cacheDirectory(directory.resolve("cache"));
    }

    private static String sent(CutProxy network) {
        return new String(network.recorded(), ISO_8859_1);
    }
}
