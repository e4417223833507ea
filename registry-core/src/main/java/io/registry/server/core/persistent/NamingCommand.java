package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.OrderedMaps;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import java.util.List;
import java.util.Map;

/**
 * The commands that change services, persistent instances and overrides.
 *
 * @see NamingStorage
 */
public sealed interface NamingCommand extends PersistentCommand {

    /** Registers or replaces a persistent instance. */
    record PutInstance(ServiceKey service, Instance instance) implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setInstance(service, instance.address(), instance);
        }
    }

    /** Removes a persistent instance if it exists. */
    record RemoveInstance(ServiceKey service, String ip, int port) implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            String address = ip + ":" + port;
            return editor.state().service(service).instances().containsKey(address)
                    ? editor.setInstance(service, address, null)
                    : editor.absent();
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /** Sets the health of a persistent instance if it exists. */
    record SetHealth(ServiceKey service, String ip, int port, boolean healthy) implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Instance instance = editor.state().service(service).instances().get(ip + ":" + port);
            return instance == null
                    ? editor.absent()
                    : editor.setInstance(service, instance.address(), instance.withHealthy(healthy));
        }
    }

    /** Creates a service or replaces its metadata. */
    record PutService(ServiceKey service, ServiceMetadata metadata) implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setMetadata(service, metadata);
        }
    }

    /** Creates a service, unless it has metadata or persistent instances. */
    record CreateService(ServiceKey service, ServiceMetadata metadata) implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            PersistentState.Service before = editor.state().service(service);
            return before.metadata() == null && before.instances().isEmpty()
                    ? editor.setMetadata(service, metadata)
                    : editor.conflict();
        }
    }

    /** Replaces a service's metadata if it has some. */
    record UpdateService(ServiceKey service, ServiceMetadata metadata) implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().service(service).metadata() == null
                    ? editor.absent()
                    : editor.setMetadata(service, metadata);
        }
    }

    /**
     * Removes a service's metadata, cluster settings, overrides, traffic rule and check, but not its instances. Listeners receive the change
     * even if nothing was stored, because members also know services that once had ephemeral instances.
     */
    record RemoveService(ServiceKey service) implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            PersistentState.Service before = editor.state().service(service);
            before.clusters().keySet().forEach(name -> editor.setCluster(service, name, null));
            before.overrides().keySet().forEach(target -> editor.setOverride(service, target, null));
            editor.setIfChanged(TrafficStorage.RULES, service, null);
            editor.setIfChanged(CheckStorage.RULES, service, null);
            if (before.isEmpty()) {
                editor.absent();
            }
            return editor.setMetadata(service, null);
        }
    }

    /** Replaces a cluster's settings. {@code ephemeral} applies only if the service has no metadata yet. */
    record PutCluster(ServiceKey service, boolean ephemeral, String cluster, ClusterConfig config)
            implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            if (editor.state().service(service).metadata() == null) {
                editor.setMetadata(service, ServiceMetadata.plain(ephemeral));
            }
            return editor.setCluster(service, cluster, config);
        }
    }

    /** Creates or replaces an override. */
    record PutOverride(ServiceKey service, OverrideTarget target, InstanceOverride override) implements NamingCommand {
        @Override
        public int featureLevel() {
            return override.hasTwoExpiries() ? FeatureLevel.VERSION_2_1 : FeatureLevel.BASELINE;
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setOverride(service, target, override);
        }
    }

    /** Updates part of an override. One that had expired at {@code atMillis} counts as absent. */
    record PatchOverride(ServiceKey service, OverrideTarget target, InstancePatch patch, long atMillis)
            implements NamingCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            InstanceOverride before = editor.state().service(service).override(target, atMillis);
            return editor.setOverride(service, target, patch.applyTo(before, atMillis));
        }
    }

    /**
     * Adds or removes metadata in per-instance overrides. One that had expired at {@code atMillis} counts as absent.
     */
    record MergeMetadata(
            ServiceKey service,
            List<InstanceKey> instances,
            Map<String, String> metadata,
            boolean remove,
            long atMillis)
            implements NamingCommand {
        public MergeMetadata {
            instances = List.copyOf(instances);
            metadata = OrderedMaps.copyOf(metadata);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (InstanceKey instance : instances) {
                OverrideTarget target = OverrideTarget.incarnation(instance);
                InstanceOverride before = editor.state().service(service).override(target, atMillis);
                editor.setOverride(service, target, before.merged(metadata, remove, atMillis));
            }
            return instances.isEmpty() ? PersistentChange.ELSEWHERE : editor.serviceChange(service);
        }
    }

    /** Removes overrides unconditionally. */
    record DropOverrides(ServiceKey service, List<OverrideTarget> targets) implements NamingCommand {
        public DropOverrides {
            targets = List.copyOf(targets);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            if (targets.stream().noneMatch(editor.state().service(service).overrides()::containsKey)) {
                return editor.absent();
            }
            targets.forEach(target -> editor.setOverride(service, target, null));
            return editor.serviceChange(service);
        }
    }

    /** Removes ended overrides unless they have been set again, so any member may propose this at any later time. */
    record EndOverrides(ServiceKey service, List<Ended> ended) implements NamingCommand {
        public EndOverrides {
            ended = List.copyOf(ended);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (Ended each : ended) {
                InstanceOverride override =
                        editor.state().service(service).overrides().get(each.target());
                if (override != null && override.setAtMillis() == each.setAtMillis()) {
                    editor.setOverride(service, each.target(), null);
                }
            }
            return editor.serviceChange(service).because(PersistentChange.Cause.OVERRIDES_OVER);
        }
    }

    /** Identifies one version of an override. */
    record Ended(OverrideTarget target, long setAtMillis) {}
}
