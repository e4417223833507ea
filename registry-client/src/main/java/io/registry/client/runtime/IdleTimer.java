package io.registry.client.runtime;

import java.time.Duration;

/**
 * A timer that leaves out the time in which the loop is held up, as it is while it loads classes. It advances in short
 * steps, and a step that comes late counts no more than any other.
 *
 * <p><b>Threading</b>: for the client loop.
 */
final class IdleTimer implements ClientLoop.Timer {

    private static final Duration STEP = Duration.ofMillis(50);

    private final ClientLoop loop;
    private final Runnable task;
    private Duration left;
    private ClientLoop.Timer step = () -> {};

    IdleTimer(ClientLoop loop, Duration delay, Runnable task) {
        this.loop = loop;
        this.left = delay;
        this.task = task;
    }

    void start() {
        if (left.compareTo(STEP) <= 0) {
            step = loop.after(left, task);
        } else {
            left = left.minus(STEP);
            step = loop.after(STEP, this::start);
        }
    }

    @Override
    public void cancel() {
        step.cancel();
    }
}
