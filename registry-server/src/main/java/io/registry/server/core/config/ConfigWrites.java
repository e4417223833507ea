package io.registry.server.core.config;

import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.persistent.ConfigChange;
import io.registry.server.core.persistent.ConfigEntry;
import io.registry.server.core.persistent.PersistentChange;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Publishes configuration changes as events and tracks the outcome of compare-and-set writes, which the Raft log does
 * not return.
 *
 * <p><b>Threading</b>: {@link #accept} on the event loop; the rest from any thread.
 */
public final class ConfigWrites implements Consumer<PersistentChange> {

    private final EventBus events;
    private final Map<Long, Outcome> awaited = new ConcurrentHashMap<>();

    enum Outcome {
        /** This member has not seen the write applied. */
        UNSEEN,
        DONE,
        /** The current text did not have the expected MD5. */
        CONFLICT
    }

    public ConfigWrites(EventBus events) {
        this.events = events;
    }

    @Override
    public void accept(PersistentChange change) {
        ConfigChange config = change.config();
        if (config == null) {
            return;
        }
        ConfigEntry after = config.after();
        if (config.conflictId() != 0) {
            // A write that is applied twice conflicts with itself; the first outcome counts.
            awaited.replace(config.conflictId(), Outcome.UNSEEN, Outcome.CONFLICT);
        } else if (after != null) {
            awaited.replace(after.writeId(), Outcome.DONE);
        }
        if (config.textChanged()) {
            events.publish(new RegistryEvent.ConfigChanged(config));
        }
    }

    void begin(long writeId) {
        awaited.put(writeId, Outcome.UNSEEN);
    }

    /** Stops tracking a write and returns its outcome. */
    Outcome end(long writeId) {
        Outcome outcome = awaited.remove(writeId);
        return outcome == null ? Outcome.UNSEEN : outcome;
    }
}
