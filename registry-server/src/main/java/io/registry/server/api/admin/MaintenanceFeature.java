package io.registry.server.api.admin;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import io.registry.server.storage.BackupSchedule;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.Restore;
import io.registry.server.storage.RestoreLimit;
import io.registry.server.storage.ScheduledBackups;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The HTTP calls of switches, namespaces, log levels and backups; and the scheduled backups. */
public final class MaintenanceFeature implements Feature {

    private static final Duration STATE_CHECK = Duration.ofSeconds(2);

    /**
     * The settings of backups.
     *
     * @param address this node's HTTP address
     * @param dataDir backups pass through it, and leave {@code diskReserve} bytes free there
     * @param schedule null unless backups are scheduled
     */
    public record Config(
            String address,
            Path dataDir,
            long diskReserve,
            RestoreLimit limit,
            @Nullable BackupSchedule schedule) {}

    private final NodeContext node;
    private final String address;
    private final BiConsumer<String, Level> setLogLevel;
    private final Restore restore;
    private final BackupRoutes backups;
    private final @Nullable ScheduledBackups scheduled;

    public MaintenanceFeature(
            NodeContext node,
            Config config,
            BiConsumer<String, Level> setLogLevel,
            Restore restore,
            Supplier<BackupSource> source) {
        this.node = node;
        this.address = config.address();
        this.setLogLevel = setLogLevel;
        this.restore = restore;
        PersistentStore store = node.core().local().store();
        BackupRoutes.Place place = new BackupRoutes.Place(config.dataDir(), config.diskReserve(), config.limit());
        backups = new BackupRoutes(node.log(), store, restore, node.readiness(), source::get, node.nanos(), place);
        // A thread of their own, because their disk may be slow.
        Executor files = node.threads().serial("registry-backups");
        BackupSchedule schedule = config.schedule();
        scheduled =
                schedule == null ? null : new ScheduledBackups(schedule, node.log(), store, source, node.loop(), files);
    }

    /** Returns when the latest scheduled backup was made: 0 before the first, and null without a schedule. */
    public @Nullable Long latestBackupMillis() {
        return scheduled == null ? null : scheduled.latestMillis();
    }

    @Override
    public void routes(Routes routes) {
        new SwitchRoutes(node.operators().switches(), node.switches()).addTo(routes);
        new NamespaceRoutes(node.operators().namespaces(), node.policy()).addTo(routes);
        new VisibleNamespaces(node.operators().namespaces(), node.discovery(), node.policy()).addTo(routes);
        new LogRoutes(setLogLevel).addTo(routes);
        new ImportMarkRoutes(node.log(), node.core().local().store()).addTo(routes);
        backups.addTo(routes);
    }

    @Override
    public void meters(Meters meters) {
        if (scheduled != null) {
            meters.millis(
                    "registry.backup.latest.timestamp",
                    "Unix time of the latest verified scheduled backup; 0 if there is none.",
                    scheduled::latestMillis);
        }
    }

    @Override
    public void problems(Consumer<Problem> found) {
        if (scheduled == null) {
            return;
        }
        int held = scheduled.held();
        String cause = scheduled.problem();
        if (held > 0) {
            found.accept(Reason.BACKUPS_HELD.critical(address, Map.of("count", held)));
        } else if (cause != null) {
            found.accept(Reason.BACKUP_LATE.warning(address, Map.of("cause", cause)));
        }
    }

    @Override
    public void serving() {
        if (scheduled != null) {
            scheduled.start();
        }
        followState();
    }

    private void followState() {
        var unused = node.loop().after(STATE_CHECK, this::followState);
        restore.forgetIfAbandoned();
        if (scheduled != null) {
            scheduled.followState();
        }
    }
}
