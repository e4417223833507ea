package io.registry.server.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the example of the architecture page in a cluster of two. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ExampleFeatureTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String JSON = "application/json";
    private static final String PATH = "/census/services";
    private static final String PUBLIC = "{\"namespace\":\"public\"}";

    private final HttpClient http = HttpClient.newHttpClient();
    private final TestCluster cluster =
            TestCluster.prepare(2, "--registry.census.deadline=9s", "--registry.access.clients=open");

    private HttpResponse<String> whileStarting;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        ClassLoader server = ExampleServer.compile(directory);
        launch(cluster.node(0), server);
        Await.until("the port is open", PATIENCE, () -> cluster.node(0).passesProbe("liveness"));
        whileStarting = send("POST", PATH, JSON, PUBLIC, false);
        launch(cluster.node(1), server);
        cluster.nodes().forEach(TestServer::awaitReady);
        Await.until(
                "the administrator exists",
                PATIENCE,
                () -> send("POST", PATH, JSON, PUBLIC, true).statusCode() == 200);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static void launch(TestServer node, ClassLoader server) {
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(server);
        try {
            node.launch();
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }

    private HttpResponse<String> send(String method, String path, String type, String body, boolean loggedIn) {
        HttpRequest.Builder request = HttpRequest.newBuilder(cluster.node(0).url(path))
                .header("Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (loggedIn) {
            request.header("Authorization", Administrator.AUTHORIZATION);
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    void isClosedUntilTheNodeIsReady() {
        assertThat(whileStarting.statusCode()).isEqualTo(503);
        assertThat(whileStarting.body()).contains("not ready");
    }

    @Test
    void needsThePermissionOfItsRoute() {
        assertThat(send("POST", PATH, JSON, PUBLIC, false).statusCode()).isEqualTo(403);
    }

    @Test
    void asksAllMembersAndCountsItsCalls() {
        assertThat(send(
                                "POST",
                                "/v1/ns/instance",
                                "application/x-www-form-urlencoded",
                                "serviceName=a&ip=127.0.0.9&port=1",
                                false)
                        .body())
                .isEqualTo("ok");
        List<String> rows = cluster.nodes().stream()
                .map(node -> "{\"member\":\"" + node.address() + "\",\"services\":1}")
                .toList();

        Await.until(
                "both members count the service",
                PATIENCE,
                () -> rows.stream()
                        .allMatch(send("POST", PATH, JSON, PUBLIC, true).body()::contains));

        assertThat(send("GET", "/actuator/prometheus", JSON, "", true).body())
                .containsPattern("registry_census_calls_total [1-9]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /census/services | text/plain       | {}                           | 415 | Content-Type: text/plain (expected: application/json)
            POST | /census/services | application/json | {"namespace":                | 400 | body: malformed at line 1
            POST | /census/services | application/json | {"namespace":"a","other":1}  | 400 | body.other: unknown (expected: one of namespace)
            POST | /census/services | application/json | {}                           | 400 | body.namespace: absent
            PUT  | /census/services | application/json | {}                           | 405 | method: PUT (expected: POST)
            POST | /census/other    | application/json | {}                           | 404 | no such path
            """)
    void badRequestsGetTheErrorsOfItsDialect(
            String method, String path, String type, String body, int status, String message) {
        HttpResponse<String> response = send(method, path, type, body, true);

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).startsWith("{\"code\":").contains(message);
    }
}
