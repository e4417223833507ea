package io.registry.server.e2e.access;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.client.Transport;
import io.registry.server.testkit.AnyCertificate;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ports that speak TLS, with certificates that are made for the test. */
@Tag("access")
@Tag("slow")
class TlsTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String LIVENESS = "GET /nacos/actuator/health/liveness HTTP/1.1\r\nHost: localhost\r\n";

    @TempDir
    private static Path directory;

    private static TestCertificates certificates;
    private static Path certificate;
    private static Path key;
    private static TestServer server;

    @BeforeAll
    static void start() {
        certificates = TestCertificates.in(directory);
        certificate = directory.resolve("in-use.pem");
        key = directory.resolve("in-use.key");
        use(certificates.issue("first"));
        server = TestServer.start(
                "--registry.tls.http=required",
                "--registry.tls.grpc=optional",
                "--registry.tls.cluster=optional",
                "--registry.tls.certificate=" + certificate,
                "--registry.tls.private-key=" + key,
                "--registry.tls.trust-certificate=" + certificates.authority(),
                "--registry.tls.reload-interval=1s");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void onePortTakesClientsWithTlsAndWithout() {
        try (NamingService encrypted = sdk().tlsTrust(certificates.authority()).build();
                NamingClient plain = NamingClient.on(server.port()).group("DEFAULT_GROUP")) {
            encrypted.registerInstance("both", "10.0.0.1", 80);
            ok("InstanceResponse", plain.register("both", "10.0.0.2", 80));

            assertThat(plain.query("both").addresses()).containsExactly("10.0.0.1:80", "10.0.0.2:80");
            assertThat(encrypted.getAllInstances("both"))
                    .extracting(Instance::address)
                    .containsExactlyInAnyOrder("10.0.0.1:80", "10.0.0.2:80");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1000, 1001})
    void aNodeThatStandsAloneOpensNoPortOfMembers(int offset) {
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), server.port() + offset).close())
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void callsOverHttpAreEncrypted() {
        try (NamingService http = overHttp(server).build()) {
            http.registerInstance("over-http", "10.0.0.1", 80);

            assertThat(http.getAllInstances("over-http")).hasSize(1);
        }
        assertThat(Http.at("http://" + server.address())
                        .get("/nacos/v1/ns/service/list?pageNo=1&pageSize=1")
                        .statusCode())
                .isEqualTo(400);
    }

    /** Such a text fills whole records. The second round reuses the connection. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aLargeTextTravelsBothWaysOverHttps(String protocol) {
        Http http = server.http()
                .ownConnections(client -> client.sslContext(AnyCertificate.context())
                        .sslParameters(new SSLParameters(null, new String[] {protocol})));
        for (String word : List.of("first", "second")) {
            String text = word.repeat(200_000);
            http.form("dataId", protocol, "group", "TLS", "content", text)
                    .post("/v1/cs/configs")
                    .ok();

            assertThat(http.get("/v1/cs/configs", "dataId", protocol, "group", "TLS")
                            .ok())
                    .isEqualTo(text);
        }
    }

    @Test
    void aClientThatEndsItsOutputWithTheRequestGetsTheResponse() throws IOException {
        try (HeldSocket socket = new HeldSocket(server.port());
                SSLSocket tls = socket.shakeHands()) {
            tls.getOutputStream().write((LIVENESS + "\r\n").getBytes(StandardCharsets.US_ASCII));
            tls.shutdownOutput();
            socket.release();

            assertThat(tls.getInputStream()).asString(StandardCharsets.US_ASCII).contains("UP");
        }
    }

    @Test
    void aRequestBehindAChunkedBodyIsAnsweredInItsTurn() throws IOException {
        String form = "dataId=chunked&group=TLS&content=text";
        String publish = "POST /nacos/v1/cs/configs HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n"
                + "Content-Type: application/x-www-form-urlencoded\r\n\r\n"
                + Integer.toHexString(form.length()) + "\r\n" + form + "\r\n0\r\n\r\n";
        try (HeldSocket socket = new HeldSocket(server.port());
                SSLSocket tls = socket.shakeHands()) {
            for (String request : List.of(publish, LIVENESS + "Connection: close\r\n\r\n")) {
                tls.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            }
            socket.release();

            assertThat(tls.getInputStream()).asString(StandardCharsets.US_ASCII).containsSubsequence("true", "UP");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {16_641, 18_433, 65_535})
    void aRecordThatIsTooLongEndsTheConnection(int length) throws IOException {
        try (HeldSocket socket = new HeldSocket(server.port());
                SSLSocket tls = socket.shakeHands()) {
            tls.getOutputStream().write(LIVENESS.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(new byte[] {23, 3, 3, (byte) (length >> 8), (byte) length});
            socket.getOutputStream().write(new byte[length]);

            // The server sends an alert, which a reset may overtake.
            assertThatThrownBy(() -> {
                        socket.release();
                        tls.getInputStream().read();
                    })
                    .isInstanceOfAny(SSLException.class, SocketException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA -keysize 2048", "EC -groupname secp521r1"})
    void httpsWorksWithOtherKindsOfKeys(String algorithm) {
        TestCertificates.Pair own = certificates.issue("kind-" + algorithm.charAt(0), algorithm.split(" "));
        try (TestServer other = TestServer.start(
                "--registry.tls.http=required",
                "--registry.tls.certificate=" + own.certificate(),
                "--registry.tls.private-key=" + own.key())) {
            assertThat(other.http().get("/actuator/health/liveness").ok()).contains("UP");
        }
    }

    @Test
    void aClientWithOnlyAnOldCipherSuiteIsServedOverHttps() {
        SSLParameters old =
                new SSLParameters(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384"}, new String[] {"TLSv1.2"});
        Http http = server.http()
                .ownConnections(
                        client -> client.sslContext(AnyCertificate.context()).sslParameters(old));

        assertThat(http.get("/actuator/health/liveness").ok()).contains("UP");
    }

    @Test
    void anUncertifiedServerIsNotTalkedTo() {
        try (NamingService trusting = sdk().tls(true).build()) {
            assertThatThrownBy(() -> trusting.registerInstance("never", "10.0.0.1", 80))
                    .isInstanceOf(RegistryException.class);
        }
    }

    @Test
    void aCertificateIsReplacedWithoutARestartAndWhatIsWrongChangesNothing() throws IOException {
        int grpc = server.port() + 1000;
        try (NamingService before = sdk().tlsTrust(certificates.authority()).build()) {
            before.registerInstance("stays", "10.0.0.1", 80);
            TestCertificates.Pair next = certificates.issue("second");

            // One after the other, and with time between them: an operator's copy is seen half done.
            Files.copy(next.certificate(), certificate, StandardCopyOption.REPLACE_EXISTING);
            Await.until(
                    "the half is seen", SOON, () -> server.log().contains("not the key of registry.tls.certificate"));
            assertThat(AnyCertificate.shownAt(grpc)).isNotEqualTo("CN=second");
            Files.copy(next.key(), key, StandardCopyOption.REPLACE_EXISTING);
            Await.until(
                    "gRPC has the new one",
                    SOON,
                    () -> AnyCertificate.shownAt(grpc).equals("CN=second"));
            Await.until(
                    "HTTP has the new one",
                    SOON,
                    () -> AnyCertificate.shownAt(server.port()).equals("CN=second"));

            Files.writeString(certificate, "nothing that can be used");
            Await.until("that is seen", SOON, () -> server.log().contains("expected: certificates as PEM"));
            assertThat(AnyCertificate.shownAt(grpc)).isEqualTo("CN=second");
            assertThat(AnyCertificate.shownAt(server.port())).isEqualTo("CN=second");
            assertThat(failing()).isEqualTo("registry_tls_failing 1.0");
            assertThat(before.getAllInstances("stays")).hasSize(1);
            use(next);
            Await.until("all is well again", SOON, () -> failing().equals("registry_tls_failing 0.0"));
        }
    }

    @Test
    void requiredTlsRejectsPlaintextAndDemandsClientCertificates() {
        TestCertificates.Pair own = certificates.issue("client");
        TestCertificates.Pair servers = certificates.issue("strict");
        try (TestServer strict = strict("grpc", servers)) {
            RegistryClient shows = RegistryClient.builder()
                    .serverAddr(strict.address())
                    .tlsTrust(certificates.authority())
                    .tlsCertificate(own.certificate(), own.key());
            RegistryClient showsNothing =
                    RegistryClient.builder().serverAddr(strict.address()).tlsTrust(certificates.authority());
            try (NamingService known = shows.build();
                    NamingService unknown = showsNothing.build()) {
                known.registerInstance("strict", "10.0.0.1", 80);
                assertThatThrownBy(() -> unknown.registerInstance("strict", "10.0.0.2", 80))
                        .isInstanceOf(RegistryException.class);
                assertThat(known.getAllInstances("strict")).hasSize(1);
            }
            assertThat(answerToPlain(strict.port() + 1000)).isEmpty();
            assertThat(strict.http().get("/actuator/prometheus").ok().lines())
                    .contains("registry_tls_grpc_connections_total{kind=\"refused\"} 1.0")
                    .anyMatch(line -> line.startsWith("registry_tls_expires_seconds 1"));
        }
    }

    @Test
    void overHttpClientsShowTheirCertificateToo() throws IOException {
        TestCertificates.Pair own = certificates.issue("http-client");
        TestCertificates.Pair servers = certificates.issue("http-strict");
        TestCertificates.Pair foreign = TestCertificates.in(Files.createDirectory(directory.resolve("foreign")))
                .issue("http-client");
        try (TestServer strict = strict("http", servers)) {
            try (NamingService known = overHttp(strict)
                            .tlsCertificate(own.certificate(), own.key())
                            .build();
                    NamingService stranger = overHttp(strict)
                            .tlsCertificate(foreign.certificate(), foreign.key())
                            .build();
                    NamingService unknown = overHttp(strict).build()) {
                known.registerInstance("strict", "10.0.0.1", 80);
                assertThatThrownBy(() -> stranger.registerInstance("strict", "10.0.0.2", 80))
                        .isInstanceOf(RegistryException.class);
                assertThatThrownBy(() -> unknown.registerInstance("strict", "10.0.0.3", 80))
                        .isInstanceOf(RegistryException.class);
                assertThat(known.getAllInstances("strict")).hasSize(1);
            }
        }
    }

    /** Starts a server that speaks TLS only, on a kind of port, and with those only who show a certificate. */
    private static TestServer strict(String port, TestCertificates.Pair own) {
        return TestServer.start(
                "--registry.tls." + port + "=required",
                "--registry.tls.certificate=" + own.certificate(),
                "--registry.tls.private-key=" + own.key(),
                "--registry.tls.client-auth=need",
                "--registry.tls.trust-certificate=" + certificates.authority());
    }

    private static RegistryClient overHttp(TestServer to) {
        return RegistryClient.builder()
                .serverAddr("https://" + to.address())
                .transport(Transport.HTTP)
                .tlsTrust(certificates.authority());
    }

    private static RegistryClient sdk() {
        return RegistryClient.builder().serverAddr(server.address());
    }

    private static void use(TestCertificates.Pair pair) {
        pair.copyTo(new TestCertificates.Pair(certificate, key));
    }

    /** Returns what a port sends to a caller that begins with HTTP/2 and no TLS, until it closes. */
    private static String answerToPlain(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return e instanceof SocketException ? "" : e.toString();
        }
    }

    /** Returns the metric that shows whether the files are unusable. */
    private static String failing() {
        String figures = server.http().anonymous().get("/actuator/prometheus").body();
        return figures.lines()
                .filter(line -> line.startsWith("registry_tls_failing"))
                .findFirst()
                .orElse("none");
    }
}
