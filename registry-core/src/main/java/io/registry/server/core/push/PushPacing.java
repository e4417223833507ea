package io.registry.server.core.push;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long a change that is not urgent waits for the next change of its service, so that one push carries both.
 * It waits only while the service keeps changing:
 *
 * <ul>
 *   <li>in a scale-out, when several such changes have followed each other within a second;
 *   <li>in a rolling deployment, whose steps are further apart, but only on a member that sends many pushes. There the
 *       removal of the old instance usually takes the new one along.
 * </ul>
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PushPacing {

    /** This many batches of a scale-out leave at once. */
    static final int BURST = 3;

    /** Below this rate, pushes take a few percent of a core. */
    static final int BUSY_PUSHES_PER_SECOND = 1_000;

    /** The longest step of a rolling deployment: the time in which an application starts. */
    static final long STEP_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Just below the 500 ms for which Nacos holds every push. A shorter wait merges less. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(450);

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long lingerNanos;

    private long secondBeganNanos;
    private int pushesInSecond;
    private long busyUntilNanos;

    PushPacing(Duration maxDelay, long nowNanos) {
        this.lingerNanos = Math.min(LINGER_NANOS, maxDelay.toNanos());
        this.secondBeganNanos = nowNanos;
        this.busyUntilNanos = nowNanos;
    }

    /** Returns how long the first change since the last batch of a service waits. */
    long lingerNanos(Topic topic, long nowNanos) {
        long quiet = nowNanos - topic.begunNanos;
        if (quiet >= SECOND_NANOS) {
            topic.burst = 0;
        }
        if (quiet < STEP_NANOS && busyUntilNanos - nowNanos > 0) {
            return lingerNanos;
        }
        return topic.burst < BURST ? 0 : Math.max(0, lingerNanos - quiet);
    }

    void begun(Topic topic, boolean urgent, long nowNanos) {
        topic.begunNanos = nowNanos;
        topic.burst = urgent ? 0 : Math.min(BURST, topic.burst + 1);
    }

    void sent(int pushes, long nowNanos) {
        if (nowNanos - secondBeganNanos >= SECOND_NANOS) {
            secondBeganNanos = nowNanos;
            pushesInSecond = 0;
        }
        pushesInSecond += pushes;
        if (pushesInSecond >= BUSY_PUSHES_PER_SECOND) {
            busyUntilNanos = nowNanos + SECOND_NANOS;
        }
    }
}
