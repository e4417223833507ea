package io.registry.server.core.push;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the {@link PushQueue}: the latest state of a service for all its slots, or for one. It holds no state
 * itself, so any number of changes merge while it waits.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PushBatch {

    final Topic topic;

    /** The time of the oldest change. */
    final long sinceNanos;

    boolean urgent;

    /** When the batch stops waiting for the budget. Set when it enters the queue. */
    long dueNanos;

    private final @Nullable PushSlot only;
    private Iterator<PushSlot> left = Collections.emptyIterator();

    /** {@code only} is null for all slots. */
    PushBatch(Topic topic, @Nullable PushSlot only, long sinceNanos) {
        this.topic = topic;
        this.only = only;
        this.sinceNanos = sinceNanos;
    }

    /** Fixes the slots. Those that subscribe later get the state in their response. */
    void begin() {
        left = (only == null ? List.copyOf(topic.slots) : List.of(only)).iterator();
    }

    /** Returns whether the batch has begun and has slots left. */
    boolean isRunning() {
        return left.hasNext();
    }

    PushSlot next() {
        return left.next();
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - dueNanos >= 0;
    }
}
