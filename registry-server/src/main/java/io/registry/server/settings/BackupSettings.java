package io.registry.server.settings;

import io.registry.server.storage.BackupSchedule;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The settings of scheduled backups. */
final class BackupSettings {

    private static final String DIRECTORY = "registry.backup.directory";

    private BackupSettings() {}

    /** Returns null unless a directory is set. */
    static @Nullable BackupSchedule read(Settings settings, int diskReserve) {
        Path directory = settings.optionalPath(DIRECTORY, "a directory");
        Duration interval = settings.duration(
                "registry.backup.interval", Duration.ofHours(1), Duration.ofSeconds(1), Duration.ofDays(30));
        int keep = settings.integer("registry.backup.keep", 24, 1, 10_000);
        return directory == null ? null : new BackupSchedule(directory, interval, keep, diskReserve);
    }
}
