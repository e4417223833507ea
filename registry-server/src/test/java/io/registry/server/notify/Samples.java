package io.registry.server.notify;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.outage.Outage;
import io.registry.server.diagnostics.OutageProblems;
import io.registry.server.diagnostics.SickInstance;
import io.registry.server.diagnostics.SickService;
import java.net.URI;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Values for the tests that need no server. */
final class Samples {

    /** The id of the namespace that is named prod. */
    static final String GENERATED = "0b9c3f6e-52a1-4c47-9d0e-7f3a1b2c4d5e";

    static final ConfigEntry ENTRY = new ConfigEntry("text", "md5", "text", "", "", 0, 0, 1);

    private Samples() {}

    static Target target(Format format, Language language) {
        return new Target(
                "ops",
                URI.create("http://127.0.0.1/send?access_token=t"),
                format,
                "",
                language,
                Set.of(Target.Events.values()),
                List.of(),
                List.of());
    }

    static Installation installation(String label, String console) {
        return new Installation("registry", label, console, ZoneOffset.ofHours(8), id -> new Namespace(id, "prod", ""));
    }

    static Notice started(Incident.Finding finding) {
        return new Notice.Started(finding, List.of(finding.incident()), 0);
    }

    static Notice ended(Incident.Finding finding, boolean stillDown) {
        return new Notice.Ended(List.of(finding.incident()), stillDown, 0, 0);
    }

    static ConfigVersion version(long id, String dataId, long atMillis, String message) {
        ConfigKey key = new ConfigKey("public", "G", dataId);
        return new ConfigVersion(id, key, ConfigVersion.Change.UPDATED, ENTRY, "alice", "10.0.0.7", atMillis, message);
    }

    static Incident.Finding sick(String name, boolean lasting, @Nullable String application) {
        ServiceKey service = new ServiceKey("public", "G", name);
        var diagnosis = new SickInstance.Diagnosis(SickInstance.Source.CONSUMERS, "slow", 3);
        var instances = Map.of("10.0.0.9:80", new SickInstance("10.0.0.9:80", diagnosis, 1, lasting));
        return Incident.Finding.of(
                new SickService(service, 4, false, instances).problems().get(0), service, application);
    }

    static Incident.Finding outage(String name, @Nullable String application) {
        ServiceKey service = new ServiceKey("public", "G", name);
        return Incident.Finding.of(
                OutageProblems.of(new Outage(service, Outage.Cause.NO_INSTANCES, 1, 2)), service, application);
    }
}
