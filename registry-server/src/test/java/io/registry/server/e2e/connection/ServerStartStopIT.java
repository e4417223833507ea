package io.registry.server.e2e.connection;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Client connections while the server starts or stops. */
@Tag("restarts")
class ServerStartStopIT {

    private static final String RESET = "ConnectResetRequest";

    @Test
    void aStoppingMemberTellsItsClientsToMoveUnlessItIsTheLast() {
        try (TestCluster cluster = TestCluster.start(2);
                NamingClient first = NamingClient.on(cluster.node(0).port());
                NamingClient last = NamingClient.on(cluster.node(1).port())) {
            first.register("svc", "10.0.0.1", 1);
            last.register("svc", "10.0.0.2", 1);
            Thread stopping = new Thread(cluster.node(0)::stop, "stop");
            stopping.start();

            Message reset = first.connection().awaitPush(RESET);
            assertThat(reset.text("requestId")).isNotEmpty();
            assertThat(reset.body().required("module").asString()).isEqualTo("internal");
            first.connection().halfClose();
            Await.until("the member has stopped", Duration.ofSeconds(30), () -> !stopping.isAlive());

            assertThat(pushesWhileStopping(cluster.node(1), last)).doesNotContain(RESET);
        }
    }

    @Test
    @Tag("long")
    void aStoppingMemberTellsItsClientsToMoveIfTheOtherOneDoesNotAnswer() {
        try (TestCluster cluster = TestCluster.fork(2);
                NamingClient client = NamingClient.on(cluster.node(0).port())) {
            client.register("svc", "10.0.0.1", 1);
            cluster.node(1).pause();

            assertThat(pushesWhileStopping(cluster.node(0), client)).contains(RESET);
            assertThat(cluster.node(0).log()).contains("stopping:").doesNotContain("migrating all clients");
            cluster.node(1).resume();
        }
    }

    @Test
    @Tag("long")
    void aStoppingStandaloneServerOnlyClosesTheConnections() {
        try (TestServer server = TestServer.fork();
                NamingClient client = NamingClient.on(server.port())) {
            client.register("svc", "10.0.0.1", 1);

            assertThat(pushesWhileStopping(server, client)).doesNotContain(RESET);
            assertThat(server.log()).doesNotContain("Exception");
        }
    }

    private static List<String> pushesWhileStopping(TestServer server, NamingClient client) {
        List<String> types = new CopyOnWriteArrayList<>();
        var unused = client.connection().handPushesTo(push -> types.add(push.type()));
        server.stop();
        assertThat(client.connection().awaitEnd(Duration.ofSeconds(30)).isOk()).isFalse();
        return types;
    }

    @Test
    void startingServerRejectsCallsInsteadOfHanging() {
        try (TestServer server = TestServer.prepare(Ports.free(), 512, "")) {
            server.launch();
            AtomicInteger refused = new AtomicInteger();

            Await.until("a check that succeeds", Duration.ofSeconds(90), () -> {
                try (SdkConnection connection = SdkConnection.open(server.port())) {
                    Message answer = connection.check();
                    if (answer.type().equals("ErrorResponse")) {
                        assertThat(answer.errorCode()).isEqualTo(300);
                        refused.incrementAndGet();
                        return false;
                    }
                    ok("ServerCheckResponse", answer);
                    connection.setup(SdkConnection.SETUP);
                    connection.awaitPush("SetupAckRequest");
                    ok("HealthCheckResponse", connection.healthCheck());
                    return true;
                } catch (StatusRuntimeException e) {
                    assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
                    refused.incrementAndGet();
                    return false;
                }
            });
            assertThat(refused.get()).as("checks before the server was there").isPositive();
            server.awaitReady();
        }
    }
}
