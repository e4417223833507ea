package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.ManualTime;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Published;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** A failure inside mass-loss protection. */
class RetainedLossFailureTest {

    private final ManualTime time = new ManualTime();
    private final RegistryLoop loop = new RegistryLoop(time, 1_000);
    private final ServiceKey orders = service("orders");
    private final Map<ServiceKey, TreePMap<ClientId, Published>> shown = new HashMap<>();

    /** How often the guard may still ask for the time before it gets none, once; below 0 where it always does. */
    private int asksLeft = -1;

    @Test
    void protectionEndsEvenIfItsReleaseFails() {
        EventBus events = new EventBus();
        List<Instance> gone = new ArrayList<>();
        events.subscribers(List.of(event -> {
            if (event instanceof RegistryEvent.LossReleased over) {
                gone.addAll(over.gone());
            }
        }));
        MassLossProtection guard = new MassLossProtection(MassLossConfig.defaults(), loop, new Breaking(), events);
        guard.onChange(shown::put);
        TreePMap<ClientId, Published> published = TreePMap.empty();
        for (int i = 0; i < 10; i++) {
            published = published.plus(
                    new ClientId("client" + i),
                    new Published(
                            new Version(1, 1, 0, new NodeId("n1"), 1),
                            InstanceBytes.of(instance("127.0.0." + (1 + i), 80), orders)));
        }
        for (ClientId client : published.keySet()) {
            shown.put(
                    orders,
                    guard.changed(orders, published, client, null, Cause.DISCONNECTED)
                            .held());
            published = published.minus(client);
        }
        assertThat(shown.get(orders)).hasSize(10);

        time.advance(MassLossConfig.defaults().hold().minusMillis(1));
        // What waits for the deadline asks first, then the guard.
        asksLeft = 1;
        time.advance(MassLossConfig.defaults().hold());
        events.deliver();

        assertThat(loop.failures()).isEqualTo(1);
        assertThat(gone).as("instances that those who follow them are told of").hasSize(10);
        assertThat(shown.get(orders)).isEmpty();
        assertThat(guard.list()).isEmpty();
        assertThat(guard.held()).isZero();
        assertThat(guard.holds()).isZero();
    }

    private final class Breaking implements DistroClock {

        @Override
        public long wallMillis() {
            return time.wallMillis();
        }

        @Override
        public long monotonicMillis() {
            if (asksLeft-- == 0) {
                throw new IllegalStateException("no time");
            }
            return time.monotonicMillis();
        }
    }
}
