package io.registry.spring.internal.config;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of imported configuration.
 *
 * @param timeout How long a start tries to read an imported entry that has no disk copy, up to an hour.
 */
@ConfigurationProperties(ImportProperties.PREFIX)
record ImportProperties(@DefaultValue("15s") Duration timeout) {

    static final String PREFIX = "registry.import";

    ImportProperties {
        if (timeout.isNegative() || timeout.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException(PREFIX + ".timeout: " + timeout + " (expected: 0 to 1 hour)");
        }
    }
}
