package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients ask for more short responses at once than the server has memory for. */
@Tag("limits")
class UnreadResponsesIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String TEXT = "x".repeat(15_000);
    private static final String QUERY = "{\"dataId\":\"a\",\"group\":\"G\"}";
    private static final int CALLS = 250;

    private final List<SdkConnection> clients = new ArrayList<>();

    @AfterEach
    void disconnect() {
        clients.forEach(SdkConnection::abandon);
        clients.clear();
    }

    private void connect(TestServer server, int count, int windowBytes) {
        server.http()
                .form("dataId", "a", "group", "G", "content", TEXT)
                .post("/v1/cs/configs")
                .ok();
        IntStream.range(0, count)
                .forEach(i -> clients.add(SdkConnection.registerWithWindow(server.port(), windowBytes)));
    }

    private void askAndReadNothing() {
        for (SdkConnection client : clients) {
            for (int i = 0; i < CALLS; i++) {
                client.call(
                        SdkConnection.UNARY,
                        CallOptions.DEFAULT,
                        "ConfigQueryRequest",
                        QUERY,
                        new ClientCall.Listener<>() {});
            }
        }
    }

    private static double megabytes(TestServer server, String kind) {
        return Metrics.of(server).value("registry_grpc_" + kind + "_bytes") / (1 << 20);
    }

    @Test
    void clientsThatReadGetEverythingAndTheOthersHarmNobody() {
        try (TestServer server = TestServer.forkWithHeap(128);
                ConfigClient bystander = ConfigClient.on(server, "G")) {
            connect(server, 20, 1 << 20);
            // The server finds all requests at once.
            server.pause();
            List<CompletableFuture<Integer>> codes = clients.stream()
                    .flatMap(client -> IntStream.range(0, CALLS)
                            .mapToObj(i -> client.requestAsync("ConfigQueryRequest", QUERY)
                                    .thenApply(Message::resultCode)))
                    .toList();
            server.resume();
            codes.forEach(code -> assertThat(code).succeedsWithin(SOON).isEqualTo(200));
            disconnect();

            connect(server, 40, 64);
            askAndReadNothing();
            Await.until("most requests wait, at 2 KB each", SOON, () -> megabytes(server, "unfinished") > 16);
            assertThat(megabytes(server, "leaving"))
                    .as("at most a quarter of the heap")
                    .isBetween(1.0, 32.0);
            assertThat(bystander.query("a").text("content")).isEqualTo(TEXT);
            try (ConfigClient newcomer = ConfigClient.on(server, "G")) {
                assertThat(newcomer.query("a").text("content")).isEqualTo(TEXT);
            }
            disconnect();
            Await.until("the memory is free", SOON, () -> megabytes(server, "leaving") == 0);
        }
    }

    @Test
    @Tag("long")
    void aWaitingRequestCountsWithItsDecompressedSize() {
        try (TestServer server = TestServer.forkWithHeap(256, "--registry.limits.calls-per-connection=500");
                ConfigClient bystander = ConfigClient.on(server, "G")) {
            connect(server, 1, 64);
            askAndReadNothing();
            Await.until("the first client has a backlog", SOON, () -> megabytes(server, "leaving") > 1);
            try (SdkConnection first = clients.remove(0)) {
                connect(server, 10, 64);
                askAndReadNothing();
                Await.until(
                        "requests wait",
                        SOON,
                        () -> megabytes(server, "leaving") >= 30 && megabytes(server, "unfinished") > 1);
                CompletableFuture<Status> end = new CompletableFuture<>();
                ClientCall.Listener<byte[]> listener = new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                };

                for (int i = 0; i < 80; i++) {
                    first.call(
                            SdkConnection.UNARY,
                            CallOptions.DEFAULT.withCompression("gzip"),
                            "HealthCheckRequest",
                            "{}" + " ".repeat(4_000_000),
                            listener);
                }

                assertThat(end).succeedsWithin(SOON).asString().contains("RESOURCE_EXHAUSTED", "unfinished messages");
                assertThat(bystander.query("a").text("content")).isEqualTo(TEXT);
                first.abandon();
            }
            disconnect();
            Await.until("the memory is free", SOON, () -> megabytes(server, "unfinished") == 0);
        }
    }

    @Test
    @Tag("long")
    void aServerWithoutDirectMemoryEnds() {
        try (TestServer server = TestServer.prepare(Ports.free(), 512, "-XX:MaxDirectMemorySize=40m")) {
            server.launch();
            server.awaitReady();
            connect(server, 15, 64);

            askAndReadNothing();

            assertThat(server.awaitExit()).isEqualTo(3);
            assertThat(server.log()).containsPattern("stopping: .*MemoryError.* direct ");
        }
    }
}
