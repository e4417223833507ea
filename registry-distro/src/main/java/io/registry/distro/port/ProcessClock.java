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

    private static final Duration READ_INTERVAL = Duration.ofMillis(500);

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
     * @param pausedMillis the total time excluded for pauses
     * @param last the last pause
     */
    private record Reading(long millis, long wallMillis, long pausedMillis, Standstill last) {

        long processMillis(long nowMillis) {
            return nowMillis - pausedMillis;
        }
    }

    private final DistroClock machine;
    private volatile @Nullable Reading reading;

    public ProcessClock(DistroClock machine) {
        this.machine = machine;
    }

    /** Starts detecting pauses. */
    public void start(DistroTimer timer) {
        reading = new Reading(machine.monotonicMillis(), machine.wallMillis(), 0, Standstill.NONE);
        scheduleReading(timer);
    }

    private void scheduleReading(DistroTimer timer) {
        timer.after(READ_INTERVAL, () -> {
            scheduleReading(timer);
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
            Reading before = reading;
            long nowMillis = machine.monotonicMillis();
            if (before == null) {
                return nowMillis;
            }
            Reading after = advance(before, nowMillis, machine.wallMillis());
            if (after.equals(before) || compareAndSet(before, after)) {
                return after.processMillis(nowMillis);
            }
        }
    }

    @Override
    public Standstill standstill() {
        monotonicMillis();
        Reading now = reading;
        return now == null ? Standstill.NONE : now.last();
    }

    /** Compare-and-set of the stored reading. */
    private synchronized boolean compareAndSet(Reading before, Reading after) {
        if (!before.equals(reading)) {
            return false;
        }
        reading = after;
        return true;
    }

    private static Reading advance(Reading before, long nowMillis, long wallMillis) {
        long passedMillis = nowMillis - before.millis();
        long gapMillis = Math.max(passedMillis, wallMillis - before.wallMillis());
        if (gapMillis < STANDSTILL_MILLIS) {
            return passedMillis < SOON_MILLIS
                    ? before
                    : new Reading(nowMillis, wallMillis, before.pausedMillis(), before.last());
        }
        // Callers may already have read a time up to SOON_MILLIS after the stored reading.
        long pausedMillis = before.pausedMillis() + Math.max(0, passedMillis - SOON_MILLIS);
        Standstill last = new Standstill(before.last().number() + 1, gapMillis, nowMillis - pausedMillis);
        return new Reading(nowMillis, wallMillis, pausedMillis, last);
    }
}
