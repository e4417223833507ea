package io.registry.server.core.push;

import io.registry.server.core.service.InstanceSnapshot;
import io.registry.server.core.service.ServiceDelta;
import io.registry.server.core.service.ServicePayload;
import java.util.IdentityHashMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Caches the deltas to a service's latest revision, so each is computed once for all subscribers.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class Deltas {

    /** There is one delta per filter and base revision. Those above this limit are not cached. */
    private static final int MAX = 32;

    private final IdentityHashMap<InstanceSnapshot, Optional<ServiceDelta>> found = new IdentityHashMap<>();
    private long revision = -1;

    /** Returns the delta, or null if the full list should be sent. */
    @Nullable
    ServiceDelta between(InstanceSnapshot before, ServicePayload now) {
        if (revision != now.revision()) {
            found.clear();
            revision = now.revision();
        }
        Optional<ServiceDelta> known = found.get(before);
        if (known == null) {
            known = Optional.ofNullable(ServiceDelta.between(before, now));
            if (found.size() < MAX) {
                found.put(before, known);
            }
        }
        return known.orElse(null);
    }

    void clear() {
        found.clear();
    }
}
