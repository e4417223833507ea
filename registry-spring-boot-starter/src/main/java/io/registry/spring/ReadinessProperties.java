package io.registry.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * A further setting under the same prefix as {@link RegistrationProperties}, whose components are public API.
 *
 * @param followReadiness Whether to register the application only while Spring Boot reports that it accepts traffic.
 */
@ConfigurationProperties("registry.registration")
record ReadinessProperties(@DefaultValue("false") boolean followReadiness) {}
