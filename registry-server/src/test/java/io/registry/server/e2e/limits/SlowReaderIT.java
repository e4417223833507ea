package io.registry.server.e2e.limits;

import static io.registry.server.testkit.NamingClient.instance;
import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Subscribers that do not read their streams. */
@Tag("limits")
class SlowReaderIT {

    /** One megabyte for each push: all pushes together are more than the server's heap of 512 MB. */
    private static final int CHANGES = 700;

    private static final int BIG = 1_000;

    /** One megabyte for each is more than what all may leave untaken. */
    private static final int DEAF = 80;

    @Test
    void aClientThatDoesNotReadCostsLittleAndGetsTheNewestStateLater() {
        // It stays silent for as long as this takes, on whatever machine.
        try (TestServer server = TestServer.fork("--registry.connection.idle-probe-after=300s");
                NamingClient heavy = NamingClient.on(server.port());
                NamingClient changing = NamingClient.on(server.port());
                NamingClient fast = NamingClient.on(server.port());
                NamingClient slow = NamingClient.on(server.port())) {
            String service = "svc";
            ok("BatchInstanceResponse", heavy.batch(service, bigInstances()));
            ok("SubscribeServiceResponse", slow.subscribe(service));
            ok("SubscribeServiceResponse", fast.subscribe(service, "small"));
            slow.connection().stopReading();
            for (int i = 1; i <= CHANGES; i++) {
                ok("InstanceResponse", changing.register(service, small(i)));
            }

            fast.awaitNotify(service, push -> version(push) == CHANGES);
            int before = slow.pushes().all("NotifySubscriberRequest").size();
            assertThat(before).as("taken before it stopped").isLessThanOrEqualTo(2);
            slow.connection().read();
            slow.awaitNotify(service, push -> version(push) == CHANGES);
            slow.expectNoNotify(service, Duration.ofSeconds(1));

            List<Integer> versions = slow.pushes().all("NotifySubscriberRequest").stream()
                    .map(SlowReaderIT::version)
                    .toList();
            assertThat(versions).as("never an old state after a new one").isSorted();
            assertThat(versions).as("not one for each change").hasSizeLessThanOrEqualTo(6);
            assertThat(server.log()).doesNotContain("OutOfMemoryError");
        }
    }

    @Test
    @Tag("long")
    void manyClientsThatDoNotReadEndAndTheOthersGetPushesMeanwhile() {
        // What clients have not taken may take a quarter of the heap. No idle probe may end them before that.
        try (TestServer server = TestServer.forkWithHeap(200, "--registry.connection.idle-probe-after=300s");
                NamingClient heavy = NamingClient.on(server.port());
                NamingClient changing = NamingClient.on(server.port());
                NamingClient other = NamingClient.on(server.port())) {
            ok("BatchInstanceResponse", heavy.batch("large", bigInstances()));
            ok("SubscribeServiceResponse", other.subscribe("small"));
            ok("SubscribeServiceResponse", other.subscribe("large", "small"));
            List<NamingClient> deaf = new ArrayList<>();
            for (int i = 0; i < DEAF; i++) {
                NamingClient client = NamingClient.on(server.port());
                client.connection().handPushesTo(push -> {});
                client.connection().stopReading();
                ok("SubscribeServiceResponse", client.subscribe("large"));
                deaf.add(client);
            }
            Http http = server.http();

            int version = 0;
            while (!server.log().contains("client does not read and outbound memory is full")) {
                version++;
                assertThat(server.log()).doesNotContain("idle probe timed out");
                ok("InstanceResponse", changing.register("small", small(version)));
                ok("InstanceResponse", changing.register("large", small(version)));
                int newest = version;
                other.awaitNotify("small", push -> version(push) == newest);
            }
            assertThat(other.query("large").addresses()).hasSize(BIG + 1);
            deaf.forEach(client -> client.connection().abandon());

            Await.until(
                    "nothing is kept for who has gone",
                    Duration.ofSeconds(30),
                    () -> http.get("/actuator/prometheus").ok().contains("registry_grpc_leaving_bytes 0.0"));
            ok("InstanceResponse", changing.register("large", small(version + 1)));
            int newest = version + 1;
            other.awaitNotify("large", push -> version(push) == newest);
            assertThat(other.connection().ended()).isFalse();
            assertThat(server.log()).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError");
        }
    }

    private static List<Map<String, Object>> bigInstances() {
        List<Map<String, Object>> instances = new ArrayList<>();
        for (int i = 0; i < BIG; i++) {
            instances.add(instance(
                    "10.3." + i / 250 + "." + i % 250,
                    1,
                    "clusterName",
                    "big",
                    "metadata",
                    Map.of("pad", "x".repeat(900))));
        }
        return instances;
    }

    private static Map<String, Object> small(int version) {
        return instance("10.0.0.1", 1, "clusterName", "small", "weight", version);
    }

    /** Returns the weight of the one instance that changes, 0 where it is not there. */
    private static int version(Message push) {
        for (JsonNode host : push.hosts()) {
            if (host.required("ip").asString().equals("10.0.0.1")) {
                return (int) host.required("weight").asDouble();
            }
        }
        return 0;
    }
}
