package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SetupWaitTest {

    private final GrpcFixture node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS);

    @Test
    void atMostEightMegabytesWaitAndASetupReleasesThem() {
        for (int round = 0; round < 2; round++) {
            Connection connection = node.open();
            node.request(connection, "ServerCheckRequest");

            FakeCall tooLarge = node.begin(connection, "HealthCheckRequest", padded(8 << 20));
            assertThat(tooLarge.types()).containsExactly("ErrorResponse");

            FakeCall waiting = node.begin(connection, "HealthCheckRequest", padded(5 << 20));
            node.stream(connection).say("ConnectionSetupRequest", GrpcFixture.SETUP);
            assertThat(waiting.types()).containsExactly("HealthCheckResponse");
        }
    }

    @Test
    void aTransportWithoutAServerCheckIsRefusedAtOnce() {
        assertThat(node.request(node.open(), "HealthCheckRequest")).contains("\"errorCode\":301");
    }

    private static String padded(int bytes) {
        return "{" + " ".repeat(bytes) + "}";
    }
}
