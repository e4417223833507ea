package io.registry.spring.outage;

import com.sun.net.httpserver.HttpServer;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** An HTTP server that answers every request with 200. */
final class Provider implements AutoCloseable {

    private final HttpServer server;
    private final NamingService naming;

    Provider(String registry, Path cache) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        naming = RegistryClient.builder()
                .serverAddr(registry)
                .cacheDirectory(cache)
                .build();
    }

    void register(String service) {
        naming.registerInstance(service, "127.0.0.1", server.getAddress().getPort());
    }

    @Override
    public void close() {
        naming.close();
        server.stop(0);
    }
}
