package io.registry.server.core.config;

import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.persistent.PersistentChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Publishes changed configuration texts as events.
 *
 * <p><b>Threading</b>: on the event loop.
 */
public record ConfigEvents(EventBus events) implements Consumer<PersistentChange> {

    @Override
    public void accept(PersistentChange change) {
        List<ConfigChange> refreshes = new ArrayList<>(change.refreshes());
        for (ConfigChange config : change.configs()) {
            // An application that read the entry just before it was marked has nothing, yet listens with its old MD5.
            if (!change.restored() && config.returnsLostContent()) {
                refreshes.add(new ConfigChange(config.after(), config.after()));
            }
        }
        if (!refreshes.isEmpty()) {
            events.publish(new RegistryEvent.RefreshForced(refreshes));
        }
        for (ConfigChange config : change.configs()) {
            if (config.textChanged()) {
                events.publish(new RegistryEvent.ConfigChanged(config));
            }
        }
    }
}
