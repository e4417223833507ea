package io.registry.server.core.config;

import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.persistent.PersistentChange;
import java.util.function.Consumer;

/**
 * Publishes changed configuration texts as events.
 *
 * <p><b>Threading</b>: on the event loop.
 */
public record ConfigEvents(EventBus events) implements Consumer<PersistentChange> {

    @Override
    public void accept(PersistentChange change) {
        if (!change.refreshes().isEmpty()) {
            events.publish(new RegistryEvent.RefreshForced(change.refreshes()));
        }
        for (ConfigChange config : change.configs()) {
            if (config.textChanged()) {
                events.publish(new RegistryEvent.ConfigChanged(config));
            }
        }
    }
}
