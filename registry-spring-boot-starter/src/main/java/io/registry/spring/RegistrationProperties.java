package io.registry.spring;

import io.registry.api.model.Instance;
import java.time.Duration;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the application's own registration.
 *
 * @param enabled Whether to register the application.
 * @param service Service name. If empty, the application name.
 * @param group Group. If empty, the client's group.
 * @param cluster Cluster name. If empty, DEFAULT.
 * @param ip Address to register. If empty, a specific server.address, else the address that reaches the registry.
 * @param port Port to register. If 0, the web server's port, or else the gRPC server's.
 * @param weight Weight, 0 to 10,000.
 * @param metadata Metadata for consumers.
 * @param leaveTimeout How long shutdown waits for consumers to acknowledge the deregistration, capped at 60 s.
 * @param linger How long the port then stays open, for consumers that poll or had already selected this instance.
 */
@ConfigurationProperties("registry.registration")
public record RegistrationProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("") String service,
        @DefaultValue("") String group,
        @DefaultValue("DEFAULT") String cluster,
        @DefaultValue("") String ip,
        @DefaultValue("0") int port,
        @DefaultValue("1") double weight,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue("5s") Duration leaveTimeout,
        @DefaultValue("500ms") Duration linger) {

    /** The longest that a server waits for consumers. */
    private static final Duration LEAVE_TIMEOUT_MAX = Duration.ofSeconds(60);

    /** Copies the metadata, fills in the cluster and rejects negative durations. */
    public RegistrationProperties {
        refuseNegative("leave-timeout", leaveTimeout);
        refuseNegative("linger", linger);
        leaveTimeout = leaveTimeout.compareTo(LEAVE_TIMEOUT_MAX) > 0 ? LEAVE_TIMEOUT_MAX : leaveTimeout;
        cluster = cluster.isBlank() ? Instance.DEFAULT_CLUSTER : cluster;
        metadata = Map.copyOf(metadata);
    }

    private static void refuseNegative(String name, Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException(
                    "registry.registration." + name + ": " + value + " (expected: 0 or more)");
        }
    }
}
