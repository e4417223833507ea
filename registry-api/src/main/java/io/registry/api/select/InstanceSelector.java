package io.registry.api.select;

import io.registry.api.model.Instance;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Filters a service's instances.
 *
 * <p>Unsubscribing requires an equal selector. The built-in selectors are equal if their arguments are; a lambda, or
 * the result of {@link #where}, equals only itself.
 *
 * <p><b>Threading</b>: called by any thread; must be immutable.
 */
@FunctionalInterface
public interface InstanceSelector {

    /** Returns the matching instances in their original order. */
    List<Instance> select(List<Instance> instances);

    /** Selects all instances. */
    static InstanceSelector all() {
        return Ready.ALL;
    }

    /** Selects healthy, enabled instances with a positive weight. If there is none, {@linkplain Instance#withSickness sick} ones count as healthy. */
    static InstanceSelector healthy() {
        return Ready.HEALTHY;
    }

    /** Selects instances in the given clusters, or all instances if there is no non-blank name. */
    static InstanceSelector clusters(Iterable<String> names) {
        Set<String> clusters = new LinkedHashSet<>();
        for (String name : names) {
            for (String each : name.split(",", -1)) {
                if (!each.isBlank()) {
                    clusters.add(each.strip());
                }
            }
        }
        return clusters.isEmpty() ? all() : new ByCluster(Set.copyOf(clusters));
    }

    /** Selects instances with the given metadata entry. */
    static InstanceSelector metadata(String key, String value) {
        return new ByMetadata(key, value);
    }

    /** Selects instances that satisfy a condition. */
    static InstanceSelector where(Predicate<Instance> condition) {
        return instances -> instances.stream().filter(condition).toList();
    }

    /** Returns the selector that applies this one and then another. */
    default InstanceSelector and(InstanceSelector next) {
        return new Both(this, next);
    }

    /** The selectors that need no argument. */
    enum Ready implements InstanceSelector {
        /** All instances. */
        ALL {
            @Override
            public List<Instance> select(List<Instance> instances) {
                return instances;
            }
        },
        /** Healthy, enabled instances with a positive weight. */
        HEALTHY {
            @Override
            public List<Instance> select(List<Instance> instances) {
                return StandIns.ifNoneServes(instances).stream()
                        .filter(StandIns::serves)
                        .toList();
            }
        }
    }

    /** Selects instances in any of the clusters. The set must be unmodifiable. */
    record ByCluster(Set<String> names) implements InstanceSelector {
        @Override
        public List<Instance> select(List<Instance> instances) {
            return StandIns.ifNoneServes(instances.stream()
                    .filter(instance -> names.contains(instance.cluster()))
                    .toList());
        }
    }

    /** Selects instances with a metadata entry. */
    record ByMetadata(String key, String value) implements InstanceSelector {
        @Override
        public List<Instance> select(List<Instance> instances) {
            return instances.stream()
                    .filter(instance -> value.equals(instance.metadata().get(key)))
                    .toList();
        }
    }

    /** Applies {@code second} to the result of {@code first}. */
    record Both(InstanceSelector first, InstanceSelector second) implements InstanceSelector {
        @Override
        public List<Instance> select(List<Instance> instances) {
            return second.select(first.select(instances));
        }
    }
}
