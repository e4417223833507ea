package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A service with subscribers.
 *
 * <p><b>Threading</b>: on the loop; {@link #changedSinceNanos} and {@link #slots} may be read from any thread.
 */
final class Topic {

    private static final Comparator<PushSlot> BY_ARRIVAL = (one, other) -> Long.compare(one.number, other.number);

    final ServiceKey service;

    /** In the order of their arrival. */
    final Set<PushSlot> slots = new ConcurrentSkipListSet<>(BY_ARRIVAL);

    /** How many slots it has ever had. */
    long arrivals;

    final Deltas deltas = new Deltas();

    /** How many of the slots are those of {@link Pusher#isConsumer consumers}. */
    int consumers;

    /** The batch that collects the changes until it begins; null if there are none. */
    volatile @Nullable PushBatch pending;

    /** The batch that began last, until it has visited all its slots. */
    volatile @Nullable PushBatch running;

    /**
     * Whether a list was sent since the last change in which the protection threshold shows unhealthy instances as healthy.
     * Even an addition may then take them out of traffic.
     */
    boolean protectionShown;

    /** When the last batch for all slots began; at first, long ago. */
    long begunNanos;

    /** How many batches that were not urgent have closely followed each other. */
    int burst;

    Topic(ServiceKey service, long nowNanos) {
        this.service = service;
        this.begunNanos = nowNanos - TimeUnit.DAYS.toNanos(1);
    }

    /** Returns the time of the oldest change that has not been offered to all slots, or 0. */
    long changedSinceNanos() {
        PushBatch begun = running;
        PushBatch oldest = begun == null ? pending : begun;
        return oldest == null ? 0 : oldest.sinceNanos;
    }
}
