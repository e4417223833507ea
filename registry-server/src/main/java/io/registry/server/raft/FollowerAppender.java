package io.registry.server.raft;

import io.registry.server.raft.disk.LogSizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower, one request at a time. It replaces the default appender of Ratis, which
 * sends an empty request instead of waiting entries when asked for a heartbeat, and ends at a timeout. Ratis then starts
 * another one that treats the follower as a joining server for the rest of the term, so this one outlives every failure.
 * It also sends a new commit index without waiting for the next heartbeat.
 *
 * <p><b>Threading</b>: {@link #run} on a thread of Ratis; {@link #confirmation} from any thread.
 */
final class FollowerAppender extends LogAppenderBase {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerAppender.class);

    private static final long HEARTBEAT_MILLIS = RaftSettings.ELECTION_MILLIS_MIN / 2;

    /** A follower begins no election within this time of a request. */
    private static final long LEASE_MILLIS = RaftSettings.ELECTION_MILLIS_MIN * 9 / 10;

    /**
     * How long a new commit index waits for a request that is sent anyway. No write waits for this: Ratis records its
     * commit in a further entry, which goes out at once.
     */
    private static final long ANNOUNCE_MILLIS = 20;

    private static final int RETRY_MILLIS = 100;

    /** Each attempt reads the whole file. */
    private static final int SNAPSHOT_RETRY_MILLIS = 2_000;

    /** After so many failed attempts, the chunks that a new server takes no longer count as progress. */
    private static final int FAILED_SNAPSHOTS_MAX = 3;

    /** The signal of the superclass is lost unless its thread is waiting at that moment. */
    private final Semaphore signals = new Semaphore(0);

    private final Queue<CompletableFuture<@Nullable Void>> confirmations = new ConcurrentLinkedQueue<>();

    /** After a failure only heartbeats are sent, until one is answered. */
    private boolean failing;

    /** The end of the latest batch. A follower without {@link AppendOrder} must not get a longer one in its place. */
    private long batchEnd;

    private long announcedCommit = RaftLog.INVALID_LOG_INDEX;
    private volatile boolean installing;
    private int failedSnapshots;
    private Timestamp snapshotNotBefore = Timestamp.currentTime();

    FollowerAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    @Override
    public long getCallId() {
        return CallId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return CallId.getComparator();
    }

    /**
     * A leader that steps down holds the server's lock while it waits for the result, and each chunk of a snapshot is made
     * under that lock. It need not wait for a transfer, which sends nothing more.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        CompletableFuture<LifeCycle.State> stopped = super.stopAsync();
        return installing ? CompletableFuture.completedFuture(LifeCycle.State.CLOSING) : stopped;
    }

    @Override
    public void notifyLogAppender() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }

    /**
     * Completes when the follower has accepted this leader, which may be never.
     *
     * @param exact whether it takes a request that is sent after this call, instead of a recent one
     */
    CompletableFuture<@Nullable Void> confirmation(boolean exact) {
        CompletableFuture<@Nullable Void> confirmation = new CompletableFuture<>();
        if (!isRunning()) {
            return confirmation;
        }
        if (exact) {
            confirmations.add(confirmation);
            notifyLogAppender();
        } else if (getFollower().getLastRespondedAppendEntriesSendTime().elapsedTimeMs() < LEASE_MILLIS) {
            confirmation.complete(null);
        }
        return confirmation;
    }

    /**
     * Queues an event for the leader, as an acknowledgement does. Ratis then checks the addition if this follower is being
     * added, and otherwise what can be committed.
     */
    void wakeLeader() {
        getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }

    @Override
    public void run() throws InterruptedException {
        if (isBeingAdded()) {
            // Ratis dates the first answer back by 2 s, which would shorten the time for a slow start.
            getFollower().updateLastRpcResponseTime();
        }
        while (isRunning()) {
            signals.drainPermits();
            if (isBeingAdded()) {
                // By itself, Ratis checks an addition only when the server acknowledges entries, or nobody writes.
                wakeLeader();
            }
            long idleMillis;
            try {
                idleMillis = step();
                failing = false;
            } catch (IOException | RuntimeException e) {
                // The transport logs a follower that does not answer; closing the log or purging it also ends up here.
                LOG.debug("replication failed, retrying: follower={}", getFollowerId(), e);
                failing = true;
                // New entries must not shorten this pause.
                TimeDuration.valueOf(RETRY_MILLIS, TimeUnit.MILLISECONDS).sleep();
                continue;
            }
            if (idleMillis > 0) {
                var unused = signals.tryAcquire(idleMillis, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Sends one request or snapshot if one is due. Otherwise returns the time until the next heartbeat. */
    private long step() throws IOException {
        // Only once: while there is none, Ratis lists the directory for each call.
        SnapshotInfo latest = getServer().getStateMachine().getLatestSnapshot();
        SnapshotInfo snapshot = failing ? null : dueSnapshot(latest);
        if (snapshot != null && snapshotNotBefore.elapsedTimeMs() >= 0) {
            installing = true;
            try {
                checkLeading();
                install(snapshot);
            } finally {
                installing = false;
            }
            return 0;
        }
        long logEnd = getRaftLog().getNextIndex();
        long next = getFollower().getNextIndex();
        TermIndex previous = previous(next, latest);
        boolean continues = previous != null || next == RaftLog.LEAST_VALID_LOG_INDEX;
        List<LogEntryProto> entries = !failing && snapshot == null && continues ? entriesFrom(next, latest) : List.of();
        long commit = getRaftLog().getLastCommittedIndex();
        long idleMillis = (commit > announcedCommit ? ANNOUNCE_MILLIS : HEARTBEAT_MILLIS)
                - getFollower().getLastRpcSendTime().elapsedTimeMs();
        if (!failing && entries.isEmpty() && confirmations.isEmpty() && idleMillis > 0) {
            return idleMillis;
        }
        append(entries, previous, logEnd);
        announcedCommit = commit;
        return 0;
    }

    /**
     * Returns whether the follower is a server that is being added and still lacks part of the log. Ratis gives it a vote
     * once it has had the snapshot and lacks fewer than 1,000 entries, however large those are. So Ratis learns of the
     * snapshot only when the entries have followed.
     */
    private boolean isJoining() {
        return isBeingAdded() && !getFollower().hasAttemptedToInstallSnapshot();
    }

    private boolean isBeingAdded() {
        return getLeaderState().isFollowerBootstrapping(getFollower());
    }

    private @Nullable SnapshotInfo dueSnapshot(@Nullable SnapshotInfo latest) {
        long next = getFollower().getNextIndex();
        if (latest == null || next > latest.getIndex()) {
            return null;
        }
        boolean continues = next == RaftLog.LEAST_VALID_LOG_INDEX || previous(next, latest) != null;
        return isJoining() || !continues || trusted(next, latest) == null ? latest : null;
    }

    private @Nullable TermIndex previous(long next, @Nullable SnapshotInfo latest) {
        if (latest != null && latest.getIndex() == next - 1) {
            return latest.getTermIndex();
        }
        return next == RaftLog.LEAST_VALID_LOG_INDEX ? null : trusted(next - 1, latest);
    }

    /**
     * Returns the position of an entry; null if it is purged or may have been abandoned. When Ratis installs a snapshot, it
     * keeps a segment that reaches beyond it, even one that was never committed. So up to the snapshot only the entries
     * of its own term are sure. Those of other terms are normally purged, because each term begins a segment.
     */
    private @Nullable TermIndex trusted(long index, @Nullable SnapshotInfo latest) {
        TermIndex position = getRaftLog().getTermIndex(index);
        return position == null || latest == null || index > latest.getIndex() || position.getTerm() == latest.getTerm()
                ? position
                : null;
    }

    private List<LogEntryProto> entriesFrom(long first, @Nullable SnapshotInfo latest) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long end = batchEnd > first ? batchEnd : Long.MAX_VALUE;
        long bytes = 0;
        for (long index = first; index < Math.min(getRaftLog().getNextIndex(), end); index++) {
            LogEntryProto entry =
                    trusted(index, latest) == null ? null : getRaftLog().get(index);
            if (entry == null) {
                // The snapshot follows.
                break;
            }
            bytes += entry.getSerializedSize();
            if (bytes > LogSizes.CHUNK_BYTES_MAX && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    /** {@code logEnd} is the next index of the log from before the entries were read. */
    private void append(List<LogEntryProto> entries, @Nullable TermIndex previous, long logEnd) throws IOException {
        FollowerInfo follower = getFollower();
        List<CompletableFuture<@Nullable Void>> asked = new ArrayList<>();
        for (var next = confirmations.poll(); next != null; next = confirmations.poll()) {
            asked.add(next);
        }
        // Made afterwards, so that it has the commit index for which those who asked are about to wait.
        AppendEntriesRequestProto request =
                getLeaderState().newAppendEntriesRequestProto(follower, entries, previous, CallId.getAndIncrement());
        Timestamp sent = Timestamp.currentTime();
        follower.updateLastRpcSendTime(entries.isEmpty());
        long last = entries.isEmpty()
                ? RaftLog.INVALID_LOG_INDEX
                : entries.get(entries.size() - 1).getIndex();
        if (!entries.isEmpty()) {
            batchEnd = last + 1;
        }
        AppendEntriesReplyProto reply = request.getSerializedSize() > LogSizes.CHUNK_BYTES_MAX
                        && getServerRpc() instanceof GroupTransport transport
                ? beatDuring(transport.appendBeside(request), request)
                : getServerRpc().appendEntries(request);
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            throw deposed(reply.getTerm());
        }
        boolean accepted = reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
        boolean complete = accepted && follower.getNextIndex() + entries.size() >= logEnd;
        if (isJoining() && complete) {
            follower.setAttemptedToInstallSnapshot();
        }
        // Ratis gives up an addition only when the server falls silent, so one that stores nothing must seem to.
        if (!isBeingAdded() || complete || accepted && !entries.isEmpty()) {
            follower.updateLastRpcResponseTime();
        }
        follower.updateLastRespondedAppendEntriesSendTime(sent);
        asked.forEach(confirmation -> confirmation.complete(null));
        getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
        if (!accepted) {
            long first = entries.isEmpty()
                    ? RaftLog.INVALID_LOG_INDEX
                    : entries.get(0).getIndex();
            // Ratis would not go back before an acknowledged entry, but a follower on an older disk has lost those.
            follower.setNextIndex(
                    reply.getNextIndex() <= follower.getMatchIndex()
                            ? reply.getNextIndex()
                            : getNextIndexForInconsistency(first, reply.getNextIndex()));
        } else if (!entries.isEmpty()) {
            follower.updateMatchIndex(last);
            follower.increaseNextIndex(last + 1);
            wakeLeader();
        }
    }

    /** A large entry may be under way for longer than an election timeout, after which the next leader would drop it. */
    private AppendEntriesReplyProto beatDuring(
            CompletableFuture<AppendEntriesReplyProto> reply, AppendEntriesRequestProto request) throws IOException {
        // With the same call id, so that neither counts as overtaken.
        AppendEntriesRequestProto heartbeat = request.toBuilder().clearEntries().build();
        while (true) {
            checkLeading();
            try {
                return IOUtils.getFromFuture(
                        reply, () -> "a large entry", TimeDuration.valueOf(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS));
            } catch (TimeoutIOException underWay) {
                beat(heartbeat);
            }
        }
    }

    private void beat(AppendEntriesRequestProto heartbeat) {
        Timestamp sent = Timestamp.currentTime();
        try {
            if (getServerRpc().appendEntries(heartbeat).getResult()
                    != AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
                getFollower().updateLastRpcResponseTime();
                getFollower().updateLastRespondedAppendEntriesSendTime(sent);
            }
        } catch (IOException e) {
            LOG.debug("no answer beside a large entry: follower={}", getFollowerId(), e);
        }
    }

    private void install(SnapshotInfo snapshot) throws IOException {
        FollowerInfo follower = getFollower();
        Iterator<InstallSnapshotRequestProto> chunks = newInstallSnapshotRequests(
                        getServer().getId() + "-" + CallId.getAndIncrement(), snapshot)
                .iterator();
        try {
            while (chunks.hasNext()) {
                InstallSnapshotRequestProto chunk = chunks.next();
                // Ratis gives a chunk this member's present term, even if another member leads in it.
                checkLeading();
                follower.updateLastRpcSendTime(false);
                InstallSnapshotReplyProto reply = getServerRpc().installSnapshot(chunk);
                if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
                    throw deposed(reply.getTerm());
                }
                if (!isBeingAdded() || failedSnapshots < FAILED_SNAPSHOTS_MAX) {
                    follower.updateLastRpcResponseTime();
                }
                if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
                    break;
                }
                if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
                    throw new IOException("snapshot not installed: " + reply.getResult());
                }
            }
        } catch (IOException | RuntimeException e) {
            if (++failedSnapshots < FAILED_SNAPSHOTS_MAX && isBeingAdded()) {
                // The wait for the next attempt is the leader's, and must not use up the server's time for progress.
                follower.updateLastRpcResponseTime();
            }
            snapshotNotBefore = Timestamp.currentTime().addTimeMs(SNAPSHOT_RETRY_MILLIS);
            throw e;
        } finally {
            // Ratis closes the file only after its last chunk, and an open file keeps its space when it is deleted.
            chunks.forEachRemaining(unsent -> {});
        }
        follower.updateLastRpcResponseTime();
        follower.setSnapshotIndex(snapshot.getIndex());
    }

    private void checkLeading() throws IOException {
        if (!isRunning()) {
            throw new IOException("this member no longer leads");
        }
    }

    /** Tells Ratis of a follower's later term. It steps down, unless the follower is still joining. */
    private IOException deposed(long term) {
        // The inherited method takes the server's lock. A leader that steps down holds it while it waits for this
        // thread, for up to 5 s.
        var unused = getLeaderState().onFollowerTerm(getFollower(), term);
        return new IOException("the follower is in the later term " + term);
    }
}
