package io.registry.server.e2e.storage;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SavedInstances;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that is killed and started again shows its consumers no empty list. */
@Tag("restarts")
class WarmRestartIT {

    private static final String SERVICE = "svc";
    private static final String SNAPSHOT = "ephemeral.snapshot";

    /** Far longer than a restart takes on a busy machine. */
    private static final Duration LEASE = Duration.ofSeconds(90);

    private final TestServer server = TestServer.fork(
            "--registry.distro.owner-lease=" + LEASE.toSeconds() + "s", "--registry.distro.snapshot-interval=1s");
    private final Http http = server.http();

    @AfterEach
    void end() {
        server.close();
    }

    @Test
    @Tag("long")
    void aKilledServerRemembersItsInstancesAndForgetsThoseThatStayAway() {
        NamingClient returning = NamingClient.on(server.port());
        NamingClient staying = NamingClient.on(server.port());
        ok("InstanceResponse", returning.register(SERVICE, "10.0.0.1", 1));
        ok("InstanceResponse", staying.register(SERVICE, "10.0.0.2", 2));
        http("POST", "/v1/ns/instance");
        assertThat(http("PUT", "/v1/ns/instance/beat")).contains("10200");
        awaitSnapshotOf(SERVICE);
        server.kill();
        returning.close();
        staying.close();
        server.restart();

        try (NamingClient consumer = NamingClient.on(server.port());
                NamingClient returned = NamingClient.on(server.port())) {
            assertThat(consumer.query(SERVICE).addresses()).containsExactly("10.0.0.1:1", "10.0.0.2:2", "10.0.0.3:3");
            assertThat(consumer.subscribe(SERVICE).addresses())
                    .containsExactly("10.0.0.1:1", "10.0.0.2:2", "10.0.0.3:3");
            ok("InstanceResponse", returned.register(SERVICE, "10.0.0.1", 1));
            beatUntilGone(consumer);

            Message last = consumer.query(SERVICE);
            assertThat(last.addresses()).containsExactly("10.0.0.1:1", "10.0.0.3:3");
            for (Message push : consumer.pushes().all("NotifySubscriberRequest")) {
                assertThat(push.addresses())
                        .as("those that came back never left")
                        .contains("10.0.0.1:1", "10.0.0.3:3");
            }
        }
    }

    @Test
    @Tag("long")
    void anOrderlyStopRemembersToo() {
        try (NamingClient client = NamingClient.on(server.port())) {
            ok("InstanceResponse", client.register(SERVICE, "10.0.0.1", 1));
            server.stop();
        }
        server.restart();

        try (NamingClient consumer = NamingClient.on(server.port())) {
            assertThat(consumer.query(SERVICE).addresses()).containsExactly("10.0.0.1:1");
        }
    }

    @Test
    void deregisteredInstanceIsNotRestored() {
        try (NamingClient client = NamingClient.on(server.port())) {
            ok("InstanceResponse", client.register(SERVICE, "10.0.0.1", 1));
            ok("InstanceResponse", client.register("other", "10.0.0.1", 1));
            awaitSnapshotOf("other");
            ok("InstanceResponse", client.deregister(SERVICE, "10.0.0.1", 1));
            ok("InstanceResponse", client.register("marker", "10.0.0.1", 1));
            awaitSnapshotOf("marker");
            server.kill();
        }
        server.restart();

        try (NamingClient consumer = NamingClient.on(server.port())) {
            assertThat(consumer.query(SERVICE).hosts()).isEmpty();
            assertThat(consumer.query("other").addresses()).containsExactly("10.0.0.1:1");
        }
    }

    @Test
    @Tag("long")
    void aDamagedSnapshotIsSetAsideAndTheStartGoesOn() throws IOException {
        List<UnaryOperator<byte[]>> damages =
                List.of(whole -> new byte[0], whole -> Arrays.copyOf(whole, whole.length / 2), WarmRestartIT::flipped);
        for (UnaryOperator<byte[]> damage : damages) {
            try (NamingClient client = NamingClient.on(server.port())) {
                ok("InstanceResponse", client.register(SERVICE, "10.0.0.1", 1));
                awaitSnapshotOf(SERVICE);
                server.kill();
            }
            Files.write(snapshot(), damage.apply(Files.readAllBytes(snapshot())));
            server.restart();
            try (NamingClient client = NamingClient.on(server.port())) {
                assertThat(client.query(SERVICE).hosts()).isEmpty();
            }
        }

        assertThat(server.log().lines().filter(line -> line.contains("snapshot damaged")))
                .as("one line for each")
                .hasSize(3);
        assertThat(server.log()).doesNotContain("\tat ", "cause=null");
    }

    private static byte[] flipped(byte[] whole) {
        byte[] copy = whole.clone();
        copy[copy.length / 2] ^= 0x10;
        return copy;
    }

    /** Beats as an old client does, and registers again when it is asked to, until the silent instance has left. */
    private void beatUntilGone(NamingClient consumer) {
        Await.until("10.0.0.2:2 has left", LEASE.multipliedBy(2), () -> {
            if (http("PUT", "/v1/ns/instance/beat").contains("20404")) {
                http("POST", "/v1/ns/instance");
            }
            return !consumer.query(SERVICE).addresses().contains("10.0.0.2:2");
        });
    }

    private String http(String method, String path) {
        return http.exchange(method, path, "serviceName", "G1@@" + SERVICE, "ip", "10.0.0.3", "port", 3)
                .ok();
    }

    private void awaitSnapshotOf(String service) {
        Await.until(
                "snapshot with " + service,
                Duration.ofSeconds(20),
                () -> SavedInstances.contain(server.dataDirectory(), service));
    }

    private Path snapshot() {
        return server.dataDirectory().resolve(SNAPSHOT);
    }
}
