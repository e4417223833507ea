package io.registry.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.Source;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentChangesTest {

    private static final ServiceKey SERVICE = new ServiceKey("public", "DEFAULT_GROUP", "orders");
    private static final String IP = "127.0.0.9";

    private long now = 1_000_000;
    private final RecentChanges changes = new RecentChanges(() -> now);

    @ParameterizedTest
    @CsvSource({"true, 3000, operator", "false, 3000, operator", "true, 3001, withdrawn", "false, 3001, withdrawn"})
    void removalIsTheOperatorsIfTheCallIsCloseInEitherOrder(boolean callFirst, long apartMillis, String cause) {
        changes.accept(callFirst ? call(80) : removal(80, "published"));
        now += apartMillis;
        changes.accept(callFirst ? removal(80, "published") : call(80));

        assertThat(causes()).containsExactly(cause);
    }

    @Test
    void earlierCallClaimsNeitherAnotherInstanceNorAnotherCause() {
        changes.accept(call(80));
        changes.accept(removal(81, "published"));
        changes.accept(removal(80, "expired"));

        assertThat(causes()).containsExactly("expired", "withdrawn");
    }

    private List<String> causes() {
        return changes.departures(any -> true).stream()
                .map(RecentChanges.Departure::cause)
                .toList();
    }

    private static RegistryEvent call(int port) {
        return new RegistryEvent.Operated(
                Origin.of(Origin.Protocol.HTTP, "127.0.0.1"), "DELETE", SERVICE, IP, port, "", true);
    }

    private static RegistryEvent removal(int port, String cause) {
        return new RegistryEvent.InstanceRemoved(
                SERVICE, Instance.builder(IP, port).build(), new Source(new ClientId("client"), cause, null, null));
    }
}
