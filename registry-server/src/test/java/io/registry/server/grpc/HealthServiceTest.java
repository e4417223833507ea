package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.registry.proto.codec.Pushes;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.command.Readiness;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.net.ip.IpNetworks;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.HealthProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Health checks under the limits of the gRPC port, on manual time. */
class HealthServiceTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int UNREAD_BYTES_MAX = 256 * 1024;

    private final CoreFixture core = new CoreFixture();
    private final GrpcCounters counters = new GrpcCounters();
    private final SdkServer server = server();

    private SdkServer server() {
        Readiness readiness = new Readiness(() -> null);
        readiness.enter(Readiness.Phase.UP);
        Authorizer authorizer = GrpcFixture.authorizer(core);
        return SdkServer.over(
                new GrpcConfig(
                        "127.0.0.1",
                        0,
                        GrpcConfig.Transport.DEFAULTS,
                        new GrpcConfig.Limits(10, 10, 10, 2, Duration.ofSeconds(15)),
                        new GrpcConfig.Unfinished(32 << 20, 64 << 20, UNREAD_BYTES_MAX, UNREAD_BYTES_MAX, 32 << 20),
                        GrpcConfig.Idle.DEFAULTS),
                IpNetworks.of(List.of()),
                null,
                readiness,
                core.operators.connections(),
                authorizer,
                GrpcFixture.namingCalls(core),
                GrpcFixture.configCalls(core, authorizer),
                counters,
                new HeldBack("here", core.time),
                new Pushes("127.0.0.1", "node", 1),
                new ConnectionIds(0),
                core.loop,
                core.time::wallMillis,
                () -> core.time.monotonicMillis() * 1_000_000);
    }

    @BeforeEach
    void start() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(Duration.ZERO);
    }

    @Test
    void aConnectionStaysOpenOnlyWhileItCarriesChecks() {
        try (HealthProbe probe = HealthProbe.at(server.port())) {
            for (int i = 0; i < 6; i++) {
                assertThat(probe.check("")).isEqualTo("SERVING");
                core.time.advance(Duration.ofSeconds(10));
            }
            assertThat(counters.setupTimeouts.sum()).isZero();

            core.time.advance(Duration.ofSeconds(10));

            Await.until(
                    "the connection is closed", SOON, () -> server.connections().transports() == 0);
        }
    }

    @Test
    void probesCountAmongTheConnectionsBeforeSetup() {
        try (HealthProbe first = HealthProbe.at(server.port());
                HealthProbe second = HealthProbe.at(server.port());
                HealthProbe third = HealthProbe.at(server.port())) {
            assertThat(List.of(first.check(""), second.check(""))).containsOnly("SERVING");

            assertThat(third.check("")).isNotEqualTo("SERVING");
            assertThat(counters.refusedConnections.sum()).isPositive();
        }
    }

    @Test
    void unreadResponsesStayWithinTheBudgetAndHarmNoOtherProbe() {
        // A window of one byte keeps every response on the server.
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .flowControlWindow(1)
                .build();
        try (HealthProbe deaf = new HealthProbe(channel);
                HealthProbe other = HealthProbe.at(server.port())) {
            int calls = 250;
            for (int i = 0; i < calls; i++) {
                ClientCall<HealthCheckRequest, HealthCheckResponse> call =
                        deaf.channel().newCall(HealthGrpc.getCheckMethod(), CallOptions.DEFAULT);
                call.start(new ClientCall.Listener<>() {}, new Metadata());
                call.sendMessage(HealthCheckRequest.getDefaultInstance());
                call.halfClose();
            }

            Await.until(
                    "all calls are counted",
                    SOON,
                    () -> server.outboundBytes() + server.unfinishedBytes() >= (long) calls * InboundBudget.CALL_BYTES);
            assertThat(server.outboundBytes()).isBetween(1L, (long) UNREAD_BYTES_MAX);
            assertThat(other.check("")).isEqualTo("SERVING");
        }
        Await.until("the memory is free", SOON, () -> server.outboundBytes() + server.unfinishedBytes() == 0);
    }
}
