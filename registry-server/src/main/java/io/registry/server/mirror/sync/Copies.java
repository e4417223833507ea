package io.registry.server.mirror.sync;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.service.Framework;
import io.registry.server.core.service.MirroredKeys;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.core.service.ServiceView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which instances are copied, and what their copies look like. The rule is the same in both directions. */
public final class Copies {

    private Copies() {}

    /**
     * Returns the copies of the ephemeral, enabled {@link #originals}, in the order of their keys.
     * Metadata is sorted too: Nacos lists the copies of several members once only if they are identical.
     */
    public static List<Instance> of(ServiceKey service, Collection<Instance> instances) {
        return originals(instances).values().stream()
                .filter(each -> each.ephemeral() && each.enabled())
                .map(each -> like(each, MirrorIds.ofCopy(each, service)))
                .sorted(Comparator.comparing(Instance::key))
                .toList();
    }

    /**
     * Returns the copies of what is registered here. Nacos cannot keep a list from becoming empty, so the copy of a sick
     * instance is unhealthy only while another one serves in its cluster.
     */
    static List<Instance> toExport(ServiceView view) {
        return of(
                view.key(),
                view.instances().stream()
                        .flatMap(each -> Stream.ofNullable(exported(view, each)))
                        .toList());
    }

    /** One that stands in keeps a mark. Otherwise two of our clusters would each yield to the other's, in turns. */
    private static @Nullable Instance exported(ServiceView view, Instance shown) {
        Sickness sickness = Sickness.of(shown);
        if (sickness == null) {
            return shown;
        }
        ServicePayload list = view.payload(Selection.of(shown.cluster()));
        if (list.keepsSick()) {
            return Sickness.Kind.OWN_WORD.mark(Sickness.ignored(shown), sickness.reason());
        }
        if (!Dubbo.hasRegistered(shown)) {
            return Sickness.unmarked(shown);
        }
        // Dubbo would call an unhealthy copy too, so it gets what it gets here.
        return list.snapshot().instances().stream()
                .map(InstanceBytes::instance)
                .filter(each -> each.key().equals(shown.key()))
                .map(each -> each.healthy()
                        ? Sickness.Kind.OWN_WORD.mark(Sickness.unmarked(each), sickness.reason())
                        : Sickness.unmarked(each))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns what is registered on one side, by address, in a modifiable map. Nacos lists an address once for each
     * publisher that registered something else.
     */
    public static Map<InstanceKey, Instance> originals(Collection<Instance> listed) {
        Map<InstanceKey, Instance> originals = new HashMap<>();
        Map<InstanceKey, List<Instance>> shared = new HashMap<>();
        for (Instance each : listed) {
            if (!MirrorIds.isCopy(each)) {
                Instance first = originals.putIfAbsent(each.key(), MirroredKeys.remove(each));
                if (first != null) {
                    shared.computeIfAbsent(each.key(), any -> new ArrayList<>(List.of(first)))
                            .add(each);
                }
            }
        }
        shared.forEach((address, registrations) -> originals.put(address, combined(registrations)));
        return originals;
    }

    /** A subscriber gets no disabled instance, so one does not count beside an enabled one in any other list either. */
    private static Instance combined(List<Instance> registrations) {
        boolean enabled = registrations.stream().anyMatch(Instance::enabled);
        return Framework.combine(registrations.stream()
                .filter(each -> each.enabled() == enabled)
                .collect(Collectors.toMap(
                        Framework::of, each -> each, (first, other) -> first.healthy() ? first : other)));
    }

    /** Returns a replicated copy as it was made: decoding adds the name of its service. */
    static Instance withoutService(Instance copy) {
        return like(copy, copy.id());
    }

    private static Instance like(Instance original, String id) {
        return new Instance(
                id,
                original.ip(),
                original.port(),
                original.weight(),
                original.healthy(),
                true,
                true,
                original.cluster(),
                new TreeMap<>(original.metadata()));
    }
}
