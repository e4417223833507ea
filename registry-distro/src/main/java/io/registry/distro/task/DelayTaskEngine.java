package io.registry.distro.task;

import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Schedules at most one pending task per key. A second submission merges with the pending task and keeps the earlier
 * deadline.
 *
 * <p>Tasks run in order of deadline, then of first submission. A task submitted by a running task waits for the next
 * turn, even with no delay.
 *
 * <p><b>Threading:</b> the engine and its tasks run on the owner's loop.
 *
 * <p><b>Bounds:</b> at the limit of pending keys, new keys are rejected and pending ones still merge.
 *
 * <p><b>Errors:</b> a task that throws is dropped and the exception propagates to the timer. The other tasks run in the
 * next turn.
 *
 * @param <K> the key; must implement {@code equals} and {@code hashCode}
 */
public final class DelayTaskEngine<K> {

    /** Keeps a burst of due tasks from blocking the loop. The rest run in the next turn. */
    private static final int TASKS_PER_TURN = 256;

    private final DistroClock clock;
    private final WakeUp wakeUp;
    private final int tasksMax;
    private final Map<K, Scheduled<K>> byKey = new LinkedHashMap<>();
    private final TreeSet<Scheduled<K>> byTime =
            new TreeSet<>(Comparator.comparingLong(Scheduled<K>::dueMillis).thenComparingLong(Scheduled<K>::sequence));
    private long nextSequence;

    public DelayTaskEngine(DistroClock clock, DistroTimer timer, int tasksMax) {
        if (tasksMax < 1) {
            throw new IllegalArgumentException("tasksMax: " + tasksMax + " (expected: at least 1)");
        }
        this.clock = clock;
        this.wakeUp = new WakeUp(clock, timer, this::runDue);
        this.tasksMax = tasksMax;
    }

    /**
     * Schedules a task, or merges it with the key's pending task.
     *
     * @param delay truncated to milliseconds; negative counts as zero
     * @return false if the key is new and the engine is full
     */
    public boolean submit(K key, Duration delay, DelayTask task) {
        long dueMillis = clock.monotonicMillis() + Math.max(0, delay.toMillis());
        Scheduled<K> scheduled = byKey.get(key);
        if (scheduled == null) {
            if (byKey.size() >= tasksMax) {
                return false;
            }
            put(new Scheduled<>(key, dueMillis, nextSequence++, task));
        } else {
            DelayTask merged = scheduled.task().merge(task);
            byTime.remove(scheduled);
            put(new Scheduled<>(key, Math.min(scheduled.dueMillis(), dueMillis), scheduled.sequence(), merged));
        }
        arm();
        return true;
    }

    /** Cancels the key's pending task; returns whether there was one. */
    public boolean cancel(K key) {
        Scheduled<K> scheduled = byKey.remove(key);
        if (scheduled == null) {
            return false;
        }
        byTime.remove(scheduled);
        arm();
        return true;
    }

    public boolean isWaiting(K key) {
        return byKey.containsKey(key);
    }

    public int size() {
        return byKey.size();
    }

    private void put(Scheduled<K> scheduled) {
        byKey.put(scheduled.key(), scheduled);
        byTime.add(scheduled);
    }

    private void runDue() {
        Slice slice = Slice.begin(clock);
        long nowMillis = slice.begunMillis();
        long sequenceAtStart = nextSequence;
        try {
            for (int run = 0; run < TASKS_PER_TURN && !byTime.isEmpty() && !slice.isOver(); run++) {
                Scheduled<K> first = byTime.first();
                if (first.dueMillis() > nowMillis || first.sequence() >= sequenceAtStart) {
                    break;
                }
                byTime.remove(first);
                byKey.remove(first.key());
                first.task().run();
            }
        } finally {
            arm();
        }
    }

    private void arm() {
        wakeUp.arm(byTime.isEmpty() ? WakeUp.NEVER : byTime.first().dueMillis());
    }

    private record Scheduled<K>(K key, long dueMillis, long sequence, DelayTask task) {}
}
