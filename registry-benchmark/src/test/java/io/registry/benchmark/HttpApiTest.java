package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.InsecureServerCredentials;
import io.registry.benchmark.FaultyServer.Fault;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which API each server gets. {@code BenchmarkIT} makes the calls of both at a real server. */
class HttpApiTest {

    private static final String CALLS = "--scenarios calls --calls 20 --rounds 1 --warm-up 0 ";
    private static final String HOSTS = Requests.instances(CallsTrial.SMALL);

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "v1 v3, v1 v3, '',               v1, v1",
        "v1 v3, v3,    '',               v3, v3",
        "v1,    v3,    '',               v1, v3",
        "v1 v3, v1 v3, '--http-api v3 ', v3, v3"
    })
    void serversGetAnApiThatAllHaveOrElseRowsOfTheirOwn(
            String first, String second, String option, String firstGets, String secondGets) throws IOException {
        Outcome outcome = Outcome.of(
                CALLS + option + "--only http-query --login b=user:password a=" + start(first) + " b=" + start(second));

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(outcome.row("HTTP " + firstGets + " query of 10: calls").get(0))
                .containsPattern("\\d");
        assertThat(outcome.row("HTTP " + secondGets + " query of 10: calls").get(1))
                .containsPattern("\\d");
    }

    @Test
    void aHeartbeatThatV3RejectsWithStatus200IsAFailure() throws IOException {
        Server server = Server.parse("a=" + start("v3"), false).calledWith(ClientSettings.DEFAULTS.withApi(Api.V3));

        assertThat(new HttpApi(server, Runnable::run, Duration.ofMinutes(1)).heartbeat(0, "orders", 0))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("21003");
    }

    /** Returns the address of a server that answers the paths of other APIs with 404. */
    private String start(String apis) throws IOException {
        HttpServer http = HttpServer.create();
        if (apis.contains("v1")) {
            respond(http, "/nacos/v1/auth/users/login", "{\"accessToken\":\"1\"}");
            respond(http, "/nacos/v1/ns/instance/list", "{\"hosts\":" + HOSTS + ",\"lastRefTime\":1}");
        }
        if (apis.contains("v3")) {
            respond(http, "/nacos/v3/auth/user/login", "{\"accessToken\":\"3\"}");
            respond(http, "/nacos/v3/client/ns/instance/list", "{\"code\":0,\"data\":" + HOSTS + "}");
            respond(http, "/nacos/v3/client/ns/instance", "{\"code\":21003,\"data\":null}");
        }
        FaultyServer server = FaultyServer.beside(http, Fault.CONSTANT_LISTS, InsecureServerCredentials.create());
        opened.add(server);
        opened.add(() -> http.stop(0));
        return "127.0.0.1:" + server.httpPort();
    }

    private static void respond(HttpServer http, String path, String json) {
        byte[] body = json.getBytes(UTF_8);
        http.createContext(path, exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }
}
