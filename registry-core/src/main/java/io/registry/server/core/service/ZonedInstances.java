package io.registry.server.core.service;

import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.model.naming.TrafficRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The instances of one revision with the zone of each.
 *
 * <p><b>Threading</b>: any thread.
 */
final class ZonedInstances {

    /** Cached choices of clusters. Others are counted on each request. */
    private static final int CHOICES_MAX = 64;

    private final List<InstanceBytes> instances;
    private final List<String> zones;
    private final TrafficRule rule;
    private final ServiceState state;
    private final Map<Set<String>, ZoneSizes> sizes = new ConcurrentHashMap<>(2);

    ZonedInstances(List<InstanceBytes> instances, TrafficRule rule, Zones index, ServiceState state) {
        this.instances = instances;
        this.zones = instances.stream().map(each -> index.of(each.instance())).toList();
        this.rule = rule;
        this.state = state;
    }

    ZoneSizes sizes(Set<String> clusters) {
        ZoneSizes known = sizes.get(clusters);
        if (known == null) {
            known = new ZoneSizes(rule, instances, zones, each -> clusters.contains(each.cluster()), state);
            if (sizes.size() < CHOICES_MAX) {
                sizes.put(clusters, known);
            }
        }
        return known;
    }

    List<InstanceBytes> shownBy(ZoneFilter filter) {
        List<InstanceBytes> shown = new ArrayList<>();
        for (int i = 0; i < instances.size(); i++) {
            if (filter.shows(zones.get(i), instances.get(i).instance())) {
                shown.add(instances.get(i));
            }
        }
        return shown;
    }
}
