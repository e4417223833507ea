package io.registry.server.health;

import io.registry.server.health.HealthProbe.Outcome;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the probes of one client's target whether its instances are sick.
 *
 * <ul>
 *   <li>A 503 always counts against them. Another {@linkplain Finding#FAILS failure} counts only if the target has passed
 *       before, or is marked with this very failure. So a wrong port or path takes nothing out.
 *   <li>Several results in a row change the verdict. The first cause stays, so that a changing one causes no push.
 *   <li>After a relapse the target must pass for 15 s, and after each further one for twice as long, up to two minutes.
 *   <li>A verdict that no probe has confirmed for 30 s ends, since this member can no longer see a recovery.
 * </ul>
 *
 * <p><b>Threading</b>: one thread.
 */
final class Verdict {

    static final Duration UNCLEAR_MAX = Duration.ofSeconds(30);

    private static final Duration PROBATION_FIRST = Duration.ofSeconds(15);
    private static final Duration PROBATION_MAX = Duration.ofMinutes(2);

    /** A failure that comes later than this after a recovery is no relapse. */
    private static final Duration RELAPSE_WITHIN = Duration.ofMinutes(10);

    private enum Run {
        PASSING,
        FAILING,
        UNCLEAR
    }

    private @Nullable String cause;
    private boolean hasPassed;
    private @Nullable Run run;
    private long runLength;
    private long runSinceMillis;
    private long probationMillis;
    private @Nullable Long recoveredMillis;

    /** {@code cause} is the mark that the instance has brought along, if any. */
    Verdict(@Nullable String cause) {
        this.cause = cause;
    }

    /** Returns why the instances are sick, or null. */
    @Nullable
    String cause() {
        return cause;
    }

    /** Counts a probe. {@code times} results in a row change the verdict. */
    void take(Outcome outcome, long nowMillis, long times) {
        Run next = switch (Finding.of(outcome)) {
            case PASSES -> Run.PASSING;
            case UNAVAILABLE -> Run.FAILING;
            case FAILS -> hasPassed || Finding.cause(outcome).equals(cause) ? Run.FAILING : Run.UNCLEAR;
            case UNCLEAR -> Run.UNCLEAR;
        };
        if (next != run) {
            run = next;
            runLength = 0;
            runSinceMillis = nowMillis;
        }
        runLength++;
        hasPassed |= run == Run.PASSING;
        if (cause == null && run == Run.FAILING && runLength >= times) {
            cause = Finding.cause(outcome);
            boolean relapse = recoveredMillis != null && nowMillis - recoveredMillis < RELAPSE_WITHIN.toMillis();
            probationMillis = relapse
                    ? Math.min(PROBATION_MAX.toMillis(), Math.max(PROBATION_FIRST.toMillis(), 2 * probationMillis))
                    : 0;
        } else if (cause != null && (hasRecovered(nowMillis, times) || isUnclear(nowMillis))) {
            cause = null;
            recoveredMillis = nowMillis;
        }
    }

    private boolean hasRecovered(long nowMillis, long times) {
        return run == Run.PASSING && runLength >= times && nowMillis - runSinceMillis >= probationMillis;
    }

    /** Returns whether the probes have said nothing for {@link #UNCLEAR_MAX}. */
    boolean isUnclear(long nowMillis) {
        return run == Run.UNCLEAR && nowMillis - runSinceMillis >= UNCLEAR_MAX.toMillis();
    }

    /** Returns whether a few more results like the last one would change the verdict. */
    boolean isAboutToChange(long times) {
        return runLength < times && (cause == null ? run == Run.FAILING : run == Run.PASSING && probationMillis == 0);
    }
}
