package io.registry.server.core.push;

import io.registry.distro.model.ClientId;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks unacknowledged pushes. All have the same timeout, so the oldest expires first and one timer is enough. The
 * timer stops when no push is outstanding.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class Acknowledgements {

    /** Receives the outcome of a push. It must not keep the push: no budget covers that once it has been read. */
    interface Waiter {
        void completed(Outcome outcome);
    }

    enum Outcome {
        ACKNOWLEDGED,
        REFUSED,
        TIMED_OUT
    }

    private record Outstanding(ClientId client, long deadlineMillis, Waiter waiter) {}

    private final DistroTimer timer;
    private final DistroClock clock;
    private final Duration timeout;
    private final Map<Long, Outstanding> waiting = new LinkedHashMap<>();
    private @Nullable Cancellable armed;
    private long last;

    Acknowledgements(DistroTimer timer, DistroClock clock, Duration timeout) {
        this.timer = timer;
        this.clock = clock;
        this.timeout = timeout;
    }

    long nextId() {
        return ++last;
    }

    void await(long id, ClientId client, Waiter waiter) {
        waiting.put(id, new Outstanding(client, clock.monotonicMillis() + timeout.toMillis(), waiter));
        if (armed == null) {
            armed = timer.after(timeout, this::sweep);
        }
    }

    void acknowledged(ClientId client, long id, boolean success) {
        Outstanding found = waiting.get(id);
        // Ignore acknowledgements that are duplicated, late, or sent on the client's next connection.
        if (found != null && found.client().equals(client)) {
            waiting.remove(id);
            found.waiter().completed(success ? Outcome.ACKNOWLEDGED : Outcome.REFUSED);
        }
    }

    /** Ends the wait for a push that a newer one has replaced, without an outcome. False if it is not awaited. */
    boolean forget(long id) {
        return waiting.remove(id) != null;
    }

    int size() {
        return waiting.size();
    }

    private void sweep() {
        long now = clock.monotonicMillis();
        long left = 0;
        try {
            while (!waiting.isEmpty()) {
                Map.Entry<Long, Outstanding> oldest =
                        waiting.entrySet().iterator().next();
                left = oldest.getValue().deadlineMillis() - now;
                if (left > 0) {
                    break;
                }
                waiting.remove(oldest.getKey());
                oldest.getValue().waiter().completed(Outcome.TIMED_OUT);
            }
        } finally {
            armed = waiting.isEmpty() ? null : timer.after(Duration.ofMillis(Math.max(0, left)), this::sweep);
        }
    }
}
