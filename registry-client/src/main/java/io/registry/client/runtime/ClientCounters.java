package io.registry.client.runtime;

import io.registry.api.ClientFigures;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/**
 * A client's counters, cumulative across connections.
 *
 * <p><b>Threading</b>: any thread. A snapshot is not atomic.
 */
public final class ClientCounters {

    private final LongAdder connections = new LongAdder();
    private final LongAdder pushes = new LongAdder();
    private final LongAdder repetitions = new LongAdder();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder answered = new LongAdder();
    private final LongAdder unanswered = new LongAdder();
    private final LongAdder answerNanos = new LongAdder();

    public void connected() {
        connections.increment();
    }

    public void pushed() {
        pushes.increment();
    }

    /** Counts a retry. */
    public void repeated() {
        repetitions.increment();
    }

    /** Counts a rejection, as opposed to a transient failure. */
    public void refused() {
        refusals.increment();
    }

    public void answered(long nanos) {
        answered.increment();
        answerNanos.add(nanos);
    }

    public void unanswered() {
        unanswered.increment();
    }

    /** Returns a snapshot, with the given number of cached services. */
    public ClientFigures figures(int services) {
        return new ClientFigures(
                connections.sum(),
                pushes.sum(),
                repetitions.sum(),
                refusals.sum(),
                answered.sum(),
                unanswered.sum(),
                Duration.ofNanos(answerNanos.sum()),
                services);
    }
}
