package io.registry.server.raft.disk;

import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.StateCodec;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the applied part of the Raft log by a snapshot when the {@link DiskBudget} or the number of entries asks for
 * it. That normally happens beside the apply thread. If entries come faster, as in a replay, the apply thread waits for
 * it, which bounds both the files and what Ratis caches of them.
 *
 * <p><b>Threading</b>: thread-safe; blocks while a snapshot is written.
 */
public final class Compaction {

    private static final Logger LOG = LoggerFactory.getLogger(Compaction.class);

    /** The calls of {@link #whenDue} that are skipped after a failure. */
    private static final int CHECKS_BEFORE_RETRY = 5;

    /**
     * The state after an entry.
     *
     * @param logBytes the sum of all entries applied since the log was opened
     */
    public record Position(TermIndex at, PersistentState state, long stateBytes, long logBytes) {

        long historyBytes() {
            return state.history().bytes();
        }
    }

    public interface Log {

        /** Returns the latest applied position, or null while no snapshot may be taken. */
        @Nullable
        Position position();

        void purge(long index) throws IOException;
    }

    /** What the latest snapshot covers. It does not retain the state. */
    private record Baseline(long index, long stateBytes, long historyBytes, long logBytes) {}

    private final SnapshotFiles files;
    private final DiskBudget disk;
    private final int entriesMax;
    private final Log log;
    private final ReentrantLock writing = new ReentrantLock();
    private volatile Baseline baseline = new Baseline(-1, 0, 0, 0);

    /** Whether the last attempt has failed, which leaves the retries to {@link #whenDue}. */
    private volatile boolean failing;

    private int checksToSkip;

    public Compaction(SnapshotFiles files, DiskBudget disk, int entriesMax, Log log) {
        this.files = files;
        this.disk = disk;
        this.entriesMax = entriesMax;
        this.log = log;
    }

    /** Records a snapshot that was written, loaded or installed. */
    public void covered(Position position) {
        baseline = new Baseline(
                position.at().getIndex(), position.stateBytes(), position.historyBytes(), position.logBytes());
        disk.snapshotTaken(files.latestBytes(), position.stateBytes());
    }

    /** Call about once a second. */
    public void whenDue() {
        exclusively(() -> {
            Position now = log.position();
            if (checksToSkip > 0) {
                checksToSkip--;
            } else if (now != null && isDue(now)) {
                compact(now);
            }
        });
    }

    /** Call on the apply thread after each command. */
    public void whenOverdue(Position now) {
        if (isOverdue(now)) {
            exclusively(() -> {
                if (isOverdue(now) && log.position() != null) {
                    compact(now);
                }
            });
        }
    }

    /** Compacts the log up to an index, if that is applied. Returns whether a snapshot covers it now. */
    boolean cover(long index) throws IOException {
        writing.lock();
        try {
            Position now = log.position();
            if (now != null && baseline.index() >= index) {
                // A crash may have come between the snapshot and the deletion.
                log.purge(baseline.index());
            } else if (now != null && checksToSkip == 0 && now.at().getIndex() >= index) {
                compact(now);
            }
        } finally {
            writing.unlock();
        }
        return baseline.index() >= index;
    }

    /** Runs a step while no snapshot is being written. */
    public void exclusively(Runnable step) {
        writing.lock();
        try {
            step.run();
        } finally {
            writing.unlock();
        }
    }

    private boolean isDue(Position now) {
        return entries(now) >= entriesMax
                || disk.isCompactionDue(surplus(now), now.stateBytes(), now.historyBytes() < baseline.historyBytes());
    }

    private boolean isOverdue(Position now) {
        return !failing
                && (entries(now) >= entriesMax * 3L / 2 || surplus(now) >= disk.surplusMax(now.stateBytes()) * 3 / 2);
    }

    private long entries(Position now) {
        return now.at().getIndex() - baseline.index();
    }

    /** Returns the entries since the snapshot, plus what has been removed from the state that it holds. */
    private long surplus(Position now) {
        Baseline covered = baseline;
        return now.logBytes() - covered.logBytes() + Math.max(0, covered.stateBytes() - now.stateBytes());
    }

    private void compact(Position now) {
        try {
            // Only a tight disk is worth measuring the snapshot.
            if (!disk.fits(DiskBudget.ENCODING_FACTOR * now.stateBytes()) && !disk.fits(StateCodec.size(now.state()))) {
                throw new IOException("no room on the disk");
            }
            files.write(now.state(), now.at());
            covered(now);
            log.purge(now.at().getIndex());
        } catch (IOException | RuntimeException e) {
            checksToSkip = CHECKS_BEFORE_RETRY;
            failed(e.toString());
            return;
        }
        if (failing) {
            failing = false;
            LOG.info("the Raft log is compacted again");
        }
    }

    private void failed(String cause) {
        if (!failing) {
            failing = true;
            LOG.warn("snapshot not written, keeping the Raft log and retrying: cause={}", cause);
        }
    }
}
