package io.registry.server.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.function.UnaryOperator;

/** An HTTP server that gives the answers which no server of this build does. */
public final class Stub implements AutoCloseable {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    public Stub(HttpHandler handler) throws IOException {
        server.createContext("/", handler);
        server.start();
    }

    public String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /** Passes a call on, and edits the body of its answer. */
    static void forward(HttpExchange exchange, Side to, UnaryOperator<String> edit) throws IOException {
        forward(exchange, to.address(), edit);
    }

    public static void forward(HttpExchange exchange, String address, UnaryOperator<String> edit) throws IOException {
        Http http = Http.at("http://" + address)
                .body(BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
        for (String name : List.of("Authorization", "Content-Type", "casMd5")) {
            http = http.header(name, exchange.getRequestHeaders().getFirst(name));
        }
        Response response = http.exchange(
                exchange.getRequestMethod(), exchange.getRequestURI().toString());
        RecordedNacos.send(exchange, response.statusCode(), edit.apply(response.body()));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
