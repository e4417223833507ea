package io.registry.server.health;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.diagnostics.CheckResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks persistent instances while this member is responsible, and commits health changes to the Raft log.
 *
 * <p>Three consecutive successes make an instance healthy. One refusal or three consecutive failures make it unhealthy
 * ({@link Switches}, {@code healthCheckTimes}). Instances with the same target share a check. If a cluster has no
 * check, its instances keep the health that was registered or set by an operator.
 *
 * <p><b>Threading</b>: on the timer's thread; {@link #accept}, {@link #checks} and the results from any thread.
 */
public final class HealthChecks implements Consumer<RegistryEvent>, CheckResults {

    private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);

    /** Batching window for service changes. */
    static final Duration GATHER = Duration.ofMillis(100);

    private static final int FLIP_AFTER = 3;

    /** About a fifth of a core's work. */
    private static final int CHECKS_PER_SECOND_MAX = 5_000;

    private static final Duration WARN_EVERY = Duration.ofSeconds(10);

    private record Watched(ServiceKey service, String ip, int port) {}

    /** A target and the instances that share it. */
    private static final class Check {
        final HealthProbe.Target target;
        final CheckInterval interval;
        final Set<Watched> watched = new LinkedHashSet<>();
        int successes;
        int failures;
        volatile @Nullable Last last;

        @Nullable
        Cancellable next;

        Check(HealthProbe.Target target, CheckInterval interval) {
            this.target = target;
            this.interval = interval;
        }
    }

    private final DistroTimer timer;
    private final DistroClock clock;
    private final RandomGenerator random;
    private final HealthProbe probe;
    private final PersistentStore store;
    private final PersistentLog log;
    private final Switches switches;
    private final BooleanSupplier responsible;

    private final Map<HealthProbe.Target, Check> checks = new HashMap<>();

    /** The services that have checks. The inner maps are replaced, never changed. */
    private final Map<ServiceKey, Map<Watched, Check>> byService = new ConcurrentHashMap<>();

    private final Set<ServiceKey> changed = new LinkedHashSet<>();

    /** Instances with an uncommitted health change, to avoid duplicate proposals. */
    private final Set<Watched> proposed = new LinkedHashSet<>();

    /** Failed proposals since the last warning. */
    private long unloggedFailures;

    private long warnedMillis = Long.MIN_VALUE / 2;

    private volatile int size;
    private boolean closed;

    /**
     * Creates the checks, which run after {@link #start}.
     *
     * @param timer runs tasks one at a time
     * @param responsible whether this member runs the checks
     */
    public HealthChecks(
            DistroTimer timer,
            DistroClock clock,
            RandomGenerator random,
            HealthProbe probe,
            PersistentStore store,
            PersistentLog log,
            Switches switches,
            BooleanSupplier responsible) {
        this.timer = timer;
        this.clock = clock;
        this.random = random;
        this.probe = probe;
        this.store = store;
        this.log = log;
        this.switches = switches;
        this.responsible = responsible;
    }

    /** Starts to check the stored instances. */
    public void start() {
        timer.after(Duration.ZERO, () -> reconcileAll(store.state().services().keySet()));
    }

    public void close() {
        timer.after(Duration.ZERO, () -> {
            closed = true;
            for (Check check : List.copyOf(checks.values())) {
                end(check);
            }
            byService.clear();
        });
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.ServiceChanged change
                && (byService.containsKey(change.service())
                        || !store.state().service(change.service()).instances().isEmpty())) {
            timer.after(Duration.ZERO, () -> changed(change.service()));
        }
    }

    /** Returns how many targets are checked. From any thread. */
    public int checks() {
        return size;
    }

    @Override
    public boolean isChecking() {
        return switches.checkEnabled() && responsible.getAsBoolean();
    }

    @Override
    public @Nullable Last last(ServiceKey service, String ip, int port) {
        Check check = byService.getOrDefault(service, Map.of()).get(new Watched(service, ip, port));
        return check == null ? null : check.last;
    }

    private void changed(ServiceKey service) {
        if (changed.isEmpty()) {
            timer.after(GATHER, () -> {
                List<ServiceKey> all = List.copyOf(changed);
                changed.clear();
                reconcileAll(all);
            });
        }
        changed.add(service);
    }

    /** Uses one task per service, so a failure does not affect the others. */
    private void reconcileAll(Collection<ServiceKey> services) {
        services.forEach(service -> timer.after(Duration.ZERO, () -> reconcile(service)));
    }

    /** Starts and stops checks to match the service's stored instances. */
    private void reconcile(ServiceKey service) {
        if (closed) {
            return;
        }
        PersistentState.Service stored = store.state().service(service);
        Map<Watched, Check> before = byService.getOrDefault(service, Map.of());
        Map<Watched, Check> now = new LinkedHashMap<>();
        for (Instance instance : stored.instances().values()) {
            HealthProbe.Target target = target(stored, instance);
            if (target == null) {
                continue;
            }
            Watched watched = new Watched(service, instance.ip(), instance.port());
            Check check = before.get(watched);
            if (check == null || !check.target.equals(target)) {
                check = checks.computeIfAbsent(target, this::begin);
                check.watched.add(watched);
            }
            now.put(watched, check);
        }
        before.forEach((watched, check) -> {
            if (now.get(watched) != check) {
                check.watched.remove(watched);
                if (check.watched.isEmpty()) {
                    end(check);
                }
            }
        });
        if (now.isEmpty()) {
            byService.remove(service);
        } else {
            byService.put(service, now);
        }
        size = checks.size();
    }

    private static HealthProbe.@Nullable Target target(PersistentState.Service stored, Instance instance) {
        ClusterConfig config = stored.clusters().getOrDefault(instance.cluster(), ClusterConfig.DEFAULT);
        HealthCheck check = config.check();
        if (check.type() != HealthCheck.Type.TCP && check.type() != HealthCheck.Type.HTTP) {
            return null;
        }
        return new HealthProbe.Target(
                instance.ip(), config.useInstancePort() ? instance.port() : config.checkPort(), check);
    }

    private Check begin(HealthProbe.Target target) {
        Check check = new Check(target, new CheckInterval(target.check(), random));
        schedule(check);
        return check;
    }

    private void end(Check check) {
        checks.remove(check.target);
        check.watched.clear();
        if (check.next != null) {
            check.next.cancel();
        }
        size = checks.size();
    }

    private void schedule(Check check) {
        // Stretch all intervals to stay within the rate limit.
        long fair = checks.size() * 1_000L / CHECKS_PER_SECOND_MAX;
        long delay = Math.max(check.interval.delayMillis(), fair);
        check.next = timer.after(Duration.ofMillis(delay), () -> run(check));
    }

    private void run(Check check) {
        if (checks.get(check.target) != check) {
            return;
        }
        if (!isChecking()) {
            check.last = null;
            check.successes = 0;
            check.failures = 0;
            schedule(check);
            return;
        }
        long start = clock.monotonicMillis();
        probe.check(check.target, outcome -> {
            if (checks.get(check.target) != check) {
                return;
            }
            check.interval.took(outcome.result(), clock.monotonicMillis() - start);
            schedule(check);
            remember(check, outcome);
            count(check, outcome.result());
        });
    }

    private void remember(Check check, HealthProbe.Outcome outcome) {
        Last last = check.last;
        if (last == null || last.reason() != outcome.reason() || !Objects.equals(last.status(), outcome.status())) {
            HealthProbe.Result result = outcome.result();
            Boolean passed = result == HealthProbe.Result.NOT_ASKED ? null : result == HealthProbe.Result.SUCCESS;
            check.last = new Last(passed, outcome.reason(), outcome.status(), clock.wallMillis());
        }
    }

    static long timesInARow(Switches switches) {
        return Math.max(1, switches.number("healthCheckTimes", FLIP_AFTER));
    }

    private void count(Check check, HealthProbe.Result result) {
        long times = timesInARow(switches);
        switch (result) {
            case SUCCESS -> {
                check.failures = 0;
                if (++check.successes >= times) {
                    proposeHealth(check, true);
                }
            }
            case REFUSED -> {
                check.successes = 0;
                check.failures++;
                proposeHealth(check, false);
            }
            case FAILURE -> {
                check.successes = 0;
                if (++check.failures >= times) {
                    proposeHealth(check, false);
                }
            }
            case NOT_ASKED -> {
                check.successes = 0;
                check.failures = 0;
            }
        }
    }

    /** Proposes a change for each instance whose stored health differs. */
    private void proposeHealth(Check check, boolean healthy) {
        for (Watched watched : new ArrayList<>(check.watched)) {
            Instance stored =
                    store.state().service(watched.service()).instances().get(watched.ip() + ":" + watched.port());
            if (stored == null || stored.healthy() == healthy || !proposed.add(watched)) {
                continue;
            }
            propose(new NamingCommand.SetHealth(watched.service(), watched.ip(), watched.port(), healthy))
                    .whenComplete((change, failure) ->
                            timer.after(Duration.ZERO, () -> onProposed(watched, healthy, failure)));
        }
    }

    private CompletionStage<CommandResult> propose(PersistentCommand command) {
        try {
            return log.propose(command);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void onProposed(Watched watched, boolean healthy, @Nullable Throwable failure) {
        proposed.remove(watched);
        if (failure == null) {
            LOG.debug(
                    "checked: service={} address={}:{} healthy={}",
                    watched.service(),
                    watched.ip(),
                    watched.port(),
                    healthy);
            return;
        }
        // The next check retries. Thousands may fail together, so the warning is rate-limited.
        unloggedFailures++;
        if (clock.monotonicMillis() - warnedMillis >= WARN_EVERY.toMillis()) {
            warnedMillis = clock.monotonicMillis();
            LOG.warn(
                    "failed to commit health check results, will retry: count={} service={} address={}:{} healthy={} cause={}",
                    unloggedFailures,
                    watched.service(),
                    watched.ip(),
                    watched.port(),
                    healthy,
                    failure.getMessage());
            unloggedFailures = 0;
        }
    }
}
