package io.registry.distro.task;

import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A single timer for the earliest of many deadlines.
 *
 * <p>It may fire early, for a deadline that no longer applies. The callback must check what is due and rearm it.
 *
 * <p><b>Threading:</b> runs on the owner's loop.
 */
public final class WakeUp {

    public static final long NEVER = Long.MAX_VALUE;

    private final DistroClock clock;
    private final DistroTimer timer;
    private final Runnable onDue;
    private @Nullable Cancellable armed;
    private long armedForMillis = NEVER;

    public WakeUp(DistroClock clock, DistroTimer timer, Runnable onDue) {
        this.clock = clock;
        this.timer = timer;
        this.onDue = onDue;
    }

    /** Makes the timer fire no later than a monotonic deadline. {@link #NEVER} cancels it. */
    public void arm(long deadlineMillis) {
        if (deadlineMillis == NEVER) {
            disarm();
        } else if (armed == null || deadlineMillis < armedForMillis) {
            disarm();
            armedForMillis = deadlineMillis;
            long delayMillis = Math.max(0, deadlineMillis - clock.monotonicMillis());
            armed = timer.after(Duration.ofMillis(delayMillis), this::ring);
        }
    }

    private void ring() {
        armed = null;
        armedForMillis = NEVER;
        onDue.run();
    }

    private void disarm() {
        if (armed != null) {
            armed.cancel();
            armed = null;
            armedForMillis = NEVER;
        }
    }
}
