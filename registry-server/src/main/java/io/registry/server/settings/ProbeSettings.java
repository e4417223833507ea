package io.registry.server.settings;

import io.registry.server.http.servlet.ExtraPort;
import java.util.Optional;

/** The settings of the port on which the chart of Nacos 3.x probes a server. */
final class ProbeSettings {

    static final String PORT = "registry.probes.port";
    static final String CONTEXT_PATH = "registry.probes.context-path";

    private ProbeSettings() {}

    static Optional<ExtraPort> read(Settings settings) {
        Optional<Integer> port = settings.optionalPort(PORT);
        String path = settings.text(CONTEXT_PATH, "");
        if (!path.matches("(/\\w[\\w.-]{0,29}){0,2}/?")) {
            throw settings.refusal(CONTEXT_PATH, path, "empty, or a short path such as /console");
        }
        if (port.isEmpty() && !path.isEmpty()) {
            throw settings.refusal(CONTEXT_PATH, path, "not set without " + PORT);
        }
        return port.map(number ->
                new ExtraPort(settings.label(PORT), number, path.replaceFirst("/$", ""), "/v3/console/health"));
    }
}
