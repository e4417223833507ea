package io.registry.server.sim;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Viewer;
import io.registry.server.core.service.Warming;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** A traffic rule makes no call fail that works without it: checks the list of each zone in one revision against the whole. */
final class TrafficChecks {

    private final NamingWorld world;
    private final ServiceView view;
    private final Map<InstanceKey, Warming> warming;

    private TrafficChecks(NamingWorld world, ServiceView view) {
        this.world = world;
        this.view = view;
        this.warming = view.warming();
    }

    static void check(NamingWorld world, NodeProcess process, ServiceKey service) {
        ServiceView view = process.core().local().services().viewOrAbsent(service);
        if (view.isRouted()) {
            SimTraffic.ZONES.forEach(new TrafficChecks(world, view)::checkZone);
        }
    }

    private void checkZone(String zone) {
        List<Instance> shown = callable(Selection.of("", Viewer.of(zone, "")));
        List<Instance> healthy =
                view.instances().stream().filter(Instance::healthy).toList();
        List<Instance> published = view.publishedBy(client -> true).stream()
                .filter(each -> each.healthy() && own(each).healthy())
                .toList();
        require(healthy.isEmpty() || !shown.isEmpty(), "leaves nothing to call", shown);
        require(revisions(shown).containsAll(revisions(healthy)), "hides a revision", shown);
        require(keys(callable(Selection.ALL)).containsAll(keys(shown)), "shows a dead instance as healthy", shown);
        require(warmest(shown) >= warmest(published), "leaves a zone to its cold instances", shown);
        checkWeights(shown.stream().filter(each -> own(each).healthy()).toList());
    }

    private void checkWeights(List<Instance> shown) {
        double scale = shown.stream()
                .max(Comparator.comparingDouble(this::share))
                .map(largest -> largest.weight() / share(largest))
                .orElse(1.0);
        for (Instance each : shown) {
            double weight = each.weight();
            require(weight == Math.rint(weight) && weight >= 1 && weight <= 10_000, "shows an unusable weight", shown);
            require(Math.abs(weight - scale * share(each)) <= 1, "shows a share that is not that of its step", shown);
            require(view.meantWeight(each.key(), weight) == own(each).weight(), "compounds a weight", shown);
        }
    }

    private List<Instance> callable(Selection selection) {
        return view.payload(selection).snapshot().instances().stream()
                .map(InstanceBytes::instance)
                .filter(Instance::healthy)
                .toList();
    }

    /** Returns an instance as it is without rule and threshold. */
    private Instance own(Instance shown) {
        return Objects.requireNonNull(view.instance(shown.ip(), shown.port()));
    }

    private double share(Instance shown) {
        return own(shown).weight() * percent(shown);
    }

    private int percent(Instance instance) {
        Warming found = warming.get(instance.key());
        return found == null ? 100 : found.percent();
    }

    private int warmest(List<Instance> instances) {
        return instances.stream().mapToInt(this::percent).max().orElse(0);
    }

    private static Set<InstanceKey> keys(Collection<Instance> instances) {
        return instances.stream().map(Instance::key).collect(Collectors.toSet());
    }

    private static Set<String> revisions(Collection<Instance> instances) {
        return instances.stream()
                .map(each -> each.metadata().get(SimTraffic.REVISION))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private void require(boolean holds, String otherwise, List<Instance> shown) {
        if (!holds) {
            world.objectsTo(
                    view.rule() + " " + otherwise + ": " + shown + " of " + view.instances() + " with " + warming);
        }
    }
}
