package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.LogCapture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SplitProxyDetectorTest {

    private final GrpcFixture node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS);
    private final LogCapture log = LogCapture.of(SplitProxyDetector.class);

    @AfterEach
    void stopCapturing() {
        log.close();
    }

    @Test
    void aConnectionPerStreamIsReportedWithCauseAndRemedy() {
        attempt(node.open(), node.open(), node.open());

        assertThat(log.warnings())
                .singleElement()
                .asString()
                .contains("splits HTTP/2 streams", "plain TCP", "remote=127.0.0.1");
    }

    @Test
    void pooledConnectionsAreReportedWhicheverCarriedTheServerCheck() {
        Connection first = node.open();
        attempt(first, first, node.open());
        node.core.time.advance(Duration.ofSeconds(30));
        Connection second = node.open();
        attempt(second, node.open(), second);

        assertThat(log.warnings()).hasSize(2);
    }

    @Test
    void theWarningIsRateLimited() {
        attempt(node.open(), node.open(), node.open());
        node.core.time.advance(Duration.ofSeconds(29));
        attempt(node.open(), node.open(), node.open());

        assertThat(log.warnings()).hasSize(1);
    }

    @Test
    void aRequestThatOvertakesItsOwnSetupIsNotReported() {
        Connection idleNeighbour = checked(node.open());
        setUp(idleNeighbour);
        Connection racing = checked(node.open());

        node.begin(racing, "HealthCheckRequest", "{}");
        setUp(racing);
        node.manager.closed(racing);
        node.manager.closed(idleNeighbour);

        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void aReopenedTransportBesideAWorkingClientIsNotReported() {
        Connection working = checked(node.open());
        setUp(working);

        assertUnregistered(node.open());
        assertThat(node.request(working, "HealthCheckRequest")).contains("\"resultCode\":200");
        node.manager.closed(working);

        assertThat(log.warnings()).isEmpty();
    }

    /** Plays a client that connects, fails its first request and gives up. */
    private void attempt(Connection check, Connection stream, Connection request) {
        checked(check);
        setUp(stream);
        assertUnregistered(request);
        node.manager.closed(stream);
    }

    private Connection checked(Connection connection) {
        assertThat(node.request(connection, "ServerCheckRequest")).contains("connectionId");
        return connection;
    }

    private void setUp(Connection connection) {
        node.stream(connection).say("ConnectionSetupRequest", GrpcFixture.SETUP);
    }

    private void assertUnregistered(Connection connection) {
        FakeCall call = node.begin(connection, "InstanceRequest", "{}");
        // The wait for the setup runs on real time.
        connection.setupWait().complete(false);
        assertThat(call.sent.get(0).joinedBody())
                .asString(StandardCharsets.UTF_8)
                .contains("Connection is unregistered.");
    }
}
