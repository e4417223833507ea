package io.registry.server.notify;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.LocalState;
import io.registry.server.core.event.Failures;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.outage.Outages;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.query.Discovery;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.diagnostics.SickWatch;
import io.registry.server.diagnostics.TargetStatus;
import io.registry.server.feature.Threads;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a round each second, and after each call. A round confirms whether this member leads, and lets each {@link Sender}
 * begin a call. No write waits for any of this.
 */
final class Notifier {

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

    private static final long ROUND_MILLIS = 1_000;

    private final List<Target> targets;
    private final LocalState local;
    private final PersistentLog log;
    private final DistroClock clock;
    private final ScheduledExecutorService thread;
    private final Progress progress;
    private final OwnIncidents own;
    private final ProblemPolls polls;
    private final List<Sender> senders;
    private boolean confirming;
    private boolean hasLed;

    /** Where a new target begins: at the start of this member, so that it misses no write which this member took. */
    private volatile Cursor origin = Cursor.startingAt(0, 0);

    /** The parts of the node that notifications use. */
    record Sources(
            LocalState local,
            PersistentLog log,
            Discovery discovery,
            Outages outages,
            SickWatch sick,
            ClusterProblems problems,
            DistroClock clock,
            Path dataDir) {}

    Notifier(
            NotifyConfig config,
            Installation installation,
            Sources sources,
            Applications applications,
            Threads threads) {
        this.targets = config.targets();
        this.local = sources.local();
        this.log = sources.log();
        this.clock = sources.clock();
        this.thread = threads.scheduler("registry-notify", 1);
        this.progress = new Progress(
                config.targets().stream().map(Target::name).collect(Collectors.toSet()), local.switches(), log);
        this.own = new OwnIncidents(sources.dataDir(), threads.serial("registry-notify.disk"));
        this.polls = new ProblemPolls(config, sources, applications, this::execute);
        this.senders = config.targets().stream()
                .map(target -> new Sender(
                        target,
                        installation,
                        new Outbox(target, progress, own, polls.ofLeader(), polls.ofMember(), polls::serves),
                        threads.serial("registry-notify-" + target.name()),
                        clock))
                .toList();
    }

    /** Any thread. */
    List<Sender> senders() {
        return senders;
    }

    /** Any thread. */
    List<TargetStatus> statuses() {
        return targets.stream().map(progress::status).toList();
    }

    /** Call once the state has loaded, before clients are served. Any thread. */
    void start() {
        origin = Cursor.startingAt(history().lastId(), clock.wallMillis());
        own.load(targets.stream().map(Target::name).toList());
        for (TargetStatus status : statuses()) {
            Long millis = status.lastMessageMillis();
            LOG.info(
                    "notifications: target={} format={} lastMessage={}",
                    status.name(),
                    status.format(),
                    millis == null ? "none" : Instant.ofEpochMilli(millis));
        }
        repeat(this::round, ROUND_MILLIS);
        repeat(() -> polls.poll(log.leads()), polls.interval().toMillis());
    }

    /** Stores what a standalone server has sent in its last second. A member has handed over the lead by now. Blocks. */
    void stop() {
        for (int i = 0; i < 2 && log.leads(); i++) {
            // The first may only await a write in flight.
            CompletableFuture.completedFuture(true)
                    .thenComposeAsync(any -> storeAtStop(), thread)
                    .join();
        }
        thread.shutdownNow();
    }

    private CompletableFuture<?> storeAtStop() {
        if (!hasLed) {
            return CompletableFuture.completedFuture(true);
        }
        progress.load(origin, clock.wallMillis());
        return progress.store();
    }

    private void round() {
        if (confirming || !local.readiness().isServing()) {
            return;
        }
        if (!log.leads()) {
            advance(false, 0);
            return;
        }
        // By itself, leads() is only this member's opinion. Catching up needs a majority, and reveals a successor.
        long askedMillis = clock.wallMillis();
        confirming = true;
        var unused = CompletableFuture.completedFuture(log)
                .thenCompose(PersistentLog::catchUp)
                .whenComplete((current, failure) -> execute(() -> {
                    Failures.escalate(failure);
                    confirming = false;
                    advance(failure == null && log.leads(), askedMillis);
                }));
    }

    private void advance(boolean leads, long confirmedMillis) {
        if (leads) {
            hasLed = true;
            progress.load(origin, clock.wallMillis());
        }
        // A stopping member begins no call, since it could not store that the call has succeeded.
        if (local.readiness().isServing()) {
            Outbox.Lead lead = leads ? new Outbox.Lead(history(), confirmedMillis) : null;
            senders.forEach(sender -> sender.advance(lead, this::afterCall));
        }
        if (leads) {
            progress.storeIfDue(clock.monotonicMillis());
        }
    }

    private void afterCall(Runnable end) {
        execute(() -> {
            end.run();
            round();
        });
    }

    private ConfigHistory history() {
        return local.store().state().history();
    }

    private void repeat(Runnable task, long millis) {
        var unused = thread.scheduleWithFixedDelay(() -> guarded(task), 0, millis, TimeUnit.MILLISECONDS);
    }

    private void execute(Runnable task) {
        thread.execute(() -> guarded(task));
    }

    /** A task that throws would not be repeated, and nobody would learn why. */
    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("notifications failed, continuing with the next round", e);
        }
    }
}
