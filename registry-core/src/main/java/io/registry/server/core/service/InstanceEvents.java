package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.model.Cause;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.Source;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Publishes what differs between the old and the new instances of one publisher.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class InstanceEvents {

    private final EventBus events;
    private final BooleanSupplier serving;

    /** What a member loads before it serves has happened earlier, so no instance comes or goes by it. */
    InstanceEvents(EventBus events, BooleanSupplier serving) {
        this.events = events;
        this.serving = serving;
    }

    /**
     * Publishes the events of a client's record, and updates the entry's addresses.
     *
     * @return whether the change may take an instance out of traffic
     */
    boolean ofRecord(
            ServiceEntry entry,
            DistroChange<ServiceKey, ClientData> change,
            Source source,
            List<InstanceBytes> old,
            List<InstanceBytes> now) {
        boolean live = serving.getAsBoolean() && change.cause() != Cause.RESTORED;
        Predicate<Instance> arrive = instance -> {
            boolean first = entry.addresses.add(instance.key());
            return live && (first || isReplica(source, instance));
        };
        Function<Instance, @Nullable String> leave = instance -> {
            Cause last =
                    entry.addresses.remove(instance.key(), Objects.requireNonNull(change.before()), change.cause());
            Cause cause = isReplica(source, instance) ? change.cause() : last;
            return live && cause != null ? cause.externalName() : null;
        };
        return publish(entry, source, old, now, arrive, leave);
    }

    /** Eureka lists each of the replicas that share an address. */
    private static boolean isReplica(Source source, Instance instance) {
        return EurekaMark.isOn(instance) && HeartbeatIds.isBeat(source.client());
    }

    /** As {@link #ofRecord}, for a persistent instance, which has only one publisher. */
    boolean ofStored(ServiceEntry entry, Source source, List<InstanceBytes> old, List<InstanceBytes> now) {
        boolean live = !source.cause().equals(Cause.RESTORED.externalName());
        return publish(entry, source, old, now, any -> live, any -> live ? source.cause() : null);
    }

    /** Calls {@code leave} for every old instance and {@code arrive} for every new one, also for those that stay. */
    private boolean publish(
            ServiceEntry entry,
            Source source,
            List<InstanceBytes> old,
            List<InstanceBytes> now,
            Predicate<Instance> arrive,
            Function<Instance, @Nullable String> leave) {
        ServiceKey key = entry.key();
        ServiceState state = entry.state();
        Map<InstanceKey, InstanceBytes> stay = staying(old, now);
        boolean outOfTraffic = false;
        for (InstanceBytes instance : old) {
            String removal = leave.apply(instance.instance());
            if (!stay.containsKey(instance.instance().key())) {
                // An override or the protection threshold may have kept even an idle instance in traffic.
                outOfTraffic = true;
                events.publish(new RegistryEvent.InstanceRemoved(key, instance.instance(), source, removal));
            }
        }
        Set<InstanceKey> addedIdle = new HashSet<>();
        for (InstanceBytes each : now) {
            Instance instance = each.instance();
            boolean isNew = arrive.test(instance);
            InstanceBytes before = stay.get(instance.key());
            if (before == null) {
                if (each.isMarked() || !ServiceView.takesTraffic(instance)) {
                    addedIdle.add(instance.key());
                }
                events.publish(new RegistryEvent.InstanceAdded(key, instance, source, isNew));
            } else if (!before.equals(each)) {
                outOfTraffic |= (each.isMarked() && !before.isMarked()) || !ServiceView.takesTraffic(instance);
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
