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
 * @param expiresAtMillis of weight and metadata; may be {@link #NEVER}
 * @param enabledExpiresAtMillis of {@code enabled}. The two differ only if both parts are set
 */
public record InstanceOverride(
        @Nullable Double weight,
        @Nullable Boolean enabled,
        Map<String, String> metadata,
        long setAtMillis,
        long expiresAtMillis,
        long enabledExpiresAtMillis) {

    /** No expiry. */
    public static final long NEVER = 0;

    public static final InstanceOverride NONE = new InstanceOverride(null, null, Map.of(), 0, NEVER);

    public InstanceOverride {
        metadata = OrderedMaps.copyOf(metadata);
        if (enabled == null) {
            enabledExpiresAtMillis = expiresAtMillis;
        } else if (weight == null && metadata.isEmpty()) {
            expiresAtMillis = enabledExpiresAtMillis;
        }
    }

    /** An override that expires as a whole. */
    public InstanceOverride(
            @Nullable Double weight,
            @Nullable Boolean enabled,
            Map<String, String> metadata,
            long setAtMillis,
            long expiresAtMillis) {
        this(weight, enabled, metadata, setAtMillis, expiresAtMillis, expiresAtMillis);
    }

    public boolean isEmpty() {
        return weight == null && enabled == null && metadata.isEmpty();
    }

    public boolean hasTwoExpiries() {
        return expiresAtMillis != enabledExpiresAtMillis;
    }

    /** Returns whether all of this override has expired. */
    public boolean isExpired(long wallMillis) {
        return isPast(expiresAtMillis, wallMillis) && isPast(enabledExpiresAtMillis, wallMillis);
    }

    /** Returns whether any of it has. */
    public boolean hasExpiredPart(long wallMillis) {
        return isPast(expiresAtMillis, wallMillis) || isPast(enabledExpiresAtMillis, wallMillis);
    }

    private static boolean isPast(long expiryMillis, long wallMillis) {
        return expiryMillis != NEVER && expiryMillis <= wallMillis;
    }

    /** Returns what has not expired, which may be {@link #NONE}. */
    public InstanceOverride at(long wallMillis) {
        if (isExpired(wallMillis)) {
            return NONE;
        }
        if (isPast(expiresAtMillis, wallMillis)) {
            return new InstanceOverride(null, enabled, Map.of(), setAtMillis, enabledExpiresAtMillis);
        }
        return isPast(enabledExpiresAtMillis, wallMillis)
                ? new InstanceOverride(weight, null, metadata, setAtMillis, expiresAtMillis)
                : this;
    }

    /** Returns the first expiry after a time, or {@link Long#MAX_VALUE}. */
    public long nextExpiry(long wallMillis) {
        return Math.min(
                expiresAtMillis > wallMillis ? expiresAtMillis : Long.MAX_VALUE,
                enabledExpiresAtMillis > wallMillis ? enabledExpiresAtMillis : Long.MAX_VALUE);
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
        return new InstanceOverride(weight, enabled, merged, atMillis, expiresAtMillis, enabledExpiresAtMillis);
    }
}
