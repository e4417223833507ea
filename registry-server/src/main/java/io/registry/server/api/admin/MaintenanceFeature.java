package io.registry.server.api.admin;

import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.Restore;
import io.registry.server.storage.RestoreLimit;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.event.Level;

/** The HTTP calls of switches, namespaces, log levels and backups. */
public final class MaintenanceFeature implements Feature {

    private final NodeContext node;
    private final BiConsumer<String, Level> setLogLevel;
    private final BackupRoutes backups;

    /** Backups pass through {@code dataDir}, and leave {@code diskReserve} bytes free there. */
    public MaintenanceFeature(
            NodeContext node,
            BiConsumer<String, Level> setLogLevel,
            Restore restore,
            RestoreLimit limit,
            Supplier<BackupSource> source,
            Path dataDir,
            long diskReserve) {
        this.node = node;
        this.setLogLevel = setLogLevel;

        BackupRoutes.Place place = new BackupRoutes.Place(dataDir, diskReserve, limit);
        backups = new BackupRoutes(
                node.log(), node.core().local().store(), restore, node.readiness(), source::get, node.nanos(), place);
    }

    @Override
    public void routes(Routes routes) {
        new SwitchRoutes(node.operators().switches(), node.switches()).addTo(routes);
        new NamespaceRoutes(node.operators().namespaces()).addTo(routes);
        new VisibleNamespaces(node.operators().namespaces(), node.policy()).addTo(routes);
        new LogRoutes(setLogLevel).addTo(routes);
        backups.addTo(routes);
    }
}
