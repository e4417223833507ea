package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A service with subscribers.
 *
 * <p><b>Threading</b>: on the loop; {@link #changedSinceNanos} may be called from any thread.
 */
final class Topic {

    final ServiceKey service;
    final Set<PushSlot> slots = new LinkedHashSet<>();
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
