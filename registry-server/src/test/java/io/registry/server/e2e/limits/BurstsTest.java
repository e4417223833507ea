package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each burst of one ordinary caller is larger than the queue behind it, and waits instead of failing. */
@Tag("limits")
@Tag("slow")
class BurstsTest {

    private static final int USERS = 60;
    private static final String CALLER = "/v3/auth/caller";

    private static TestDirectory directory;
    private static TestServer server;
    private static Http http;

    @BeforeAll
    static void start() throws Exception {
        directory = new TestDirectory();
        server = TestServer.start(TestDirectory.options(
                directory.port(),
                "--registry.access.clients=open",
                "--registry.access.ldap.timeout=60s",
                "--registry.access.group-roles=ops=ROLE_ADMIN"));
        http = server.http().anonymous().ownConnections().timeout(Duration.ofMinutes(1));
    }

    @AfterAll
    static void stop() {
        server.close();
        directory.close();
    }

    @Test
    void publicationsOverOneConnection() {
        String text = "x".repeat(100_000);
        try (ConfigClient client = ConfigClient.on(server, "burst")) {
            assertThat(burst(
                            300,
                            i -> client.connection()
                                    .requestAsync("ConfigPublishRequest", client.body("e" + i, "content", text))))
                    .filteredOn(answer -> answer.resultCode() != 200)
                    .isEmpty();
        }
    }

    @Test
    void loginsAndBasicAuthenticationAtTheDirectory() throws Exception {
        for (int i = 0; i < USERS; i++) {
            directory.person("a" + i, "ops");
            directory.person("b" + i, "ops");
        }

        assertAllPass(i ->
                http.start("POST", "/v1/auth/login", "username", "a" + i, "password", TestDirectory.password("a" + i)));
        assertAllPass(i -> http.as("b" + i, TestDirectory.password("b" + i)).start("GET", CALLER));
    }

    /** The scans then wait a second time. */
    @Test
    void basicAuthenticationOfLocalUsers() {
        for (int i = 0; i < USERS; i++) {
            server.http()
                    .post("/v3/auth/user", "username", "local" + i, "password", "not-a-real-password")
                    .ok();
        }

        assertAllPass(i -> http.as("local" + i, "not-a-real-password").start("GET", "/v3/admin/ns/catalog"));
    }

    private static void assertAllPass(IntFunction<CompletableFuture<Response>> call) {
        assertThat(burst(USERS, call))
                .filteredOn(response -> response.statusCode() != 200)
                .isEmpty();
    }

    private static <T> List<T> burst(int count, IntFunction<CompletableFuture<T>> call) {
        return IntStream.range(0, count).mapToObj(call).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }
}
