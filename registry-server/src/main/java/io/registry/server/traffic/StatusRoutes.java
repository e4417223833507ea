package io.registry.server.traffic;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Subset;
import io.registry.server.core.service.Warming;
import io.registry.server.core.service.ZoneSizes;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/traffic/status}: what the rule does to one service now, on this member. Not in Nacos. */
final class StatusRoutes {

    /** Instances may name any number of zones, and all may be new. */
    private static final int ROWS_MAX = 1_000;

    private static final int SUBSETS_MAX = 10;

    /**
     * The traffic of a service. The lists hold the first rows.
     *
     * @param rule the one in force; absent if there is none
     * @param zones those that are defined or have instances, by name; sizes are those for consumers of all clusters
     * @param unzoned how many enabled instances have no zone, and are shown to all
     * @param neededWeight what {@code minPercent} demands of each zone
     */
    record TrafficStatus(
            @Nullable RuleRow rule,
            int zoneCount,
            List<ZoneSize> zones,
            int unzoned,
            double neededWeight,
            int warmingCount,
            List<WarmingRow> warming) {}

    /**
     * One zone of the service.
     *
     * @param largeEnough whether it could serve its consumers alone, also while {@code nearby} is off
     * @param spills whether {@code nearby} is on, and its consumers are shown other zones that can be called
     * @param missingClusters the first of those that a zone that is large enough has to call elsewhere; absent if none
     * @param missingRevisions the same for the revisions of Dubbo's providers
     */
    record ZoneSize(
            String name,
            int instances,
            int callable,
            double weight,
            boolean largeEnough,
            boolean spills,
            @Nullable List<String> missingClusters,
            @Nullable List<String> missingRevisions) {}

    /**
     * An instance that has not reached its weight.
     *
     * @param weight the one that it will reach
     * @param shownWeight the one in the lists, where the weights of the others are multiplied meanwhile
     * @param started false while it cannot be called yet
     */
    record WarmingRow(
            String ip, int port, String clusterName, double weight, double shownWeight, int percent, boolean started) {}

    private final Discovery discovery;

    StatusRoutes(Discovery discovery) {
        this.discovery = discovery;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns/traffic", Access.inspect(Subject.SERVICE))
                .get("/status", statusOperation(), Watch.LOCAL);
    }

    private Operation statusOperation() {
        return Operation.of("Shows a service's traffic rule, its zones, and the instances that warm up.", this::status)
                .params(ServiceNames.SERVICE)
                .returns(TrafficStatus.class);
    }

    private Response status(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE);
        Traffic traffic = discovery.traffic();
        ServiceView view = Objects.requireNonNullElseGet(discovery.service(service), () -> ServiceView.absent(service));
        ZoneSizes sizes = view.zoneSizes(traffic.ruleInForce(service), discovery.zones());
        // A zone whose instances are all drained has no size.
        SortedSet<String> zones = view.instances().stream()
                .map(discovery.zones()::of)
                .filter(zone -> !zone.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
        zones.addAll(traffic.zones().keySet());
        Map<InstanceKey, Warming> warming = view.warming();
        return RecordJson.success(new TrafficStatus(
                RuleRow.inForce(traffic, service),
                zones.size(),
                zones.stream().limit(ROWS_MAX).map(zone -> row(zone, sizes)).toList(),
                sizes.unzoned().instances(),
                rounded(sizes.neededWeight()),
                warming.size(),
                view.instances().stream()
                        .filter(each -> warming.containsKey(each.key()))
                        .limit(ROWS_MAX)
                        .map(each -> row(view, each, Objects.requireNonNull(warming.get(each.key()))))
                        .toList()));
    }

    private static ZoneSize row(String zone, ZoneSizes sizes) {
        ZoneSizes.Size size = sizes.of(zone);
        return new ZoneSize(
                zone,
                size.instances(),
                size.callable(),
                rounded(size.weight()),
                sizes.isLargeEnough(zone),
                sizes.spills(zone),
                missing(zone, sizes, Subset.Kind.CLUSTER),
                missing(zone, sizes, Subset.Kind.DUBBO_REVISION));
    }

    private static @Nullable List<String> missing(String zone, ZoneSizes sizes, Subset.Kind kind) {
        Set<Subset> missing = sizes.isLargeEnough(zone) ? sizes.missing(zone, kind::equals) : Set.of();
        return missing.isEmpty()
                ? null
                : missing.stream()
                        .map(Subset::name)
                        .sorted()
                        .limit(SUBSETS_MAX)
                        .map(UntrustedText::truncate)
                        .toList();
    }

    private static WarmingRow row(ServiceView view, Instance instance, Warming warming) {
        return new WarmingRow(
                instance.ip(),
                instance.port(),
                instance.cluster(),
                instance.weight(),
                view.warmed(instance).weight(),
                warming.percent(),
                warming.sinceMillis() != null);
    }

    private static double rounded(double weight) {
        return Math.round(weight * 1_000) / 1_000.0;
    }
}
