package io.registry.server.sdk;

import static io.registry.api.error.ErrorCode.FORBIDDEN;
import static io.registry.api.error.ErrorCode.INVALID_PARAMETER;
import static io.registry.api.error.ErrorCode.UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.client.RegistryClient;
import io.registry.client.Transport;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each mistake in the login or in TLS gives an exception that names it, and no other. */
@Tag("sdk")
@Tag("slow")
class SdkMistakesTest {

    private static final String WRONG_PASSWORD = "wrong user name or password";
    private static final String NO_HTTPS = "expected: https:// before the server's address";
    private static final String NO_TLS = "if the port requires TLS, turn it on in the client";
    private static final String UNTRUSTED = "does not trust the authority of the server's certificate";
    private static final String OTHER_HOST = "the server's certificate is for another host";
    private static final String EXPIRED = "the server's certificate has expired";
    private static final String PLAIN_PORT = "the port does not use TLS";
    private static final List<String> CAUSES =
            List.of(WRONG_PASSWORD, NO_HTTPS, NO_TLS, UNTRUSTED, OTHER_HOST, EXPIRED, PLAIN_PORT);

    private static final String LOGIN_REQUIRED = "--registry.access.mode=required";
    private static final String MISTYPED = "a mistyped password";

    @TempDir
    private static Path directory;

    private static TestCertificates certificates;
    private static TestServer server;

    @BeforeAll
    static void start() {
        certificates = TestCertificates.in(directory);
        server = secured(certificates.issueFor("localhost"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void withoutAMistakeTheCallsSucceed() {
        try (NamingService naming = correct().build();
                ConfigService config = correct().buildConfig();
                NamingService http = correct().transport(Transport.HTTP).build()) {
            naming.registerInstance("correct", "127.0.0.1", 80);
            config.publishConfig("correct", "", "text", "text");

            assertThat(http.getAllInstances("correct")).hasSize(1);
            assertThat(config.getConfig("correct", "")).isPresent();
        }
    }

    @Test
    void aWrongPassword() {
        assertFailsOnBothTransports(correct().credentials("nacos", MISTYPED), FORBIDDEN, WRONG_PASSWORD);
    }

    @Test
    void aMissingPermissionIsNotBlamedOnTheLogin() {
        server.http().newUser("reader", "other:*:*", "r");
        assertFailsOnBothTransports(correct().credentials("reader", "reader"), FORBIDDEN);
    }

    @Test
    void anAddressWithoutHttps() {
        RegistryClient client = correct().serverAddr("localhost:" + server.port());

        assertFailsOverGrpc(client, FORBIDDEN, NO_HTTPS);
        assertFailsOverHttp(client, INVALID_PARAMETER, NO_HTTPS);
    }

    @Test
    void aClientWithoutAnyTls() {
        assertFailsOverGrpc(withLogin(server.address()), UNREACHABLE, NO_TLS, NO_HTTPS);
    }

    @Test
    void anAuthorityThatTheJvmDoesNotKnow() {
        assertFailsOnBothTransports(
                withLogin("https://localhost:" + server.port()).tls(true), UNREACHABLE, UNTRUSTED);
    }

    @Test
    void anotherAuthorityOfTheSameName() throws IOException {
        Path other = TestCertificates.in(Files.createDirectory(directory.resolve("other")))
                .authority();

        assertFailsOnBothTransports(correct().tlsTrust(other), UNREACHABLE, UNTRUSTED);
        assertFailsOverGrpc(anonymous("localhost:" + server.port()).tlsTrust(other), UNREACHABLE, UNTRUSTED);
    }

    @Test
    void anAddressThatTheCertificateLacks() {
        assertFailsOnBothTransports(correct().serverAddr("https://" + server.address()), UNREACHABLE, OTHER_HOST);
        assertFailsOverGrpc(anonymous(server.address()).tlsTrust(certificates.authority()), UNREACHABLE, OTHER_HOST);
    }

    @Test
    void anExpiredCertificate() {
        try (TestServer old = secured(certificates.issueWith("old", "-ext", "san=ip:127.0.0.1", "-startdate", "-3d"))) {
            assertFailsOnBothTransports(correct().serverAddr("https://" + old.address()), UNREACHABLE, EXPIRED);
            assertFailsOverGrpc(anonymous(old.address()).tlsTrust(certificates.authority()), UNREACHABLE, EXPIRED);
        }
    }

    @Test
    void tlsToAServerWithoutIt() {
        try (TestServer plain = TestServer.start(LOGIN_REQUIRED)) {
            assertFailsOnBothTransports(correct().serverAddr("https://" + plain.address()), UNREACHABLE, PLAIN_PORT);
            assertFailsOverGrpc(anonymous(plain.address()).tls(true), UNREACHABLE, PLAIN_PORT);
            // Only the login fails. Its retries may outlast the call, so the code is not certain.
            try (NamingService naming = withLogin("https://" + plain.address()).build()) {
                assertThatThrownBy(() -> naming.registerInstance("s", "127.0.0.1", 80))
                        .hasMessageContaining(PLAIN_PORT);
            }
        }
    }

    private static TestServer secured(TestCertificates.Pair own) {
        return TestServer.start(
                LOGIN_REQUIRED,
                "--registry.tls.http=required",
                "--registry.tls.grpc=required",
                "--registry.tls.certificate=" + own.certificate(),
                "--registry.tls.private-key=" + own.key());
    }

    private static RegistryClient anonymous(String address) {
        return RegistryClient.builder().serverAddr(address).cacheDirectory(directory.resolve("cache"));
    }

    private static RegistryClient withLogin(String address) {
        return anonymous(address).credentials("nacos", Administrator.PASSWORD);
    }

    private static RegistryClient correct() {
        return withLogin("https://localhost:" + server.port()).tlsTrust(certificates.authority());
    }

    private static void assertFailsOnBothTransports(RegistryClient client, ErrorCode code, String... causes) {
        assertFailsOverGrpc(client, code, causes);
        assertFailsOverHttp(client, code, causes);
    }

    private static void assertFailsOverGrpc(RegistryClient client, ErrorCode code, String... causes) {
        try (NamingService naming = client.build();
                ConfigService config = client.buildConfig()) {
            assertFail(
                    code,
                    List.of(causes),
                    () -> naming.registerInstance("s", "127.0.0.1", 80),
                    () -> naming.getAllInstances("s"),
                    () -> naming.getAllInstances("s", false),
                    () -> config.getConfig("a.yaml", ""),
                    () -> config.publishConfig("a.yaml", "", "a: 1", "yaml"));
            // After a lookup has found no server, this one fails at once.
            assertFail(code, List.of(causes), () -> {
                throw catchThrowable(naming.getAllInstancesAsync("s").toCompletableFuture()::join)
                        .getCause();
            });
        }
    }

    private static void assertFailsOverHttp(RegistryClient client, ErrorCode code, String... causes) {
        try (NamingService naming = client.transport(Transport.HTTP).build()) {
            assertFail(
                    code,
                    List.of(causes),
                    () -> naming.registerInstance("s", "127.0.0.1", 80),
                    () -> naming.getAllInstances("s"));
        }
    }

    /** Makes the calls at the same time, because each may wait for its timeout. */
    private static void assertFail(ErrorCode code, List<String> causes, ThrowingCallable... calls) {
        List<CompletableFuture<Throwable>> failures = Stream.of(calls)
                .map(call ->
                        CompletableFuture.supplyAsync(() -> catchThrowable(call), task -> new Thread(task).start()))
                .toList();
        for (CompletableFuture<Throwable> failure : failures) {
            assertThat(failure).succeedsWithin(Duration.ofMinutes(1));
            assertThat(failure.join()).isInstanceOfSatisfying(RegistryException.class, e -> {
                assertThat(CAUSES.stream().filter(e.getMessage()::contains))
                        .as(e.getMessage())
                        .containsExactlyInAnyOrderElementsOf(causes);
                assertThat(e.code()).as(e.getMessage()).isEqualTo(code);
                assertThat(e.getMessage()).doesNotContain(Administrator.PASSWORD, MISTYPED);
            });
        }
    }
}
