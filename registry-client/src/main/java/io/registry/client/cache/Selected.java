package io.registry.client.cache;

import io.registry.api.model.Instance;
import io.registry.api.select.InstanceSelector;
import io.registry.api.select.Outliers;
import io.registry.api.select.WeightedChoice;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A list of instances, with what lookups derive from it, so that they filter it only once.
 *
 * <p><b>Threading</b>: any thread. Racing threads compute equal values.
 */
public final class Selected {

    /** An application uses few cluster filters. Further ones are applied at each lookup. */
    private static final int FILTERS_MAX = 16;

    private final List<Instance> instances;
    private final Map<List<String>, Selected> byClusters = new ConcurrentHashMap<>(2);
    private volatile @Nullable List<Instance> healthy;
    private volatile @Nullable WeightedChoice choice;
    private volatile @Nullable Outliers outliers;

    /** The list must be unmodifiable. */
    public Selected(List<Instance> instances) {
        this.instances = instances;
    }

    public List<Instance> instances() {
        return instances;
    }

    public Selected inClusters(List<String> clusters) {
        Selected part = clusters.isEmpty() ? this : byClusters.get(clusters);
        if (part == null) {
            part = new Selected(InstanceSelector.clusters(clusters).select(instances));
            if (byClusters.size() < FILTERS_MAX) {
                byClusters.put(List.copyOf(clusters), part);
            }
        }
        return part;
    }

    /** Returns the healthy, enabled instances with a positive weight. */
    public List<Instance> healthy() {
        List<Instance> known = healthy;
        if (known == null) {
            known = InstanceSelector.healthy().select(instances);
            healthy = known;
        }
        return known;
    }

    /** Returns the outliers of the list's service. Looking them up for each choice would double its cost. */
    public Outliers outliers(Supplier<Outliers> lookup) {
        Outliers known = outliers;
        if (known == null) {
            known = lookup.get();
            outliers = known;
        }
        return known;
    }

    public WeightedChoice choice() {
        WeightedChoice prepared = choice;
        if (prepared == null) {
            prepared = WeightedChoice.among(instances);
            choice = prepared;
        }
        return prepared;
    }
}
