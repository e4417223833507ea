package io.registry.distro.port;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A clock that excludes process pauses from monotonic time, so that a local pause times out no client or member. The
 * first reader after a pause detects it, on any thread.
 *
 * <p>{@link #start} reads the clock periodically, and a long gap between readings counts as a pause. When the machine
 * is suspended only the wall clock shows the gap, so a forward jump of the wall clock counts as a pause too.
 *
 * <p><b>Threading:</b> thread-safe.
 */
public final class ProcessClock implements DistroClock {

    private static final Duration LOOK_EVERY = Duration.ofMillis(500);

    /**
     * Shorter pauses are harmless: members send a digest every second and time out after 5 s, and SDK calls time out
     * after 3 s.
     */
    private static final long STANDSTILL_MILLIS = 2_500;

    /** A reading this soon after the last one is not stored. */
    private static final long SOON_MILLIS = 100;

    /**
     * The last stored reading.
     *
     * @param millis the machine's monotonic time
     * @param leftOutMillis the total time excluded for pauses
     * @param last the last pause
     */
    private record Seen(long millis, long wallMillis, long leftOutMillis, Standstill last) {

        long processMillis(long nowMillis) {
            return nowMillis - leftOutMillis;
        }
    }

    private final DistroClock machine;
    private volatile @Nullable Seen seen;

    public ProcessClock(DistroClock machine) {
        this.machine = machine;
    }

    /** Starts detecting pauses. */
    public void start(DistroTimer timer) {
        seen = new Seen(machine.monotonicMillis(), machine.wallMillis(), 0, Standstill.NONE);
        lookLater(timer);
    }

    private void lookLater(DistroTimer timer) {
        timer.after(LOOK_EVERY, () -> {
            lookLater(timer);
            monotonicMillis();
        });
    }

    @Override
    public long wallMillis() {
        return machine.wallMillis();
    }

    @Override
    public long monotonicMillis() {
        while (true) {
            // Read the state before the time, or a preempted thread could see time go backwards.
            Seen before = seen;
            long nowMillis = machine.monotonicMillis();
            if (before == null) {
                return nowMillis;
            }
            Seen after = look(before, nowMillis, machine.wallMillis());
            if (after.equals(before) || isReplaced(before, after)) {
                return after.processMillis(nowMillis);
            }
        }
    }

    @Override
    public Standstill standstill() {
        monotonicMillis();
        Seen now = seen;
        return now == null ? Standstill.NONE : now.last();
    }

    /** Compare-and-set of the stored reading. */
    private synchronized boolean isReplaced(Seen before, Seen after) {
        if (!before.equals(seen)) {
            return false;
        }
        seen = after;
        return true;
    }

    private static Seen look(Seen before, long nowMillis, long wallMillis) {
        long passedMillis = nowMillis - before.millis();
        long stoodMillis = Math.max(passedMillis, wallMillis - before.wallMillis());
        if (stoodMillis < STANDSTILL_MILLIS) {
            return passedMillis < SOON_MILLIS
                    ? before
                    : new Seen(nowMillis, wallMillis, before.leftOutMillis(), before.last());
        }
        // Callers may already have read a time up to SOON_MILLIS after the stored reading.
        long leftOutMillis = before.leftOutMillis() + Math.max(0, passedMillis - SOON_MILLIS);
        Standstill last = new Standstill(before.last().number() + 1, stoodMillis, nowMillis - leftOutMillis);
        return new Seen(nowMillis, wallMillis, leftOutMillis, last);
    }
}
