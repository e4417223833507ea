package io.registry.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Whether the servers have proved unreachable, so that waiting for them is pointless if a list from disk can answer.
 *
 * <p><b>Threading</b>: for the client loop, but for {@link #isOn()}.
 */
final class Outage {

    private final List<Runnable> waiting = new ArrayList<>();
    private volatile boolean on;

    boolean isOn() {
        return on;
    }

    void begin() {
        on = true;
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }

    /** Notes that a server has responded. */
    void end() {
        on = false;
    }

    /** Runs a task now if there is an outage, else when the next one begins. */
    void whenOn(Runnable task) {
        if (on) {
            task.run();
        } else {
            waiting.add(task);
        }
    }
}
