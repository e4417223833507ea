package io.registry.server.core.push;

import io.registry.distro.port.Cancellable;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the {@link PushQueue}: some clients that are to get the latest state of something. It holds no state
 * itself, so any number of changes merge while it waits.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PushBatch {

    /** By deadline, and then by arrival. */
    static final Comparator<PushBatch> ORDER = (one, other) ->
            Long.signum(one.dueNanos == other.dueNanos ? one.arrival - other.arrival : one.dueNanos - other.dueNanos);

    /** {@code push} sends to the client, and returns the same as a {@link PushQueue.Sender}. */
    record Recipient(Pusher pusher, LongSupplier push) {}

    /** The service, if the batch is for all its slots. */
    final @Nullable Topic topic;

    /** The time of the oldest change. */
    final long sinceNanos;

    boolean urgent;

    /** The timer that puts the batch into the queue; null once it is there. */
    @Nullable
    Cancellable gathering;

    /** When the batch stops waiting for the budget. Set, like {@link #arrival}, when it enters the queue. */
    long dueNanos;

    long arrival;

    private final Supplier<List<Recipient>> recipients;
    private Iterator<Recipient> left = Collections.emptyIterator();

    PushBatch(@Nullable Topic topic, long sinceNanos, boolean urgent, Supplier<List<Recipient>> recipients) {
        this.topic = topic;
        this.sinceNanos = sinceNanos;
        this.urgent = urgent;
        this.recipients = recipients;
    }

    /** Fixes the recipients. Clients that subscribe later get the state in their response. */
    void begin() {
        left = recipients.get().iterator();
    }

    /** Returns whether the batch has begun and has recipients left. */
    boolean isRunning() {
        return left.hasNext();
    }

    Recipient next() {
        return left.next();
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - dueNanos >= 0;
    }
}
