package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.Version;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Published;
import io.registry.server.core.persistent.ClusterConfig;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.ServiceMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The immutable picture of one service at one revision. Its revision is fixed by the write that made it; the picture
 * itself is put together when somebody first asks for it, and shared from then on.
 *
 * <p><b>Threading</b>: from any thread.
 */
public final class ServiceView {

    /** How many filters keep their payload: more than the clusters of any sane service. Others are made each time. */
    private static final int FILTERS_MAX = 64;

    /** What they may take together, as a multiple of the whole list: each cluster for itself, all and healthy, and more. */
    private static final long FILTERS_SHARE_MAX = 4;

    /** What a consumer's wish comes to here, so that wishes which come to the same share a payload. */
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

    /**
     * Makes a view.
     *
     * @param times when what was said of the service; null where it is not there
     */
    ServiceView(ServiceKey key, ServiceState state, @Nullable SentTimes times) {
        this.key = key;
        this.state = state;
        this.times = times;
    }

    /** Returns the view of a service that is not there: no instances, revision 0. */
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
                        false),
                null);
    }

    /** Returns which service this is. */
    public ServiceKey key() {
        return key;
    }

    /** Returns the revision of which this is the picture. */
    public long revision() {
        return state.revision();
    }

    /** Returns whether its instances are ephemeral; else they are persistent. */
    public boolean ephemeral() {
        return state.ephemeral();
    }

    /** Returns what an operator says about the service, or null where nobody has said anything. */
    public @Nullable ServiceMetadata metadata() {
        return state.kept().metadata();
    }

    /** Returns what an operator says about a cluster; the default where nobody has said anything. */
    public ClusterConfig cluster(String name) {
        ClusterConfig config = state.kept().clusters().get(name);
        return config == null ? ClusterConfig.DEFAULT : config;
    }

    /** Returns all instances as consumers see them, operators' settings laid over; the disabled ones too. */
    public List<Instance> instances() {
        List<InstanceBytes> all = all();
        List<Instance> list = new ArrayList<>(all.size());
        for (InstanceBytes instance : all) {
            list.add(instance.instance());
        }
        return list;
    }

    /** Returns an instance of this service as consumers see it: with what operators have set laid over it. */
    public Instance shown(Instance registered) {
        return state.kept().shown(registered);
    }

    /** Returns how many instances there are, the disabled ones too. */
    public int size() {
        return all().size();
    }

    /** Returns whether there are instances; cheaper than counting them. */
    public boolean hasInstances() {
        return state.hasInstances();
    }

    /** Returns the instance at an address as consumers see it, or null; of several, that of the default cluster. */
    public @Nullable Instance instance(String ip, int port) {
        Instance found = instance(ip, port, Instance.DEFAULT_CLUSTER);
        for (String cluster : clusters()) {
            found = found == null ? instance(ip, port, cluster) : found;
        }
        return found;
    }

    /** Returns an instance as consumers would see it if nothing were set about its present incarnation, or null. */
    public @Nullable Instance underIncarnation(InstanceKey wanted) {
        for (InstanceBytes candidate : published()) {
            if (candidate.instance().key().equals(wanted)) {
                return state.kept().underIncarnation(candidate.instance());
            }
        }
        return null;
    }

    /** Returns an instance as consumers see it, or null. */
    public @Nullable Instance instance(String ip, int port, String cluster) {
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

    /**
     * Returns what is said to a consumer now.
     *
     * @param clusters names separated by commas; empty for all
     * @param healthyOnly leave out the unhealthy ones
     */
    public ServiceAnswer answer(String clusters, boolean healthyOnly, ReferenceTime time) {
        long nowMillis = time.now();
        // A service that is not there may be in the same millisecond, and then the list with its instances has to
        // count.
        long millis = times == null ? nowMillis - 1 : times.of(revision(), nowMillis);
        return new ServiceAnswer(key, clusters, payload(clusters, healthyOnly), millis);
    }

    /**
     * Returns what a consumer is shown: the enabled instances of the wanted clusters.
     *
     * @param clusters names separated by commas; empty for all
     * @param healthyOnly leave out the unhealthy ones
     */
    public ServicePayload payload(String clusters, boolean healthyOnly) {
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
        return shared == null ? kept(filter, made(filter)) : shared;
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

    /** Keeps a payload for those who ask next, where there is room; returns the one that is shared. */
    private ServicePayload kept(Filter filter, ServicePayload made) {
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
        // Of float precision, as clients of this protocol know it; a service nobody has described is not protected.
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
        if (!state.kept().overrides().isEmpty()) {
            all.replaceAll(this::overridden);
        }
        return all;
    }

    private List<InstanceBytes> published() {
        List<InstanceBytes> all;
        if (!state.ephemeral()) {
            // Of a name that has both kinds, after the cluster was divided, the persistent one counts.
            all = new ArrayList<>(state.persistent().values());
        } else if (state.publications().size() == 1 && state.held().isEmpty()) {
            all = new ArrayList<>(
                    state.publications().firstEntry().getValue().publication().instances());
        } else {
            all = newest();
        }
        return all;
    }

    /** Two clients may name the same instance, an old connection and its successor: the newer word counts. */
    private List<InstanceBytes> newest() {
        record Candidate(Version stamp, InstanceBytes instance) {}
        Map<InstanceKey, Candidate> newest = new LinkedHashMap<>();
        // What is held stands where it stood, so that a list which shows the same is the same.
        TreePMap<ClientId, Published> shown = state.held().plusAll(state.publications());
        for (Published published : shown.values()) {
            for (InstanceBytes instance : published.publication().instances()) {
                newest.merge(
                        instance.instance().key(),
                        new Candidate(published.stamp(), instance),
                        (a, b) -> a.stamp().compareTo(b.stamp()) >= 0 ? a : b);
            }
        }
        List<InstanceBytes> all = new ArrayList<>(newest.size());
        newest.values().forEach(candidate -> all.add(candidate.instance()));
        return all;
    }

    private InstanceBytes overridden(InstanceBytes registered) {
        Instance shown = shown(registered.instance());
        return shown.equals(registered.instance()) ? registered : InstanceBytes.of(shown, key);
    }
}
