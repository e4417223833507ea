package io.registry.server.core.persistent;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;

/**
 * The commands that change drains, zones and traffic rules.
 *
 * @see TrafficStorage
 */
public sealed interface TrafficCommand extends PersistentCommand {

    @Override
    default boolean isSkippedWithoutEffect() {
        return true;
    }

    /** Creates or replaces a drain. */
    record PutDrain(Drain drain) implements TrafficCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.set(TrafficStorage.DRAINS, drain.id(), drain);
        }
    }

    /** Removes a drain if it exists. */
    record RemoveDrain(String id) implements TrafficCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.remove(TrafficStorage.DRAINS, id);
        }
    }

    /** Removes the drains that had expired at {@code atMillis}. One that has been extended meanwhile stays. */
    record ExpireDrains(long atMillis) implements TrafficCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (Drain drain : editor.state().drains().values()) {
                if (drain.isExpired(atMillis)) {
                    editor.set(TrafficStorage.DRAINS, drain.id(), null);
                }
            }
            return PersistentChange.ELSEWHERE;
        }
    }

    /** Creates or replaces a zone. */
    record PutZone(Zone zone) implements TrafficCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.set(TrafficStorage.ZONES, zone.name(), zone);
        }
    }

    /** Removes a zone if it exists. */
    record RemoveZone(String name) implements TrafficCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.remove(TrafficStorage.ZONES, name);
        }
    }

    /** Creates or replaces the traffic rule of a service, or of {@code Traffic.defaultOf} a namespace. */
    record PutTrafficRule(ServiceKey scope, TrafficRule rule) implements TrafficCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setIfChanged(TrafficStorage.RULES, scope, rule);
        }
    }

    /** Removes a traffic rule if it exists. */
    record RemoveTrafficRule(ServiceKey scope) implements TrafficCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.remove(TrafficStorage.RULES, scope);
        }
    }
}
