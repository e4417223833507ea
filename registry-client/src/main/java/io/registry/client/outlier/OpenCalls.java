package io.registry.client.outlier;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The calls to a service that are open and not yet late. A call is late once it has taken far longer than is usual for
 * the service, so a provider that hangs is found without a timeout.
 *
 * <p><b>Threading</b>: under the lock of {@link OutlierDetector}. Times are those of its clock, in nanoseconds.
 */
final class OpenCalls<C> {

    /** No faster call is late. Until this has passed, a provider that hangs still gets its whole share. */
    private static final long PATIENCE_MIN = Duration.ofMillis(500).toNanos();

    private static final int TIMES_THE_USUAL = 4;

    /** A new process loads classes and fills caches in its first calls, and only calls can warm it up. */
    private static final int TIMES_WHILE_WARMING_UP = 5;

    /** The usual duration follows about this many calls. */
    private static final int MEMORY = 32;

    /** Further calls count only by their result. */
    private static final int OPEN_MAX = 10_000;

    // When each call began, the oldest first.
    private final Map<C, Long> ofWarm = new LinkedHashMap<>();
    private final Map<C, Long> ofWarmingUp = new LinkedHashMap<>();

    /** A geometric mean, which neither a rare long report nor a rare fast canary moves far. */
    private double logOfUsual;

    private int answers;
    private long patience = PATIENCE_MIN;

    void add(C call, long now, boolean warmingUp) {
        if (ofWarm.size() + ofWarmingUp.size() < OPEN_MAX) {
            (warmingUp ? ofWarmingUp : ofWarm).put(call, now);
        }
    }

    void remove(C call) {
        if (ofWarm.remove(call) == null) {
            ofWarmingUp.remove(call);
        }
    }

    /** Learns from the duration of a call that has succeeded. */
    void answeredAfter(long nanos) {
        answers = Math.min(MEMORY, answers + 1);
        logOfUsual += (Math.log(Math.max(1_000_000.0, (double) nanos)) - logOfUsual) / answers;
        patience = Math.max(PATIENCE_MIN, (long) (TIMES_THE_USUAL * Math.exp(logOfUsual)));
    }

    /** Removes the calls that are late by now, and passes them on. */
    void expire(long now, Consumer<C> late) {
        expire(ofWarm, now - patience, late);
        expire(ofWarmingUp, now - TIMES_WHILE_WARMING_UP * patience, late);
    }

    private void expire(Map<C, Long> calls, long begunBefore, Consumer<C> late) {
        while (!calls.isEmpty()) {
            Map.Entry<C, Long> oldest = calls.entrySet().iterator().next();
            if (oldest.getValue() - begunBefore >= 0) {
                return;
            }
            C call = oldest.getKey();
            calls.remove(call);
            late.accept(call);
        }
    }
}
