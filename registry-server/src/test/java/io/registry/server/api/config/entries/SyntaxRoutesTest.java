package io.registry.server.api.config.entries;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosRoutes;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class SyntaxRoutesTest {
    private static final String PATH = "/v3/admin/cs/config/syntax";

    @Test
    void slowChecksAreBoundedAndHoldUpNoScan() throws InterruptedException {
        CompletableFuture<Long> clock = new CompletableFuture<>();
        Routes routes = NacosRoutes.open();
        new SyntaxRoutes(clock::join, 1_000).addTo(routes);
        Route route = Objects.requireNonNull(routes.find("POST", PATH));
        HttpCall call = new HttpCall(
                        "POST", PATH, Params.parse("type=yaml&content=a", new byte[0]), name -> null, "127.0.0.1")
                .on(route);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CompletionService<Response> checks = new ExecutorCompletionService<>(threads);
            for (int i = 0; i < 20; i++) {
                var unused = checks.submit(() -> route.handler().handle(call));
            }

            assertThat(checks.take())
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withMessageContaining("texts waiting for a syntax check: too many");
            assertThat(route.cost(call)).isEqualTo(Cost.SMALL);
        } finally {
            clock.complete(0L);
            threads.shutdownNow();
        }
    }
}
