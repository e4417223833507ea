package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroTimer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Holds the services that changed while an operator had disabled pushes, and schedules their pushes afterwards.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class DeferredServices {

    /** How often to check whether pushes are enabled again. */
    private static final Duration SWITCH_POLL = Duration.ofSeconds(1);

    private final DistroTimer timer;
    private final BooleanSupplier enabled;
    private final Map<ServiceKey, Topic> topics;
    private final PushQueue queue;
    private final Set<ServiceKey> deferred = new LinkedHashSet<>();

    /** {@code topics} is a live view of the services with subscribers. */
    DeferredServices(DistroTimer timer, BooleanSupplier enabled, Map<ServiceKey, Topic> topics, PushQueue queue) {
        this.timer = timer;
        this.enabled = enabled;
        this.topics = topics;
        this.queue = queue;
    }

    void add(ServiceKey service) {
        if (deferred.isEmpty()) {
            timer.after(SWITCH_POLL, this::poll);
        }
        deferred.add(service);
    }

    private void poll() {
        // Drop services without subscribers.
        deferred.retainAll(topics.keySet());
        if (!deferred.isEmpty() && !enabled.getAsBoolean()) {
            timer.after(SWITCH_POLL, this::poll);
            return;
        }
        for (ServiceKey service : deferred) {
            Topic topic = topics.get(service);
            if (topic != null) {
                queue.changed(topic, true);
            }
        }
        deferred.clear();
    }
}
