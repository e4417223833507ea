package io.registry.spring;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The HTTP servers of one service, which end with the test. The first does what the test says, and the others answer 200. */
final class HttpProviders implements AfterEachCallback {

    private static final AtomicInteger NUMBER = new AtomicInteger();

    final String service = "provider-" + NUMBER.incrementAndGet();

    /** The bodies of the requests that have arrived. */
    final List<String> atFirst = new CopyOnWriteArrayList<>();

    final List<String> atOthers = new CopyOnWriteArrayList<>();

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<Instance> instances = new ArrayList<>();

    static HttpHandler status(int status) {
        return exchange -> {
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        };
    }

    /** Adds the first provider. */
    HttpProviders first(HttpHandler answer) throws IOException {
        return serve(atFirst, answer);
    }

    HttpProviders others(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            serve(atOthers, status(200));
        }
        return this;
    }

    HttpProviders refusing(RefusingPort port) {
        instances.add(Instance.of("127.0.0.1", port.port()));
        return this;
    }

    /** Registers them, and waits until the client has them. */
    void register(NamingService naming) {
        naming.batchRegisterInstance(service, "", instances);
        Applications.await("listed", () -> naming.selectInstances(service, true).size() == instances.size());
    }

    String firstAddress() {
        return instances.get(0).address();
    }

    /** Closes its port and its connections, as the end of its process would. */
    void killFirst() {
        servers.get(0).stop(0);
    }

    private HttpProviders serve(List<String> bodies, HttpHandler answer) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            bodies.add(body(exchange));
            answer.handle(exchange);
        });
        server.start();
        servers.add(server);
        instances.add(Instance.of("127.0.0.1", server.getAddress().getPort()));
        return this;
    }

    private static String body(HttpExchange exchange) throws IOException {
        return new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        servers.forEach(server -> server.stop(0));
    }
}
