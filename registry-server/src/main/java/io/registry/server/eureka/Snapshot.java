package io.registry.server.eureka;

import io.registry.api.model.ServiceKey;
import java.util.Set;

/**
 * What Eureka's clients see of one scope at one moment. A delta takes its entries and its hash from the same snapshot.
 *
 * @param services those of all instances in both lists
 * @param complete whether {@code delta} has all changes of its window
 * @param version changes with either list
 * @param documents those of the scope
 */
record Snapshot(
        ApplicationList all,
        Delta delta,
        Set<ServiceKey> services,
        boolean complete,
        long version,
        Documents documents) {

    static Snapshot empty(Documents documents) {
        return new Snapshot(ApplicationList.EMPTY, Delta.EMPTY, Set.of(), true, 0, documents);
    }
}
