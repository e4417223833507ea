package io.registry.server.dns;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Viewer;
import io.registry.server.core.service.ZoneFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The records of one revision of a service and of its clusters, built on first use.
 *
 * <p><b>Threading</b>: any thread.
 */
final class ServiceAnswers {

    private final ServiceView view;
    private final RecordFactory records;

    /** The empty cluster stands for all. A query's zone is a defined one, so their number is bounded. */
    private record Shown(String cluster, @Nullable ZoneFilter zoneFilter) {}

    private final Map<Shown, InstanceRecords> built = new ConcurrentHashMap<>(2);

    private volatile @Nullable Map<String, String> clustersByLabel;

    ServiceAnswers(ServiceView view, RecordFactory records) {
        this.view = view;
        this.records = records;
    }

    ServiceView view() {
        return view;
    }

    InstanceRecords all(Viewer viewer) {
        return of(Selection.of("", viewer));
    }

    /** Returns null unless a cluster with this label has instances. */
    @Nullable
    InstanceRecords cluster(String label, Viewer viewer) {
        Map<String, String> clusters = clustersByLabel;
        if (clusters == null) {
            clusters = clusters();
            clustersByLabel = clusters;
        }
        String cluster = clusters.get(label);
        return cluster == null ? null : of(Selection.of(cluster, viewer));
    }

    /** Clusters that fold alike are not merged either. */
    private Map<String, String> clusters() {
        TreeSet<String> names = new TreeSet<>();
        view.instances().forEach(instance -> names.add(instance.cluster()));
        Map<String, String> clusters = new HashMap<>();
        for (String name : names) {
            clusters.merge(Labels.fold(name), name, (first, later) -> Labels.isLabel(later) ? later : first);
        }
        return clusters;
    }

    private InstanceRecords of(Selection selection) {
        Shown shown = new Shown(selection.clusters(), view.zoneFilter(selection));
        InstanceRecords known = built.get(shown);
        return known != null ? known : built.computeIfAbsent(shown, any -> build(selection, shown.zoneFilter()));
    }

    /** Filters afterwards, as Nacos's clients do: a list of only the healthy would bypass the protection threshold. */
    private InstanceRecords build(Selection selection, @Nullable ZoneFilter zoneFilter) {
        ServicePayload listed = view.payload(selection);
        Map<InstanceKey, List<Instance>> replicas = servingReplicas(listed, zoneFilter);
        List<Instance> callable = listed.snapshot().instances().stream()
                .map(InstanceBytes::instance)
                .filter(instance -> instance.healthy() && instance.weight() > 0)
                .flatMap(instance -> replicas.getOrDefault(instance.key(), List.of(instance)).stream()
                        .map(replica -> replica.with(instance.weight(), true, replica.metadata())))
                .toList();
        return InstanceRecords.of(callable, records);
    }

    /** The list has one instance for a host name and port, but each of Eureka's replicas there has its own IP address. */
    private Map<InstanceKey, List<Instance>> servingReplicas(ServicePayload listed, @Nullable ZoneFilter zoneFilter) {
        return view.replicas(replica -> view.shows(replica, zoneFilter)
                && listed.showsHealthy(replica)
                && replica.enabled()
                && replica.weight() > 0);
    }
}
