package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.NamingCommand.PutCluster;
import io.registry.server.core.persistent.NamingCommand.PutInstance;
import io.registry.server.core.persistent.NamingCommand.PutOverride;
import io.registry.server.core.persistent.NamingCommand.PutService;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Restores a service from a backup part by part, because a whole service may not fit into a log entry. */
final class ServiceRestore {

    private ServiceRestore() {}

    static Stream<PersistentCommand> commands(ServiceKey key, PersistentState.Service service) {
        Stream.Builder<PersistentCommand> commands = Stream.builder();
        ServiceMetadata metadata = service.metadata();
        if (metadata != null) {
            commands.add(new PutService(key, metadata));
        }
        boolean ephemeral = metadata != null && metadata.ephemeral();
        service.clusters().forEach((name, config) -> commands.add(new PutCluster(key, ephemeral, name, config)));
        service.instances().values().forEach(instance -> commands.add(new PutInstance(key, instance)));
        service.overrides().forEach((target, override) -> commands.add(new PutOverride(key, target, override)));
        return commands.build();
    }

    /** Returns whether the backup has every part that is present. */
    static boolean covers(PersistentState.Service saved, PersistentState.Service present) {
        return (present.metadata() == null || present.metadata().equals(saved.metadata()))
                && saved.clusters().entrySet().containsAll(present.clusters().entrySet())
                && saved.overrides().entrySet().containsAll(present.overrides().entrySet())
                && present.instances().values().stream().allMatch(instance -> has(saved, instance));
    }

    /** Names the saved parts that are not present, except for overrides that may have ended by themselves. */
    static List<String> missing(
            ServiceKey key, PersistentState.Service saved, PersistentState.@Nullable Service found) {
        PersistentState.Service present = found == null ? PersistentState.Service.EMPTY : found;
        List<String> missing = new ArrayList<>();
        if (saved.metadata() != null && !saved.metadata().equals(present.metadata())) {
            missing.add("service " + key.groupedName());
        }
        if (!present.clusters().entrySet().containsAll(saved.clusters().entrySet())) {
            missing.add("clusters of " + key.groupedName());
        }
        saved.instances().values().stream()
                .filter(instance -> !has(present, instance))
                .forEach(instance -> missing.add("instance " + instance.address()));
        saved.overrides().forEach((target, override) -> {
            InstanceOverride here = present.overrides().get(target);
            boolean canEnd = override.isExpired(Long.MAX_VALUE) || target.scope() == OverrideTarget.Scope.INCARNATION;
            if (here == null ? !canEnd : !here.equals(override)) {
                missing.add("override of " + key.groupedName());
            }
        });
        return missing;
    }

    /** Ignores health, which active checks may have changed since the backup. */
    private static boolean has(PersistentState.Service service, Instance instance) {
        Instance found = service.instances().get(instance.address());
        return found != null && found.withHealthy(instance.healthy()).equals(instance);
    }
}
