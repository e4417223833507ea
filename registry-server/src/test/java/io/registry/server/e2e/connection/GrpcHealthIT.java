package io.registry.server.e2e.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.HealthProbe;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** gRPC's standard health service. The server is a process, so that its jar must have all libraries for it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("protocols")
class GrpcHealthIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String CHECK = "grpc.health.v1.Health/Check";

    private TestServer server;

    @BeforeAll
    void start() {
        server = TestServer.fork("--registry.access.mode=required");
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @Test
    void aProbeNeedsNoLoginIsNoClientAndLogsNothing() {
        String log = server.log();
        try (HealthProbe probe = HealthProbe.at(server.port() + 1000)) {
            assertThat(probe.check("")).isEqualTo("SERVING");
            assertThat(HealthProbe.check(server)).isEqualTo("SERVING");

            assertThat(server.log()).isEqualTo(log);
            Metrics metrics = Metrics.of(server);
            assertThat(metrics.value("registry_connections")).isZero();
            assertThat(metrics.sum("registry_grpc_requests_total")).isZero();
            assertThat(metrics.sum("registry_grpc_rejections_total")).isZero();
        }
    }

    @Test
    void otherRequestsAreRefusedAndLogNothing() {
        String log = server.log();
        try (HealthProbe probe = HealthProbe.at(server.port() + 1000)) {
            assertThat(probe.check("stock")).isEqualTo("NOT_FOUND");
            assertThatThrownBy(() -> send(probe, new byte[] {10, 5, 'a'}, CallOptions.DEFAULT))
                    .hasMessage("INVALID_ARGUMENT: request: malformed (expected: a HealthCheckRequest)");
            assertThatThrownBy(() -> send(probe, new byte[20 << 20], CallOptions.DEFAULT.withCompression("gzip")))
                    .hasMessage("RESOURCE_EXHAUSTED: request: too large (expected: at most 1024 bytes)");
            assertThatThrownBy(() -> HealthGrpc.newBlockingStub(probe.channel())
                            .watch(HealthCheckRequest.getDefaultInstance())
                            .next())
                    .hasMessageStartingWith("UNIMPLEMENTED");

            assertThat(probe.check("")).isEqualTo("SERVING");
            assertThat(server.log()).isEqualTo(log);
        }
    }

    private static void send(HealthProbe probe, byte[] request, CallOptions options) {
        MethodDescriptor<byte[], byte[]> check =
                SdkConnection.UNARY.toBuilder().setFullMethodName(CHECK).build();
        ClientCalls.blockingUnaryCall(probe.channel(), check, options.withDeadlineAfter(SOON), request);
    }

    @Test
    @Tag("long")
    void grpcurlGetsAnAnswerAndNoListOfServices(@TempDir Path directory) throws IOException {
        Program grpcurl = Program.assume("grpcurl");
        try (InputStream schema = HealthGrpc.class.getResourceAsStream("/grpc/health/v1/health.proto")) {
            Files.copy(Objects.requireNonNull(schema), directory.resolve("health.proto"));
        }
        String address = "127.0.0.1:" + (server.port() + 1000);
        String log = server.log();

        assertThat(grpcurl.output(
                        "-plaintext", "-import-path", directory.toString(), "-proto", "health.proto", address, CHECK))
                .isEqualToIgnoringWhitespace("{\"status\": \"SERVING\"}");
        assertThat(grpcurl.output("-plaintext", address, "list")).contains("does not support the reflection API");
        assertThat(server.log()).isEqualTo(log);
    }

    @Test
    @Tag("long")
    void aMemberServesOnlyWhileItIsReady() {
        try (TestCluster cluster = TestCluster.prepare(2)) {
            TestServer member = cluster.node(0);
            member.launch();
            assertThat(nextStatusAfter("UNAVAILABLE", member)).isEqualTo("NOT_SERVING");

            cluster.node(1).launch();
            cluster.nodes().forEach(TestServer::awaitReady);
            assertThat(HealthProbe.check(member)).isEqualTo("SERVING");

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(member::stop);
            assertThat(nextStatusAfter("SERVING", member)).isEqualTo("NOT_SERVING");
            assertThat(stopped).succeedsWithin(SOON);
        }
    }

    private static String nextStatusAfter(String status, TestServer member) {
        Await.until(
                "no longer " + status, SOON, () -> !HealthProbe.check(member).equals(status));
        return HealthProbe.check(member);
    }
}
