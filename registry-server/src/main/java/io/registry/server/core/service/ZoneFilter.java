package io.registry.server.core.service;

import java.util.Set;

/**
 * What {@code nearby} leaves of a list: the instances of one zone, and those without a zone.
 *
 * @param missingClusters shown from all zones, see {@link ZoneSizes#missingClusters}
 */
public record ZoneFilter(String zone, Set<String> missingClusters) {

    boolean shows(String zoneOfInstance, String cluster) {
        return zoneOfInstance.isEmpty()
                || zoneOfInstance.equals(zone)
                || (missingClusters.contains(cluster) && !namesZone(cluster, zoneOfInstance));
    }

    /** Returns whether a cluster stands for the place where an instance runs. */
    static boolean namesZone(String cluster, String zoneOfInstance) {
        return cluster.equalsIgnoreCase(zoneOfInstance);
    }
}
