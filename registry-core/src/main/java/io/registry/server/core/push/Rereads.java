package io.registry.server.core.push;

import io.registry.server.core.push.ListenerOutcome.Refresh;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Infers from the reads of one connection whether its application fails to refresh. nacos-client calls a listener that
 * has thrown again every 5 s, and each such call makes Spring Cloud Alibaba read all entries that it imports. So the
 * blame goes to the entries that were notified last. All times are monotonic milliseconds.
 *
 * <p><b>Threading</b>: thread-safe. Reads are counted on the threads that serve them.
 */
public final class Rereads {

    /** So long after a change, a client that retries has shown it. */
    public static final Duration EVIDENT_AFTER = Duration.ofSeconds(20);

    /** Notifications that follow each other this closely count as one change. */
    private static final long ONE_CHANGE_MILLIS = 5_000;

    /** A good change causes one read by the client, and one for the refresh of each of its entries. */
    private static final int READS_BEYOND_ENTRIES = 3;

    /** A burst of reads right after a change is no retry. */
    private static final long BURST_MILLIS = 8_000;

    /** So long without a read ends the suspicion. */
    private static final long QUIET_MILLIS = 15_000;

    /** Reads without a change that go on for so long are polling. Those of a start are over sooner. */
    private static final long POLLING_MILLIS = 2_000;

    /** Longer than {@link #QUIET_MILLIS}, so that jitter cannot turn polling into retries. */
    private static final long POLLING_GAP_MILLIS = 20_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /** The reads of one entry that the connection listens to. */
    static final class Entry {
        private @Nullable Change change;
        private long countedSince = NEVER;
        private int count;
        private long lastRead = NEVER;

        /** The first of the present run of reads that no change explains. */
        private long unexplainedSince = NEVER;

        private boolean polled;
    }

    private static final class Change {
        long notified;
        long lastActive;
        int entries;
        boolean retried;
    }

    private final Lock lock = new ReentrantLock();
    private @Nullable Change latest;
    private long lastRetry = NEVER;

    Rereads() {}

    void notified(Entry entry, long now) {
        lock.lock();
        try {
            if (latest == null || now - latest.notified > ONE_CHANGE_MILLIS) {
                latest = new Change();
            }
            latest.notified = now;
            latest.lastActive = now;
            if (entry.change != latest) {
                entry.change = latest;
                latest.entries++;
            }
        } finally {
            lock.unlock();
        }
    }

    void read(Entry entry, long now) {
        lock.lock();
        try {
            if (now - entry.lastRead > POLLING_GAP_MILLIS) {
                entry.polled = false;
                entry.unexplainedSince = NEVER;
            }
            entry.lastRead = now;
            if (entry.polled) {
                return;
            }
            if (entry.change != null && isOpen(entry.change, now)) {
                count(entry, entry.change, now);
            }
            if (latest != null && isOpen(latest, now) || now - lastRetry < QUIET_MILLIS) {
                entry.unexplainedSince = NEVER;
            } else if (entry.unexplainedSince == NEVER) {
                entry.unexplainedSince = now;
            } else {
                entry.polled = now - entry.unexplainedSince >= POLLING_MILLIS;
            }
        } finally {
            lock.unlock();
        }
    }

    private void count(Entry entry, Change change, long now) {
        entry.count = entry.countedSince == change.notified ? entry.count + 1 : 1;
        entry.countedSince = change.notified;
        change.lastActive = now;
        change.retried |= entry.count >= change.entries + READS_BEYOND_ENTRIES && now - change.notified >= BURST_MILLIS;
        if (change.retried) {
            lastRetry = now;
        }
    }

    /** Returns whether reads still count against a change. One that is being retried outlasts later changes. */
    private boolean isOpen(Change change, long now) {
        return (change == latest || change.retried) && now - change.lastActive < QUIET_MILLIS;
    }

    /** Returns whether the entry is being retried, or may prove to be without a further notification. */
    boolean isSuspect(Entry entry, long now) {
        lock.lock();
        try {
            return entry.change != null && isOpen(entry.change, now);
        } finally {
            lock.unlock();
        }
    }

    ListenerOutcome outcome(Entry entry, long now) {
        lock.lock();
        try {
            Change change = entry.change;
            if (change != null && change.retried && !entry.polled && isOpen(change, now)) {
                return new ListenerOutcome(ListenerState.RETRYING, "", Refresh.RETRYING);
            }
            if (now - lastRetry < QUIET_MILLIS) {
                return new ListenerOutcome(ListenerState.RECEIVED, "", Refresh.RETRYING);
            }
            // Retries that began on an earlier connection look like polling.
            return now - entry.lastRead < QUIET_MILLIS
                            || change != null && now - change.notified < EVIDENT_AFTER.toMillis()
                    ? new ListenerOutcome(ListenerState.RECEIVED, "", Refresh.UNDECIDED)
                    : ListenerOutcome.RECEIVED;
        } finally {
            lock.unlock();
        }
    }
}
