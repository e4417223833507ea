package io.registry.server.core.model.naming;

import io.registry.server.core.model.OrderedMaps;
import java.util.Map;

/**
 * Operator settings for one cluster of a service.
 *
 * @param checkPort the port of active health checks, unless {@code useInstancePort} is set
 * @param metadata for display only
 */
public record ClusterConfig(int checkPort, boolean useInstancePort, HealthCheck check, Map<String, String> metadata) {

    /** The defaults of the Nacos protocol. */
    public static final ClusterConfig DEFAULT = new ClusterConfig(80, true, HealthCheck.TCP, Map.of());

    public ClusterConfig {
        metadata = OrderedMaps.copyOf(metadata);
    }
}
