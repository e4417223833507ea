package com.example;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Calls the stock once for each request to its port 8081. It has no settings for the registry. */
public final class Shop {

    private Shop() {}

    public static void main(String[] args) throws IOException {
        ReferenceConfig<Stock> reference = new ReferenceConfig<>();
        reference.setInterface(Stock.class);
        reference.setRetries(0);
        reference.setTimeout(5000);
        DubboBootstrap.getInstance().reference(reference).start();
        Stock stock = reference.get();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 8081), 0);
        server.createContext("/call", exchange -> {
            try (exchange) {
                byte[] answer = stock.count().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, answer.length);
                exchange.getResponseBody().write(answer);
            }
        });
        server.start();
    }
}
