package io.registry.server.raft;

import io.registry.distro.port.Cancellable;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.Staleness;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures and bounds the {@link Staleness} of a member: repeatedly asks the leader for its commit index and waits until
 * that is applied. The leader's heartbeats would not do, because those queued during a partition or a pause arrive late.
 * Rounds go on while the local log is closed or hears from no leader, since those are the ways of falling behind.
 *
 * <p><b>Threading</b>: thread-safe. One round runs at a time, and serves all callers that were waiting when it began.
 */
final class CatchUp {

    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** The delay while callers wait, for example for the successor of a leader that stops. */
    private static final Duration URGENT_RETRY_DELAY = Duration.ofMillis(50);

    /** How long a confirmation by the leader counts. Outlasts an ordinary election. */
    private static final long CONFIRMED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a member may try to catch up with a leader before it is behind. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The log that catches up. */
    interface Log {

        /** Returns this node's member, or null while its log is not open. */
        @Nullable
        RaftMember member();

        boolean isStopped();

        /** Called on the event loop when the member has applied and published all that a leader had committed. */
        void caughtUp();
    }

    private final Log log;
    private final Group group;
    private final GroupMembership membership;
    private final RegistryLoop loop;
    private final Executor threads;
    private final LongSupplier nanos;
    private final Queue<CompletableFuture<@Nullable Void>> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicBoolean searching = new AtomicBoolean();

    /** The leader according to the other members, for when the local log knows none. */
    private volatile @Nullable String reportedLeader;

    private volatile boolean everCaughtUp;
    private volatile boolean ahead;

    /** Written on the event loop. */
    private volatile long caughtUpNanos;

    /** Written by the rounds: when a leader last answered, and since when one has answered without a long gap. */
    private volatile long leaderSeenNanos;

    private volatile long leaderSinceNanos;

    /** On the event loop. */
    private @Nullable Cancellable nextRound;

    CatchUp(Log log, Group group, GroupMembership membership, RegistryLoop loop, Executor threads, LongSupplier nanos) {
        this.log = log;
        this.group = group;
        this.membership = membership;
        this.loop = loop;
        this.threads = threads;
        this.nanos = nanos;
        this.caughtUpNanos = nanos.getAsLong();
        this.leaderSeenNanos = caughtUpNanos - CONFIRMED_NANOS;
    }

    Staleness staleness() {
        long now = nanos.getAsLong();
        long age = now - caughtUpNanos;
        Staleness.State state;
        if (everCaughtUp && age < CONFIRMED_NANOS) {
            state = Staleness.State.CURRENT;
        } else if (seesLeader()
                && age >= CONFIRMED_NANOS + GRACE_NANOS
                && leaderSeenNanos - leaderSinceNanos >= GRACE_NANOS) {
            state = Staleness.State.BEHIND;
        } else {
            state = Staleness.State.UNCONFIRMED;
        }
        return new Staleness(Duration.ofNanos(age), state);
    }

    /** Returns whether the latest leader that answered lacks entries which this member knows to be committed. */
    boolean isAhead() {
        return ahead;
    }

    /** Returns whether a member that leads a majority has answered recently. */
    boolean seesLeader() {
        return nanos.getAsLong() - leaderSeenNanos < CONFIRMED_NANOS;
    }

    /** Completes on the event loop once all that was committed before this call is visible; fails without a leader. */
    CompletableFuture<@Nullable Void> current() {
        CompletableFuture<@Nullable Void> current = new CompletableFuture<>();
        var timer = loop.after(
                Forwarding.TIMEOUT,
                () -> current.completeExceptionally(
                        seesLeader() && !staleness().isCurrent() ? Refusal.behind() : Refusal.noLeader()));
        waiting.add(current);
        start();
        return current.whenComplete((done, failure) -> timer.cancel());
    }

    /** Begins a round unless one is running. Each round schedules the next, until the log stops. */
    void start() {
        if (log.isStopped() || !asking.compareAndSet(false, true)) {
            return;
        }
        try {
            threads.execute(this::round);
        } catch (RejectedExecutionException e) {
            // The pool is temporarily saturated.
            endRound(false);
        }
    }

    private void round() {
        List<CompletableFuture<@Nullable Void>> callers = new ArrayList<>();
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            callers.add(next);
        }
        boolean served = false;
        try {
            served = catchUp(callers);
        } catch (IOException | RuntimeException e) {
            LOG.debug("the leader's commit index is unknown, retrying", e);
        } finally {
            if (!served) {
                callers.stream().filter(caller -> !caller.isDone()).forEach(waiting::add);
                searchLeader();
            }
            endRound(served);
        }
    }

    private void endRound(boolean served) {
        asking.set(false);
        if (served && !waiting.isEmpty()) {
            start();
            return;
        }
        loop.post(() -> {
            if (nextRound != null) {
                nextRound.cancel();
            }
            if (!log.isStopped()) {
                Duration retry = waiting.isEmpty() ? RETRY_DELAY : URGENT_RETRY_DELAY;
                nextRound = loop.after(served && staleness().isCurrent() ? INTERVAL : retry, this::start);
            }
        });
    }

    /** Returns whether a leader answered, and the callers now wait for the local log. */
    private boolean catchUp(List<CompletableFuture<@Nullable Void>> callers) throws IOException {
        long askedNanos = nanos.getAsLong();
        RaftMember open = log.member();
        RaftMember member = open == null || open.isClosed() ? null : open;
        long own = member == null ? -1 : member.committed();
        OptionalLong committed = leaderCommit(member, !callers.isEmpty());
        if (committed.orElse(own) < own) {
            // The answer may be that of a leader which has just been deposed.
            committed = leaderCommit(member, true);
        }
        if (committed.isEmpty()) {
            return false;
        }
        if (committed.getAsLong() < own && !ahead) {
            LOG.warn(
                    "the leader lacks committed entries of this member, because the others went back to older disks;"
                            + " keep the data directory of this one, and start it with a new one: committed={} leaderCommitted={}",
                    own,
                    committed.getAsLong());
        }
        ahead = committed.getAsLong() < own;
        long now = nanos.getAsLong();
        if (!seesLeader()) {
            leaderSinceNanos = now;
        }
        leaderSeenNanos = now;
        if (member == null || ahead || !member.isVoter() || !membership.includesSelf()) {
            return false;
        }
        // In a turn of its own, where a failure is logged.
        var unused = member.machine()
                .applied(committed.getAsLong())
                .thenRun(() -> loop.post(() -> caughtUp(member, askedNanos, callers)));
        return true;
    }

    private void caughtUp(RaftMember member, long askedNanos, List<CompletableFuture<@Nullable Void>> callers) {
        if (log.member() != member || !member.machine().publish(true)) {
            return;
        }
        if (!everCaughtUp || askedNanos - caughtUpNanos > 0) {
            caughtUpNanos = askedNanos;
        }
        everCaughtUp = true;
        log.caughtUp();
        // Queued after the published changes.
        loop.post(() -> callers.forEach(caller -> caller.complete(null)));
    }

    private OptionalLong leaderCommit(@Nullable RaftMember member, boolean exact) throws IOException {
        if (member != null && member.leads()) {
            return member.leaderCommit(exact);
        }
        String leader = member == null ? null : member.leader();
        if (leader == null) {
            String reported = reportedLeader;
            reportedLeader = null;
            OptionalLong committed = reported == null ? OptionalLong.empty() : group.commitIndex(reported, exact);
            if (committed.isPresent()) {
                reportedLeader = reported;
            }
            return committed;
        }
        return group.commitIndex(leader, exact);
    }

    /** Asks the other members whether one leads. Beside the rounds, which a member that hangs must not hold up. */
    private void searchLeader() {
        if (reportedLeader != null || !membership.includesSelf() || !searching.compareAndSet(false, true)) {
            return;
        }
        try {
            threads.execute(() -> {
                try {
                    membership.others().stream()
                            .map(ClusterMember::raft)
                            .filter(this::leads)
                            .findFirst()
                            .ifPresent(leader -> reportedLeader = leader);
                } finally {
                    searching.set(false);
                }
            });
        } catch (RejectedExecutionException e) {
            // The next round tries again.
            searching.set(false);
        }
    }

    private boolean leads(String address) {
        try {
            return group.commitIndex(address, false).isPresent();
        } catch (IOException | RuntimeException e) {
            LOG.debug("no answer from {}", address, e);
            return false;
        }
    }
}
