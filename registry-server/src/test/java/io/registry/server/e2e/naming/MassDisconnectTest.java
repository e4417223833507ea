package io.registry.server.e2e.naming;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections from many addresses that break at once: what consumers are shown of them, and what operators see. */
@Tag("protocols")
@Tag("slow")
class MassDisconnectTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int MANY = 12;

    private static TestServer server;
    private static Http http;

    @BeforeAll
    static void start() {
        server = TestServer.start("--registry.loss-guard.hold=3s");
        http = server.http();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void massLossStaysListedUntilProtectionExpires() {
        List<SdkConnection> publishers = publish("lost");
        try (NamingClient consumer = NamingClient.on(server.port())) {
            assertThat(ok("SubscribeServiceResponse", consumer.subscribe("lost"))
                            .addresses())
                    .hasSize(MANY);

            publishers.forEach(SdkConnection::close);
            Await.until(
                    "the loss is held",
                    SOON,
                    () -> holds("lost").contains("\"held\":" + MANY + ",\"living\":0,\"addresses\":" + MANY));
            assertThat(consumer.query("lost").addresses()).hasSize(MANY);
            assertThat(holds("lost")).contains("\"ip\":\"127.0.1.1\",\"port\":80", "\"cause\":\"disconnected\"");

            Message last = consumer.connection()
                    .pushes()
                    .await(
                            "none is shown",
                            push -> push.type().equals("NotifySubscriberRequest")
                                    && push.addresses().isEmpty());
            assertThat(last.addresses()).isEmpty();
            assertThat(consumer.query("lost").addresses()).isEmpty();
            assertThat(holds("lost")).contains("\"totalCount\":0");
        }
    }

    @Test
    void massLossShowsInMetricsAndLogAndCanBeReleased() {
        publish("let-go").forEach(SdkConnection::close);
        Await.until("the loss is held", SOON, () -> holds("let-go").contains("\"held\":" + MANY));
        // The other test may hold as many at the same time.
        assertThat(http.get("/actuator/prometheus").ok().lines())
                .anyMatch(line -> line.matches("registry_loss_guard_held (12|24)\\.0"))
                .anyMatch(line -> line.matches("registry_loss_guard_services [12]\\.0"))
                .anyMatch(line -> line.matches("registry_loss_guard_holds_total\\{cause=\"disconnected\"} [12]\\.0"));

        String gone = http.delete("/v3/admin/ns/hold", "serviceName", "let-go", "groupName", NamingClient.GROUP)
                .ok();

        assertThat(gone).contains("\"data\":" + MANY);
        try (NamingClient consumer = NamingClient.on(server.port())) {
            assertThat(consumer.query("let-go").addresses()).isEmpty();
        }
        Await.until(
                "both lines",
                SOON,
                () -> server.log().contains("mass-loss protection ended: service=public@@G1@@let-go"));
        assertThat(server.log())
                .containsPattern(
                        "WARN .*mass-loss protection started, .*service=public@@G1@@let-go lost=\\d+ remaining=\\d+ addresses=\\d+"
                                + " cause=disconnected")
                .contains("mass-loss protection ended: service=public@@G1@@let-go removed=" + MANY
                        + " cause=an operator has ended it");
    }

    private static List<SdkConnection> publish(String service) {
        List<SdkConnection> publishers = new ArrayList<>();
        for (int i = 1; i <= MANY; i++) {
            String ip = "127.0.1." + i;
            SdkConnection connection = SdkConnection.openFrom(ip, server.port());
            connection.check();
            connection.setup(SdkConnection.SETUP);
            connection.awaitPush("SetupAckRequest");
            ok(
                    "InstanceResponse",
                    new NamingClient(connection, NamingClient.NAMESPACE, NamingClient.GROUP).register(service, ip, 80));
            publishers.add(connection);
        }
        return publishers;
    }

    private static String holds(String service) {
        return http.get("/v3/admin/ns/hold/list", "serviceName", service, "groupName", NamingClient.GROUP)
                .ok();
    }
}
