package io.registry.server.settings;

import io.registry.server.audit.AuditConfig;
import java.nio.file.Path;
import org.springframework.util.unit.DataSize;

/** The settings of the audit log. */
final class AuditSettings {

    private AuditSettings() {}

    static AuditConfig read(Settings settings, Path dataDir, int diskReserve) {
        return new AuditConfig(
                settings.bool("registry.flight-recorder.enabled", true),
                dataDir.resolve("flight"),
                settings.bytes(
                        "registry.flight-recorder.size",
                        DataSize.ofMegabytes(128),
                        DataSize.ofMegabytes(1),
                        DataSize.ofMegabytes(2_000)),
                diskReserve,
                settings.bool("registry.flight-recorder.stdout", false));
    }
}
