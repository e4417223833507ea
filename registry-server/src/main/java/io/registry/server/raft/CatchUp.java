package io.registry.server.raft;

import io.registry.server.core.event.RegistryLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the staleness of a member: repeatedly asks the leader for its commit index and waits until that is applied.
 * The leader's heartbeats would not do, because those queued during a partition or a pause arrive late.
 *
 * <p><b>Threading</b>: one round at a time, on the executor and then on the event loop.
 */
final class CatchUp {

    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** The log that catches up. */
    interface Log {

        boolean isOpen();

        /** Returns the monotonic time. */
        long nanos();

        /** Everything that was committed before this time is applied. */
        void caughtUp(long asOfNanos);
    }

    private final Log log;
    private final RaftMember member;
    private final Group group;
    private final GroupMembership membership;
    private final RegistryLoop loop;
    private final Executor threads;

    CatchUp(Log log, RaftMember member, Group group, GroupMembership membership, RegistryLoop loop, Executor threads) {
        this.log = log;
        this.member = member;
        this.group = group;
        this.membership = membership;
        this.loop = loop;
        this.threads = threads;
    }

    /** Runs rounds until the log closes. */
    void start() {
        if (!log.isOpen()) {
            return;
        }
        try {
            threads.execute(this::round);
        } catch (RejectedExecutionException e) {
            // The pool is temporarily saturated.
            startAfter(RETRY_DELAY);
        }
    }

    private void startAfter(Duration delay) {
        var unused = loop.after(delay, this::start);
    }

    private void round() {
        long askedNanos = log.nanos();
        OptionalLong committed = leaderCommit();
        if (committed.isEmpty()) {
            startAfter(RETRY_DELAY);
            return;
        }
        var unused = member.applied(committed.getAsLong()).thenRun(() -> {
            Duration rest = INTERVAL.minusNanos(log.nanos() - askedNanos);
            startAfter(rest.isNegative() ? Duration.ZERO : rest);
            // In a turn of its own, where a failure is logged.
            loop.post(() -> log.caughtUp(askedNanos));
        });
    }

    private OptionalLong leaderCommit() {
        try {
            if (member.leadsMajority()) {
                return OptionalLong.of(member.committed());
            }
            String leader = member.leader();
            if (leader != null && member.isVoter() && membership.includesSelf()) {
                return group.commitIndex(leader);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("the leader's commit index is unknown, retrying", e);
        }
        return OptionalLong.empty();
    }
}
