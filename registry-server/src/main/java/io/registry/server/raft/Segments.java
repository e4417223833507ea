package io.registry.server.raft;

import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;

/**
 * Closes and deletes segments of an open log. Ratis deletes only closed segments, and closes one only when it is full or the
 * term changes. It has no public way to do so earlier, so this takes the steps that it takes after installing a snapshot.
 * {@code LogErasureTest} fails if an upgrade changes them.
 *
 * <p><b>Threading</b>: thread-safe. Ratis waits for the lock of {@link Compaction} inside its own, so hold that
 * only where Ratis has called.
 */
record Segments(RaftServer server, RaftGroupId group) {

    private static final int WAIT_SECONDS = 5;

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
            Object worker = worker(log);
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

    /**
     * Waits until Ratis has done all that is queued for the files. It drops that queue when it installs a snapshot: a
     * segment that it takes for closed would stay open, and one that it takes for deleted would stay.
     */
    void awaitFiles() throws IOException {
        var done = new CompletableFuture<CompletableFuture<?>>();
        locked(log -> {
            // The deletion of no segments marks the end of the queue.
            Class<?> type = Class.forName(SegmentedRaftLogCache.class.getName() + "$TruncationSegments");
            Object none = open(type.getDeclaredConstructors()[0]).newInstance("none", null, List.of());
            Object worker = worker(log);
            var purge = open(worker.getClass().getDeclaredMethod("purge", type));
            done.complete((CompletableFuture<?>)
                    open(purge.getReturnType().getDeclaredMethod("getFuture")).invoke(purge.invoke(worker, none)));
        });
        IOUtils.getFromFuture(
                done.join(), () -> "the work on the log's files", TimeDuration.valueOf(WAIT_SECONDS, TimeUnit.SECONDS));
    }

    private static Object worker(SegmentedRaftLog log) throws ReflectiveOperationException {
        return open(SegmentedRaftLog.class.getDeclaredField("fileLogWorker")).get(log);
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
