package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.persistent.TrafficRule;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The zones of some instances, and which of them are large enough to serve their consumers alone. It counts registered
 * weights and remembers nothing, so members with the same instances agree.
 *
 * <p><b>Threading</b>: immutable.
 */
public final class ZoneSizes {

    /** Sums of weights such as 0.1 are not exact, and equal zones must count as equal. */
    private static final double TOLERANCE = 1e-9;

    /**
     * The size of one zone.
     *
     * @param instances the enabled ones
     * @param callable those that are healthy, have a weight and are not merely retained after their loss
     * @param weight that of the callable ones
     */
    public record Size(int instances, int callable, double weight) {

        static final Size EMPTY = new Size(0, 0, 0);

        private Size plus(Size other) {
            return new Size(instances + other.instances, callable + other.callable, weight + other.weight);
        }
    }

    private final TrafficRule rule;
    private final Map<String, Size> byZone = new HashMap<>();
    private final Map<String, Set<String>> callableClustersByZone = new HashMap<>();
    private final Set<String> neededClusters = new HashSet<>();
    private final Size unzoned;
    private final int callable;
    private final double neededWeight;

    /**
     * Counts instances.
     *
     * @param zones the zone of each instance, by its index; empty for none
     * @param counted whether an instance is among those that the consumer has chosen
     */
    ZoneSizes(
            TrafficRule rule,
            List<InstanceBytes> instances,
            List<String> zones,
            Predicate<Instance> counted,
            Set<InstanceKey> retained) {
        this.rule = rule;
        for (int i = 0; i < instances.size(); i++) {
            Instance instance = instances.get(i).instance();
            if (instance.enabled() && counted.test(instance)) {
                boolean serves = ServiceView.takesTraffic(instance)
                        && (retained.isEmpty() || !retained.contains(instance.key()));
                String zone = zones.get(i);
                byZone.merge(zone, new Size(1, serves ? 1 : 0, serves ? instance.weight() : 0), Size::plus);
                if (serves) {
                    callableClustersByZone
                            .computeIfAbsent(zone, any -> new HashSet<>())
                            .add(instance.cluster());
                }
                if (ServiceView.takesTraffic(instance) && !ZoneFilter.namesZone(instance.cluster(), zone)) {
                    neededClusters.add(instance.cluster());
                }
            }
        }
        neededClusters.removeAll(callableClusters(""));
        unzoned = Objects.requireNonNullElse(byZone.remove(""), Size.EMPTY);
        int serving = 0;
        Size total = Size.EMPTY;
        for (Size size : byZone.values()) {
            serving += size.callable() > 0 ? 1 : 0;
            total = total.plus(size);
        }
        callable = total.callable();
        neededWeight = serving == 0 ? 0 : total.weight() / serving * rule.minPercent() / 100;
    }

    /** Returns the zones that have enabled instances. */
    public Set<String> zones() {
        return Collections.unmodifiableSet(byZone.keySet());
    }

    public Size of(String zone) {
        return byZone.getOrDefault(zone, Size.EMPTY);
    }

    /** Returns the size of the instances without a zone, which are shown to all. */
    public Size unzoned() {
        return unzoned;
    }

    /** Returns the weight that {@code minPercent} demands of each zone. */
    public double neededWeight() {
        return neededWeight;
    }

    /** A zone without an instance that can be called never is, so no list becomes empty. */
    public boolean isLargeEnough(String zone) {
        Size size = of(zone);
        return size.callable() >= Math.max(1, rule.minInstances()) && size.weight() >= neededWeight * (1 - TOLERANCE);
    }

    /** Returns whether the zone is too small, and its consumers therefore call other zones. */
    public boolean spills(String zone) {
        return rule.nearby() && !isLargeEnough(zone) && callable > of(zone).callable();
    }

    /**
     * Returns the clusters that can be called only in other zones. A cluster with the name of its zone stands for that
     * place, and no other zone misses it.
     */
    public Set<String> missingClusters(String zone) {
        Set<String> present = callableClusters(zone);
        return present.containsAll(neededClusters)
                ? Set.of()
                : neededClusters.stream()
                        .filter(each -> !present.contains(each))
                        .collect(Collectors.toSet());
    }

    private Set<String> callableClusters(String zone) {
        return callableClustersByZone.getOrDefault(zone, Set.of());
    }

    /** Returns whether the consumers of a zone are shown less than everything. */
    boolean confines(String zone) {
        return byZone.size() > 1 && isLargeEnough(zone);
    }
}
