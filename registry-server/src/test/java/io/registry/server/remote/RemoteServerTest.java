package io.registry.server.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server that misbehaves can do to its caller. */
class RemoteServerTest {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int BYTES_MAX = 2_000;
    private static final Duration BRIEF = Duration.ofSeconds(2);
    private static final Call CALL = Call.get("call");

    private final HttpServer stub = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final RemoteServer server;

    RemoteServerTest() throws IOException, InterruptedException {
        stub.createContext("/v3/admin/core/state", exchange -> send(exchange, 200, "{\"version\":\"3.0.3\"}"));
        stub.start();
        URI base = URI.create("http://127.0.0.1:" + stub.getAddress().getPort() + "/");
        server = RemoteServer.at(new Endpoint(HTTP, List.of(base), Duration.ofMinutes(1), BYTES_MAX));
    }

    @AfterEach
    void stop() {
        stub.stop(0);
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }

    private static int param(HttpExchange exchange, String name) {
        return Integer.parseInt(exchange.getRequestURI().getQuery().replaceFirst(".*" + name + "=(\\d+).*", "$1"));
    }

    private List<Integer> list() throws RemoteException, InterruptedException {
        return server.list(CALL, row -> row.asInt(0), number -> number);
    }

    /** An import would stop the copy of a gray release that it takes for absent. */
    @Test
    void onlyTheServersOwnAnswerMeansThatSomethingIsAbsent() throws Exception {
        stub.createContext("/call", exchange -> send(exchange, 404, "{\"code\":20004,\"data\":\"no such release\"}"));
        stub.createContext("/proxy", exchange -> send(exchange, 404, "<html>Not Found</html>"));
        stub.createContext("/older", exchange -> send(exchange, 404, "{\"status\":404,\"error\":\"Not Found\"}"));

        assertThat(server.find(CALL)).isNull();
        assertThatThrownBy(() -> server.find(Call.get("proxy"))).hasMessageContaining("status 404");
        assertThatThrownBy(() -> server.find(Call.get("older"))).hasMessageContaining("status 404");
    }

    @Test
    void aRedirectIsNotFollowed() {
        stub.createContext("/call", exchange -> {
            exchange.getResponseHeaders().set("Location", "/v3/admin/core/state");
            send(exchange, 302, "");
        });

        assertThatThrownBy(() -> server.call(CALL)).hasMessageEndingWith("a redirect, which is not followed");
    }

    @Test
    void aLoginPassesAProxyThatDropsOtherPathsThanThatOfTheCall() throws Exception {
        stub.removeContext("/v3/admin/core/state");
        stub.createContext("/v3/admin/core/state", HttpExchange::close);
        stub.createContext(
                "/call",
                exchange ->
                        send(exchange, exchange.getRequestHeaders().containsKey("Authorization") ? 200 : 403, "ok"));
        URI base = URI.create("http://" + server.address() + "/");
        RemoteServer fresh = RemoteServer.assumed(new Endpoint(HTTP, List.of(base), Duration.ofMinutes(1), BYTES_MAX));

        assertThat(fresh.as(() -> "Bearer hush").text(CALL)).isEqualTo("ok");
    }

    @Test
    void aResponseIsBoundedInSize() {
        stub.createContext("/call", exchange -> send(exchange, 200, " ".repeat(BYTES_MAX + 1)));

        assertThatThrownBy(() -> server.call(CALL)).hasMessageEndingWith("with more than 2000 bytes");
    }

    @Test
    void aBodyThatNeverEndsTimesOut() throws IOException {
        stub.createContext("/call", exchange -> {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().flush();
        });
        var request =
                CALL.request(URI.create("http://" + server.address() + "/")).build();
        BoundedBody body = new BoundedBody(BYTES_MAX, Duration.ofMillis(20));

        assertThatThrownBy(() -> HTTP.send(request, head -> body))
                .satisfies(thrown ->
                        assertThat(Reasons.ofSilence(body.failureOr(thrown))).isEqualTo("timed out"));
    }

    @Test
    void aDownloadThatStallsTimesOut() throws Exception {
        stub.createContext("/call", exchange -> {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().write(new byte[3]);
            exchange.getResponseBody().flush();
        });

        try (InputStream body = server.download(CALL.withTimeout(BRIEF)).body()) {
            assertThatThrownBy(body::readAllBytes).hasMessageEndingWith("ended after 3 bytes: timed out");
        }
    }

    @Test
    void theRefusalOfADownloadThatStallsTimesOut() {
        stub.createContext("/call", exchange -> {
            exchange.sendResponseHeaders(403, 10);
            exchange.getResponseBody().flush();
        });

        assertThatThrownBy(() -> server.download(CALL.withTimeout(BRIEF))).hasMessageContaining("timed out");
    }

    @Test
    void anUploadThatNobodyReadsTimesOut(@TempDir Path directory) throws IOException {
        stub.createContext("/call", exchange -> {});
        Path file = Files.write(directory.resolve("large"), new byte[32 << 20]);

        assertThatThrownBy(
                        () -> server.call(Call.of("POST", "call").withFile(file).withTimeout(BRIEF)))
                .hasMessageContaining("timed out");
    }

    @Test
    void aListThatIsTooLongIsReadInPages() throws Exception {
        stub.createContext("/call", exchange -> {
            int size = param(exchange, "pageSize");
            String items = IntStream.range(0, 950)
                    .skip((param(exchange, "pageNo") - 1L) * size)
                    .limit(size)
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(","));
            send(exchange, 200, "{\"totalCount\":950,\"pageItems\":[" + items + "]}");
        });

        assertThat(list()).isEqualTo(IntStream.range(0, 950).boxed().toList());
    }

    @Test
    void aListThatRepeatsItsPageEndsAndIsNotTakenForTheWhole() {
        stub.createContext("/call", exchange -> send(exchange, 200, "{\"count\":3,\"serviceList\":[1,2]}"));

        assertThatThrownBy(this::list).hasMessageEndingWith("with fewer items than it counts");
    }

    @Test
    void anExpiredTokenIsRenewedAndNoErrorQuotesASecret() throws Exception {
        AtomicInteger logins = new AtomicInteger();
        stub.createContext(
                "/v3/auth/user/login",
                exchange -> send(exchange, 200, "{\"accessToken\":\"token" + logins.incrementAndGet() + "\"}"));
        stub.createContext("/call", exchange -> {
            boolean renewed =
                    "Bearer token2".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            send(exchange, renewed ? 400 : 403, "no use for hush and token2");
        });
        RemoteServer loggedIn = server.loggedIn("nacos", "hush");

        assertThatThrownBy(() -> loggedIn.call(CALL)).hasMessageEndingWith("status 400: no use for *** and ***");
    }
}
