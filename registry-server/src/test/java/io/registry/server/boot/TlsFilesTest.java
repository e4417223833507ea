package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.client.tls.TlsContexts;
import io.registry.server.settings.TlsSettings;
import io.registry.server.testkit.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Validation of certificates and keys before a port uses them. */
@Tag("access")
@Tag("slow")
class TlsFilesTest {

    private static TestCertificates certificates;
    private static TestCertificates.Pair own;
    private static TestCertificates.Pair other;
    private static TestCertificates.Pair leaf;

    @TempDir
    private Path directory;

    /** Once, since each certificate starts a JVM. */
    @BeforeAll
    static void issue(@TempDir Path shared) {
        certificates = TestCertificates.in(shared);
        own = certificates.issue("own");
        other = certificates.issue("other");
        leaf = certificates.intermediate("issuer").issue("leaf");
    }

    private TestCertificates.Pair copyOfOwn() throws IOException {
        return new TestCertificates.Pair(
                Files.copy(own.certificate(), directory.resolve("own.pem")),
                Files.copy(own.key(), directory.resolve("own.key")));
    }

    private TlsFiles files(TestCertificates.Pair pair) {
        return new TlsFiles(new TlsSettings(
                true,
                TlsSettings.Port.REQUIRED,
                TlsSettings.Cluster.OFF,
                pair.certificate(),
                pair.key(),
                null,
                null,
                false,
                Duration.ofSeconds(10)));
    }

    /** Nobody knows the passwords of these keys. The first is encrypted with 3DES, and the second with AES. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ENCRYPTED PRIVATE KEY | MIGKME4GCSqGSIb3DQEFDTBBMCkGCSqGSIb3DQEFDDAcBAgpvsAgXl8z2wICCAAwDAYIKoZIhvcNAgkFADAUBggqhkiG9w0DBwQIfkjSePEc2qgEOIw3wvFJf3A90D/ygsZWYWI4YkSm8D8UCMv92GsYRVKYRL75ebKjuWEz8S5x5xr4HbWCN6dDBHZ1 | openssl pkcs8 -topk8
            ENCRYPTED PRIVATE KEY | MIGbMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAieTY91Z5GmswICCAAwDAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEJHb7j6VOy7teuxnYDvgIUQEQDaCJ8VbgZZ/wY4kgClS4yUKwd+/hWbsJ0DEzsxVyOCQ3VU3lYIFv6vZATAAIK8j0ZXx/wvPK6QCymZ6aBCS/sI= | with registry.tls.private-key-password
            RSA PRIVATE KEY       | Proc-Type: 4,ENCRYPTED~DEK-Info: AES-128-CBC,00~~AAAA | openssl pkcs8 -topk8
            """)
    void aKeyInAnUnsupportedFormIsToldFromAWrongPassword(String label, String body, String advice) throws IOException {
        TestCertificates.Pair pair = copyOfOwn();
        Files.writeString(
                pair.key(),
                "-----BEGIN %s-----~%s~-----END %1$s-----~"
                        .formatted(label, body)
                        .replace('~', '\n'));

        assertThatThrownBy(files(pair)::readChanged).hasMessageContaining(advice);
    }

    @ParameterizedTest
    @CsvSource({"EC, -groupname, secp256r1", "RSA, -keysize, 2048"})
    void supportedKeysAreAccepted(String algorithm, String option, String size) throws IOException {
        TlsFiles files = files(certificates.issue(algorithm + size, algorithm, option, size));

        assertThat(files.readChanged()).isNotNull();
        assertThat(files.isUsable()).isTrue();
        assertThat(files.readChanged()).as("the same again").isNull();
    }

    /** PowerShell writes UTF-16, and Notepad a mark. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void filesAreReadAsEditorsSaveThem(String encoding) throws IOException {
        TestCertificates.Pair pair = copyOfOwn();
        for (Path file : List.of(pair.certificate(), pair.key())) {
            String text = "\ufeff" + Files.readString(file).replace("\n", "\r\n");
            Files.write(file, text.getBytes(Charset.forName(encoding)));
        }

        assertThat(files(pair).readChanged()).isNotNull();
    }

    /** The trusted authority is the second of two files that were joined, each with its mark. */
    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-16LE, ''", "UTF-8, '\u00a0 '"})
    void clientAndServerShakeHandsWithSavedFiles(String encoding, String indent) throws Exception {
        TestCertificates.Pair pair = copyOfOwn();
        Path trust = directory.resolve("trust.pem");
        Files.writeString(
                trust, Files.readString(other.certificate()) + "\ufeff" + Files.readString(certificates.authority()));
        for (Path file : List.of(pair.certificate(), pair.key(), trust)) {
            String text = "\ufeff" + Files.readString(file).replaceAll("\r?\n", "\r\n" + indent);
            Files.write(file, text.getBytes(Charset.forName(encoding)));
        }
        SSLContext server =
                Objects.requireNonNull(files(pair).readChanged()).bundle().createSslContext();
        TlsContexts client =
                new TlsContexts(new io.registry.client.tls.TlsFiles(trust, pair.certificate(), pair.key()));
        InetAddress loopback = InetAddress.getLoopbackAddress();

        try (ServerSocket port = server.getServerSocketFactory().createServerSocket(0, 1, loopback);
                Socket calling = client.http().createSocket(loopback, port.getLocalPort());
                Socket called = port.accept()) {
            called.setSoTimeout(30_000);
            FutureTask<Integer> received = new FutureTask<>(called.getInputStream()::read);
            new Thread(received).start();
            calling.getOutputStream().write(7);

            assertThat(received.get()).isEqualTo(7);
            // Otherwise closing the other end waits for its whole timeout.
            calling.shutdownOutput();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "leaf issuer root",
                "leaf root issuer",
                "root issuer leaf",
                "leaf leaf issuer root",
                "leaf issuer issuer root root",
                "key leaf issuer root"
            })
    void aChainIsTakenInAnyOrder(String parts) throws IOException {
        for (String between : List.of("\n", "")) {
            TlsFiles.Loaded loaded =
                    Objects.requireNonNull(joined(parts, between).readChanged());

            assertThat(loaded.chain())
                    .map(each -> each.getSubjectX500Principal().getName())
                    .containsExactly("CN=leaf", "CN=issuer", "CN=Test");
            assertThat(loaded.bundle().getManagers().getKeyManagers()).isNotEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"leaf root, CN=Test, CN=issuer", "other leaf issuer root, CN=other, CN=Test"})
    void aCertificateThatIsNotInTheChainIsNamed(String parts, String stray, String lastIssuer) throws IOException {
        assertThatThrownBy(joined(parts, "\n")::readChanged)
                .hasMessageStartingWith("registry.tls.certificate: " + stray
                        + " is not in the chain, which ends with a certificate issued by " + lastIssuer);
    }

    /** Returns the key of {@code leaf} with a file that is joined from the named blocks. */
    private TlsFiles joined(String parts, String between) throws IOException {
        String[] chain = Files.readString(leaf.certificate()).split("(?=-----BEGIN)", -1);
        Map<String, String> blocks = Map.of(
                "leaf", chain[0],
                "issuer", chain[1],
                "root", chain[2],
                "key", Files.readString(leaf.key()),
                "other", Files.readString(other.certificate()).split("(?=-----BEGIN)", -1)[0]);
        String text = Stream.of(parts.split(" ", -1))
                .map(part -> Objects.requireNonNull(blocks.get(part)).strip())
                .collect(Collectors.joining(between));
        return files(new TestCertificates.Pair(Files.writeString(directory.resolve("joined.pem"), text), leaf.key()));
    }

    @Test
    void theClientNamesAFileThatHoldsNoCertificate() throws IOException {
        Path trust = Files.writeString(directory.resolve("trust.pem"), "-----BEGIN CERTIFICATE-----\nAAAA\n");

        assertThatThrownBy(new TlsContexts(new io.registry.client.tls.TlsFiles(trust, null, null))::http)
                .hasMessage("TLS: " + trust + " (expected: certificates as PEM)");
    }

    @ParameterizedTest
    @CsvSource({
        "EdDSA, -groupname, Ed25519, EdDSA",
        "RSA, -keysize, 1024, RSA of 1024 bits",
    })
    void unsupportedKeysAreRejectedByName(String algorithm, String option, String size, String named) {
        TlsFiles files = files(certificates.issue(algorithm + size, algorithm, option, size));

        assertThatThrownBy(files::readChanged)
                .isInstanceOf(IOException.class)
                .hasMessage("registry.tls.private-key: " + named + " (expected: EC, or RSA of at least 2048 bits)");
        assertThat(files.isUsable()).isFalse();
    }

    /** What was read and could not be used is retried, and is not reported as usable meanwhile. */
    @Test
    void filesAreReloadedAfterForget() throws IOException {
        TlsFiles files = files(copyOfOwn());
        files.readChanged();

        files.forget();

        assertThat(files.isUsable()).isFalse();
        assertThat(files.readChanged()).isNotNull();
    }
}
