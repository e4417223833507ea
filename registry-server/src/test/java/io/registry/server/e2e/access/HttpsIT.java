package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTPS with HTTP/2 turned on, as curl sees it. The JDK reads its policy once, so the server is a process. */
@Tag("access")
class HttpsIT {

    private static final String LIVENESS = "/actuator/health/liveness";

    @SuppressWarnings("NullAway.Init")
    private static TestServer server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        TestCertificates.Pair own = TestCertificates.in(directory).issue("own");
        Path policy = Files.writeString(
                directory.resolve("policy"), "jdk.tls.disabledAlgorithms=SSLv3, TLSv1, TLSv1.1, anon, NULL, x25519");
        server = TestServer.prepare(
                Ports.free(),
                384,
                "-Djava.security.properties=" + policy,
                "--server.http2.enabled=true",
                "--server.ssl.enabled-protocols=TLSv1.2",
                "--registry.tls.http=required",
                // A placeholder may name a property that is ignored.
                "--server.ssl.certificate=" + own.certificate(),
                "--registry.tls.certificate=${server.ssl.certificate}",
                "--registry.tls.private-key=" + own.key());
        server.launch();
        server.awaitReady();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"localhost, 1.2, 2", "localhost, 1.3, 2", "registry_1, 1.2, 1.1", "registry_1, 1.3, 1.1"})
    void aNameWithAnUnderscoreGetsHttp1AndAnyOtherHttp2(String host, String tls, String http) {
        assertThat(curl(host, LIVENESS, "--tlsv" + tls, "--tls-max", tls)).endsWith("200 over HTTP/" + http);
    }

    @Test
    void aLongPollOverHttp2OutlastsTheDeadlineForARequest() {
        String answer = curl(
                "localhost",
                "/v1/cs/configs/listener",
                "-H",
                "Long-Pulling-Timeout: 14000",
                "-d",
                "Listening-Configs=absent%02HTTPS%02%01");

        assertThat(answer).isEqualTo("200 over HTTP/2");
    }

    /** For HTTP/2, curl drops this header and sends no length, as Node.js does by default. */
    @ParameterizedTest
    @ValueSource(ints = {10, 90_000})
    void aBodyWithoutALengthIsReadOverHttp2(int length) {
        String entry = "dataId=unmeasured" + length + "&group=HTTPS";
        String text = "x".repeat(length);

        assertThat(curl(
                        "localhost",
                        "/v1/cs/configs",
                        "-H",
                        "Transfer-Encoding: chunked",
                        "-d",
                        entry + "&content=" + text))
                .isEqualTo("true200 over HTTP/2");
        assertThat(curl("localhost", "/v1/cs/configs?" + entry)).isEqualTo(text + "200 over HTTP/2");
    }

    @Test
    void aBodyThatIsTooLargeGetsItsErrorOverHttp2(@TempDir Path directory) throws IOException {
        Path body = Files.writeString(directory.resolve("body"), "x".repeat(3_000_000));

        assertThat(curl("localhost", "/v1/ns/instance", "-d", "@" + body)).contains("413 over HTTP/2");
    }

    @Test
    void aKeyExchangeThatTheJdkForbidsIsRefused() {
        assertThat(curl("localhost", LIVENESS, "--tlsv1.3", "--curves", "P-384"))
                .contains("UP");
        assertThat(curl("localhost", LIVENESS, "--tlsv1.3", "--curves", "X25519"))
                .startsWith("curl: (35)");
    }

    @Test
    void aSettingOfSpringThatDoesNotApplyIsCalledIgnored() {
        assertThat(curl("localhost", LIVENESS, "--tlsv1.3")).contains("UP");
        assertThat(server.log().lines())
                .filteredOn(line -> line.contains("server.ssl.enabled-protocols"))
                .singleElement()
                .asString()
                .contains("not used", "ignored");
    }

    private static String curl(String host, String path, String... options) {
        String address = host + ":" + server.port();
        Stream<String> call = Stream.of(
                "-q",
                "-sSk",
                "--noproxy",
                "*",
                "--max-time",
                "60",
                "--resolve",
                address + ":127.0.0.1",
                "-w",
                "%{http_code} over HTTP/%{http_version}",
                "https://" + address + "/nacos" + path);
        return Program.assume("curl")
                .output(Stream.concat(call, Stream.of(options)).toArray(String[]::new));
    }
}
