package io.registry.server.e2e.limits;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits that the transports keep, before a request is one: calls of a connection, headers, bodies. */
@Tag("limits")
@Tag("slow")
class TransportLimitsTest {

    private static final Duration SOON = Duration.ofSeconds(20);

    private static TestServer server;

    @BeforeAll
    static void start() {
        server = TestServer.start(
                "--registry.limits.http-body=40MB",
                "--registry.limits.calls-per-connection=3",
                "--registry.limits.grpc-header=1KB");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void aCallTooManyIsRefusedAndTheOthersGoOn() {
        try (UnendedCalls client = UnendedCalls.open(server.port())) {
            int first = client.begin();
            client.begin();
            int third = client.begin();
            int fourth = client.begin();

            Await.until("the fourth is refused", SOON, () -> client.ended(fourth));
            assertThat(client.closed()).isFalse();
            assertThat(client.ended(first)).isFalse();
            assertThat(client.ended(third)).isFalse();
        }
    }

    @Test
    void aClientThatFollowsTheLimitHasAllItsCallsAnswered() throws Exception {
        try (SdkConnection client = SdkConnection.register(server.port())) {
            List<CompletableFuture<Message>> answers = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                answers.add(client.requestAsync("HealthCheckRequest", "{}"));
            }

            for (CompletableFuture<Message> answer : answers) {
                ok("HealthCheckResponse", answer.get(SOON.toSeconds(), TimeUnit.SECONDS));
            }
        }
    }

    @Test
    void aMessageThatUnpacksBeyondTheLimitEndsItsCallAndNamesTheLimit() throws Exception {
        try (SdkConnection client = SdkConnection.register(server.port())) {
            for (var method : List.of(SdkConnection.UNARY, SdkConnection.STREAM)) {
                CompletableFuture<Status> end = new CompletableFuture<>();
                ClientCall.Listener<byte[]> listener = new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                };
                client.call(
                                method,
                                CallOptions.DEFAULT.withCompression("gzip"),
                                "HealthCheckRequest",
                                " ".repeat(10 << 20),
                                listener)
                        .request(1);

                Status status = end.get(SOON.toSeconds(), TimeUnit.SECONDS);
                assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                assertThat(status.getDescription()).contains("10485760");
            }
            ok("HealthCheckResponse", client.healthCheck());
        }
    }

    @Test
    void headersTooLongEndTheirCall() {
        try (UnendedCalls client = UnendedCalls.open(server.port());
                SdkConnection other = SdkConnection.register(server.port())) {
            int accepted = client.begin("note", "x".repeat(500));
            int refused = client.begin("note", "x".repeat(1_000));

            Await.until("the call is refused", SOON, () -> client.ended(refused));
            assertThat(client.closed()).isFalse();
            assertThat(client.ended(accepted)).isFalse();
            assertThat(server.log()).doesNotContain("HeaderListSizeException");
            ok("HealthCheckResponse", other.healthCheck());
        }
    }

    @Test
    void aLongBodyIsTakenWholeWhereTheLimitAllowsIt() {
        Http http = server.http();
        String form = "serviceName=long-body&ip=10.0.0.1&port=1&unknown=" + "x".repeat(36 * 1024 * 1024);

        assertThat(http.body(Http.FORM, form).post("/v1/ns/instance").body()).isEqualTo("ok");
        assertThat(http.body(Http.FORM, form + "x".repeat(4 * 1024 * 1024))
                        .post("/v1/ns/instance")
                        .body())
                .isEqualTo("body too large (expected: at most 41943040 bytes)");
    }
}
