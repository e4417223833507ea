package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.HybridClock;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceMemory;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.client.Publication;
import io.registry.server.core.client.Published;
import io.registry.server.core.client.ReplicaListeners;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.Origins;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.Source;
import io.registry.server.core.model.naming.CheckRules;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.net.ip.Spellings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The index of all services with their publications and revisions. It is derived from the replica store and the
 * persistent store; local and replicated changes take the same path.
 *
 * <p><b>Threading</b>: writes on the loop only; {@link #view}, {@link #services} and the counts from any thread. A
 * caller reads its own writes.
 */
public final class ServiceManager implements DistroListener<ServiceKey, ClientData>, ReplicaListeners.Index {

    /** The heap of a service without its instances, as measured. */
    public static final int SERVICE_BYTES = 600;

    private final EventBus events;
    private final DistroClock clock;
    private final ReferenceTime time;
    private final PersistentStore store;
    private final MassLossProtection protection;
    private final Origins origins;
    private final OverridesInForce overrides;
    private final InstanceEvents instanceEvents;
    private final WarmUps warmUps;
    private final Map<ServiceKey, ServiceEntry> byKey = new ConcurrentHashMap<>();
    private final ConcurrentSkipListMap<ServiceKey, ServiceEntry> inOrder = new ConcurrentSkipListMap<>();
    private final HostIndex hosts = new HostIndex(byKey.keySet());
    private final PublisherIndex publishers = new PublisherIndex();
    private final Map<String, ServiceEntry.Counts> byNamespace = new ConcurrentHashMap<>();
    private final AtomicInteger instances = new AtomicInteger();
    private final AtomicInteger distinctInstances = new AtomicInteger();
    private final AtomicLong keysRevision = new AtomicLong();
    private Consumer<ServiceKey> deletions = service -> {};
    private final InstanceMemory memory = new InstanceMemory();
    private Holdings holdings = new Holdings(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, memory);
    private long revision;
    private volatile Drains drains = Drains.NONE;

    /** The services whose state has {@link #drains}. The others have none, so that a drain need not visit them. On the loop. */
    private final Set<ServiceEntry> drained = new HashSet<>();

    /** The last revision when the drains changed. */
    private long drainsRevision;

    /** The stored drains from which {@link #drains} was derived. */
    private Map<String, Drain> storedDrains = Map.of();

    /** The stored zones and rules from which the {@link Routing} of each service was derived. */
    private volatile Traffic traffic = Traffic.NONE;

    private volatile Zones zones = Zones.NONE;

    /** The stored checks as they were last announced. On the loop. */
    private CheckRules checks = CheckRules.NONE;

    /** Services without visible instances, so that the periodic sweep need not visit all services. On the loop. */
    private final Set<ServiceEntry> withoutInstances = new LinkedHashSet<>();

    /** {@code serving} is false while the member loads its state. */
    public ServiceManager(
            EventBus events,
            DistroTimer timer,
            DistroClock clock,
            PersistentStore store,
            MassLossProtection protection,
            Origins origins,
            BooleanSupplier serving) {
        this.events = events;
        this.clock = clock;
        this.time = new ReferenceTime(clock);
        this.store = store;
        this.protection = protection;
        this.origins = origins;
        this.overrides = new OverridesInForce(events, clock);
        this.instanceEvents = new InstanceEvents(events, serving);
        this.warmUps = new WarmUps(timer, clock, serving, byKey::get, this::stepped);
        protection.onChange(this::hold);
        protection.countIn(memory);
    }

    /** Returns the clock for the lists of these services. */
    public ReferenceTime time() {
        return time;
    }

    /** Sets who is told that an operator deletes a service, even an expired one. Call before the first turn. */
    public void onDelete(Consumer<ServiceKey> listener) {
        deletions = listener;
    }

    /** Sets the limits against which the holders of services and instances are counted. Call before the first turn. */
    public void countAgainst(long servicesMax, long instancesMax, long bytesMax) {
        holdings = new Holdings(servicesMax, instancesMax, bytesMax, memory);
    }

    public Holdings holdings() {
        return holdings;
    }

    /** Scans for a service of this holder. On the loop. */
    public @Nullable ServiceKey serviceOf(HolderId holder) {
        return inOrder.values().stream()
                .filter(entry -> holder.equals(entry.holder))
                .findFirst()
                .map(ServiceEntry::key)
                .orElse(null);
    }

    /** Returns the bytes that the holders of a service's ephemeral instances have in all services. On the loop. */
    public long bytesOfProviders(ServiceKey key) {
        return publishers(key).entrySet().stream()
                .map(each -> holdings.holder(each.getKey(), each.getValue(), null))
                .distinct()
                .mapToLong(holdings.bytes()::held)
                .sum();
    }

    /** Returns the latest view, or null if the service does not exist. */
    public @Nullable ServiceView view(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        return entry == null ? null : entry.view();
    }

    /** Returns the latest view, or an empty one if the service does not exist. */
    public ServiceView viewOrAbsent(ServiceKey key) {
        ServiceView view = view(key);
        return view == null ? ServiceView.absent(key) : view;
    }

    /** Returns a caller's instance with the weight that it {@linkplain ServiceView#meantWeight means}. From any thread. */
    public Instance asMeant(ServiceKey key, Instance written) {
        ServiceEntry entry = byKey.get(key);
        if (entry == null || entry.state().routing().warming().isEmpty() || MirrorIds.isCopy(written)) {
            return written;
        }
        InstanceKey instance = written.key();
        // A first or a repeated registration echoes nothing, and needs no view.
        if (!entry.state()
                .anyMatch(
                        each -> each.weight() != written.weight() && each.key().equals(instance))) {
            return written;
        }
        return written.with(
                entry.view().meantWeight(instance, written.weight()), written.enabled(), written.metadata());
    }

    /** Interns a key: returns the index's own object if the service exists, otherwise the argument. */
    public ServiceKey known(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        return entry == null ? key : entry.key();
    }

    /** Returns the current revision, or 0 if the service does not exist. */
    public long revision(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        return entry == null ? 0 : entry.state().revision();
    }

    /** Returns a sorted live view of all services, safe to iterate during changes. */
    public SortedSet<ServiceKey> services() {
        return inOrder.navigableKeySet();
    }

    /** Returns how often a service has been added or removed. From any thread. */
    public long keysRevision() {
        return keysRevision.get();
    }

    /** Returns the namespaces that have services, in order. */
    public List<String> namespaces() {
        List<String> found = new ArrayList<>();
        ServiceKey key = inOrder.isEmpty() ? null : inOrder.ceilingKey(new ServiceKey("", "", ""));
        while (key != null) {
            found.add(key.namespace());
            key = inOrder.ceilingKey(new ServiceKey(key.namespace() + '\0', "", ""));
        }
        return found;
    }

    /** Returns the services of a namespace in order. */
    public NavigableMap<ServiceKey, ?> services(String namespace) {
        return inOrder.subMap(new ServiceKey(namespace, "", ""), new ServiceKey(namespace + '\0', "", ""));
    }

    /** Returns the services of a group in order. */
    public NavigableMap<ServiceKey, ?> services(String namespace, String group) {
        return inOrder.subMap(new ServiceKey(namespace, group, ""), new ServiceKey(namespace, group + '\0', ""));
    }

    public HostIndex hosts() {
        return hosts;
    }

    public PublisherIndex publishers() {
        return publishers;
    }

    /** Returns the instances at a host in all services, as {@link ServiceView#instancesWithReplicas}. From any thread. */
    public List<Instance> instancesAt(String host) {
        Predicate<String> named = Spellings.of(host);
        return hosts.mayList(List.of(host)).stream()
                .sorted()
                .flatMap(key -> viewOrAbsent(key).instancesWithReplicas().stream())
                .filter(instance -> EurekaMark.hostsOf(instance).stream().anyMatch(named))
                .toList();
    }

    /** Returns the drains in force. From any thread. */
    public Drains drains() {
        return drains;
    }

    /** Returns the zones and rules in force. From any thread. */
    public Traffic traffic() {
        return traffic;
    }

    /** Returns the index of the zones in force. From any thread. */
    public Zones zones() {
        return zones;
    }

    public int serviceCount() {
        return byKey.size();
    }

    public int serviceCount(String namespace) {
        ServiceEntry.Counts counts = byNamespace.get(namespace);
        return counts == null ? 0 : counts.services().get();
    }

    /** Returns the sum of {@link ServiceView#size} in a namespace. */
    public int listedCount(String namespace) {
        ServiceEntry.Counts counts = byNamespace.get(namespace);
        int count = counts == null ? 0 : counts.instances().get();
        for (ServiceKey key : hosts.irregular()) {
            ServiceEntry entry = key.namespace().equals(namespace) ? byKey.get(key) : null;
            count += entry == null ? 0 : entry.view().size() - entry.counted;
        }
        return count;
    }

    /** Returns how many instances are published, the same one counted once for each of its publishers. */
    public int instanceCount() {
        return instances.get();
    }

    /** As {@link #instanceCount}, but each address of a service counts once. This is the count for people. */
    public int distinctInstanceCount() {
        return distinctInstances.get();
    }

    /** Estimates the heap of the services and their instances. */
    public long heapBytes() {
        return (long) SERVICE_BYTES * byKey.size() + holdings.heapBytes();
    }

    /** Returns the persistent instance at an address as it was registered, or null. From any thread. */
    public @Nullable InstanceBytes persistent(ServiceKey key, String address) {
        ServiceEntry entry = byKey.get(key);
        return entry == null ? null : entry.state().persistent().get(address);
    }

    /** Returns true for an ephemeral service, false for a persistent one, and null if it does not exist. */
    public @Nullable Boolean ephemeral(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        return entry == null ? null : entry.state().ephemeral();
    }

    /** Returns whether an address was recently lost and not deregistered, in any cluster. On the loop. */
    public boolean isLost(ServiceKey key, String ip, int port) {
        return protection.isLost(key, ip, port);
    }

    /** Returns the ephemeral publications of a service by client. From any thread. */
    public Map<ClientId, Publication> publishers(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        return entry == null ? Map.of() : publications(entry.state().publications());
    }

    /** Returns the ephemeral publications that are hidden because the service is persistent. From any thread. */
    public Map<ClientId, Publication> hidden(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        return entry == null ? Map.of() : publications(entry.state().hidden());
    }

    private static Map<ClientId, Publication> publications(Map<ClientId, Published> published) {
        Map<ClientId, Publication> publications = new LinkedHashMap<>();
        published.forEach((client, each) -> publications.put(client, each.publication()));
        return publications;
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        ClientData before = data(change.before());
        ClientData after = data(change.after());
        publishers.publishes(change.client(), after);
        Collection<ServiceKey> keys = change.keys();
        if (keys.isEmpty() && followsTimeout(change)) {
            keys = after.publications().keySet();
        }
        if (keys.isEmpty()) {
            updateVersion(change.client(), change.after(), after);
        }
        for (ServiceKey key : keys) {
            Publication old = before.about(key);
            Publication now = after.about(key);
            if (old != null || now != null) {
                publication(key, change, old, now);
            }
        }
        if (change.isGone()) {
            holdings.forget(change.client());
        }
    }

    /** A registration after a timeout releases a retained instance, even if it leaves the record's content as it is. */
    private static boolean followsTimeout(DistroChange<ServiceKey, ClientData> change) {
        DistroRecord<ClientData> before = change.before();
        return change.cause() == Cause.PUBLISHED && before != null && before.cause() == Cause.HEARTBEAT_MISSED;
    }

    /** Updates the version of unchanged content. The version decides between publishers of the same instance. */
    private void updateVersion(ClientId client, @Nullable DistroRecord<ClientData> held, ClientData data) {
        if (held == null) {
            return;
        }
        data.publications().forEach((key, publication) -> {
            ServiceEntry entry = byKey.get(key);
            if (entry == null) {
                return;
            }
            ServiceState state = entry.state();
            // The record may have new objects with the same content.
            count(entry, client, state.publications().get(client), publication);
            install(
                    entry,
                    state.withEphemeral(
                            state.revision(),
                            state.publications().plus(client, new Published(held.version(), publication)),
                            state.held(),
                            state.leftOnPurpose()));
        });
    }

    private static ClientData data(@Nullable DistroRecord<ClientData> held) {
        ClientData data = held == null ? null : held.data();
        return data == null ? ClientData.EMPTY : data;
    }

    private void publication(
            ServiceKey key,
            DistroChange<ServiceKey, ClientData> change,
            @Nullable Publication old,
            @Nullable Publication now) {
        ServiceEntry entry = entry(key, true);
        ServiceState state = warmed(key, drainedFor(entry.state(), instances(now)), change, old, now);
        ClientId client = change.client();
        TreePMap<ClientId, Published> publications = with(state.publications(), client, change.after(), now);
        int addresses = entry.addresses.size();
        boolean urgent = instanceEvents.ofRecord(entry, change, source(change), instances(old), instances(now));
        distinctInstances.addAndGet(entry.addresses.size() - addresses);
        boolean onPurpose = now == null ? onPurpose(change.cause()) : state.leftOnPurpose();
        if (!protection.concerns(key, change.cause())) {
            count(entry, client, state.publications().get(client), now);
            publish(entry, state.withEphemeral(++revision, publications, state.held(), onPurpose), urgent);
            return;
        }
        MassLossProtection.Verdict verdict = protection.changed(key, state.publications(), client, now, change.cause());
        count(entry, client, state.publications().get(client), now);
        if (verdict.visible()) {
            ServiceState next = state.withEphemeral(++revision, publications, verdict.held(), onPurpose);
            publish(entry, next, urgent || verdict.released());
        } else if (state.routing().rule().nearby() || state.anyMatch(each -> Sickness.of(each) != null)) {
            // A retained instance does not count towards the size of its zone, which may now be shown the others.
            // Nor does it keep the sick from standing in.
            publish(entry, state.withEphemeral(++revision, publications, verdict.held(), onPurpose));
        } else {
            // All lost instances are retained, so the list is unchanged and needs no push.
            install(entry, state.withEphemeral(state.revision(), publications, verdict.held(), onPurpose));
        }
    }

    /** Returns the state with the drains in force, if they cover one of its new instances. */
    private ServiceState drainedFor(ServiceState state, List<InstanceBytes> arriving) {
        if (!drains.all().isEmpty() && state.drains().all().isEmpty()) {
            for (InstanceBytes each : arriving) {
                if (drains.covers(state.overridden(each.instance()))) {
                    return state.withDrains(state.revision(), drains);
                }
            }
        }
        return state;
    }

    /** Returns the state in which the new instances of a publication warm up. */
    private ServiceState warmed(
            ServiceKey key,
            ServiceState state,
            DistroChange<ServiceKey, ClientData> change,
            @Nullable Publication old,
            @Nullable Publication now) {
        if (state.routing().rule().warmUpSeconds() == 0 || change.cause() == Cause.RESTORED) {
            return state;
        }
        DistroRecord<ClientData> record = change.after();
        if (now == null || record == null) {
            if (!onPurpose(change.cause())) {
                warmUps.lost(key, state.routing(), instances(old));
            }
            return state;
        }
        long ageMillis = Math.max(
                0, clock.wallMillis() - HybridClock.millisOf(record.version().contentTime()));
        return state.withRouting(state.revision(), warmUps.arrived(key, state, now.instances(), ageMillis));
    }

    private void stepped(ServiceEntry entry, Routing next) {
        publish(entry, entry.state().withRouting(++revision, next), false);
    }

    /**
     * Repairs the index after a listener threw partway through a change. Each service that disagrees with the client's
     * record is reset to that record and loses its retained instances.
     */
    @Override
    public void follow(DistroChange<ServiceKey, ClientData> change) {
        ClientData after = data(change.after());
        publishers.publishes(change.client(), after);
        for (ServiceKey key : change.keys()) {
            Publication now = after.about(key);
            ServiceEntry known = byKey.get(key);
            Published shown =
                    known == null ? null : known.state().publications().get(change.client());
            if (now == null
                    ? shown == null
                    : shown != null && shown.publication().equals(now)) {
                continue;
            }
            ServiceEntry entry = entry(key, true);
            ServiceState state = drainedFor(entry.state(), instances(now));
            count(entry, change.client(), shown, now);
            TreePMap<ClientId, Published> publications =
                    with(state.publications(), change.client(), change.after(), now);
            int addresses = entry.addresses.size();
            entry.addresses.recount(publications.values());
            distinctInstances.addAndGet(entry.addresses.size() - addresses);
            publish(
                    entry,
                    state.withEphemeral(
                            ++revision,
                            publications,
                            TreePMap.empty(),
                            now == null ? onPurpose(change.cause()) : state.leftOnPurpose()));
            protection.forget(key);
        }
    }

    /** Updates the counts for a replaced publication. */
    private void count(ServiceEntry entry, ClientId client, @Nullable Published shown, @Nullable Publication now) {
        Publication old = shown == null ? null : shown.publication();
        instances.addAndGet((now == null ? 0 : now.size()) - (old == null ? 0 : old.size()));
        holdings.replaced(entry, client, old, now, origins.present());
        hosts.replaced(entry.key(), old, now);
    }

    private static TreePMap<ClientId, Published> with(
            TreePMap<ClientId, Published> before,
            ClientId client,
            @Nullable DistroRecord<ClientData> record,
            @Nullable Publication now) {
        return now == null || record == null
                ? before.minus(client)
                : before.plus(client, new Published(record.version(), now));
    }

    private static List<InstanceBytes> instances(@Nullable Publication publication) {
        return publication == null ? List.of() : publication.instances();
    }

    private Source source(DistroChange<ServiceKey, ClientData> change) {
        DistroRecord<ClientData> record = change.after() == null ? change.before() : change.after();
        return new Source(
                change.client(),
                change.cause().externalName(),
                record == null ? null : record.owner(),
                origins.present());
    }

    /** Only an explicit request is deliberate; a closed connection is not. */
    private static boolean onPurpose(Cause cause) {
        return cause == Cause.PUBLISHED || cause == Cause.WITHDRAWN;
    }

    @Override
    public void onTombstone(DistroRecord<ClientData> tombstone) {
        ClientId client = tombstone.client();
        if (tombstone.cause() == Cause.WITHDRAWN && HeartbeatIds.isBeat(client)) {
            protection.deregistered(
                    HeartbeatIds.service(client),
                    HeartbeatIds.ip(client),
                    HeartbeatIds.port(client),
                    origins.present());
        }
    }

    /** Replaces the retained publications. On the loop. */
    private void hold(ServiceKey key, TreePMap<ClientId, Published> held) {
        ServiceEntry entry = byKey.get(key);
        if (entry != null) {
            ServiceState state = entry.state();
            publish(entry, state.withEphemeral(++revision, state.publications(), held, state.leftOnPurpose()));
        }
    }

    /** Applies the result of a persistent command. On the loop. */
    public void changed(PersistentChange change) {
        refreshTraffic();
        announceChecks();
        ServiceKey key = change.service();
        if (key == null) {
            // The store may be ahead of this change, so a burst of drains is applied at once.
            if (!store.state().drains().equals(storedDrains)) {
                refreshDrains();
            }
            return;
        }
        if (change.cause() == PersistentChange.Cause.DELETION) {
            deletions.accept(key);
        }
        PersistentState.Service all = change.after() == null ? PersistentState.Service.EMPTY : change.after();
        ServiceEntry known = byKey.get(key);
        Collection<OverrideTarget> targets = change.overrides() != null
                ? change.overrides()
                : union(
                        known == null
                                ? Set.of()
                                : known.state().stored().overrides().keySet(),
                        all.overrides().keySet());
        ServiceMetadata metadata = all.metadata();
        if (!targets.isEmpty()) {
            events.publish(new RegistryEvent.OverridesChanged(key));
        }
        if (known == null && metadata == null && all.instances().isEmpty()) {
            return;
        }
        boolean ephemeral =
                metadata != null ? metadata.ephemeral() : all.instances().isEmpty();
        ServiceEntry entry = entry(key, ephemeral);
        ServiceState state = entry.state().withDrains(entry.state().revision(), drains);
        PersistentState.Service stored = all.withOverrides(
                overrides.updated(key, state.stored().overrides(), targets, all.overrides(), change.cause()));
        entry.overridesHost |= overridesHost(stored, targets);
        TreePMap<String, InstanceBytes> persistent = state.persistent();
        int before = persistent.size();
        List<InstanceBytes> arrived = new ArrayList<>();
        // Overrides and the settings of a service can take instances out of traffic too.
        boolean urgent = change.address() == null || !targets.isEmpty();
        for (String address :
                addresses(change, persistent.keySet(), stored.instances().keySet())) {
            InstanceBytes old = persistent.get(address);
            Instance now = stored.instances().get(address);
            if (!Objects.equals(old == null ? null : old.instance(), now)) {
                InstanceBytes bytes = now == null ? null : InstanceBytes.of(now, key);
                Source source = logged(key, address, now == null ? "deregistered" : "registered", change.restored());
                urgent |= instanceEvents.ofStored(entry, source, listOf(old), listOf(bytes));
                persistent = bytes == null ? persistent.minus(address) : persistent.plus(address, bytes);
                hosts.replaced(entry.key(), old, bytes);
                publishers.persistent(entry.key(), address, bytes != null);
                if (old != null) {
                    holdings.persistent(entry, old, false);
                }
                if (bytes != null) {
                    holdings.persistent(entry, bytes, true);
                }
                arrived.addAll(old == null && !change.restored() ? listOf(bytes) : List.of());
            }
        }
        instances.addAndGet(persistent.size() - before);
        distinctInstances.addAndGet(persistent.size() - before);
        boolean onPurpose = persistent.size() < before || state.leftOnPurpose();
        boolean kind = ServiceState.kind(stored, state.publications(), state.ephemeral());
        Routing routing =
                state.routing().rule().warmUpSeconds() == 0 ? state.routing() : warmUps.arrived(key, state, arrived, 0);
        publish(
                entry,
                new ServiceState(
                        ++revision,
                        kind,
                        state.publications(),
                        state.held(),
                        persistent,
                        stored,
                        state.addressOverrides()
                                .updated(targets, stored.overrides().keySet()),
                        drains,
                        routing,
                        onPurpose),
                urgent);
        if (change.after() == null && change.address() == null && entry.state().isBare()) {
            // The service was deleted.
            remove(key);
        }
    }

    private static boolean overridesHost(PersistentState.Service stored, Collection<OverrideTarget> targets) {
        return targets.stream()
                .map(stored.overrides()::get)
                .anyMatch(override -> override != null && override.metadata().containsKey(EurekaMark.IP_KEY));
    }

    @SuppressWarnings("ReferenceEquality") // every edit makes a new value
    private void announceChecks() {
        CheckRules stored = store.state().checks();
        if (stored != checks) {
            checks = stored;
            events.publish(new RegistryEvent.ChecksChanged());
        }
    }

    /** Applies the stored zones and rules. If they have changed, each service that they concern gets one revision. */
    @SuppressWarnings("ReferenceEquality") // every edit makes a new value
    private void refreshTraffic() {
        Traffic stored = store.state().traffic();
        if (stored == traffic) {
            return;
        }
        if (!stored.zones().equals(traffic.zones())) {
            zones = new Zones(stored.zones().values());
            refreshDrains();
        }
        traffic = stored;
        for (ServiceEntry entry : inOrder.values()) {
            Routing before = entry.state().routing();
            Routing after = before.under(stored.ruleInForce(entry.key()), zones);
            if (!after.equals(before)) {
                publish(entry, entry.state().withRouting(++revision, after));
            }
        }
    }

    /** Applies the stored drains that have not expired. On the loop. */
    void refreshDrains() {
        long now = clock.wallMillis();
        Map<String, Drain> stored = store.state().drains();
        List<Drain> live =
                stored.values().stream().filter(drain -> !drain.isExpired(now)).toList();
        Drains before = drains;
        boolean changed = !before.isOf(live, zones);
        if (changed) {
            drains = new Drains(live, zones);
            applyDrains(before, drains);
            before.all().stream()
                    .filter(drain -> drain.isExpired(now))
                    .forEach(drain -> events.publish(new RegistryEvent.DrainEnded(drain, null)));
        }
        if (changed || !stored.equals(storedDrains)) {
            events.publish(new RegistryEvent.DrainsChanged());
        }
        storedDrains = stored;
    }

    private void applyDrains(Drains before, Drains after) {
        for (ServiceKey key : new TreeSet<>(hosts.mayBeCovered(after.differingFrom(before)))) {
            ServiceEntry entry = Objects.requireNonNull(byKey.get(key));
            if (entry.state().anyOverridden(instance -> before.covers(instance) != after.covers(instance))) {
                publish(entry, entry.state().withDrains(++revision, after));
            }
        }
        // Otherwise each drained service could keep another set of drains in memory.
        drained.removeIf(entry -> {
            ServiceState state = entry.state();
            boolean covered = !after.all().isEmpty()
                    && (state.revision() <= drainsRevision || state.anyOverridden(after::covers));
            entry.useDrains(covered ? after : Drains.NONE);
            return !covered;
        });
        drainsRevision = revision;
    }

    /** Stops applying expired overrides. They are removed from the store later. On the loop. */
    public void endOverrides(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        if (entry == null) {
            return;
        }
        ServiceState state = entry.state();
        TreePMap<OverrideTarget, InstanceOverride> before = state.stored().overrides();
        long wallMillis = clock.wallMillis();
        List<OverrideTarget> expired = before.entrySet().stream()
                .filter(each -> each.getValue().hasExpiredPart(wallMillis))
                .map(Map.Entry::getKey)
                .toList();
        if (!expired.isEmpty()) {
            PersistentState.Service stored = state.stored()
                    .withOverrides(overrides.updated(key, before, expired, before, PersistentChange.Cause.OTHER));
            publish(
                    entry,
                    new ServiceState(
                            ++revision,
                            state.ephemeral(),
                            state.publications(),
                            state.held(),
                            state.persistent(),
                            stored,
                            state.addressOverrides()
                                    .updated(expired, stored.overrides().keySet()),
                            drains,
                            state.routing(),
                            state.leftOnPurpose()));
        }
    }

    /** Returns the addresses of the persistent instances that a change may affect. */
    private static Set<String> addresses(PersistentChange change, Set<String> before, Set<String> after) {
        if (change.overrides() == null) {
            return union(before, after);
        }
        return change.address() == null ? Set.of() : Set.of(change.address());
    }

    private static <T> Set<T> union(Set<T> before, Set<T> after) {
        Set<T> all = new LinkedHashSet<>(before);
        all.addAll(after);
        return all;
    }

    private static List<InstanceBytes> listOf(@Nullable InstanceBytes instance) {
        return instance == null ? List.of() : List.of(instance);
    }

    /** Returns the source of a persistent change. A change with a waiting caller never counts as restored. */
    private Source logged(ServiceKey key, String address, String cause, boolean restored) {
        Origin origin = origins.proposed(key, address);
        return new Source(
                new ClientId(address + "#false"), restored && origin == null ? "restored" : cause, null, origin);
    }

    /** Removes a service that has no instances. On the loop. */
    public void remove(ServiceKey key) {
        ServiceEntry entry = byKey.get(key);
        if (entry == null) {
            return;
        }
        if (!entry.state().isBare()) {
            throw new IllegalStateException("service with instances: " + key);
        }
        time.pass(entry.latestSentMillis());
        byKey.remove(key);
        inOrder.remove(key);
        keysRevision.incrementAndGet();
        withoutInstances.remove(entry);
        drained.remove(entry);
        if (entry.overridesHost) {
            hosts.irregularChange(key, false);
        }
        if (entry.namespace.services().decrementAndGet() == 0) {
            byNamespace.remove(key.namespace());
        }
        holdings.assign(entry, null);
        protection.forget(key);
        events.publish(new RegistryEvent.ServiceRemoved(key));
    }

    /** Returns the services that have had no instance since before the given monotonic time. On the loop. */
    public List<ServiceKey> emptySince(long millis) {
        return withoutInstances.stream()
                .filter(entry -> entry.state().isBare() && entry.emptySinceMillis <= millis)
                .map(ServiceEntry::key)
                .sorted()
                .toList();
    }

    private ServiceEntry entry(ServiceKey key, boolean ephemeral) {
        ServiceEntry entry = byKey.get(key);
        if (entry == null) {
            PersistentState.Service all = store.state().service(key);
            if (!all.overrides().isEmpty()) {
                // The turn that applies these overrides may still be queued, and would then see no difference.
                events.publish(new RegistryEvent.OverridesChanged(key));
            }
            PersistentState.Service stored = all.at(clock.wallMillis());
            ServiceMetadata metadata = stored.metadata();
            ServiceState empty = new ServiceState(
                    ++revision,
                    metadata == null ? ephemeral : metadata.ephemeral(),
                    TreePMap.empty(),
                    TreePMap.empty(),
                    TreePMap.empty(),
                    stored,
                    AddressOverrides.NONE.updated(
                            stored.overrides().keySet(), stored.overrides().keySet()),
                    Drains.NONE,
                    Routing.NONE.under(traffic.ruleInForce(key), zones),
                    false);
            ServiceEntry.Counts namespace = byNamespace.computeIfAbsent(
                    key.namespace(), any -> new ServiceEntry.Counts(new AtomicInteger(), new AtomicInteger()));
            namespace.services().incrementAndGet();
            entry = new ServiceEntry(key, empty, namespace, clock.monotonicMillis());
            entry.overridesHost = overridesHost(stored, stored.overrides().keySet());
            byKey.put(key, entry);
            inOrder.put(key, entry);
            keysRevision.incrementAndGet();
            withoutInstances.add(entry);
        }
        return entry;
    }

    /** Publishes a revision that may take instances out of traffic. */
    private void publish(ServiceEntry entry, ServiceState next) {
        publish(entry, next, true);
    }

    private void publish(ServiceEntry entry, ServiceState next, boolean outOfTraffic) {
        boolean had = entry.state().hasInstances();
        boolean has = next.hasInstances();
        if (!has) {
            entry.emptySinceMillis = clock.monotonicMillis();
            withoutInstances.add(entry);
        } else if (!had) {
            withoutInstances.remove(entry);
        }
        boolean urgent = outOfTraffic || had != has || entry.state().ephemeral() != next.ephemeral();
        install(entry, next);
        warmUps.changed(entry.key(), next.routing());
        events.publish(new RegistryEvent.ServiceChanged(entry.key(), next.revision(), urgent));
        if (had != has) {
            events.publish(new RegistryEvent.ServicePresence(entry.key(), has));
        }
    }

    /** Makes a state the present one, with or without a new revision. */
    private void install(ServiceEntry entry, ServiceState next) {
        boolean wasIrregular = entry.overridesHost || !entry.state().held().isEmpty();
        entry.overridesHost &= !next.stored().overrides().isEmpty();
        boolean retains = !next.held().isEmpty();
        if (wasIrregular || retains) {
            hosts.irregularChange(entry.key(), retains || entry.overridesHost);
        }
        // An instance may be retained some time after it has left.
        ServiceState state = retains ? next.withDrains(next.revision(), drains) : next;
        if (!state.drains().all().isEmpty()) {
            drained.add(entry);
        }
        int count =
                state.ephemeral() ? entry.addresses.size() : state.persistent().size();
        entry.namespace.instances().addAndGet(count - entry.counted);
        entry.counted = count;
        entry.publish(state);
    }
}
