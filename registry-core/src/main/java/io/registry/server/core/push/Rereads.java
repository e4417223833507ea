package io.registry.server.core.push;

import io.registry.server.core.push.ListenerOutcome.Refresh;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Infers from the reads of one connection whether its application fails to refresh. nacos-client calls a listener that
 * has thrown again every 5 s, and each such call makes Spring Cloud Alibaba read some or all of its entries. So the blame
 * goes to all entries that have changed since the connection was last calm. All times are monotonic milliseconds.
 *
 * <p>Retries show about 10 s after a change. The reads of an entry that was being polled before the change are ignored.
 * After a reconnect, retries look like such polling, so the listener counts as having received the text until the
 * application has recovered. An application that begins to poll at a change, reads in bursts, or has several slow
 * listeners that read again, can be mistaken for one that retries.
 *
 * <p><b>Threading</b>: thread-safe. Reads are counted on the threads that serve them.
 */
public final class Rereads {

    /** So long after a change, a client that retries has shown it. */
    public static final Duration EVIDENT_AFTER = Duration.ofSeconds(20);

    /** The reads of an entry, beyond those that good changes cause, which count as retries. */
    private static final int RETRIES_MIN = 2;

    /** A burst of reads right after a change is no retry. */
    private static final long BURST_MILLIS = 8_000;

    /** After so long without a read or a notification, the connection is calm. */
    private static final long CALM_MILLIS = 15_000;

    /** Reads that go on for so long on a calm connection are polling. Those of a start are over sooner. */
    private static final long POLLING_MILLIS = 2_000;

    /** Longer than {@link #CALM_MILLIS}, so that jitter cannot turn polling into retries. */
    private static final long POLLING_GAP_MILLIS = 20_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /** The reads of one entry that the connection listens to. */
    static final class Entry {
        private long notified = NEVER;
        private long lastRead = NEVER;
        private long countedSince = NEVER;
        private int reads;

        /** The first of the present run of reads that no change explains. */
        private long unexplainedSince = NEVER;

        private boolean polled;
    }

    private final Lock lock = new ReentrantLock();
    private long lastCalm = NEVER;
    private long lastNotified = NEVER;
    private long lastActive = NEVER;
    private long lastRetry = NEVER;

    /** Since the connection was last calm. */
    private int changedEntries;

    Rereads() {}

    void notified(Entry entry, long now) {
        lock.lock();
        try {
            if (isCalm(now)) {
                lastCalm = now;
                lastRetry = NEVER;
                changedEntries = 0;
            }
            changedEntries += entry.notified < lastCalm ? 1 : 0;
            entry.notified = now;
            lastNotified = now;
            lastActive = now;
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
            entry.reads = entry.countedSince == lastNotified ? entry.reads + 1 : 1;
            entry.countedSince = lastNotified;
            // Slow polls of several entries in turn must not keep the connection active.
            boolean soon = now - Math.max(entry.lastRead, lastNotified) < CALM_MILLIS;
            entry.lastRead = now;
            if (isCalm(now)) {
                entry.unexplainedSince = entry.unexplainedSince == NEVER ? now : entry.unexplainedSince;
                entry.polled = now - entry.unexplainedSince >= POLLING_MILLIS;
            } else if (soon && !entry.polled) {
                entry.unexplainedSince = NEVER;
                lastActive = now;
                // Each changed entry causes one refresh, and is also fetched by the client.
                int expected = changedEntries + (entry.notified < lastCalm ? 0 : 1);
                if (entry.reads >= expected + RETRIES_MIN && now - lastNotified >= BURST_MILLIS) {
                    lastRetry = now;
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isCalm(long now) {
        return now - lastActive >= CALM_MILLIS;
    }

    /** A notification does not end the retries at once, but its entry is not blamed before they have shown again. */
    ListenerOutcome outcome(Entry entry, long now) {
        lock.lock();
        try {
            if (isCalm(now) || now - lastRetry >= EVIDENT_AFTER.toMillis()) {
                return new ListenerOutcome(ListenerState.RECEIVED, "", isCalm(now) ? Refresh.QUIET : Refresh.UNDECIDED);
            }
            boolean blamed = entry.notified >= lastCalm && entry.notified < lastRetry;
            return new ListenerOutcome(blamed ? ListenerState.RETRYING : ListenerState.RECEIVED, "", Refresh.RETRYING);
        } finally {
            lock.unlock();
        }
    }
}
