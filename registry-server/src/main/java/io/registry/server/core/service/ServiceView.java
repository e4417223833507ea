package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Published;
import io.registry.server.core.persistent.ClusterConfig;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.ServiceMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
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

    /** A normalized {@link Selection}, so that equivalent requests share a payload. */
    private record Filter(Set<String> clusters, boolean healthyOnly) {
        boolean takes(Instance instance) {
            return (!healthyOnly || instance.healthy()) && clusters.contains(instance.cluster());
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
                        Drains.NONE,
                        false),
                null);
    }

    /** Returns whether consumers would choose an instance. */
    public static boolean takesTraffic(Instance instance) {
        return instance.enabled() && instance.healthy() && instance.weight() > 0;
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

    /** Returns all instances, including disabled ones, with overrides and drains applied. */
    public List<Instance> instances() {
        List<InstanceBytes> all = all();
        List<Instance> list = new ArrayList<>(all.size());
        for (InstanceBytes instance : all) {
            list.add(instance.instance());
        }
        return list;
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

    /** Applies this service's overrides, and then the drains, to an instance. */
    public Instance withOverrides(Instance registered) {
        Instance shown = state.stored().withOverrides(registered);
        return state.drains().covers(shown) ? shown.with(shown.weight(), false, shown.metadata()) : shown;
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

    /** Returns an instance with all overrides except those of scope {@code incarnation}, or null. Ignores drains. */
    public @Nullable Instance underIncarnation(InstanceKey wanted) {
        for (InstanceBytes candidate : published()) {
            if (candidate.instance().key().equals(wanted)) {
                return state.stored().underIncarnation(candidate.instance());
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
        long nowMillis = time.now();
        // The service may be created within this millisecond, and its first list must have a later time.
        long millis = times == null ? nowMillis - 1 : times.of(revision(), nowMillis);
        return new ServiceAnswer(key, selection.clusters(), payload(selection), millis);
    }

    /** Returns the selected instances. */
    public ServicePayload payload(Selection selection) {
        String clusters = selection.clusters();
        boolean healthyOnly = selection.healthyOnly();
        if (clusters.isEmpty() && !healthyOnly) {
            return whole();
        }
        Set<String> all = clusters();
        Set<String> chosen = clusters.isEmpty() ? all : among(all, clusters);
        if (chosen.size() == all.size() && !healthyOnly) {
            return whole();
        }
        Filter filter = new Filter(chosen, healthyOnly && !chosen.isEmpty());
        ServicePayload shared = payloads.get(filter);
        return shared == null ? cache(filter, made(filter)) : shared;
    }

    private static Set<String> among(Set<String> all, String clusters) {
        Set<String> chosen = new HashSet<>();
        for (String name : clusters.split(",", -1)) {
            if (all.contains(name)) {
                chosen.add(name);
            }
        }
        return chosen;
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
    private ServicePayload cache(Filter filter, ServicePayload made) {
        long bytes = made.length();
        boolean room =
                payloadBytes.addAndGet(bytes) <= FILTERS_SHARE_MAX * whole().length() && payloads.size() < FILTERS_MAX;
        ServicePayload before = room ? payloads.putIfAbsent(filter, made) : made;
        if (before != null) {
            payloadBytes.addAndGet(-bytes);
        }
        return before == null ? made : before;
    }

    private ServicePayload made(@Nullable Filter filter) {
        List<InstanceBytes> chosen = new ArrayList<>();
        int healthy = 0;
        for (InstanceBytes candidate : all()) {
            Instance instance = candidate.instance();
            if (instance.enabled() && (filter == null || filter.takes(instance))) {
                chosen.add(candidate);
                healthy += instance.healthy() ? 1 : 0;
            }
        }
        ServiceMetadata metadata = metadata();
        // Float precision matches Nacos. A service without metadata has no protection threshold.
        boolean protect = metadata != null
                && !chosen.isEmpty()
                && metadata.protectThreshold() >= 0
                && (float) healthy / chosen.size() <= metadata.protectThreshold();
        if (protect) {
            chosen.replaceAll(instance -> InstanceBytes.of(instance.instance().withHealthy(true), key));
        }
        boolean onPurpose = chosen.isEmpty() && (state.hasInstances() || state.leftOnPurpose());
        return new ServicePayload(
                new InstanceSnapshot(revision(), Collections.unmodifiableList(chosen)), protect, onPurpose);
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
        if (!state.stored().overrides().isEmpty() || !state.drains().all().isEmpty()) {
            all.replaceAll(this::overridden);
        }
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
        AddressChoice choice = new AddressChoice();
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
