package io.registry.spring.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.registry.junit.Registry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Prints the latency of a cached route before and during an outage in which an uncached route is called ten times a
 * second. Before the outage, those calls go to the cached route. It runs only by name, and needs the machine alone: {@code -Dit.test=OutageBenchmark -Dtest.jit=}.
 */
class OutageBenchmark {

    private static final int WARM_UP_CALLS = 15_000;
    private static final Duration PHASE = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(5);

    @ParameterizedTest
    @CsvSource({"GATEWAY,refused", "GATEWAY,silent", "OPEN_FEIGN,refused", "OPEN_FEIGN,silent"})
    void measure(Kind kind, String outage, @TempDir Path cache) throws Exception {
        try (Registry registry = Registry.started();
                Provider provider = new Provider(registry.serverAddr(), cache.resolve("provider"))) {
            provider.register("stock");
            try (Consumer consumer = new Consumer(kind, registry.serverAddr(), cache)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> consumer.get("/stock/").statusCode() == 200);
                for (int i = 0; i < WARM_UP_CALLS; i++) {
                    consumer.get("/stock/");
                }
                List<Double> before;
                try (SteadyCalls sameLoad = new SteadyCalls(consumer, "/stock/")) {
                    before = latencies(consumer);
                    assertThat(sameLoad.statuses()).containsOnly(200);
                }

                Runnable fault = outage.equals("silent") ? registry::silence : registry::cut;
                fault.run();
                try (SteadyCalls uncached = new SteadyCalls(consumer, "/unused/")) {
                    List<Double> during = latencies(consumer);
                    System.out.printf(
                            "%s, %s, %d uncached calls: p50 %s, p99 %s, max %s%n",
                            kind,
                            outage,
                            uncached.count(),
                            compare(before, during, 0.5),
                            compare(before, during, 0.99),
                            compare(before, during, 1));
                }
            }
        }
    }

    /** Returns the sorted latencies of one caller, in milliseconds. */
    private static List<Double> latencies(Consumer consumer) {
        List<Double> millis = new ArrayList<>();
        long end = System.nanoTime() + PHASE.toNanos();
        while (System.nanoTime() - end < 0) {
            long start = System.nanoTime();
            int status = consumer.get("/stock/").statusCode();
            millis.add((System.nanoTime() - start) / 1e6);
            assertThat(status).isEqualTo(200);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        Collections.sort(millis);
        return millis;
    }

    private static String compare(List<Double> before, List<Double> during, double quantile) {
        double from = before.get((int) (quantile * (before.size() - 1)));
        double to = during.get((int) (quantile * (during.size() - 1)));
        return "%.2f -> %.2f ms (%.2fx)".formatted(from, to, to / from);
    }
}
