package io.registry.proto.payload;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance as a client sends it, not validated. Properties derived from the metadata are omitted.
 *
 * @param instanceId the id that the application chose, or null
 * @param ip may be empty
 * @param port valid in 0..65535
 * @param weight valid in 0..10000; defaults to 1; may be NaN or infinite
 * @param healthy defaults to true
 * @param enabled defaults to true
 * @param ephemeral defaults to true; the server goes by the request type instead
 * @param clusterName null if omitted
 * @param serviceName bare or grouped; null if omitted, as most clients do
 * @param metadata in the client's order, with empty strings for null values; unmodifiable
 */
public record WireInstance(
        @Nullable String instanceId,
        String ip,
        int port,
        double weight,
        boolean healthy,
        boolean enabled,
        boolean ephemeral,
        @Nullable String clusterName,
        @Nullable String serviceName,
        Map<String, String> metadata) {}
