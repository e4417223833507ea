package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes operator overrides through the Raft log when they expire or their instance is gone.
 *
 * <p>An override with scope {@code incarnation} lasts while its {@code ip:port} stays in the service, under any
 * publisher; short gaps are allowed. After a restart, earlier gaps are unknown and clients are still reconnecting, so
 * absence counts only after the node has served for one owner lease.
 *
 * <p>An expired override stops applying even if its removal cannot be committed yet.
 *
 * <p><b>Threading</b>: on the loop only.
 */
public final class OverrideWatch implements Consumer<RegistryEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(OverrideWatch.class);

    /** Batching window for changes. */
    private static final Duration GATHER = Duration.ofMillis(100);

    /** Longest interval between checks while overrides exist. Covers failed checks and wall-clock jumps. */
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** Removals per command; well within the size limit of a Raft entry. */
    private static final int ENDED_MAX = 1_000;

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final ServiceManager services;
    private final PersistentStore store;
    private final PersistentLog log;
    private final BooleanSupplier serving;
    private final BooleanSupplier majority;
    private final long gapMillis;
    private final long leaseMillis;
    private final Map<ServiceKey, Watched> watched = new LinkedHashMap<>();
    private @Nullable Cancellable next;
    private long nextMillis;
    private @Nullable Long servingSinceMillis;
    private boolean failing;

    /**
     * Creates the watch.
     *
     * @param serving whether the node serves clients; absence does not count before that
     * @param majority whether the node reaches a majority, itself included; otherwise it cannot know that an instance
     *     is gone
     * @param gap how long an instance may be absent
     * @param ownerLease how long clients may take to reconnect after a restart
     */
    public OverrideWatch(
            RegistryLoop loop,
            DistroClock clock,
            ServiceManager services,
            PersistentStore store,
            PersistentLog log,
            BooleanSupplier serving,
            BooleanSupplier majority,
            Duration gap,
            Duration ownerLease) {
        this.loop = loop;
        this.clock = clock;
        this.services = services;
        this.store = store;
        this.log = log;
        this.serving = serving;
        this.majority = majority;
        this.gapMillis = gap.toMillis();
        this.leaseMillis = ownerLease.toMillis();
    }

    public void start() {
        loop.post(() -> checkWithin(0));
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.OverridesChanged changed) {
            watched.computeIfAbsent(changed.service(), key -> new Watched()).changed = true;
            checkWithin(GATHER.toMillis());
        } else if (event instanceof RegistryEvent.InstanceAdded added) {
            Watched service = watched.get(added.service());
            if (service != null) {
                service.absentSinceMillis.remove(added.instance().address());
            }
        } else if (event instanceof RegistryEvent.InstanceRemoved removed) {
            Watched service = watched.get(removed.service());
            if (service != null) {
                // Another client may still publish the address. That is checked when the gap expires.
                absent(service, removed.instance());
            }
        } else if (event instanceof RegistryEvent.LossReleased loss) {
            Watched service = watched.get(loss.service());
            if (service != null) {
                loss.gone().forEach(instance -> absent(service, instance));
            }
        }
    }

    /** For an instance under mass-loss protection, the gap starts when it is released. */
    private void absent(Watched service, Instance instance) {
        if (service.addresses.contains(instance.address())) {
            service.absentSinceMillis.put(instance.address(), clock.monotonicMillis());
            checkWithin(gapMillis + 1);
        }
    }

    private void checkWithin(long millis) {
        long at = clock.monotonicMillis() + millis;
        if (next != null) {
            if (nextMillis <= at) {
                return;
            }
            next.cancel();
        }
        nextMillis = at;
        next = loop.after(Duration.ofMillis(millis), () -> {
            next = null;
            check();
        });
    }

    private void check() {
        long now = clock.monotonicMillis();
        long wall = clock.wallMillis();
        if (!serving.getAsBoolean()) {
            checkWithin(PERIOD.toMillis());
            return;
        }
        long servingSince = servingSinceMillis == null ? now : servingSinceMillis;
        servingSinceMillis = servingSince;
        long wait = PERIOD.toMillis();
        RuntimeException failure = null;
        Iterator<Map.Entry<ServiceKey, Watched>> each = watched.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<ServiceKey, Watched> entry = each.next();
            Watched service = entry.getValue();
            Map<OverrideTarget, InstanceOverride> overrides =
                    store.state().service(entry.getKey()).overrides();
            if (overrides.isEmpty()) {
                each.remove();
                continue;
            }
            try {
                check(entry.getKey(), service, overrides, now, wall, Math.max(now, servingSince + leaseMillis));
                wait = Math.min(wait, service.untilNext(now, wall, gapMillis));
            } catch (RuntimeException e) {
                // Retry in the next period and continue with the other services.
                service.changed = true;
                failure = e;
            }
        }
        if (!watched.isEmpty()) {
            checkWithin(wait);
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void check(
            ServiceKey key,
            Watched service,
            Map<OverrideTarget, InstanceOverride> overrides,
            long now,
            long wall,
            long absentSinceMillis) {
        if (service.changed) {
            service.changed = false;
            learnEnds(service, overrides, wall);
            learnAbsence(key, service, overrides, absentSinceMillis);
        }
        end(key, service, overrides, now, wall);
    }

    /** Finds the next expiry, and whether an override has already expired. */
    private static void learnEnds(Watched service, Map<OverrideTarget, InstanceOverride> overrides, long wall) {
        service.expired = false;
        service.nextEndMillis = Long.MAX_VALUE;
        for (InstanceOverride override : overrides.values()) {
            service.expired |= override.isExpired(wall);
            service.lapsed |= override.hasExpiredPart(wall);
            service.nextEndMillis = Math.min(service.nextEndMillis, override.nextExpiry(wall));
        }
    }

    /** Finds the absent instances that overrides depend on. */
    private void learnAbsence(
            ServiceKey key, Watched service, Map<OverrideTarget, InstanceOverride> overrides, long absentSinceMillis) {
        service.addresses.clear();
        for (OverrideTarget target : overrides.keySet()) {
            String address = target.lifeline();
            if (address != null) {
                service.addresses.add(address);
            }
        }
        service.absentSinceMillis.keySet().retainAll(service.addresses);
        if (service.addresses.isEmpty()) {
            return;
        }
        Set<String> present = present(key);
        for (String address : service.addresses) {
            if (!present.contains(address)) {
                service.absentSinceMillis.putIfAbsent(address, absentSinceMillis);
            }
        }
    }

    private void end(
            ServiceKey key, Watched service, Map<OverrideTarget, InstanceOverride> overrides, long now, long wall) {
        if (service.nextEndMillis <= wall) {
            learnEnds(service, overrides, wall);
        }
        if (service.expired || service.lapsed) {
            services.endOverrides(key);
            service.lapsed = false;
        }
        if (!log.leads()) {
            // Only the leader proposes removals. Followers track the same times, so they can take over.
            return;
        }
        Set<String> gone = gone(key, service, now);
        if (service.proposed || (!service.expired && gone.isEmpty())) {
            return;
        }
        List<NamingCommand.Ended> ended = new ArrayList<>();
        for (Map.Entry<OverrideTarget, InstanceOverride> each : overrides.entrySet()) {
            OverrideTarget target = each.getKey();
            boolean over = each.getValue().isExpired(wall);
            String address = target.lifeline();
            if (ended.size() < ENDED_MAX && (over || (address != null && gone.contains(address)))) {
                ended.add(new NamingCommand.Ended(target, each.getValue().setAtMillis()));
                LOG.info(
                        "override ends: service={} scope={} target={} cause={}",
                        key,
                        target.scope(),
                        target,
                        over ? "expired" : "the instance is gone");
            }
        }
        if (!ended.isEmpty()) {
            propose(service, new NamingCommand.EndOverrides(key, ended));
        }
    }

    /** Returns the addresses that have been absent for longer than a gap may last. */
    private Set<String> gone(ServiceKey key, Watched service, long now) {
        Set<String> gone = new HashSet<>();
        if (!majority.getAsBoolean()) {
            return gone;
        }
        service.absentSinceMillis.forEach((address, since) -> {
            if (now - since > gapMillis) {
                gone.add(address);
            }
        });
        if (!gone.isEmpty()) {
            Set<String> present = present(key);
            gone.removeAll(present);
            service.absentSinceMillis.keySet().removeAll(present);
        }
        return gone;
    }

    private Set<String> present(ServiceKey key) {
        Set<String> present = new HashSet<>();
        ServiceView view = services.view(key);
        if (view != null) {
            for (Instance instance : view.instances()) {
                present.add(instance.address());
            }
        }
        return present;
    }

    private void propose(Watched service, PersistentCommand command) {
        service.proposed = true;
        try {
            var unused =
                    log.propose(command).whenComplete((done, failure) -> loop.post(() -> answered(service, failure)));
        } catch (RuntimeException e) {
            answered(service, e);
        }
    }

    private void answered(Watched service, @Nullable Throwable failure) {
        service.proposed = false;
        service.changed = true;
        if (failure != null && !failing) {
            LOG.warn("failed to remove ended overrides, will retry: cause={}", failure.toString());
        }
        failing = failure != null;
    }

    private static final class Watched {

        /** Whether the overrides changed since the last check. */
        boolean changed;

        /** Whether a removal is waiting for its commit. */
        boolean proposed;

        /** The addresses that overrides depend on. */
        final Set<String> addresses = new HashSet<>();

        /** Those that appear absent, with the monotonic time at which they left. */
        final Map<String, Long> absentSinceMillis = new LinkedHashMap<>();

        /** Whether an expired override is still stored. */
        boolean expired;

        /** Whether an expired part may still apply. It stays stored with the rest of its override. */
        boolean lapsed;

        /** The next expiry, on the wall clock. */
        long nextEndMillis = Long.MAX_VALUE;

        /** Returns the milliseconds to the next deadline. Past deadlines only wait for their commit. */
        long untilNext(long now, long wall, long gapMillis) {
            long until = nextEndMillis == Long.MAX_VALUE ? Long.MAX_VALUE : nextEndMillis - wall;
            for (long since : absentSinceMillis.values()) {
                long left = since + gapMillis + 1 - now;
                until = left > 0 ? Math.min(until, left) : until;
            }
            return until;
        }
    }
}
