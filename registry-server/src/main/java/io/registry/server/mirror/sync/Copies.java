package io.registry.server.mirror.sync;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.MirrorIds;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Which instances are copied, and what their copies look like. The rule is the same in both directions. */
public final class Copies {

    private Copies() {}

    /**
     * Returns the copies of the ephemeral, enabled instances that are no copies themselves, in the order of their keys.
     * Metadata is sorted too: Nacos lists the copies of several members once only if they are identical.
     */
    public static List<Instance> of(ServiceKey service, Collection<Instance> instances) {
        return instances.stream()
                .filter(each -> each.ephemeral() && each.enabled() && !MirrorIds.isCopy(each))
                .map(each -> like(each, MirrorIds.ofCopy(each, service)))
                .sorted(Comparator.comparing(Instance::key))
                .toList();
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
