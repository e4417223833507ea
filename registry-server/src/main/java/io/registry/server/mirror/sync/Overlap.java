package io.registry.server.mirror.sync;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Leaves out of an export the addresses that are registered on the other side too, because Nacos would list them
 * twice. It does so only after a while: a provider that registers here and then deregisters there must leave no gap.
 *
 * <p>Times are monotonic. <b>Threading</b>: one thread.
 */
final class Overlap {

    static final Duration ALLOWED = Duration.ofSeconds(10);

    private Map<InstanceKey, Long> endMillis = Map.of();
    private long dueMillis = Long.MAX_VALUE;

    /** Returns the copies to export. {@code there} are the healthy instances that are registered on the other side. */
    List<Instance> filter(List<Instance> copies, Set<InstanceKey> there, long nowMillis) {
        Map<InstanceKey, Long> ends = new HashMap<>();
        List<Instance> exported = new ArrayList<>();
        dueMillis = Long.MAX_VALUE;
        for (Instance copy : copies) {
            if (there.contains(copy.key())) {
                long end = endMillis.getOrDefault(copy.key(), nowMillis + ALLOWED.toMillis());
                ends.put(copy.key(), end);
                if (end <= nowMillis) {
                    continue;
                }
                dueMillis = Math.min(dueMillis, end);
            }
            exported.add(copy);
        }
        endMillis = ends;
        return exported;
    }

    /** Returns whether time alone has changed the result of {@link #filter}. */
    boolean isDue(long nowMillis) {
        return dueMillis <= nowMillis;
    }
}
