package io.registry.server.core.model.naming;

import io.registry.api.model.Instance;
import io.registry.server.core.model.OrderedMaps;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Operator settings for instances. They are stored separately from registrations and applied when a view is built.
 * Times are epoch milliseconds from the member that received the call, so applying a command needs no clock.
 *
 * @param weight null keeps the registered value
 * @param enabled null keeps the registered value
 * @param metadata overrides the registered metadata key by key
 * @param setAtMillis the last update; also serves as the override's version
 * @param expiresAtMillis may be {@link #NEVER}
 */
public record InstanceOverride(
        @Nullable Double weight,
        @Nullable Boolean enabled,
        Map<String, String> metadata,
        long setAtMillis,
        long expiresAtMillis) {

    /** No expiry. */
    public static final long NEVER = 0;

    public static final InstanceOverride NONE = new InstanceOverride(null, null, Map.of(), 0, NEVER);

    public InstanceOverride {
        metadata = OrderedMaps.copyOf(metadata);
    }

    public boolean isEmpty() {
        return weight == null && enabled == null && metadata.isEmpty();
    }

    /** Returns whether this override has expired. */
    public boolean isExpired(long wallMillis) {
        return expiresAtMillis != NEVER && expiresAtMillis <= wallMillis;
    }

    /** Applies this override to an instance. */
    public Instance applyTo(Instance registered) {
        Map<String, String> merged = registered.metadata();
        if (!metadata.isEmpty()) {
            merged = new LinkedHashMap<>(merged);
            merged.putAll(metadata);
        }
        return registered.with(
                weight == null ? registered.weight() : weight,
                enabled == null ? registered.enabled() : enabled,
                merged);
    }

    /** Adds the given metadata, or removes its keys if {@code remove} is set. */
    public InstanceOverride merged(Map<String, String> change, boolean remove, long atMillis) {
        Map<String, String> merged = new LinkedHashMap<>(metadata);
        if (remove) {
            change.keySet().forEach(merged::remove);
        } else {
            merged.putAll(change);
        }
        return new InstanceOverride(weight, enabled, merged, atMillis, expiresAtMillis);
    }
}
