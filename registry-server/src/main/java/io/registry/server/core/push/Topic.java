package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryLoop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * A service that somebody subscribes to, and when the next wave of pushes about it begins: at once after a quiet time,
 * else when changes have gathered.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class Topic {

    /** Pushes what has changed. */
    interface Waves {
        /** Begins a wave; the change that was seen first was seen at {@code dirtySinceNanos}. */
        void begin(Topic topic, PushBatch wave, long dirtySinceNanos);
    }

    final ServiceKey service;
    final Set<PushSlot> slots = new LinkedHashSet<>();
    final Deltas deltas = new Deltas();

    private final RegistryLoop loop;
    private final LongSupplier millis;
    private final long gatherMillis;
    private final Waves waves;
    private boolean scheduled;
    private PushBatch last = PushBatch.NONE;
    private long dirtySinceNanos;

    Topic(ServiceKey service, RegistryLoop loop, LongSupplier millis, Duration gather, Waves waves) {
        this.service = service;
        this.loop = loop;
        this.millis = millis;
        this.gatherMillis = gather.toMillis();
        this.waves = waves;
    }

    /** Takes in that the service has changed. */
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
            // The wave before has taken longer than it was given.
            schedule();
            return;
        }
        scheduled = false;
        last = PushBatch.begin(now);
        long since = dirtySinceNanos;
        dirtySinceNanos = 0;
        waves.begin(this, last, since);
    }
}
