package io.registry.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Further settings under the same prefix as {@link RegistrationProperties}, whose components are public API.
 *
 * @param followReadiness Whether to register the application only while Spring Boot reports that it accepts traffic.
 * @param reportHealth Whether to be listed as unhealthy while the application, once ready, refuses traffic or its readiness group fails.
 */
@ConfigurationProperties("registry.registration")
record ReadinessProperties(
        @DefaultValue("false") boolean followReadiness,
        @DefaultValue("true") boolean reportHealth) {}
