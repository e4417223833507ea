package io.registry.server.core.push;

import io.registry.server.core.service.InstanceSnapshot;
import io.registry.server.core.service.ServiceDelta;
import io.registry.server.core.service.ServicePayload;
import java.util.HashMap;
import java.util.Map;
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

    /** Subscribers that had the same list may now be shown different ones. Both are compared by identity. */
    private record Step(InstanceSnapshot before, InstanceSnapshot now) {

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Step that && before == that.before && now == that.now;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(before) * 31 + System.identityHashCode(now);
        }
    }

    private final Map<Step, Optional<ServiceDelta>> found = new HashMap<>();
    private long revision = -1;

    /** Returns the delta, or null if the full list should be sent. */
    @Nullable
    ServiceDelta between(InstanceSnapshot before, ServicePayload now) {
        if (revision != now.revision()) {
            found.clear();
            revision = now.revision();
        }
        Step step = new Step(before, now.snapshot());
        Optional<ServiceDelta> known = found.get(step);
        if (known == null) {
            known = Optional.ofNullable(ServiceDelta.between(before, now));
            if (found.size() < MAX) {
                found.put(step, known);
            }
        }
        return known.orElse(null);
    }

    void clear() {
        found.clear();
    }
}
