package io.registry.distro.model;

import java.util.function.LongSupplier;

/**
 * The hybrid logical clock for versions.
 *
 * <p>A hybrid time is epoch milliseconds times 65,536, plus a counter. On one node it never repeats or decreases, even
 * if the wall clock does, and it exceeds every time the node has seen. A wall clock that is far ahead pulls the other
 * nodes forward. That preserves order, and {@link #driftMillis()} reports it.
 *
 * <p><b>Threading:</b> runs on the owner's loop.
 */
public final class HybridClock {

    private static final int COUNTER_BITS = 16;

    /** Ten years. This bound only prevents overflow: a wrong clock must not isolate a node. */
    private static final long AHEAD_MILLIS_MAX = 10L * 365 * 24 * 60 * 60 * 1000;

    /**
     * 2026-01-01T00:00Z, a lower bound for the present, so that a node with a reset clock still accepts peers' times.
     */
    private static final long EARLIEST_PRESENT_MILLIS = 1_767_225_600_000L;

    private final LongSupplier wallMillis;
    private long last;

    /** Creates a clock. The wall clock, in epoch milliseconds, may be wrong and may jump. */
    public HybridClock(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    public static long hybridOf(long millis, int counter) {
        return (millis << COUNTER_BITS) + counter;
    }

    public static long millisOf(long hybrid) {
        return hybrid >>> COUNTER_BITS;
    }

    /** Returns a fresh hybrid time: above everything seen, above {@code floor}, and not below the wall clock. */
    public long next(long floor) {
        last = Math.max(wall(), Math.max(last, floor) + 1);
        return last;
    }

    /** Returns the hybrid clock: not below anything seen, nor below the wall clock. */
    public long now() {
        last = Math.max(last, wall());
        return last;
    }

    /** Advances the clock to at least the given time. */
    public void seen(long hybrid) {
        last = Math.max(last, hybrid);
    }

    /** Whether a time is plausible, even for a badly set clock. Other times must be rejected. */
    public boolean isPlausible(long hybrid) {
        long reference = Math.max(wallMillis.getAsLong(), EARLIEST_PRESENT_MILLIS);
        return millisOf(hybrid) <= reference + AHEAD_MILLIS_MAX;
    }

    /** Returns the hybrid clock in epoch milliseconds. It never decreases. */
    public long millis() {
        return millisOf(now());
    }

    /** Returns the hybrid clock's lead over the wall clock, or 0. */
    public long driftMillis() {
        return Math.max(0, millisOf(last) - wallMillis.getAsLong());
    }

    private long wall() {
        return hybridOf(Math.max(0, wallMillis.getAsLong()), 0);
    }
}
