package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What the server does not need of a request is gone while the request waits, and after it is answered. */
@NullMarked
@Tag("limits")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RetainedInputIT {

    private static final int REQUESTS = 20;
    private static final String LONG = "x".repeat(1_900_000);

    /** Each test would leave 30 MB or more. */
    private static final long GROWTH_MAX = 20 << 20;

    private final TestServer server = TestServer.forkWithHeap(400);
    private final Http http = server.http();

    /** Measured once: otherwise, memory that an earlier test frees late would hide what the next one leaves. */
    private final long heapBefore = server.heapAfterCollection();

    @AfterAll
    void stop() {
        server.close();
    }

    @Test
    void aLongPollKeepsNoUnusedParameter() {
        Http poll = http.header("Long-Pulling-Timeout", "60000");
        List<CompletableFuture<Response>> polls = new ArrayList<>();
        for (int i = 1; i <= REQUESTS; i++) {
            String own = "own" + i;
            polls.add(poll.form("Listening-Configs", "d\2g\2\1" + own + "\2g\2\1", "unused", LONG)
                    .start("POST", "/v1/cs/configs/listener"));
            Await.until(
                    "the poll for " + own,
                    Duration.ofSeconds(20),
                    () -> http.get("/v1/cs/configs/listener", "dataId", own, "group", "g")
                            .ok()
                            .contains("127.0.0.1"));
        }

        assertLittleIsKept();
        http.post("/v1/cs/configs?dataId=d&group=g&content=x").ok();
        assertThat(polls).allSatisfy(each -> assertThat(each.join().ok()).startsWith("d%02g"));
    }

    @Test
    void theNamesInJsonParametersAreNotKept() {
        for (int i = 0; i < REQUESTS; i++) {
            http.form("metadata", names(i, 40, 40_000))
                    .post("/v1/ns/instance?serviceName=s&ip=127.0.0.1&port=1")
                    .expect(400);
        }
        assertLittleIsKept();
    }

    @Test
    void theNamesInJsonBodiesAreNotKept() {
        for (int i = 0; i < REQUESTS; i++) {
            http.json(names(i, 40, 40_000)).post("/eureka/apps/A").expect(400);
        }
        assertLittleIsKept();
    }

    @Test
    void theNamesInGrpcRequestsAreNotKept() {
        try (SdkConnection connection = SdkConnection.register(server.port())) {
            for (int i = 0; i < REQUESTS; i++) {
                assertThat(connection
                                .request("HealthCheckRequest", names(i, 270, 4_000))
                                .resultCode())
                        .isEqualTo(200);
            }
        }
        assertLittleIsKept();
    }

    private void assertLittleIsKept() {
        assertThat(server.heapAfterCollection() - heapBefore)
                .as("bytes more in the heap")
                .isLessThan(GROWTH_MAX);
    }

    /** Returns a JSON object with names that no other request has. */
    private static String names(int request, int count, int length) {
        return IntStream.range(0, count)
                .mapToObj(i -> "\"" + request + "-" + i + "n".repeat(length) + "\":1")
                .collect(Collectors.joining(",", "{", "}"));
    }
}
