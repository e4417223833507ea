package io.registry.server.diagnostics;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.push.Avoidances;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import io.registry.server.diagnostics.SickInstance.Diagnosis;
import io.registry.server.diagnostics.SickInstance.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instances that are sick by their own word, by the server's check, or by the reports of consumers. Each poll of
 * the problems is a round, which examines only the services that an event or a report has named. An instance that is
 * drained, disabled or without weight gets no calls anyway, and is left out.
 *
 * <p><b>Threading</b>: on the loop, except {@link #current}.
 */
public final class SickWatch implements Consumer<RegistryEvent>, ProblemSource {

    /** How long a marked instance is sick before that counts as lasting, and well before that is forgotten. */
    private static final long LASTING_MILLIS = Duration.ofMinutes(1).toMillis();

    /** Limits the services with sick instances, oldest first, so that a round cannot stall the loop. */
    private static final int SERVICES_MAX = 1_000;

    private record Id(ServiceKey service, String address) {}

    /** {@code markedMillis} adds up over relapses, so that a flapping instance lasts too. */
    private record Spell(long sinceMillis, long markedMillis, long lastRoundMillis) {}

    private final ServiceManager services;
    private final Avoidances own;
    private final ClusterAvoidances cluster;
    private final DistroClock clock;

    /** The services in which a record may have a {@link Sickness}. */
    private final Set<ServiceKey> marked = new LinkedHashSet<>();

    private final Map<Id, Spell> spells = new HashMap<>();
    private long roundMillis;
    private Runnable listener = () -> {};
    private volatile Map<ServiceKey, SickService> current = Map.of();

    public SickWatch(
            RegistryLoop loop, ServiceManager services, PushService pushes, Members members, DistroClock clock) {
        this.services = services;
        this.own = pushes.avoidances();
        this.cluster = new ClusterAvoidances(loop, pushes, members, clock);
        this.clock = clock;
    }

    /** Sets what runs after each round. Call before the start. */
    public void onRound(Runnable done) {
        listener = done;
    }

    /** Returns the services with sick instances as of the last round, oldest first. */
    public Map<ServiceKey, SickService> current() {
        return current;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.InstanceAdded added) {
            note(added.service(), added.instance());
        } else if (event instanceof RegistryEvent.InstanceChanged changed) {
            note(changed.service(), changed.now());
        } else if (event instanceof RegistryEvent.InstanceRemoved removed
                && removed.removal() != null
                && !spells.isEmpty()) {
            // What registers there next is another process.
            spells.remove(new Id(removed.service(), removed.instance().address()));
        }
    }

    private void note(ServiceKey service, Instance instance) {
        if (Sickness.of(instance) != null) {
            marked.add(service);
        }
    }

    @Override
    public void collect(Consumer<Problem> found) {
        long previousMillis = roundMillis;
        roundMillis = clock.monotonicMillis();
        spells.values().removeIf(spell -> previousMillis - spell.lastRoundMillis() >= LASTING_MILLIS);
        var avoided = cluster.exchange(listedReports());
        Set<ServiceKey> due = new LinkedHashSet<>(current.keySet());
        due.addAll(marked);
        due.addAll(avoided.keySet());
        Map<ServiceKey, SickService> sick = new LinkedHashMap<>();
        for (ServiceKey service : due) {
            if (sick.size() == SERVICES_MAX) {
                break;
            }
            ServiceView view = services.viewOrAbsent(service);
            Map<String, SickInstance> instances =
                    examine(view, avoided.getOrDefault(service, Map.of()), previousMillis);
            if (!instances.isEmpty()) {
                sick.put(service, new SickService(service, view.size(), view.keepsSick(), instances));
            } else if (!hasMarks(view)) {
                marked.remove(service);
            }
        }
        current = Collections.unmodifiableMap(sick);
        listener.run();
        sick.values().forEach(service -> service.problems().forEach(found));
    }

    /** Leaves out the addresses that consumers have made up, or that have gone, so that they crowd out nothing. */
    private List<ClusterAvoidances.Count> listedReports() {
        List<ClusterAvoidances.Count> counts = new ArrayList<>();
        own.counts().forEach((service, reports) -> {
            Set<String> listed = services.viewOrAbsent(service).instances().stream()
                    .map(Instance::address)
                    .collect(Collectors.toSet());
            reports.forEach((avoided, consumers) -> {
                if (listed.contains(avoided.address())) {
                    counts.add(new ClusterAvoidances.Count(service, avoided, consumers));
                }
            });
        });
        return counts;
    }

    /** A record that another one hides is shown without an event once that has gone. */
    private static boolean hasMarks(ServiceView view) {
        return Stream.concat(view.instancesAsRegistered().stream(), view.publishedBy(any -> true).stream())
                .anyMatch(each -> Sickness.of(each) != null);
    }

    private Map<String, SickInstance> examine(
            ServiceView view, Map<String, Map<Avoided, Integer>> avoided, long previousMillis) {
        Map<String, SickInstance> sick = new HashMap<>();
        if (Dubbo.isConsumerRecord(view.key())) {
            return sick;
        }
        for (Instance instance : view.instances()) {
            Map<Avoided, Integer> reports =
                    avoided.isEmpty() ? Map.of() : avoided.getOrDefault(instance.address(), Map.of());
            Diagnosis diagnosis = diagnosis(instance, reports);
            if (diagnosis == null || !ServiceView.takesTraffic(Sickness.ignored(instance))) {
                continue;
            }
            boolean isMarked = diagnosis.source() != Source.CONSUMERS;
            Spell spell = continued(new Id(view.key(), instance.address()), isMarked, previousMillis);
            // The fault may be that of a lone consumer, or of its network, where others are content.
            boolean credible = diagnosis.consumers() > 1 || cluster.hasOneConsumer(view.key());
            // A consumer that has stopped calling still avoids, so only its own calls tell whether that lasts.
            boolean lasting = (isMarked && spell.markedMillis() >= LASTING_MILLIS)
                    || (credible && reports.keySet().stream().anyMatch(Avoided::lasting));
            sick.put(instance.address(), new SickInstance(instance.address(), diagnosis, spell.sinceMillis(), lasting));
        }
        return Collections.unmodifiableMap(sick);
    }

    private static @Nullable Diagnosis diagnosis(Instance shown, Map<Avoided, Integer> reports) {
        if (reports.isEmpty()) {
            return Diagnosis.of(shown, 0);
        }
        Map<String, Integer> byCause = new TreeMap<>();
        reports.forEach((avoided, consumers) -> byCause.merge(avoided.cause(), consumers, Integer::sum));
        int consumers = byCause.values().stream().mapToInt(Integer::intValue).sum();
        Diagnosis ofMark = Diagnosis.of(shown, consumers);
        String commonest = Collections.max(byCause.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        return ofMark != null ? ofMark : new Diagnosis(Source.CONSUMERS, commonest, consumers);
    }

    private Spell continued(Id id, boolean isMarked, long previousMillis) {
        Spell before = spells.getOrDefault(id, new Spell(clock.wallMillis(), 0, roundMillis));
        // An address may be listed in several clusters, and counts once in a round.
        long more = isMarked && before.lastRoundMillis() != roundMillis ? roundMillis - previousMillis : 0;
        Spell now = new Spell(before.sinceMillis(), before.markedMillis() + more, roundMillis);
        spells.put(id, now);
        return now;
    }
}
