package io.registry.distro.port;

import java.time.Duration;

/**
 * Timers.
 *
 * <p><b>Threading:</b> called on the owner's loop, and runs tasks on that same loop, never inside the call.
 */
@FunctionalInterface
public interface DistroTimer {

    /** Runs a task once after a delay in monotonic time. Zero means as soon as the loop is free. */
    Cancellable after(Duration delay, Runnable task);
}
