package io.registry.spring;

import java.time.Duration;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the application's own registration.
 *
 * @param enabled whether to register the application
 * @param service the service name; the application name if empty
 * @param group the group; the client's group if empty
 * @param cluster the cluster name
 * @param ip the address; detected if empty
 * @param port the port; the web server's port if 0
 * @param weight the weight, 0 to 10,000
 * @param metadata metadata for consumers
 * @param leaveTimeout how long shutdown waits for consumers to acknowledge the deregistration; capped at 60 s
 * @param linger how long the port then stays open for consumers that had already selected this instance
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

    /** Copies the metadata and rejects negative durations. */
    public RegistrationProperties {
        refuseNegative("leave-timeout", leaveTimeout);
        refuseNegative("linger", linger);
        leaveTimeout = leaveTimeout.compareTo(LEAVE_TIMEOUT_MAX) > 0 ? LEAVE_TIMEOUT_MAX : leaveTimeout;
        metadata = Map.copyOf(metadata);
    }

    private static void refuseNegative(String name, Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException(
                    "registry.registration." + name + ": " + value + " (expected: 0 or more)");
        }
    }
}
