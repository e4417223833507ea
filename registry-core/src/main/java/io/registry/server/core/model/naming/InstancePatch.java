package io.registry.server.core.model.naming;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A partial update of an {@link InstanceOverride}; null leaves a field unchanged.
 *
 * @param metadata replaces all metadata of the override
 */
public record InstancePatch(
        @Nullable Double weight,
        @Nullable Boolean enabled,
        @Nullable Map<String, String> metadata) {

    /** Preserves the override's expiry. */
    public InstanceOverride applyTo(InstanceOverride before, long atMillis) {
        return new InstanceOverride(
                weight == null ? before.weight() : weight,
                enabled == null ? before.enabled() : enabled,
                metadata == null ? before.metadata() : metadata,
                atMillis,
                before.expiresAtMillis(),
                before.enabledExpiresAtMillis());
    }
}
