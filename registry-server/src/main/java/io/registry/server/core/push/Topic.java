package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryLoop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * A service with subscribers. Schedules its push batches: at once after a quiet period, otherwise after the batching
 * window.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class Topic {

    interface BatchSender {
        /** Starts a batch; {@code dirtySinceNanos} is the time of its oldest change. */
        void begin(Topic topic, PushBatch batch, long dirtySinceNanos);
    }

    final ServiceKey service;
    final Set<PushSlot> slots = new LinkedHashSet<>();
    final Deltas deltas = new Deltas();

    private final RegistryLoop loop;
    private final LongSupplier millis;
    private final long gatherMillis;
    private final BatchSender sender;
    private boolean scheduled;
    private PushBatch last = PushBatch.NONE;
    private long dirtySinceNanos;

    Topic(ServiceKey service, RegistryLoop loop, LongSupplier millis, Duration gather, BatchSender sender) {
        this.service = service;
        this.loop = loop;
        this.millis = millis;
        this.gatherMillis = gather.toMillis();
        this.sender = sender;
    }

    /** Records a change and schedules a batch. */
    void dirty(long nowNanos) {
        if (dirtySinceNanos == 0) {
            dirtySinceNanos = nowNanos;
        }
        if (!scheduled) {
            scheduled = true;
            schedule();
        }
    }

    private void schedule() {
        long wait = last.wait(millis.getAsLong(), gatherMillis);
        if (wait == 0) {
            loop.post(this::begin);
        } else {
            loop.after(Duration.ofMillis(wait), this::begin);
        }
    }

    private void begin() {
        long now = millis.getAsLong();
        if (last.wait(now, gatherMillis) > 0) {
            // The previous batch took longer than expected.
            schedule();
            return;
        }
        scheduled = false;
        last = PushBatch.begin(now);
        long since = dirtySinceNanos;
        dirtySinceNanos = 0;
        sender.begin(this, last, since);
    }
}
