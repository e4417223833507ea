package io.registry.server.health;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.LocalState;
import io.registry.server.core.command.CheckMarks;
import io.registry.server.core.command.CheckMarks.Owned;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.member.Reason;
import io.registry.server.core.model.naming.CheckRules;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.model.naming.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the ephemeral instances that this member owns, and has their records marked with each {@link Verdict}.
 *
 * <p>The instances of one client share a check if they have the same target, as Dubbo's interfaces do. Another client at that
 * address may be another program, so it starts afresh.
 *
 * <p><b>Threading</b>: on the timer's thread; {@link #accept}, {@link #checks} and {@link #problems} from any thread.
 */
final class EphemeralChecks implements Consumer<Owned> {

    /** Less than a tenth of a core: an HTTP probe was measured at up to 0.35 ms before the JVM was warm. */
    private static final int CHECKS_PER_SECOND_MAX = 250;

    /** The delay of a probe that may change the verdict. */
    private static final Duration SOON = Duration.ofSeconds(1);

    private record Id(ClientId client, HealthProbe.Target target) {}

    private record Publisher(ClientId client, ServiceKey service) {}

    /** A check whose probes say nothing, with one of its instances. */
    private record Unclear(ServiceKey service, String address, String cause, long sinceMillis) {}

    /** One client's target, and the instances that share it. */
    private static final class Check {
        final Id id;
        final CheckInterval interval;
        final Set<Watched> watched = new LinkedHashSet<>();
        Verdict verdict;

        @Nullable
        Cancellable next;

        Check(Id id, CheckInterval interval, Verdict verdict) {
            this.id = id;
            this.interval = interval;
            this.verdict = verdict;
        }
    }

    /** An instance with the mark that its record has. Compared by identity. */
    private static final class Watched {
        final ServiceKey service;
        final InstanceKey key;
        final @Nullable String mark;
        final Check check;

        Watched(ServiceKey service, InstanceKey key, @Nullable String mark, Check check) {
            this.service = service;
            this.key = key;
            this.mark = mark;
            this.check = check;
        }
    }

    private final DistroTimer timer;
    private final DistroClock clock;
    private final RandomGenerator random;
    private final HealthProbe probe;
    private final LocalState local;
    private final CheckMarks marks;

    private final Map<Id, Check> checks = new HashMap<>();
    private final Map<Publisher, List<Watched>> byPublisher = new HashMap<>();
    private final Map<Check, Unclear> unclear = new ConcurrentHashMap<>();

    /** The marks that wait for their turn on the loop. Those of one publication are written together. */
    private final Map<Publisher, Map<InstanceKey, @Nullable String>> unwritten = new HashMap<>();

    private volatile int size;

    /** {@code timer} runs tasks one at a time, on the thread on which the probe reports. */
    EphemeralChecks(
            DistroTimer timer,
            DistroClock clock,
            RandomGenerator random,
            HealthProbe probe,
            LocalState local,
            CheckMarks marks) {
        this.timer = timer;
        this.clock = clock;
        this.random = random;
        this.probe = probe;
        this.local = local;
        this.marks = marks;
    }

    @Override
    public void accept(Owned owned) {
        timer.after(Duration.ZERO, () -> reconcile(owned));
    }

    /** Returns how many targets are checked. */
    int checks() {
        return size;
    }

    /** Starts and stops checks to match a publication. */
    private void reconcile(Owned owned) {
        Publisher publisher = new Publisher(owned.client(), owned.service());
        List<Watched> now = new ArrayList<>();
        for (Instance instance : owned.instances()) {
            HealthProbe.Target target = EphemeralTargets.of(owned.rule(), owned.service(), instance);
            String mark = Sickness.Kind.CHECK.reasonOf(instance);
            if (target != null) {
                Check check = checks.computeIfAbsent(new Id(owned.client(), target), id -> begin(id, mark));
                Watched watched = new Watched(owned.service(), instance.key(), mark, check);
                check.watched.add(watched);
                now.add(watched);
            } else if (mark != null) {
                write(publisher, instance.key(), null);
            }
        }
        List<Watched> before = now.isEmpty() ? byPublisher.remove(publisher) : byPublisher.put(publisher, now);
        for (Watched watched : Objects.requireNonNullElse(before, List.<Watched>of())) {
            watched.check.watched.remove(watched);
            if (watched.check.watched.isEmpty()) {
                end(watched.check);
            }
        }
        size = checks.size();
    }

    private Check begin(Id id, @Nullable String mark) {
        Check check = new Check(id, CheckInterval.ofEphemeral(random), new Verdict(mark));
        // Checks that begin together would otherwise stay together.
        schedule(check, SOON.toMillis() + random.nextLong(Math.max(SOON.toMillis(), fairMillis())));
        return check;
    }

    private void end(Check check) {
        checks.remove(check.id);
        unclear.remove(check);
        if (check.next != null) {
            check.next.cancel();
        }
    }

    /** Returns the interval at which all checks together stay within the rate limit. */
    private long fairMillis() {
        return checks.size() * 1_000L / CHECKS_PER_SECOND_MAX;
    }

    private void schedule(Check check, long delayMillis) {
        check.next = timer.after(Duration.ofMillis(delayMillis), () -> run(check));
    }

    private void run(Check check) {
        if (check.watched.isEmpty()) {
            return;
        }
        if (!local.switches().checkEnabled()) {
            check.verdict = new Verdict(null);
            unclear.remove(check);
            finish(check, false);
            return;
        }
        long start = clock.monotonicMillis();
        probe.check(check.id.target(), outcome -> {
            if (check.watched.isEmpty()) {
                return;
            }
            long now = clock.monotonicMillis();
            long times = HealthChecks.timesInARow(local.switches());
            boolean passes = Finding.of(outcome) == Finding.PASSES;
            check.interval.took(passes ? HealthProbe.Result.SUCCESS : HealthProbe.Result.REFUSED, now - start);
            check.verdict.take(outcome, now, times);
            remember(check, outcome, now);
            finish(check, check.verdict.isAboutToChange(times));
        });
    }

    /** Writes what differs from the verdict, which also repeats a write that was not possible, and schedules the next probe. */
    private void finish(Check check, boolean soon) {
        String cause = check.verdict.cause();
        for (Watched watched : check.watched) {
            if (!Objects.equals(watched.mark, cause)) {
                write(new Publisher(check.id.client(), watched.service), watched.key, cause);
            }
        }
        schedule(check, soon ? SOON.toMillis() : Math.max(check.interval.delayMillis(), fairMillis()));
    }

    private void write(Publisher publisher, InstanceKey instance, @Nullable String cause) {
        if (unwritten.isEmpty()) {
            timer.after(HealthChecks.GATHER, () -> {
                unwritten.forEach(
                        (each, causes) -> local.loop().post(() -> marks.mark(each.client(), each.service(), causes)));
                unwritten.clear();
            });
        }
        unwritten.computeIfAbsent(publisher, any -> new HashMap<>()).put(instance, cause);
    }

    private void remember(Check check, HealthProbe.Outcome outcome, long nowMillis) {
        if (!check.verdict.isUnclear(nowMillis)) {
            unclear.remove(check);
            return;
        }
        Unclear before = unclear.get(check);
        Watched first = check.watched.iterator().next();
        long since = before == null ? clock.wallMillis() - Verdict.UNCLEAR_MAX.toMillis() : before.sinceMillis();
        String address = first.key.ip() + ":" + check.id.target().port();
        unclear.put(check, new Unclear(first.service, address, Finding.cause(outcome), since));
    }

    /** Reports one problem for each stored check that cannot judge some of its instances. */
    void problems(Consumer<Problem> found) {
        CheckRules rules = local.store().state().checks();
        unclear.values().stream()
                .collect(Collectors.groupingBy(
                        each -> Objects.requireNonNullElse(rules.scopeInForce(each.service()), each.service())))
                .forEach((scope, all) -> {
                    Unclear oldest = Collections.min(all, Comparator.comparingLong(Unclear::sinceMillis));
                    Map<String, ?> values = Map.of(
                            "service", oldest.service(),
                            "address", oldest.address(),
                            "cause", oldest.cause(),
                            "count", all.size());
                    String subject = "check of " + (Traffic.isDefault(scope) ? scope.namespace() : scope);
                    found.accept(Reason.CHECK_UNCLEAR
                            .problem(Severity.NOTICE, subject, values)
                            .since(oldest.sinceMillis()));
                });
    }
}
