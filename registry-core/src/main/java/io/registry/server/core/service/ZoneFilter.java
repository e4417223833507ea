package io.registry.server.core.service;

import io.registry.api.model.Instance;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What {@code nearby} leaves of a list: the instances of one zone, and those without a zone.
 *
 * @param missing shown from all zones, see {@link ZoneSizes#missing}
 */
public record ZoneFilter(String zone, Set<Subset> missing) {

    boolean shows(String zoneOfInstance, Instance instance) {
        return isNear(zoneOfInstance) || borrowedFor(zoneOfInstance, instance) != null;
    }

    /**
     * Returns the subset for which an instance of another zone is shown, or null. An unhealthy one is not, because it
     * could take the list to the protection threshold.
     */
    public @Nullable Subset borrowedFor(String zoneOfInstance, Instance instance) {
        if (missing.isEmpty() || isNear(zoneOfInstance) || !instance.healthy()) {
            return null;
        }
        return Subset.of(instance).stream()
                .filter(each -> missing.contains(each) && !each.namesZone(zoneOfInstance))
                .findFirst()
                .orElse(null);
    }

    private boolean isNear(String zoneOfInstance) {
        return zoneOfInstance.isEmpty() || zoneOfInstance.equals(zone);
    }
}
