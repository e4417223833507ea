package io.registry.server.settings;

import io.registry.server.eureka.EurekaFeature;
import io.registry.server.http.servlet.ExtraPort;
import java.util.Optional;

/** The settings of Eureka's protocol, which the HTTP port always serves. */
final class EurekaSettings {

    private static final String PORT = "registry.eureka.port";

    private EurekaSettings() {}

    /** Returns the extra port for clients and probes that keep Eureka's address. */
    static Optional<ExtraPort> read(Settings settings) {
        return settings.optionalPort(PORT)
                .map(port -> new ExtraPort(PORT, port, "", EurekaFeature.PREFIX, "/actuator/health"));
    }
}
