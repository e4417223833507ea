package io.registry.client.cache;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceInfo;
import io.registry.api.model.ServiceKey;
import io.registry.client.server.ListSource;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.payload.HostList;
import io.registry.proto.payload.WireService;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest view of each subscribed service.
 *
 * <p>Responses and pushes can be reordered, so an older view never replaces a newer one from the same source.
 * Timestamps of different sources are not compared, because server clocks differ. While a source is on probation (see
 * {@link ListSource}), instances that it has not listed yet are retained.
 *
 * <p><b>Threading</b>: written on the client loop; read by any thread.
 */
public final class ServiceCache implements KnownHosts {

    private static final Logger log = LoggerFactory.getLogger(ServiceCache.class);

    /** Pushes arrive in order. If one appears older by this much, the server's clock was set back. */
    private static final long OVERTAKEN_MILLIS_MAX = 3_000;

    /**
     * Removals deferred until a source's probation ends.
     *
     * @param service the source's latest list
     * @param emptyOnPurpose whether it reported that all instances deregistered, and has listed none since
     * @param unconfirmed previously known instances that it has not listed
     */
    private record DeferredRemoval(
            ListSource source, WireService service, boolean emptyOnPurpose, HostList unconfirmed) {}

    private final String namespace;
    private final boolean emptyProtection;
    private final Consumer<ServiceView> changes;
    private final Map<ServiceKey, ServiceView> views = new ConcurrentHashMap<>();
    private final Map<ServiceKey, DeferredRemoval> deferredRemovals = new LinkedHashMap<>();

    /**
     * Creates an empty cache.
     *
     * @param emptyProtection whether to ignore lists without a usable instance
     * @param changes receives each changed view, in order
     */
    public ServiceCache(String namespace, boolean emptyProtection, Consumer<ServiceView> changes) {
        this.namespace = namespace;
        this.emptyProtection = emptyProtection;
        this.changes = changes;
    }

    @Override
    public HostList of(String group, String name) {
        ServiceView view = views.get(new ServiceKey(namespace, group, name));
        return view == null ? HostList.EMPTY : view.hosts();
    }

    public @Nullable ServiceView view(ServiceKey service) {
        return views.get(service);
    }

    public Collection<ServiceView> views() {
        return views.values();
    }

    /** Removes what servers have said of a service. A view from disk stays: nothing would load it again. */
    public void remove(ServiceKey service) {
        deferredRemovals.remove(service);
        views.computeIfPresent(service, (key, view) -> view.fromServer() ? null : view);
    }

    /** Adds a view loaded from disk, unless the service already has one. The first list from a server replaces it whole. */
    public void restore(WireService service) {
        ServiceKey key = key(service);
        views.putIfAbsent(key, new ServiceView(info(key, service, service.hosts()), service.hosts(), null, null));
    }

    /** Applies a response, unless a newer push has overtaken it. */
    public void answered(ListSource source, WireService service) {
        ServiceView before = views.get(key(service));
        if (olderBy(before, source, service) > 0) {
            log.debug("ignoring stale list: service={}", key(service));
        } else {
            apply(source, service, false);
        }
    }

    /**
     * Applies a pushed or polled list.
     *
     * @param emptyOnPurpose whether the server reports that all instances deregistered
     * @return false if the list appears stale and was dropped. The caller should then query the service: if the
     *     server's clock was set back slightly, the list was current and no further push may follow
     */
    public boolean applyUpdate(ListSource source, WireService service, boolean emptyOnPurpose) {
        ServiceView before = views.get(key(service));
        long olderBy = olderBy(before, source, service);
        if (olderBy > 0 && olderBy < OVERTAKEN_MILLIS_MAX) {
            log.debug("ignoring stale list: service={}", key(service));
            return false;
        }
        apply(source, service, emptyOnPurpose);
        return true;
    }

    /**
     * Applies the response to a verification query, unless the view has changed meanwhile.
     *
     * @param expected the view at the time of the query
     */
    public void verified(ListSource source, ServiceView expected, WireService service) {
        if (views.get(key(service)) == expected) {
            apply(source, service, false);
        }
    }

    /** Whether the service retains instances that a server on probation has not listed. */
    public boolean isInDoubt(ServiceKey service) {
        return deferredRemovals.containsKey(service);
    }

    /** Removes the instances that a source has not listed by the end of its probation. */
    public void applyDeferredRemovals(ListSource source) {
        int services = 0;
        int instances = 0;
        for (Map.Entry<ServiceKey, DeferredRemoval> each : List.copyOf(deferredRemovals.entrySet())) {
            DeferredRemoval deferred = each.getValue();
            if (deferred.source == source) {
                services++;
                instances += deferred.unconfirmed.size();
                apply(source, deferred.service, deferred.emptyOnPurpose);
            }
        }
        if (services > 0) {
            log.info(
                    "removed instances that the new server did not confirm: services={} instances={}",
                    services,
                    instances);
        }
    }

    private static long olderBy(@Nullable ServiceView before, ListSource source, WireService service) {
        return before == null || before.source() != source
                ? 0
                : before.info().referenceMillis() - service.lastRefTime();
    }

    private void apply(ListSource source, WireService service, boolean emptyOnPurpose) {
        ServiceKey key = key(service);
        ServiceView before = views.get(key);
        HostList unconfirmed = before == null ? HostList.EMPTY : unconfirmed(source, key, before, service);
        HostList hosts =
                unconfirmed.size() == 0 ? service.hosts() : service.hosts().and(unconfirmed);
        DeferredRemoval deferred = unconfirmed.size() == 0 ? deferredRemovals.remove(key) : deferredRemovals.get(key);
        boolean onPurpose = emptyOnPurpose
                || deferred != null
                        && deferred.source == source
                        && deferred.emptyOnPurpose
                        && service.hosts().size() == 0;
        if (before != null
                && before.fromServer()
                && emptyProtection
                && !onPurpose
                && !service.allIps()
                && !hasUsable(hosts)) {
            log.warn(
                    "ignoring list without a usable instance: service={} kept={}",
                    key,
                    before.instances().size());
            return;
        }
        if (unconfirmed.size() > 0
                && deferredRemovals.put(key, new DeferredRemoval(source, service, onPurpose, unconfirmed)) == null) {
            log.debug("retaining instances not yet confirmed: service={} instances={}", key, unconfirmed.size());
        }
        ServiceView same = before != null && before.fromServer() && before.hosts() == hosts ? before : null;
        ServiceView view =
                new ServiceView(info(key, service, hosts), hosts, source, same == null ? null : same.selected());
        views.put(key, view);
        if (same == null) {
            changes.accept(view);
        }
    }

    /** Returns the previously known instances that a source on probation has never listed. */
    private HostList unconfirmed(ListSource source, ServiceKey key, ServiceView before, WireService service) {
        HostList others;
        if (before.source() == source) {
            DeferredRemoval deferred = deferredRemovals.get(key);
            others = deferred == null ? HostList.EMPTY : deferred.unconfirmed;
        } else {
            others = before.fromServer() ? before.hosts() : HostList.EMPTY;
        }
        if (others.size() == 0 || !source.isNew()) {
            return HostList.EMPTY;
        }
        Set<InstanceKey> listed = new HashSet<>();
        service.hosts().instances().forEach(instance -> listed.add(instance.key()));
        return others.filtered(instance -> !listed.contains(instance.key()));
    }

    private ServiceKey key(WireService service) {
        return new ServiceKey(namespace, service.group(), service.name());
    }

    private static ServiceInfo info(ServiceKey key, WireService service, HostList hosts) {
        return new ServiceInfo(key, hosts.instances(), service.lastRefTime(), service.reachProtectionThreshold());
    }

    private static boolean hasUsable(HostList hosts) {
        for (Instance instance : hosts.instances()) {
            if (instance.healthy() && instance.weight() > 0) {
                return true;
            }
        }
        return false;
    }
}
