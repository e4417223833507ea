package io.registry.server.raft;

import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AutoCloseableLock;

/**
 * Closes and deletes segments of an open log. Ratis deletes only closed segments, and closes one only when it is full or the
 * term changes. It has no public way to do so earlier, so this takes the steps that it takes after installing a snapshot.
 * {@code LogErasureTest} fails if an upgrade changes them.
 *
 * <p><b>Threading</b>: thread-safe. Ratis waits for the lock of {@link Compaction} inside its own, so do not hold that.
 */
record Segments(RaftServer server, RaftGroupId group) {

    private interface Step {
        void run(SegmentedRaftLog log) throws ReflectiveOperationException;
    }

    long lastIndex() throws IOException {
        return server.getDivision(group).getRaftLog().getNextIndex() - 1;
    }

    /** Makes the next entry begin a new segment. */
    void closeOpen() throws IOException {
        locked(log -> {
            Object cache =
                    open(SegmentedRaftLog.class.getDeclaredField("cache")).get(log);
            Object worker = open(SegmentedRaftLog.class.getDeclaredField("fileLogWorker"))
                    .get(log);
            var close = open(worker.getClass().getDeclaredMethod("closeLogSegment", LogSegment.class));
            var roll = open(cache.getClass().getDeclaredMethod("rollOpenSegment", boolean.class));
            Object segment =
                    open(cache.getClass().getDeclaredMethod("getOpenSegment")).invoke(cache);
            if (segment != null
                    && (Boolean) open(LogSegment.class.getDeclaredMethod("hasEntries"))
                            .invoke(segment)) {
                close.invoke(worker, segment);
                roll.invoke(cache, false);
            }
        });
    }

    /** Starts to delete the closed segments that a snapshot covers. The public method skips an index that it has had before. */
    void deleteUpTo(long snapshotIndex) throws IOException {
        locked(log -> open(SegmentedRaftLog.class.getDeclaredMethod("purgeImpl", long.class))
                .invoke(log, snapshotIndex));
    }

    private void locked(Step step) throws IOException {
        RaftServer.Division division = server.getDivision(group);
        SegmentedRaftLog log = (SegmentedRaftLog) division.getRaftLog();
        // The monitor keeps out the installation of a snapshot, and the lock keeps out appends.
        synchronized (division) {
            AutoCloseableLock lock = log.writeLock();
            try (lock) {
                log.checkLogState();
                step.run(log);
            } catch (InvocationTargetException e) {
                throw new IOException(e.getCause());
            } catch (ReflectiveOperationException e) {
                throw new IOException("this version of Ratis keeps its segments in another way", e);
            }
        }
    }

    private static <T extends AccessibleObject> T open(T member) {
        member.setAccessible(true);
        return member;
    }
}
