package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.model.naming.Sickness;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Decides which instances are new, and raises their weight in steps. Nothing is replicated: each member does so for the
 * instances that it sees arrive. Services without {@code warmUpSeconds} never get here.
 *
 * <p>A member that has just started gives all loaded instances their full weight. Until a warm-up ends, a registration
 * or update that writes back the current or previous scaled weight succeeds, and leaves the real weight unchanged. An
 * override, or a {@code PATCH} with only the weight, sets exactly that number.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class WarmUps {

    /** A client that loses its connection registers again within 3 s. Its process has not restarted. */
    private static final long RECONNECT_MILLIS = 5_000;

    /** Above this, the oldest losses are forgotten early, and those instances warm up when they return. */
    private static final int LOSSES_MAX = 100_000;

    /** Steps cause at most so many revisions of a service in the time of one warm-up. */
    private static final int REVISIONS_MAX = 12;

    private record Loss(ServiceKey service, InstanceKey instance) {}

    /** {@code warming} is null if the instance had its full weight. */
    private record Lost(long atMillis, @Nullable Warming warming) {}

    /** A scheduled look at a service, which keeps its distance from the one at {@code lastMillis}. */
    private static final class Visit {
        long lastMillis = Long.MIN_VALUE;
        long dueMillis = Long.MAX_VALUE;

        @Nullable
        Cancellable timer;
    }

    private final DistroTimer timer;
    private final DistroClock clock;
    private final BooleanSupplier serving;
    private final Function<ServiceKey, @Nullable ServiceEntry> index;
    private final BiConsumer<ServiceEntry, Routing> stepped;
    private final Map<ServiceKey, Visit> visits = new HashMap<>();

    /** When instances were lost rather than deregistered, oldest first. */
    private final Map<Loss, Lost> losses = new LinkedHashMap<>();

    /** {@code serving} is false while the member loads its state; {@code stepped} publishes a revision with other steps. */
    WarmUps(
            DistroTimer timer,
            DistroClock clock,
            BooleanSupplier serving,
            Function<ServiceKey, @Nullable ServiceEntry> index,
            BiConsumer<ServiceEntry, Routing> stepped) {
        this.timer = timer;
        this.clock = clock;
        this.serving = serving;
        this.index = index;
        this.stepped = stepped;
    }

    /** Notes the instances of a publisher that has gone without deregistering. */
    void lost(ServiceKey service, Routing routing, List<InstanceBytes> instances) {
        long now = clock.monotonicMillis();
        for (InstanceBytes each : instances) {
            Loss loss = new Loss(service, each.instance().key());
            losses.remove(loss);
            losses.put(loss, new Lost(now, routing.warming().get(loss.instance())));
        }
        forgetLosses(now);
    }

    private void forgetLosses(long now) {
        Iterator<Lost> oldest = losses.values().iterator();
        while (oldest.hasNext() && (now - oldest.next().atMillis() > RECONNECT_MILLIS || losses.size() > LOSSES_MAX)) {
            oldest.remove();
        }
    }

    /**
     * Returns the routing after a publisher has registered instances. Those that nobody published before are new, so a
     * client that moves to another member is not.
     *
     * @param ageMillis how long ago they were registered; much, if this member has missed that
     */
    Routing arrived(ServiceKey service, ServiceState before, List<InstanceBytes> instances, long ageMillis) {
        Routing routing = before.routing();
        if (instances.isEmpty() || !serving.getAsBoolean()) {
            return routing;
        }
        long now = clock.monotonicMillis();
        forgetLosses(now);
        Map<InstanceKey, Instance> added = new HashMap<>();
        instances.forEach(each -> added.put(each.instance().key(), each.instance()));
        before.anyMatch(present -> added.remove(present.key()) != null && added.isEmpty());
        TreePMap<InstanceKey, Warming> warming = routing.warming();
        for (Instance instance : added.values()) {
            Lost lost = losses.get(new Loss(service, instance.key()));
            Warming begun;
            if (lost != null) {
                // A step may have dropped it meanwhile. The visit that follows this revision catches up.
                begun = lost.warming();
            } else {
                boolean callable = ServiceView.takesTraffic(before.shown(instance));
                begun = callable ? at(routing, now - ageMillis, now) : new Warming(null, 0);
            }
            warming = begun == null ? warming.minus(instance.key()) : warming.plus(instance.key(), begun);
        }
        return routing.with(warming);
    }

    /** Call after each revision: an instance may have arrived, left or become callable, or the rule may be another. */
    void changed(ServiceKey service, Routing routing) {
        if (!routing.warming().isEmpty()) {
            schedule(service, routing, clock.monotonicMillis());
        }
    }

    private void schedule(ServiceKey service, Routing routing, long wantedMillis) {
        Visit visit = visits.computeIfAbsent(service, any -> new Visit());
        long due = Math.max(wantedMillis, visit.lastMillis + millis(routing) / REVISIONS_MAX);
        if (due < visit.dueMillis) {
            if (visit.timer != null) {
                visit.timer.cancel();
            }
            visit.dueMillis = due;
            visit.timer =
                    timer.after(Duration.ofMillis(Math.max(1, due - clock.monotonicMillis())), () -> step(service));
        }
    }

    private void step(ServiceKey service) {
        Visit done = visits.remove(service);
        if (done != null && done.timer != null) {
            // A timer that was cancelled may already have posted its task, and then takes the place of its successor.
            done.timer.cancel();
        }
        ServiceEntry entry = index.apply(service);
        if (entry == null || entry.state().routing().warming().isEmpty()) {
            return;
        }
        Routing routing = entry.state().routing();
        long now = clock.monotonicMillis();
        long millis = millis(routing);
        long next = Long.MAX_VALUE;
        TreePMap<InstanceKey, Warming> warming = TreePMap.empty();
        for (Instance instance : entry.view().instances()) {
            Warming before = routing.warming().get(instance.key());
            if (before == null) {
                continue;
            }
            Long started = before.sinceMillis();
            // The server's check finds only after the registration that an instance is not ready yet.
            if (!ServiceView.takesTraffic(instance) && (started == null || Sickness.of(instance) != null)) {
                warming = warming.plus(instance.key(), new Warming(null, 0));
                continue;
            }
            long since = started == null ? now : started;
            Warming after = at(routing, since, now);
            if (after != null) {
                warming = warming.plus(instance.key(), after);
                next = Math.min(next, since + millis * (after.step() + 1) / Warming.STEPS);
            }
        }
        boolean visible = entry.view().warming().entrySet().stream().anyMatch(differsFrom(warming));
        // Before the revision, which asks for the next visit.
        if (next != Long.MAX_VALUE) {
            visits.computeIfAbsent(service, any -> new Visit()).lastMillis = now;
        }
        if (visible) {
            stepped.accept(entry, routing.with(warming));
        } else if (!warming.equals(routing.warming())) {
            entry.publish(entry.state().withRouting(entry.state().revision(), routing.with(warming)));
        }
        if (next != Long.MAX_VALUE) {
            schedule(service, routing, next);
        }
    }

    private static Predicate<Map.Entry<InstanceKey, Warming>> differsFrom(Map<InstanceKey, Warming> after) {
        return before -> {
            Warming next = after.get(before.getKey());
            return next == null || next.step() != before.getValue().step();
        };
    }

    /** Returns null if the warm-up is over. */
    private static @Nullable Warming at(Routing routing, long sinceMillis, long nowMillis) {
        long step = (nowMillis - sinceMillis) / (millis(routing) / Warming.STEPS);
        return step >= Warming.STEPS ? null : new Warming(sinceMillis, (int) step);
    }

    private static long millis(Routing routing) {
        return TimeUnit.SECONDS.toMillis(routing.rule().warmUpSeconds());
    }
}
