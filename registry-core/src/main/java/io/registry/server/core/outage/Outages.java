package io.registry.server.core.outage;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.outage.EmptiedServices.State;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the cluster's {@link Outage}s. Only a subscriber's own member knows of it, so each member finds the outages of its
 * subscribers and reports them to the others; while all is well it sends nothing.
 *
 * <p>Nothing is scanned. A service is examined at most once a round, and only after it got its first subscriber or a
 * change that may begin or end an outage. Its list is then needed for a push anyway.
 *
 * <p><b>Threading</b>: on the loop, except {@link #start} and {@link #current}.
 */
public final class Outages implements Consumer<RegistryEvent> {

    /** An outage counts once it has lasted this long, so a provider that only reconnects causes none. */
    private static final Duration ROUND = Duration.ofSeconds(5);

    /** How long the report of a member that has fallen silent counts. */
    private static final Duration REPORT_VALID = ROUND.multipliedBy(3);

    /** For each list of a report. Further outages show only on the member of their subscribers. */
    private static final int REPORTED_MAX = 500;

    /** The instances examined in one turn, so that a mass change cannot stall the loop. */
    private static final int SLICE_INSTANCES = 10_000;

    private static final Comparator<Outage> OLDEST_FIRST =
            Comparator.comparingLong(Outage::sinceMillis).thenComparing(Outage::service);

    /** A restarted member learns from {@code missed} which services had instances, even while their subscribers move. */
    record Report(String member, List<Outage> outages, List<ServiceKey> missed) {}

    private record Received(List<Outage> outages, long millis) {}

    private static final PeerCall<Report, Boolean> REPORT =
            PeerCall.json("naming.outages", Report.class, Boolean.class);

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final ServiceManager services;
    private final PushService pushes;
    private final Members members;
    private final EmptiedServices emptied;
    private final Set<ServiceKey> changed = new LinkedHashSet<>();

    /** The outages of this member's subscribers, oldest first. They count no subscriptions until they have lasted. */
    private final Map<ServiceKey, Outage> own = new LinkedHashMap<>();

    private final Map<String, Received> others = new LinkedHashMap<>();
    private boolean reported;
    private Runnable listener = () -> {};

    /** Before the start, losses and deletions are only the replay of the log. */
    private volatile boolean started;

    private volatile Map<ServiceKey, Outage> current = Map.of();

    public Outages(RegistryLoop loop, DistroClock clock, ServiceManager services, PushService pushes, Members members) {
        this.loop = loop;
        this.clock = clock;
        this.services = services;
        this.pushes = pushes;
        this.members = members;
        this.emptied = new EmptiedServices(clock);
        services.onDelete(this::deleted);
        pushes.onFirstSubscriber(this::subscribed);
        members.handleAsync(REPORT, report -> {
            loop.post(() -> receive(report));
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Sets what runs when {@link #current} may have changed. Call before the start. */
    public void onChange(Runnable changes) {
        listener = changes;
    }

    /** Call once the state has loaded. */
    public void start() {
        started = true;
        loop.post(this::round);
    }

    /** Returns the outages as of the last round, oldest first. Their services may have expired. */
    public Map<ServiceKey, Outage> current() {
        return current;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.ServiceChanged change) {
            if (own.containsKey(change.service()) || (change.urgent() && isSubscribed(change.service()))) {
                changed.add(change.service());
            }
        } else if (event instanceof RegistryEvent.ServicePresence presence) {
            if (presence.present()) {
                emptied.forget(presence.service());
            } else if (started) {
                emptied.note(presence.service(), State.EMPTIED);
                // At once, since a mass loss may crowd the note out before the next round.
                examine(presence.service());
            }
        }
    }

    /** Those who subscribe to the records of Dubbo's consumers only watch them. */
    private boolean isSubscribed(ServiceKey service) {
        return pushes.consumers(service) > 0 && !Dubbo.isConsumerRecord(service);
    }

    private void subscribed(ServiceKey service) {
        if (services.revision(service) != 0 || emptied.contains(service)) {
            changed.add(service);
        }
    }

    private void deleted(ServiceKey service) {
        if (started && !services.viewOrAbsent(service).hasInstances()) {
            emptied.note(service, State.DELETED);
            own.remove(service);
            if (current.containsKey(service)) {
                publish();
            }
        }
    }

    private void receive(Report report) {
        others.put(report.member(), new Received(report.outages(), clock.monotonicMillis()));
        report.missed().stream().filter(service -> !emptied.contains(service)).forEach(service -> {
            noteIfEmpty(service, State.EMPTIED);
            subscribed(service);
        });
    }

    private void noteIfEmpty(ServiceKey service, State state) {
        if (!emptied.isDeleted(service) && !services.viewOrAbsent(service).hasInstances()) {
            emptied.note(service, state);
        }
    }

    private void round() {
        // Reschedule first, so a failed round does not stop later ones.
        loop.after(ROUND, this::round);
        emptied.expire();
        others.values().removeIf(report -> clock.monotonicMillis() - report.millis() > REPORT_VALID.toMillis());
        List<ServiceKey> due = List.copyOf(changed);
        changed.clear();
        examineFrom(due, 0);
    }

    private void examineFrom(List<ServiceKey> due, int from) {
        int instances = 0;
        for (int i = from; i < due.size(); i++) {
            if (instances >= SLICE_INSTANCES) {
                int next = i;
                loop.post(() -> examineFrom(due, next));
                return;
            }
            instances += 1 + examine(due.get(i));
        }
        own.keySet().removeIf(service -> !isSubscribed(service));
        long begunBy = clock.wallMillis() - ROUND.toMillis();
        own.replaceAll((service, outage) -> outage.subscriptions() > 0 || outage.sinceMillis() <= begunBy
                ? outage.with(pushes.consumers(service))
                : outage);
        publish();
        current.keySet().forEach(service -> noteIfEmpty(service, State.MISSED));
        report();
    }

    /** Returns how many instances that took. */
    private int examine(ServiceKey service) {
        if (!isSubscribed(service)) {
            own.remove(service);
            return 0;
        }
        ServiceView view = services.viewOrAbsent(service);
        Outage.Cause cause = cause(view);
        Outage before = own.get(service);
        if (cause == null) {
            own.remove(service);
        } else if (before != null) {
            own.put(service, new Outage(service, cause, before.sinceMillis(), before.subscriptions()));
        } else if (view.hasInstances() || emptied.contains(service)) {
            Outage known = current.get(service);
            own.put(service, new Outage(service, cause, known == null ? clock.wallMillis() : known.sinceMillis(), 0));
        }
        return view.size();
    }

    private static Outage.@Nullable Cause cause(ServiceView view) {
        List<Instance> instances = view.instances();
        if (instances.isEmpty()) {
            return Outage.Cause.NO_INSTANCES;
        }
        if (instances.stream().anyMatch(ServiceView::takesTraffic) || view.keepsSick()) {
            return null;
        }
        return instances.stream().anyMatch(Instance::healthy) ? Outage.Cause.OUT_OF_TRAFFIC : Outage.Cause.NONE_HEALTHY;
    }

    private Stream<Outage> lasting() {
        return own.values().stream().filter(outage -> outage.subscriptions() > 0);
    }

    private void publish() {
        Map<ServiceKey, Outage> all = new LinkedHashMap<>();
        Stream.concat(lasting(), others.values().stream().flatMap(report -> report.outages().stream()))
                .filter(outage -> !emptied.isDeleted(outage.service()))
                .sorted(OLDEST_FIRST)
                .forEach(outage -> all.merge(outage.service(), outage, Outage::plus));
        current = Collections.unmodifiableMap(all);
        listener.run();
    }

    private void report() {
        Report report = new Report(
                members.membership().self().value(),
                lasting().limit(REPORTED_MAX).toList(),
                emptied.missed(REPORTED_MAX));
        boolean any = !report.outages().isEmpty() || !report.missed().isEmpty();
        if (any || reported) {
            // The next round makes up for a lost report, and an unreachable member is a problem of its own.
            var unused = members.askOthers(REPORT, report);
        }
        reported = any;
    }
}
