package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.Source;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Publishes what differs between the old and the new instances of one publisher.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class InstanceEvents {

    private final EventBus events;

    InstanceEvents(EventBus events) {
        this.events = events;
    }

    /**
     * Publishes the events.
     *
     * @param state the service before the change
     * @return whether the change may take an instance out of traffic
     */
    boolean publish(
            ServiceKey key, ServiceState state, Source source, List<InstanceBytes> old, List<InstanceBytes> now) {
        Map<InstanceKey, InstanceBytes> stay = staying(old, now);
        boolean outOfTraffic = false;
        for (InstanceBytes instance : old) {
            if (!stay.containsKey(instance.instance().key())) {
                // An override or the protection threshold may have kept even an idle instance in traffic.
                outOfTraffic = true;
                events.publish(new RegistryEvent.InstanceRemoved(key, instance.instance(), source));
            }
        }
        Set<InstanceKey> addedIdle = new HashSet<>();
        for (InstanceBytes each : now) {
            Instance instance = each.instance();
            InstanceBytes before = stay.get(instance.key());
            if (before == null) {
                if (!ServiceView.takesTraffic(instance)) {
                    addedIdle.add(instance.key());
                }
                events.publish(new RegistryEvent.InstanceAdded(key, instance, source));
            } else if (!before.equals(each)) {
                outOfTraffic |= !ServiceView.takesTraffic(instance);
                events.publish(new RegistryEvent.InstanceChanged(key, before.instance(), instance, source));
            }
        }
        // The same instance may be in traffic through another client, whose publication the newer one hides.
        return outOfTraffic
                || (!addedIdle.isEmpty() && state.ephemeral() && state.anyMatch(any -> addedIdle.contains(any.key())));
    }

    /** Returns the old instances whose address is also among the new ones. */
    private static Map<InstanceKey, InstanceBytes> staying(List<InstanceBytes> old, List<InstanceBytes> now) {
        if (old.isEmpty() || now.isEmpty()) {
            return Map.of();
        }
        Map<InstanceKey, InstanceBytes> stay = new LinkedHashMap<>();
        for (InstanceBytes instance : old) {
            stay.put(instance.instance().key(), instance);
        }
        Set<InstanceKey> current = new LinkedHashSet<>();
        for (InstanceBytes instance : now) {
            current.add(instance.instance().key());
        }
        stay.keySet().retainAll(current);
        return stay;
    }
}
