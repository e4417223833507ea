package io.registry.server.raft.disk;

import io.registry.server.core.event.Failures;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes purged texts from this member's files: it writes a snapshot, and deletes the segments that came
 * before. The state names the latest purge, and a file the latest that was erased here. So a member that crashes meanwhile, or
 * learns of the purge from a snapshot, still does it.
 *
 * <p>Ratis deletes only closed segments, and closes one when it is full or the term changes. So the open segment is padded
 * with commands that have no effect. Unlike an election, that fails no write, and any member can do it under any leader.
 *
 * <p><b>Threading</b>: one thread; blocks.
 */
public final class LogErasure {

    private static final Logger LOG = LoggerFactory.getLogger(LogErasure.class);

    /** A follower that installs a snapshot needs the entries after it, so a series of purges must leave them for a while. */
    private static final int STEPS_BETWEEN_ROUNDS = 15;

    private static final int PADDING_BYTES = 256 << 10;
    private static final int PADDINGS_PER_STEP = 16;
    private static final long PADDING_TIMEOUT_MILLIS = 2_500;

    /** A round takes about five. */
    private static final int STEPS_BEFORE_WARNING = 20;

    /** An erasure under way. */
    private static final class Round {
        private final String purge;

        /** No later committed entry holds a purged text. */
        private final long index;

        private int steps;
        private boolean padded;

        Round(String purge, long index) {
            this.purge = purge;
            this.index = index;
        }
    }

    private final Path mark;
    private final LogFiles logFiles;
    private final SnapshotFiles snapshots;
    private final Compaction compaction;
    private @Nullable String erased;
    private @Nullable Round round;
    private int stepsToSkip;

    /** {@code root} is the directory of the Raft group. */
    public LogErasure(Path root, SnapshotFiles snapshots, Compaction compaction) {
        this.mark = root.resolve("last-purge");
        this.logFiles = new LogFiles(root.resolve("current"));
        this.snapshots = snapshots;
        this.compaction = compaction;
    }

    /** Returns a command without effect that every release with purges can apply: no entry has an empty group. */
    static PersistentCommand padding() {
        return new ConfigCommand.RemoveConfig(new ConfigKey("", "", "-".repeat(PADDING_BYTES)));
    }

    /**
     * Call about once a second.
     *
     * @param purgeIndex that of the latest purge in {@code now}, or a later one
     */
    public void step(Compaction.Position now, long purgeIndex, PersistentLog log) {
        String purge = now.state().switches().get(ClusterSwitches.LAST_PURGE);
        if (stepsToSkip > 0) {
            stepsToSkip--;
        } else if (round != null) {
            advance(round, now, log);
        } else if (purge != null && !purge.equals(erased)) {
            round = new Round(purge, purgeIndex);
            advance(round, now, log);
        }
    }

    private void advance(Round begun, Compaction.Position now, PersistentLog log) {
        String obstacle;
        try {
            obstacle = begun.purge.equals(erased()) ? null : erase(begun, now, log);
        } catch (IOException | RuntimeException e) {
            obstacle = Failures.cause(e).toString();
        }
        if (obstacle == null) {
            round = null;
        } else if (++begun.steps == STEPS_BEFORE_WARNING) {
            LOG.warn("purged versions are still in the data directory, retrying: cause={}", obstacle);
        }
    }

    private String erased() throws IOException {
        if (erased == null) {
            erased = Files.exists(mark) ? Files.readString(mark, StandardCharsets.ISO_8859_1) : "";
        }
        return erased;
    }

    /** Returns what the round still waits for, or null once it is complete. */
    private @Nullable String erase(Round begun, Compaction.Position now, PersistentLog log) throws IOException {
        long end = logFiles.endOfSegmentsUpTo(begun.index);
        // At least once: only a new entry makes Ratis drop the uncommitted ones of a former leader.
        if (!begun.padded || end >= now.at().getIndex()) {
            if (!log.staleness().isCurrent()) {
                return "this member has not caught up with a leader";
            }
            pad(begun, log);
            // The pause until the next step lets followers fetch the entries that are about to go.
            return "the open segment of the log is not full yet";
        }
        // Beyond the end, because Ratis skips a deletion up to an index that it has had before.
        if (!compaction.cover(Math.max(begun.index, end + 1))) {
            return "no snapshot could be written";
        }
        if (!snapshots.keepOnlyLatest()) {
            return "a snapshot of the leader has arrived in part";
        }
        if (!logFiles.beginsAfter(begun.index)) {
            return "the segments of the log up to entry " + end + " are not deleted yet";
        }
        AtomicFile.write(mark, begun.purge.getBytes(StandardCharsets.ISO_8859_1));
        erased = begun.purge;
        stepsToSkip = STEPS_BETWEEN_ROUNDS;
        LOG.info("purged versions are erased from the data directory");
        return null;
    }

    /** One entry at a time, so that the writes of clients pass in between. */
    private void pad(Round begun, PersistentLog log) throws IOException {
        int left = PADDINGS_PER_STEP;
        do {
            var unused = log.propose(padding())
                    .toCompletableFuture()
                    // The proposal itself must end only with its entry, which frees its share of the heap.
                    .copy()
                    .orTimeout(PADDING_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            begun.padded = true;
        } while (--left > 0 && logFiles.endOfSegmentsUpTo(begun.index) == LogFiles.OPEN);
    }
}
