package io.registry.server.e2e.limits;

import static io.registry.server.testkit.NamingClient.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server gets more than its heap can hold, because its operator has given three quarters of it to the persistent state. */
@Tag("capacity")
class FullHeapIT {

    /** The status of a JVM that ends for want of memory. */
    private static final int OUT_OF_MEMORY = 3;

    @Test
    void theServerEndsAndReportsTheReason() {
        try (TestServer server = TestServer.forkWithHeap(128, "--registry.limits.persistent-percent=75");
                NamingClient client = NamingClient.on(server.port())) {
            List<Map<String, Object>> instances = IntStream.range(0, 100)
                    .mapToObj(i -> instance("127.0.0.1", i, "metadata", Map.of("pad", "x".repeat(7_000))))
                    .toList();
            int registered = 0;
            while (client.batch("large" + registered, instances).resultCode() == 200) {
                registered++;
            }

            try {
                for (int i = 0; i < 1_000 && server.isAlive(); i++) {
                    server.http()
                            .form("dataId", "e" + i, "group", "G", "content", i + "x".repeat(400_000))
                            .post("/v1/cs/configs");
                }
            } catch (UncheckedIOException e) {
                // The connection has broken, as it does with its server.
            }

            assertThat(server.awaitExit()).isEqualTo(OUT_OF_MEMORY);
            assertThat(server.log()).contains("Terminating due to java.lang.OutOfMemoryError");
            assertThat(registered).isPositive();
        }
    }
}
