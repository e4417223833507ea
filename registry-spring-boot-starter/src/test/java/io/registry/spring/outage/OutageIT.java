package io.registry.spring.outage;

import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.json.JsonMapper;

/** An application starts without its registry, and serves what it knows through an outage and a restart. */
@Tag("spring")
class OutageIT {

    /** More than the calls of one request timeout, so that some come after it. */
    private static final int UNCACHED_CALLS = 50;

    /** So few that lookups which wait for the registry would soon hold them all. */
    private static final String[] FEW_THREADS = {"server.tomcat.threads.max=4", "server.tomcat.threads.min-spare=4"};

    @AfterEach
    void mend() {
        SERVER.mend();
    }

    @ParameterizedTest
    @EnumSource
    void cachedRoutesOutlastTheRegistry(Kind kind, @TempDir Path cache) throws Exception {
        try (Provider provider = new Provider(SERVER.serverAddr(), cache.resolve("provider"))) {
            provider.register("stock");
            SERVER.cut();

            try (Consumer consumer = new Consumer(kind, SERVER.serverAddr(), cache, FEW_THREADS)) {
                assertHealthy(consumer);
                SERVER.mend();
                until("stock is routed", () -> consumer.get("/stock/").statusCode() == 200 && consumer.isConnected());

                SERVER.cut();
                assertServesDuringUncachedCalls(consumer);
                assertHealthy(consumer);
            }

            try (Consumer restarted = new Consumer(kind, SERVER.serverAddr(), cache)) {
                assertThat(restarted.get("/stock/").statusCode())
                        .as("from the disk cache")
                        .isEqualTo(200);

                SERVER.mend();
                provider.register("unused");
                until("unused is routed", () -> restarted.get("/unused/").statusCode() == 200);
            }
        }
    }

    private static void assertServesDuringUncachedCalls(Consumer consumer) {
        try (SteadyCalls uncached = new SteadyCalls(consumer, "/unused/")) {
            until("the uncached calls are made", () -> {
                assertThat(consumer.get("/stock/").statusCode()).isEqualTo(200);
                return uncached.count() >= UNCACHED_CALLS;
            });
            assertThat(uncached.statuses())
                    .allSatisfy(status -> assertThat(status).isIn(500, 503));
        }
    }

    private static void assertHealthy(Consumer consumer) {
        HttpResponse<String> health = consumer.get("/actuator/health");
        assertThat(health.statusCode()).as(health.body()).isEqualTo(200);
        assertThat(JsonMapper.shared()
                        .readTree(health.body())
                        .requiredAt("/components/registry/status")
                        .asString())
                .isNotEqualTo("UP");
    }

    private static void until(String what, Callable<Boolean> condition) {
        await(what)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(50))
                .atMost(Duration.ofMinutes(2))
                .until(condition);
    }
}
