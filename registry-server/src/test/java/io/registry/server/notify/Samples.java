package io.registry.server.notify;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.outage.Outage;
import io.registry.server.diagnostics.OutageProblems;
import java.net.URI;
import java.util.List;
import java.util.Set;

/** Values for the tests that need no server. */
final class Samples {

    static final ConfigEntry ENTRY = new ConfigEntry("text", "md5", "text", "", "", 0, 0, 1);

    private Samples() {}

    static Target target(Format format, String secret) {
        return new Target(
                "ops",
                URI.create("http://127.0.0.1/send?access_token=t"),
                format,
                secret,
                Set.of(Target.Events.values()),
                List.of(),
                List.of());
    }

    static ConfigVersion version(long id, String dataId, long atMillis, String message) {
        ConfigKey key = new ConfigKey("public", "G", dataId);
        return new ConfigVersion(id, key, ConfigVersion.Change.UPDATED, ENTRY, "alice", "10.0.0.7", atMillis, message);
    }

    static Incident.Finding outage(String name) {
        ServiceKey service = new ServiceKey("public", "G", name);
        return Incident.Finding.of(OutageProblems.of(new Outage(service, Outage.Cause.NO_INSTANCES, 1, 2)), service);
    }
}
