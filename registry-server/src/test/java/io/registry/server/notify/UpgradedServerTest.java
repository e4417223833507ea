package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While the previous release may still lead, nothing is announced whose end it would announce falsely. */
@Tag("protocols")
@Tag("slow")
class UpgradedServerTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String SICK = "127.0.0.8:80";

    @Test
    void sickInstancesAreAnnouncedOnceTheUpgradeIsFinalized() throws IOException {
        try (MockReceiver hook = new MockReceiver("added", "json")) {
            List<String> options = MockReceiver.options(hook);
            options.addAll(List.of("--registry.notify.problem-after=1s", "--registry.access.clients=open"));
            try (TestServer server = ReleasedData.open(ReleasedVersion.V2_0_0, options.toArray(String[]::new));
                    NamingClient client = NamingClient.on(server.port())) {
                Shell shell = Shell.at(server.address()).with(ServerOptions.ADMIN_PASSWORD, "password of the release");
                client.register("avoided", "127.0.0.8", 80);
                var lasting = Map.of("address", SICK, "cause", "status 503", "lasting", true);
                client.send("AvoidanceRequest", "avoided", "avoided", List.of(lasting));
                Await.until("sickness", SOON, () -> shell.run("status").out().contains(SICK));

                // An outage takes seconds longer to be announced.
                client.register("vanished", "127.0.0.9", 80);
                client.subscribe("vanished");
                client.deregister("vanished", "127.0.0.9", 80);
                hook.await("vanished");
                assertThat(hook.calls()).noneMatch(call -> call.body().contains(SICK));

                shell.ok("upgrade finalize");
                assertThat(hook.await(SICK).data("kind")).isEqualTo("sick");
            }
        }
    }
}
