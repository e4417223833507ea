package io.registry.server.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.TlsProxy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What crosses the network when a plain address names a port that requires TLS. */
@Tag("access")
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class TlsPortTest {

    private static final String REQUIRES_TLS = "the port requires TLS";

    @TempDir
    private static Path directory;

    private static TestServer secured;
    private static TestServer plain;

    private CutProxy network = CutProxy.to(secured.port()).recording();

    @BeforeAll
    static void start() {
        TestCertificates.Pair own = TestCertificates.in(directory).issueFor("localhost");
        secured = TestServer.start(
                "--registry.tls.http=required",
                "--registry.tls.certificate=" + own.certificate(),
                "--registry.tls.private-key=" + own.key());
        plain = TestServer.start("--registry.access.mode=required");
        administrator(plain.address()).ok("backup", directory.resolve("saved"));
    }

    @AfterAll
    static void stop() {
        secured.close();
        plain.close();
    }

    @AfterEach
    void noSecretHasCrossedTheNetwork() {
        network.close();
        assertThat(new String(network.recorded(), ISO_8859_1))
                .startsWith("GET ")
                .doesNotContain("Authorization", "accessToken", "POST /nacos/v", "password", "hush", "RGBACKUP");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"status", "members", "config get db", "token create ci", "members --token=hush", "backup -"})
    void aCommandNamesTheOption(String line) {
        assertNamesTheOption(administrator(network.address()).run(line));
    }

    @Test
    void anAnonymousWriteKeepsItsText() {
        assertNamesTheOption(Shell.at(network.address()).run("config put db --text=hush"));
    }

    @Test
    void aRestoreKeepsItsFile() {
        assertNamesTheOption(administrator(network.address()).run("restore", directory.resolve("saved")));
    }

    @Test
    void aLaterAddressIsProbedToo() {
        try (CutProxy down = CutProxy.to(plain.port())) {
            down.cut();
            assertNamesTheOption(
                    administrator(down.address() + "," + network.address()).run("members"));
        }
    }

    @Test
    void anImportNamesTheSideThatRequiresTls() {
        assertNamesTheOption(importer(network.address()).run("import --from", plain.address()));

        Shell.Ended ended = importer(plain.address()).run("import --from", network.address());
        assertThat(ended.out() + ended.err()).contains(REQUIRES_TLS, "https:// before the address in --from");
    }

    @ParameterizedTest
    @ValueSource(ints = {TlsProxy.DROP, 301, 400, 403, 404})
    void theTlsPortOfAProxyIsKnownWhateverItAnswers(int status) throws IOException {
        try (TlsProxy proxy = new TlsProxy(secured.port(), status)) {
            network.close();
            network = CutProxy.to(proxy.port()).recording();

            assertNamesTheOption(administrator(network.address()).run("restore", directory.resolve("saved")));
            assertNamesTheOption(Shell.at(network.address()).run("config get db"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {308, 400})
    void aPlainPortThatTurnsEveryCallAwayGetsNoSecretEither(int status) throws IOException {
        try (Stub proxy = new Stub(exchange -> RecordedNacos.send(exchange, status, "no"))) {
            network.close();
            network = CutProxy.to(URI.create("//" + proxy.address()).getPort()).recording();

            assertNamesTheOption(administrator(network.address()).run("token list"));
        }
    }

    private static Shell administrator(String addresses) {
        return Shell.at(addresses).with(ServerOptions.PASSWORD, Administrator.PASSWORD);
    }

    private static Shell importer(String address) {
        return administrator(address).with("REGISTRY_REMOTE_PASSWORD", Administrator.PASSWORD);
    }

    private static void assertNamesTheOption(Shell.Ended ended) {
        assertThat(ended.code()).isNotZero();
        assertThat(ended.out() + ended.err()).containsOnlyOnce(REQUIRES_TLS).contains("--ca-file");
    }
}
