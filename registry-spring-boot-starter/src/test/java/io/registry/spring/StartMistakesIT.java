package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.registry.junit.Registry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** A start that fails because of the login or of TLS says why. The registry requires a login, and TLS for gRPC. */
@Tag("spring")
class StartMistakesIT {

    private static final String PASSWORD = "the-password-of-nacos";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static Registry registry;

    private final Applications applications = new Applications(registry.serverAddr());

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException, InterruptedException {
        selfSign("server");
        selfSign("other");
        registry = Registry.started(
                "--registry.access.mode=required",
                "--registry.access.admin-password=" + PASSWORD,
                "--registry.tls.grpc=required",
                "--registry.tls.certificate=" + directory.resolve("server.pem"),
                "--registry.tls.private-key=" + directory.resolve("server.key"));
    }

    @AfterEach
    void stopApplications() {
        applications.stopAll();
    }

    @AfterAll
    static void stop() {
        registry.close();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, server.pem, mistyped, wrong user name or password",
        "127.0.0.1, other.pem, " + PASSWORD + ", does not trust the authority",
        "localhost, server.pem, " + PASSWORD + ", certificate is for another host",
        "https://127.0.0.1, server.pem, " + PASSWORD + ", the port does not use TLS"
    })
    void anImportFailsWithTheCause(String host, String trust, String password, String cause) {
        String[] arguments = arguments(
                host, trust, password, "--spring.config.import=registry:a.yaml", "--registry.import.timeout=0");

        assertThatThrownBy(() -> applications.start(WithImports.Application.class, WebApplicationType.NONE, arguments))
                .hasMessageContaining("cannot import registry:DEFAULT_GROUP/a.yaml")
                .hasMessageContaining(cause)
                .hasMessageNotContaining(password);
    }

    @Test
    void springBootsReportOfAnAbsentEntryNamesTheNamespace() {
        String[] arguments = arguments(
                "127.0.0.1",
                "server.pem",
                PASSWORD,
                "--spring.config.import=registry:ORDERS/a.yaml",
                "--registry.client.namespace=prdo");

        Throwable failure = catchThrowable(
                () -> applications.start(WithImports.Application.class, WebApplicationType.NONE, arguments));

        FailureAnalysis report = SpringFactoriesLoader.forDefaultResourceLocation()
                .load(FailureAnalyzer.class, SpringFactoriesLoader.FailureHandler.handleMessage((text, cause) -> {}))
                .stream()
                .map(analyzer -> analyzer.analyze(failure))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        assertThat(report.getDescription()).contains("registry:ORDERS/a.yaml does not exist in namespace prdo");
    }

    /** The optional import makes the client connect before the registration, which would not wait long for that. */
    @Test
    void aRegistrationFailsWithTheCause() {
        String[] arguments =
                arguments("127.0.0.1", "server.pem", "mistyped", "--spring.config.import=optional:registry:a.yaml");

        assertThatThrownBy(() -> applications.start(arguments))
                .rootCause()
                .hasMessageStartingWith("cannot log in as nacos: wrong user name or password")
                .hasMessageNotContaining("mistyped");
    }

    private static String[] arguments(String host, String trust, String password, String... more) {
        List<String> all = new ArrayList<>(List.of(more));
        all.add("--registry.client.server-addr=" + host + ":" + registry.port());
        all.add("--registry.client.tls.trust=" + directory.resolve(trust));
        all.add("--registry.client.username=nacos");
        all.add("--registry.client.password=" + password);
        all.add("--registry.client.cache.directory=" + directory.resolve("cache"));
        return all.toArray(String[]::new);
    }

    /** Writes a certificate for 127.0.0.1 and its key. */
    private static void selfSign(String name) throws IOException, GeneralSecurityException, InterruptedException {
        Path file = directory.resolve(name + ".p12");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=" + name, "-ext", "san=ip:127.0.0.1"));
        command.addAll(List.of("-alias", name, "-keystore", file.toString(), "-storepass", PASSWORD));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = String.join("\n", keytool.inputReader().lines().toList());
        assertThat(keytool.waitFor()).as(output).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        writePem(name + ".pem", "CERTIFICATE", store.getCertificate(name).getEncoded());
        writePem(
                name + ".key",
                "PRIVATE KEY",
                store.getKey(name, PASSWORD.toCharArray()).getEncoded());
    }

    private static void writePem(String file, String kind, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder().encodeToString(content);
        Files.writeString(
                directory.resolve(file), "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }
}
