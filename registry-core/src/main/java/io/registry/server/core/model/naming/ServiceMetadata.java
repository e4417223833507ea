package io.registry.server.core.model.naming;

import io.registry.server.core.model.OrderedMaps;
import java.util.Map;

/**
 * Operator settings for a service.
 *
 * @param protectThreshold at or below this share of healthy instances, all are reported healthy; negative means none
 * @param metadata for display only
 */
public record ServiceMetadata(
        boolean ephemeral, float protectThreshold, Map<String, String> metadata, Selector selector) {

    public ServiceMetadata {
        metadata = OrderedMaps.copyOf(metadata);
    }

    /** Returns the defaults that a service gets when one of its clusters is configured first. */
    public static ServiceMetadata plain(boolean ephemeral) {
        return new ServiceMetadata(ephemeral, 0, Map.of(), Selector.NONE);
    }
}
