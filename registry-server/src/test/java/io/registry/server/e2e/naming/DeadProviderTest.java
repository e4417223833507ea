package io.registry.server.e2e.naming;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection.Acks;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** When a provider that does not deregister leaves the lists, with the default settings. */
@NullMarked
@ExtendWith(SharedServer.class)
@Tag("node")
@Tag("protocols")
class DeadProviderTest {

    /** The 30 s of {@code docs/guarantees.md}, and time for a busy machine. */
    private static final Duration SILENT_MAX = Duration.ofSeconds(40);

    private final String service = Unique.name("dead");
    private final TestServer server;

    @AutoClose
    private final NamingClient consumer;

    DeadProviderTest(TestServer server) {
        this.server = server;
        this.consumer = NamingClient.on(server.port());
    }

    /** The end of the provider's own subscription shows when the server has noticed, so no grace period can pass unseen. */
    @Test
    void anInstanceLeavesWithItsConnection() {
        try (NamingClient provider = NamingClient.on(server.port())) {
            ok("InstanceResponse", provider.register(service, "127.0.9.1", 80));
            provider.subscribe(service);
            assertThat(subscribers()).isOne();
        }
        Await.until("the server has noticed the end", Duration.ofSeconds(30), () -> subscribers() == 0);

        assertThat(consumer.subscribe(service).addresses())
                .as("the list after the connection has closed")
                .isEmpty();
    }

    @Test
    @Tag("long")
    void silentProvidersLeaveAfterHalfAMinute() {
        try (NamingClient frozen = NamingClient.on(server.port())) {
            frozen.connection().acks(Acks.NONE);
            ok("InstanceResponse", frozen.register(service, "127.0.9.1", 80));
            server.http()
                    .post("/v1/ns/instance?ip=127.0.9.2&port=80&" + named())
                    .ok();
            assertThat(consumer.subscribe(service).addresses()).hasSize(2);

            var empty = consumer.pushes()
                    .poll(
                            SILENT_MAX,
                            push -> push.type().equals("NotifySubscriberRequest")
                                    && push.hosts().isEmpty());

            assertThat(consumer.query(service).addresses())
                    .as("the list after %s of silence", SILENT_MAX)
                    .isEmpty();
            assertThat(empty).as("the push of the empty list").isNotNull();
        }
    }

    private int subscribers() {
        return server.http()
                .get("/v3/admin/ns/service/subscribers?" + named())
                .data()
                .required("totalCount")
                .asInt();
    }

    private String named() {
        return "groupName=" + NamingClient.GROUP + "&serviceName=" + service;
    }
}
