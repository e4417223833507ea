package io.registry.server.auth;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.query.Discovery;
import java.util.SortedSet;

/** How many services a caller may see, and their instances. */
public record ServiceCounts(int services, int instances) {

    public static ServiceCounts of(Discovery all, AccessPolicy policy, Principal caller, String namespace) {
        if (policy.mayInspect(caller, Resource.namespace(namespace))) {
            return new ServiceCounts(all.serviceCount(namespace), all.listedCount(namespace));
        }
        SortedSet<ServiceKey> visible = policy.readableServices(caller, namespace, all.keys(namespace));
        return new ServiceCounts(
                visible.size(),
                visible.stream()
                        .mapToInt(key -> all.serviceOrAbsent(key).size())
                        .sum());
    }

    public ServiceCounts plus(ServiceCounts other) {
        return new ServiceCounts(services + other.services, instances + other.instances);
    }
}
