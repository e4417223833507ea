package io.registry.server.auth;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * A token bucket of login attempts per key: a burst, then one attempt per pause. A successful attempt is refunded. At
 * the size limit the least recently used key is evicted.
 *
 * <p><b>Threading</b>: thread-safe; the lock guards the map.
 */
final class LoginRateLimiter {

    private final int entriesMax;
    private final int burst;
    private final long pauseNanos;
    private final LongSupplier nanos;
    private final ReentrantLock lock = new ReentrantLock();

    /** When each bucket will be full again, in nanoseconds. */
    private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, true);

    LoginRateLimiter(int entriesMax, int burst, Duration pause, LongSupplier nanos) {
        this.entriesMax = entriesMax;
        this.burst = burst;
        this.pauseNanos = pause.toNanos();
        this.nanos = nanos;
    }

    /** Takes an attempt and returns 0, or returns the nanoseconds until one is available. */
    long take(String bucket) {
        lock.lock();
        try {
            long now = nanos.getAsLong();
            long debt = debt(bucket, now);
            long wait = waitFor(debt);
            if (wait > 0) {
                return wait;
            }
            fullAt.put(bucket, now + debt + pauseNanos);
            if (fullAt.size() > entriesMax) {
                fullAt.remove(fullAt.keySet().iterator().next());
            }
            return 0;
        } finally {
            lock.unlock();
        }
    }

    /** Returns what {@link #take} would, without taking an attempt. */
    long waitNanos(String bucket) {
        lock.lock();
        try {
            return waitFor(debt(bucket, nanos.getAsLong()));
        } finally {
            lock.unlock();
        }
    }

    /** Returns the nanoseconds until a bucket is full. */
    private long debt(String bucket, long now) {
        Long full = fullAt.get(bucket);
        return full == null ? 0 : Math.max(0, full - now);
    }

    private long waitFor(long debt) {
        return Math.max(0, debt + pauseNanos - burst * pauseNanos);
    }

    void giveBack(String bucket) {
        lock.lock();
        try {
            fullAt.computeIfPresent(bucket, (key, full) -> full - pauseNanos);
        } finally {
            lock.unlock();
        }
    }
}
