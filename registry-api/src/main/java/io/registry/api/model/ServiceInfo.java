package io.registry.api.model;

import java.util.List;

/**
 * An immutable snapshot of a service, as a consumer sees it.
 *
 * @param instances the enabled instances, healthy or not, in the server's order
 * @param referenceMillis when the server built the list, by its clock; 0 if unknown
 * @param allHealthyByThreshold whether the protection threshold made the server report all instances as healthy
 */
public record ServiceInfo(
        ServiceKey service, List<Instance> instances, long referenceMillis, boolean allHealthyByThreshold) {

    /** Returns an empty snapshot for a service that has not been loaded. */
    public static ServiceInfo unknown(ServiceKey service) {
        return new ServiceInfo(service, List.of(), 0, false);
    }
}
