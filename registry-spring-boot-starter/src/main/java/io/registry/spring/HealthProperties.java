package io.registry.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the health indicator.
 *
 * @param failureStatus Status while the registry is unreachable, or has not accepted all requests. DEGRADED leaves the
 *     application's overall health alone; DOWN makes it answer 503.
 * @param requireRegistration Whether the status is DOWN until the application has first been registered. Also defines the
 *     health group startup, for a startup probe.
 */
@ConfigurationProperties("registry.health")
record HealthProperties(
        @DefaultValue("DEGRADED") String failureStatus,
        @DefaultValue("false") boolean requireRegistration) {

    HealthProperties {
        if (!failureStatus.matches("[A-Z][A-Z_]*")) {
            throw new IllegalArgumentException("registry.health.failure-status: " + failureStatus
                    + " (expected: a status in upper case, such as DEGRADED or DOWN)");
        }
    }
}
