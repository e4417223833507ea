package io.registry.server.core.service;

import java.util.HashSet;
import java.util.Set;

/**
 * The instances of a service that a consumer asks for. Disabled instances are never selected.
 *
 * @param clusters names separated by commas, or empty for all. Clients identify a subscription by this text, so it is
 *     kept and echoed as they sent it
 * @param viewer the consumer, to whom the service's traffic rule applies
 */
public record Selection(String clusters, boolean healthyOnly, Viewer viewer) {

    public static final Selection ALL = new Selection("", false);

    /** A selection that no traffic rule changes. */
    public Selection(String clusters, boolean healthyOnly) {
        this(clusters, healthyOnly, Viewer.WHOLE);
    }

    /** Selects the healthy and unhealthy instances of some clusters, whatever the traffic rule. */
    public static Selection of(String clusters) {
        return clusters.isEmpty() ? ALL : new Selection(clusters, false);
    }

    /** Selects the healthy and unhealthy instances of some clusters, as a consumer is shown them. */
    public static Selection of(String clusters, Viewer viewer) {
        return new Selection(clusters, false, viewer);
    }

    public boolean admits(String cluster) {
        return !choose(Set.of(cluster)).isEmpty();
    }

    /** Returns the selected clusters among {@code all}. */
    Set<String> choose(Set<String> all) {
        if (clusters.isEmpty()) {
            return all;
        }
        Set<String> chosen = new HashSet<>();
        for (String name : clusters.split(",", -1)) {
            if (all.contains(name)) {
                chosen.add(name);
            }
        }
        return chosen;
    }
}
