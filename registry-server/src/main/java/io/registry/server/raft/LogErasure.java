package io.registry.server.raft;

import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes purged texts from this member's files: it closes the open segment, writes a snapshot, and deletes all that came
 * before. The state names the latest purge, and a file the latest that was erased here. So a member that crashes meanwhile, or
 * learns of the purge from a snapshot, still does it.
 *
 * <p><b>Threading</b>: one thread; blocks.
 */
final class LogErasure {

    private static final Logger LOG = LoggerFactory.getLogger(LogErasure.class);

    /** A follower that installs a snapshot needs the entries after it, so a series of purges must leave them for a while. */
    private static final int STEPS_BETWEEN_ROUNDS = 15;

    /**
     * An erasure under way.
     *
     * @param applied no later entry holds a purged text
     * @param closedEnd no segment with such an entry ends later
     */
    private record Round(String purge, long applied, long closedEnd) {}

    private final Path mark;
    private final LogFiles logFiles;
    private final SnapshotFiles snapshots;
    private final Compaction compaction;
    private @Nullable String erased;
    private @Nullable Round round;
    private boolean failing;
    private int stepsToSkip;

    /** {@code root} is the directory of the Raft group. */
    LogErasure(Path root, SnapshotFiles snapshots, Compaction compaction) {
        this.mark = root.resolve("last-purge");
        this.logFiles = new LogFiles(root.resolve("current"));
        this.snapshots = snapshots;
        this.compaction = compaction;
    }

    /** Call about once a second. The pause after the first step lets followers fetch the entries that are about to go. */
    void step(Compaction.Position now, Segments segments) {
        String purge = now.state().switches().get(ClusterSwitches.LAST_PURGE);
        try {
            if (round != null) {
                finish(round, segments);
            } else if (stepsToSkip > 0) {
                stepsToSkip--;
            } else if (purge != null && !purge.equals(erased())) {
                segments.closeOpen();
                round = new Round(purge, now.at().getIndex(), segments.lastIndex());
            }
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing) {
                LOG.warn("purged versions are still in the data directory, retrying: cause={}", e.toString());
            }
            failing = true;
        }
    }

    private String erased() throws IOException {
        if (erased == null) {
            erased = Files.exists(mark) ? Files.readString(mark, StandardCharsets.ISO_8859_1) : "";
        }
        return erased;
    }

    private void finish(Round begun, Segments segments) throws IOException {
        // A new leader may have truncated the log since.
        long end = Math.min(begun.closedEnd(), segments.lastIndex());
        if (!compaction.cover(end)) {
            return;
        }
        segments.deleteUpTo(end);
        if (snapshots.keepOnlyLatest() && logFiles.beginsAfter(begun.applied())) {
            AtomicFile.write(mark, begun.purge().getBytes(StandardCharsets.ISO_8859_1));
            erased = begun.purge();
            round = null;
            stepsToSkip = STEPS_BETWEEN_ROUNDS;
            LOG.info("purged versions are erased from the data directory");
        }
    }
}
