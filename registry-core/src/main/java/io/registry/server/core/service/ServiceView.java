package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Published;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.net.ip.Spellings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable view of one service at one revision. Its lists are built on first use and then shared.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class ServiceView {

    /** Cached payloads per view: more than a realistic number of clusters. Others are built on each request. */
    private static final int FILTERS_MAX = 64;

    /**
     * Size limit of the cache as a multiple of the full list. Fits every cluster, with and without unhealthy instances.
     */
    private static final long FILTERS_SHARE_MAX = 4;

    /** Under a traffic rule there are so many times more: each zone's lists repeat the instances without a zone. */
    private static final long ROUTED_TIMES = 4;

    /**
     * A normalized {@link Selection}, so that equivalent requests share a payload.
     *
     * @param zone null for all zones
     * @param warm whether new instances have the weight of their step
     */
    private record Filter(
            Set<String> clusters,
            boolean healthyOnly,
            @Nullable ZoneFilter zone,
            boolean warm) {
        /** Takes a sick instance in any case, since the list may have to keep it. */
        boolean takes(InstanceBytes candidate) {
            Instance instance = candidate.instance();
            return (!healthyOnly || instance.healthy() || candidate.isMarked())
                    && clusters.contains(instance.cluster());
        }
    }

    private final ServiceKey key;
    private final ServiceState state;
    private final @Nullable SentTimes times;
    private final Map<Filter, ServicePayload> payloads = new ConcurrentHashMap<>(2);
    private final AtomicLong payloadBytes = new AtomicLong();
    private volatile @Nullable List<InstanceBytes> instances;
    private volatile @Nullable Set<String> clusters;
    private volatile @Nullable ServicePayload whole;
    private volatile @Nullable PastView past;
    private volatile @Nullable ZonedInstances zoned;
    private volatile @Nullable WeightScale scale;

    /** Creates a view; {@code times} is null if the service does not exist. */
    ServiceView(ServiceKey key, ServiceState state, @Nullable SentTimes times) {
        this.key = key;
        this.state = state;
        this.times = times;
    }

    /** Returns the view of a service that does not exist: no instances, revision 0. */
    public static ServiceView absent(ServiceKey key) {
        return new ServiceView(
                key,
                new ServiceState(
                        0,
                        true,
                        TreePMap.empty(),
                        TreePMap.empty(),
                        TreePMap.empty(),
                        PersistentState.Service.EMPTY,
                        AddressOverrides.NONE,
                        Drains.NONE,
                        Routing.NONE,
                        false),
                null);
    }

    /** Returns whether consumers would choose an instance. */
    public static boolean takesTraffic(Instance instance) {
        return instance.enabled() && instance.healthy() && instance.weight() > 0;
    }

    /** Whether the service takes calls now, and would take none without these instances. Nobody calls Dubbo's consumers. */
    public boolean isEmptiedBy(Predicate<Instance> withdrawn) {
        boolean keepsSick = keepsSick();
        List<Instance> serving = instancesWithReplicas().stream()
                .map(each -> keepsSick ? Sickness.ignored(each) : each)
                .filter(ServiceView::takesTraffic)
                .toList();
        return !serving.isEmpty() && serving.stream().allMatch(withdrawn) && !Dubbo.isConsumerRecord(key);
    }

    /** Returns whether consumers of all clusters are given the sick instances, because no other one serves. */
    public boolean keepsSick() {
        return whole().keepsSick();
    }

    public ServiceKey key() {
        return key;
    }

    public long revision() {
        return state.revision();
    }

    /** Returns a handle to this revision that retains none of the lists built from it. */
    public PastView past() {
        PastView shared = past;
        if (shared == null) {
            shared = new PastView(state);
            past = shared;
        }
        return shared;
    }

    public boolean ephemeral() {
        return state.ephemeral();
    }

    /** Returns the metadata that an operator has set, or null. */
    public @Nullable ServiceMetadata metadata() {
        return state.stored().metadata();
    }

    /** Returns the clusters that have settings, with or without instances. */
    public Set<String> configuredClusters() {
        return state.stored().clusters().keySet();
    }

    /** Returns the cluster's settings, or the defaults. */
    public ClusterConfig cluster(String name) {
        ClusterConfig config = state.stored().clusters().get(name);
        return config == null ? ClusterConfig.DEFAULT : config;
    }

    /** Returns all instances, including disabled ones, with overrides and drains applied. The sick ones are unhealthy. */
    public List<Instance> instances() {
        List<InstanceBytes> all = all();
        List<Instance> list = new ArrayList<>(all.size());
        for (InstanceBytes instance : all) {
            list.add(instance.instance());
        }
        return list;
    }

    /** Returns what {@link #instances} would be without overrides and drains, and with a sickness only as a mark. */
    public List<Instance> instancesAsRegistered() {
        return published().stream().map(InstanceBytes::instance).toList();
    }

    /** Returns Eureka's instances as they were registered. Unlike {@link #instances}, they may share an address. */
    public List<Instance> eurekaInstances() {
        return listed().entrySet().stream()
                .filter(ServiceView::isEureka)
                .map(each -> first(each.getValue()).instance())
                .toList();
    }

    /** Returns those of Eureka's instances at an address that have {@link HeartbeatIds#further} records. */
    public List<Instance> furtherEurekaInstances(String ip, int port) {
        String start = HeartbeatIds.startOfFurther(ip, port);
        return state.publications().tailMap(new ClientId(start)).entrySet().stream()
                .takeWhile(each -> each.getKey().value().startsWith(start))
                .filter(ServiceView::isEureka)
                .map(each -> first(each.getValue()).instance())
                .toList();
    }

    /** Returns what {@link #instances} would be without Eureka's. */
    public List<Instance> instancesWithoutEureka() {
        if (!state.ephemeral() || listed().entrySet().stream().noneMatch(ServiceView::isEureka)) {
            return instances();
        }
        return onePerAddress(false).stream()
                .map(each -> withOverrides(each.instance()))
                .toList();
    }

    /** Returns those of Eureka's replicas that pass a test with their overrides, by the address that they share. */
    public Map<InstanceKey, List<Instance>> replicas(Predicate<Instance> test) {
        return state.ephemeral()
                ? eurekaInstances().stream()
                        .map(this::withOverrides)
                        .filter(test)
                        .collect(Collectors.groupingBy(Instance::key))
                : Map.of();
    }

    /** As {@link #instances}, but with each of Eureka's replicas where several share an address. */
    public List<Instance> instancesWithReplicas() {
        Map<InstanceKey, List<Instance>> replicas = replicas(any -> true);
        List<Instance> all = new ArrayList<>();
        for (Instance each : instances()) {
            List<Instance> sharing = replicas.getOrDefault(each.key(), List.of());
            all.addAll(sharing.contains(each) ? sharing : List.of(each));
        }
        return all;
    }

    /** Applies this service's overrides to an instance, and then the drains if it is one of this view's. */
    public Instance withOverrides(Instance registered) {
        return state.shown(registered);
    }

    /** Returns the ephemeral instances that some clients publish, as they were registered. */
    public List<Instance> publishedBy(Predicate<ClientId> clients) {
        return state.publications().entrySet().stream()
                .filter(each -> clients.test(each.getKey()))
                .flatMap(each -> each.getValue().publication().instances().stream())
                .map(InstanceBytes::instance)
                .toList();
    }

    /** Returns the number of instances, including disabled ones. */
    public int size() {
        return all().size();
    }

    /** Returns whether there are instances; cheaper than counting them. */
    public boolean hasInstances() {
        return state.hasInstances();
    }

    /** Returns the instance at an address with overrides applied, or null. Prefers the default cluster. */
    public @Nullable Instance instance(String ip, int port) {
        if (!state.ephemeral()) {
            InstanceBytes stored = state.persistent().get(ip + ":" + port);
            return stored == null ? null : withOverrides(stored.instance());
        }
        Instance found = instance(ip, port, Instance.DEFAULT_CLUSTER);
        for (String cluster : clusters()) {
            found = found == null ? instance(ip, port, cluster) : found;
        }
        return found;
    }

    /**
     * Returns the instance that an operator names by any spelling of its address, or null. Prefers the given spelling.
     *
     * @param cluster null for any
     */
    public @Nullable Instance named(String ip, int port, @Nullable String cluster) {
        Instance exact = cluster == null ? instance(ip, port) : instance(ip, port, cluster);
        if (exact != null) {
            return exact;
        }
        Predicate<String> named = Spellings.of(ip);
        return all().stream()
                .map(InstanceBytes::instance)
                .filter(each -> each.port() == port && (cluster == null || cluster.equals(each.cluster())))
                .filter(each -> named.test(each.ip()))
                .findFirst()
                .orElse(null);
    }

    /** Returns an instance with all overrides except those of scope {@code incarnation}, or null. Ignores drains. */
    public @Nullable Instance underIncarnation(InstanceKey wanted) {
        for (InstanceBytes candidate : published()) {
            if (candidate.instance().key().equals(wanted)) {
                return state.stored()
                        .underIncarnation(
                                candidate.instance(), state.addressOverrides().of(candidate.instance()));
            }
        }
        return null;
    }

    /** Returns an instance as consumers see it, or null. */
    public @Nullable Instance instance(String ip, int port, String cluster) {
        if (!state.ephemeral()) {
            Instance found = instance(ip, port);
            return found != null && found.cluster().equals(cluster) ? found : null;
        }
        for (InstanceBytes candidate : all()) {
            Instance instance = candidate.instance();
            if (instance.port() == port
                    && instance.ip().equals(ip)
                    && instance.cluster().equals(cluster)) {
                return instance;
            }
        }
        return null;
    }

    /** Returns the {@link #payload} with a timestamp, for a response or push. */
    public ServiceAnswer answer(Selection selection, ReferenceTime time) {
        long millis = times == null ? time.ofAbsent() : times.of(revision(), time.now());
        return new ServiceAnswer(key, selection.clusters(), payload(selection), millis);
    }

    /** Returns the selected instances. */
    public ServicePayload payload(Selection selection) {
        String clusters = selection.clusters();
        boolean healthyOnly = selection.healthyOnly();
        boolean routed = isRouted() && !selection.viewer().seesWhole();
        if (clusters.isEmpty() && !healthyOnly && !routed) {
            return whole();
        }
        Set<String> all = clusters();
        Set<String> chosen = selection.choose(all);
        ZoneFilter zone = routed ? zoneFilter(chosen, selection) : null;
        boolean warm = routed && !state.routing().warming().isEmpty();
        if (chosen.size() == all.size() && !healthyOnly && zone == null && !warm) {
            return whole();
        }
        Filter filter = new Filter(chosen, healthyOnly && !chosen.isEmpty(), zone, warm);
        ServicePayload shared = payloads.get(filter);
        return shared == null ? cache(filter, made(filter)) : shared;
    }

    /** Returns whether a traffic rule may make the lists of consumers differ. */
    public boolean isRouted() {
        return state.routing().rule().changesLists();
    }

    /** Returns the rule that shapes this revision, or {@link TrafficRule#NONE}. */
    public TrafficRule rule() {
        return state.routing().rule();
    }

    /** Returns the consumer's zone, or null if it has none or the service has no rule for it. */
    public @Nullable String zoneOf(Viewer viewer) {
        return rule().nearby() ? viewer.zone(state.routing().zones()) : null;
    }

    /** Returns what keeps a consumer in its zone, or null if it is shown all zones. */
    public @Nullable ZoneFilter zoneFilter(Selection selection) {
        return rule().nearby() ? zoneFilter(selection.choose(clusters()), selection) : null;
    }

    private @Nullable ZoneFilter zoneFilter(Set<String> chosen, Selection selection) {
        String zone = zoneOf(selection.viewer());
        if (zone == null) {
            return null;
        }
        ZoneSizes sizes = zoned().sizes(chosen);
        if (!sizes.confines(zone)) {
            return null;
        }
        boolean choosesLater =
                selection.clusters().isEmpty() && selection.viewer().filtersClusters();
        return new ZoneFilter(zone, sizes.missing(zone, kind -> choosesLater || kind != Subset.Kind.CLUSTER));
    }

    /** Returns whether an instance is shown to the consumers that have this {@link #zoneFilter}. */
    public boolean shows(Instance instance, @Nullable ZoneFilter filter) {
        return filter == null || filter.shows(state.routing().zones().of(instance), instance);
    }

    /** Returns the sizes by which the rule decides for consumers of all clusters. */
    public ZoneSizes zoneSizes() {
        return zoned().sizes(clusters());
    }

    /** Returns the sizes under any rule and zones. Counts all instances on each call. */
    public ZoneSizes zoneSizes(TrafficRule rule, Zones zones) {
        return new ZonedInstances(all(), rule, zones, state).sizes(clusters());
    }

    /** Returns the listed instances that have not reached their weight, in the order of the list. */
    public Map<InstanceKey, Warming> warming() {
        Map<InstanceKey, Warming> found = new LinkedHashMap<>();
        if (!state.routing().warming().isEmpty()) {
            for (InstanceBytes each : all()) {
                Warming warming = state.routing().warming().get(each.instance().key());
                if (warming != null) {
                    found.put(each.instance().key(), warming);
                }
            }
        }
        return found;
    }

    /** Returns an instance with the weight that it has in a list in which it, or another one, warms up. */
    public Instance warmed(Instance instance) {
        if (state.routing().warming().isEmpty()) {
            return instance;
        }
        double weight = scale().apply(instance.weight(), state.routing().percent(instance));
        return instance.with(weight, instance.enabled(), instance.metadata());
    }

    /**
     * Returns the weight that a caller means. Clients send back a whole instance to change one field, so the weight that a
     * warm-up shows, or showed a step ago, stands for the one that the instance has.
     */
    public double meantWeight(InstanceKey key, double written) {
        if (state.routing().warming().isEmpty()) {
            return written;
        }
        Instance listed = instance(key.ip(), key.port(), key.cluster());
        if (listed == null || !anyWarmsUp(all())) {
            return written;
        }
        Warming warming = state.routing().warming().get(key);
        boolean echoed = written == warmed(listed).weight()
                || (warming != null && written == scale().apply(listed.weight(), warming.previousPercent()));
        return echoed ? listed.weight() : written;
    }

    private boolean anyWarmsUp(List<InstanceBytes> listed) {
        return listed.stream()
                .map(InstanceBytes::instance)
                .anyMatch(
                        each -> takesTraffic(each) && state.routing().warming().containsKey(each.key()));
    }

    private WeightScale scale() {
        WeightScale made = scale;
        if (made == null) {
            made = WeightScale.of(all());
            scale = made;
        }
        return made;
    }

    private ZonedInstances zoned() {
        ZonedInstances made = zoned;
        if (made == null) {
            made = new ZonedInstances(all(), rule(), state.routing().zones(), state);
            zoned = made;
        }
        return made;
    }

    private ServicePayload whole() {
        ServicePayload shared = whole;
        if (shared == null) {
            shared = made(null);
            whole = shared;
        }
        return shared;
    }

    /** Caches a payload if it fits, and returns the one to use. */
    private ServicePayload cache(Filter filter, ServicePayload filtered) {
        // The lists of many zones can equal the whole one, and must not fill the cache with its copies.
        boolean isWhole = filter.zone() != null && !filter.warm() && filtered.count() == whole().count();
        ServicePayload made = isWhole ? whole() : filtered;
        long bytes = isWhole ? 0 : made.length();
        long times = isRouted() ? ROUTED_TIMES : 1;
        boolean room = payloadBytes.addAndGet(bytes) <= times * FILTERS_SHARE_MAX * whole().length()
                && payloads.size() < times * FILTERS_MAX;
        ServicePayload before = room ? payloads.putIfAbsent(filter, made) : made;
        if (before != null) {
            payloadBytes.addAndGet(-bytes);
        }
        return before == null ? made : before;
    }

    private ServicePayload made(@Nullable Filter filter) {
        List<InstanceBytes> chosen = new ArrayList<>();
        int healthy = 0;
        int sick = 0;
        for (InstanceBytes candidate :
                filter == null || filter.zone() == null ? all() : zoned().shownBy(filter.zone())) {
            Instance instance = candidate.instance();
            if (instance.enabled() && (filter == null || filter.takes(candidate))) {
                chosen.add(candidate);
                healthy += instance.healthy() ? 1 : 0;
                sick += candidate.isMarked() ? 1 : 0;
            }
        }
        boolean keepsSick = sick > 0 && onlySickCanServe(chosen);
        if (keepsSick) {
            chosen.replaceAll(each -> each.isMarked() ? shownHealthy(each) : each);
            healthy += sick;
        } else if (sick > 0 && filter != null && filter.healthyOnly()) {
            chosen.removeIf(InstanceBytes::isMarked);
        }
        // Other lists keep their weights, so a warm-up in one zone sends no push to the others.
        if (filter != null && filter.warm() && anyWarmsUp(chosen)) {
            chosen.replaceAll(this::warmed);
        }
        boolean protect = state.reachesThreshold(healthy, chosen.size());
        if (protect) {
            chosen.replaceAll(this::shownHealthy);
        }
        if (sick > 0) {
            keepDubboFromSick(chosen);
        }
        boolean onPurpose = chosen.isEmpty() && (state.hasInstances() || state.leftOnPurpose());
        return new ServicePayload(
                new InstanceSnapshot(revision(), Collections.unmodifiableList(chosen)), protect, keepsSick, onPurpose);
    }

    /** Dubbo calls every listed instance, healthy or not, and loses an interface that no listed one exports. */
    private void keepDubboFromSick(List<InstanceBytes> listed) {
        Set<String> served = listed.stream()
                .map(InstanceBytes::instance)
                .filter(each -> takesTraffic(each) && Dubbo.hasRegistered(each))
                .map(Dubbo::exports)
                .collect(Collectors.toSet());
        Predicate<InstanceBytes> sick = each -> each.isMarked() && Dubbo.hasRegistered(each.instance());
        listed.removeIf(each -> sick.test(each) && served.contains(Dubbo.exports(each.instance())));
        listed.replaceAll(each -> sick.test(each) ? InstanceBytes.of(Dubbo.asLastResort(each.instance()), key) : each);
    }

    /** A retained instance may be dead, so it must not get the calls of those that are known to be alive. */
    private boolean onlySickCanServe(List<InstanceBytes> enabled) {
        Set<InstanceKey> retained = state.retained();
        Predicate<InstanceBytes> well = each -> takesTraffic(each.instance());
        List<InstanceBytes> callable = enabled.stream()
                .filter(well.or(each -> each.isMarked() && each.instance().weight() > 0))
                .toList();
        List<InstanceBytes> alive = callable.stream()
                .filter(each -> !retained.contains(each.instance().key()))
                .toList();
        return !callable.isEmpty()
                && (alive.isEmpty() ? callable : alive).stream().noneMatch(well);
    }

    /** Drops the marks too, because Dubbo connects again to an instance whose metadata change. */
    private InstanceBytes shownHealthy(InstanceBytes listed) {
        return listed.instance().healthy()
                ? listed
                : InstanceBytes.of(Sickness.unmarked(listed.instance()).withHealthy(true), key);
    }

    private InstanceBytes warmed(InstanceBytes listed) {
        Instance shown = warmed(listed.instance());
        return shown.weight() == listed.instance().weight() ? listed : InstanceBytes.of(shown, key);
    }

    private List<InstanceBytes> all() {
        List<InstanceBytes> made = instances;
        if (made == null) {
            made = Collections.unmodifiableList(collect());
            instances = made;
        }
        return made;
    }

    /** Returns the clusters that have instances. */
    private Set<String> clusters() {
        Set<String> made = clusters;
        if (made == null) {
            made = new HashSet<>();
            for (InstanceBytes instance : all()) {
                made.add(instance.instance().cluster());
            }
            clusters = made;
        }
        return made;
    }

    private List<InstanceBytes> collect() {
        List<InstanceBytes> all = published();
        boolean anyMayDiffer =
                !state.stored().overrides().isEmpty() || !state.drains().all().isEmpty();
        all.replaceAll(each -> anyMayDiffer || each.isMarked() ? overridden(each) : each);
        return all;
    }

    private List<InstanceBytes> published() {
        List<InstanceBytes> all;
        if (!state.ephemeral()) {
            // After a partition a service may have both kinds of instance. The persistent ones win.
            all = new ArrayList<>(state.persistent().values());
        } else if (state.publications().size() == 1 && state.held().isEmpty()) {
            all = new ArrayList<>(
                    state.publications().firstEntry().getValue().publication().instances());
        } else {
            all = onePerAddress(true);
        }
        return all;
    }

    /** Returns the instances that are lost, and listed only by mass-loss protection. */
    public Set<InstanceKey> retained() {
        if (state.held().isEmpty()) {
            return Set.of();
        }
        Set<InstanceKey> lost = new HashSet<>();
        state.held()
                .values()
                .forEach(held -> held.publication()
                        .instances()
                        .forEach(each -> lost.add(each.instance().key())));
        state.publications()
                .minusAll(state.held().keySet())
                .values()
                .forEach(live -> live.publication()
                        .instances()
                        .forEach(each -> lost.remove(each.instance().key())));
        return lost;
    }

    /** Retained instances keep their position, so equal lists have equal bytes. */
    private TreePMap<ClientId, Published> listed() {
        return state.publications().plusAll(state.held());
    }

    private static boolean isEureka(Map.Entry<ClientId, Published> published) {
        return EurekaMark.isOn(published.getKey(), published.getValue().publication());
    }

    private static InstanceBytes first(Published published) {
        return published.publication().instances().get(0);
    }

    private List<InstanceBytes> onePerAddress(boolean withEureka) {
        AddressChoice choice = new AddressChoice(key, each -> state.drains().covers(state.overridden(each)));
        for (Map.Entry<ClientId, Published> each : listed().entrySet()) {
            if (!isEureka(each)) {
                choice.add(each.getValue());
            } else if (withEureka) {
                choice.addEureka(each.getValue());
            }
        }
        return choice.chosen();
    }

    private InstanceBytes overridden(InstanceBytes registered) {
        Instance shown = withOverrides(registered.instance());
        return shown.equals(registered.instance()) ? registered : InstanceBytes.of(shown, key);
    }
}
