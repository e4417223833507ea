package io.registry.server.core.persistent;

import static io.registry.server.core.persistent.CommandKind.command;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.Messages;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.NamingCommand.CreateService;
import io.registry.server.core.persistent.NamingCommand.DropOverrides;
import io.registry.server.core.persistent.NamingCommand.EndOverrides;
import io.registry.server.core.persistent.NamingCommand.Ended;
import io.registry.server.core.persistent.NamingCommand.MergeMetadata;
import io.registry.server.core.persistent.NamingCommand.PatchOverride;
import io.registry.server.core.persistent.NamingCommand.PutCluster;
import io.registry.server.core.persistent.NamingCommand.PutInstance;
import io.registry.server.core.persistent.NamingCommand.PutOverride;
import io.registry.server.core.persistent.NamingCommand.PutService;
import io.registry.server.core.persistent.NamingCommand.RemoveInstance;
import io.registry.server.core.persistent.NamingCommand.RemoveService;
import io.registry.server.core.persistent.NamingCommand.SetHealth;
import io.registry.server.core.persistent.NamingCommand.UpdateService;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * Describes how services, persistent instances and overrides are stored:
 * as records in snapshots and backups, and as commands in the log.
 */
public final class NamingStorage {

    /** One record holds a service with its instances, clusters and overrides. */
    public static final RecordKind<ServiceKey, PersistentState.Service> SERVICES = RecordKind.encoded(
                    ContentCase.SERVICE,
                    in -> Map.entry(fromMessage(in.getService().getKey()), fromMessage(in.getService())),
                    (out, key, service) -> out.setService(toMessage(key, service)))
            .inMap(PersistentState::services, (state, services) -> state.services = services)
            .sized(ServiceBytes::service)
            .restoredBy(ServiceRestore::commands)
            .replacesIf(ServiceRestore::covers)
            .verifiedBy((key, service) -> "service " + key.groupedName(), ServiceRestore::missing);

    static final List<CommandKind> COMMANDS = List.of(
            command(PutInstance.class, CommandCase.PUT_INSTANCE)
                    .written((put, out) -> out.getPutInstanceBuilder()
                            .setService(toMessage(put.service()))
                            .setInstance(toMessage(put.instance())))
                    .read(in -> new PutInstance(
                            fromMessage(in.getPutInstance().getService()),
                            fromMessage(in.getPutInstance().getInstance()))),
            command(RemoveInstance.class, CommandCase.REMOVE_INSTANCE)
                    .written((remove, out) -> out.getRemoveInstanceBuilder()
                            .setService(toMessage(remove.service()))
                            .setIp(remove.ip())
                            .setPort(remove.port()))
                    .read(in -> {
                        var remove = in.getRemoveInstance();
                        return new RemoveInstance(fromMessage(remove.getService()), remove.getIp(), remove.getPort());
                    }),
            command(SetHealth.class, CommandCase.SET_HEALTH)
                    .written((set, out) -> out.getSetHealthBuilder()
                            .setService(toMessage(set.service()))
                            .setIp(set.ip())
                            .setPort(set.port())
                            .setHealthy(set.healthy()))
                    .read(in -> {
                        var set = in.getSetHealth();
                        return new SetHealth(
                                fromMessage(set.getService()), set.getIp(), set.getPort(), set.getHealthy());
                    }),
            command(PutService.class, CommandCase.PUT_SERVICE)
                    .written((put, out) -> out.getPutServiceBuilder()
                            .setService(toMessage(put.service()))
                            .setMetadata(toMessage(put.metadata())))
                    .read(in -> new PutService(
                            fromMessage(in.getPutService().getService()),
                            fromMessage(in.getPutService().getMetadata()))),
            command(CreateService.class, CommandCase.CREATE_SERVICE)
                    .written((create, out) -> out.getCreateServiceBuilder()
                            .setService(toMessage(create.service()))
                            .setMetadata(toMessage(create.metadata())))
                    .read(in -> new CreateService(
                            fromMessage(in.getCreateService().getService()),
                            fromMessage(in.getCreateService().getMetadata()))),
            command(UpdateService.class, CommandCase.UPDATE_SERVICE)
                    .written((update, out) -> out.getUpdateServiceBuilder()
                            .setService(toMessage(update.service()))
                            .setMetadata(toMessage(update.metadata())))
                    .read(in -> new UpdateService(
                            fromMessage(in.getUpdateService().getService()),
                            fromMessage(in.getUpdateService().getMetadata()))),
            command(RemoveService.class, CommandCase.REMOVE_SERVICE)
                    .written((remove, out) -> out.getRemoveServiceBuilder().setService(toMessage(remove.service())))
                    .read(in ->
                            new RemoveService(fromMessage(in.getRemoveService().getService()))),
            command(PutCluster.class, CommandCase.PUT_CLUSTER)
                    .written((put, out) -> out.getPutClusterBuilder()
                            .setService(toMessage(put.service()))
                            .setEphemeral(put.ephemeral())
                            .setCluster(put.cluster())
                            .setConfig(toMessage(put.config())))
                    .read(in -> {
                        var put = in.getPutCluster();
                        return new PutCluster(
                                fromMessage(put.getService()),
                                put.getEphemeral(),
                                put.getCluster(),
                                fromMessage(put.getConfig()));
                    }),
            command(PutOverride.class, CommandCase.PUT_OVERRIDE)
                    .written((put, out) -> out.getPutOverrideBuilder()
                            .setService(toMessage(put.service()))
                            .setTarget(toMessage(put.target()))
                            .setOverride(toMessage(put.override())))
                    .read(in -> {
                        var put = in.getPutOverride();
                        return new PutOverride(
                                fromMessage(put.getService()),
                                fromMessage(put.getTarget()),
                                fromMessage(put.getOverride()));
                    }),
            command(PatchOverride.class, CommandCase.PATCH_OVERRIDE)
                    .written((patch, out) -> out.getPatchOverrideBuilder()
                            .setService(toMessage(patch.service()))
                            .setTarget(toMessage(patch.target()))
                            .setPatch(toMessage(patch.patch()))
                            .setAtMillis(patch.atMillis()))
                    .read(in -> {
                        var patch = in.getPatchOverride();
                        return new PatchOverride(
                                fromMessage(patch.getService()),
                                fromMessage(patch.getTarget()),
                                fromMessage(patch.getPatch()),
                                patch.getAtMillis());
                    }),
            command(MergeMetadata.class, CommandCase.MERGE_METADATA)
                    .written((merge, out) -> out.getMergeMetadataBuilder()
                            .setService(toMessage(merge.service()))
                            .addAllInstances(merge.instances().stream()
                                    .map(NamingStorage::toMessage)
                                    .toList())
                            .addAllMetadata(toPairs(merge.metadata()))
                            .setRemove(merge.remove())
                            .setAtMillis(merge.atMillis()))
                    .read(in -> {
                        var merge = in.getMergeMetadata();
                        return new MergeMetadata(
                                fromMessage(merge.getService()),
                                merge.getInstancesList().stream()
                                        .map(NamingStorage::fromMessage)
                                        .toList(),
                                fromPairs(merge.getMetadataList()),
                                merge.getRemove(),
                                merge.getAtMillis());
                    }),
            command(DropOverrides.class, CommandCase.DROP_OVERRIDES)
                    .written((drop, out) -> out.getDropOverridesBuilder()
                            .setService(toMessage(drop.service()))
                            .addAllTargets(drop.targets().stream()
                                    .map(NamingStorage::toMessage)
                                    .toList()))
                    .read(in -> new DropOverrides(
                            fromMessage(in.getDropOverrides().getService()),
                            in.getDropOverrides().getTargetsList().stream()
                                    .map(NamingStorage::fromMessage)
                                    .toList())),
            command(EndOverrides.class, CommandCase.END_OVERRIDES)
                    .written((end, out) -> out.getEndOverridesBuilder()
                            .setService(toMessage(end.service()))
                            .addAllEnded(end.ended().stream()
                                    .map(NamingStorage::toMessage)
                                    .toList()))
                    .read(in -> new EndOverrides(
                            fromMessage(in.getEndOverrides().getService()),
                            in.getEndOverrides().getEndedList().stream()
                                    .map(NamingStorage::fromMessage)
                                    .toList())));

    /** The index is the stored number: only append. */
    private static final List<HealthCheck.Type> CHECK_TYPES =
            List.of(HealthCheck.Type.TCP, HealthCheck.Type.HTTP, HealthCheck.Type.MYSQL, HealthCheck.Type.NONE);

    /** The index is the stored number: only append. */
    private static final List<OverrideTarget.Scope> SCOPES =
            List.of(OverrideTarget.Scope.INCARNATION, OverrideTarget.Scope.ADDRESS, OverrideTarget.Scope.SERVICE);

    private NamingStorage() {}

    private static PersistentProto.Service toMessage(ServiceKey key, PersistentState.Service service) {
        var out = PersistentProto.Service.newBuilder().setKey(toMessage(key));
        if (service.metadata() != null) {
            out.setMetadata(toMessage(service.metadata()));
        }
        service.instances().values().forEach(instance -> out.addInstances(toMessage(instance)));
        service.clusters()
                .forEach((name, config) -> out.addClusters(
                        PersistentProto.Cluster.newBuilder().setName(name).setConfig(toMessage(config))));
        service.overrides()
                .forEach((target, override) -> out.addOverrides(PersistentProto.Override.newBuilder()
                        .setTarget(toMessage(target))
                        .setOverride(toMessage(override))));
        return out.build();
    }

    private static PersistentState.Service fromMessage(PersistentProto.Service service) {
        var instances = new TreeMap<String, Instance>();
        for (PersistentProto.Instance each : service.getInstancesList()) {
            Instance instance = fromMessage(each);
            instances.put(instance.address(), instance);
        }
        var clusters = new TreeMap<String, ClusterConfig>();
        for (PersistentProto.Cluster each : service.getClustersList()) {
            clusters.put(each.getName(), fromMessage(each.getConfig()));
        }
        var overrides = new TreeMap<OverrideTarget, InstanceOverride>();
        for (PersistentProto.Override each : service.getOverridesList()) {
            overrides.put(fromMessage(each.getTarget()), fromMessage(each.getOverride()));
        }
        return new PersistentState.Service(
                service.hasMetadata() ? fromMessage(service.getMetadata()) : null,
                TreePMap.from(instances),
                TreePMap.from(clusters),
                TreePMap.from(overrides));
    }

    public static PersistentProto.ServiceKey toMessage(ServiceKey key) {
        return PersistentProto.ServiceKey.newBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setName(key.name())
                .build();
    }

    public static ServiceKey fromMessage(PersistentProto.ServiceKey key) {
        return new ServiceKey(key.getNamespace(), key.getGroup(), key.getName());
    }

    public static PersistentProto.Instance toMessage(Instance instance) {
        return PersistentProto.Instance.newBuilder()
                .setId(instance.id())
                .setIp(instance.ip())
                .setPort(instance.port())
                .setWeight(instance.weight())
                .setHealthy(instance.healthy())
                .setEnabled(instance.enabled())
                .setEphemeral(instance.ephemeral())
                .setCluster(instance.cluster())
                .addAllMetadata(toPairs(instance.metadata()))
                .setService(instance.service())
                .build();
    }

    public static Instance fromMessage(PersistentProto.Instance instance) {
        return new Instance(
                instance.getId(),
                instance.getIp(),
                instance.getPort(),
                instance.getWeight(),
                instance.getHealthy(),
                instance.getEnabled(),
                instance.getEphemeral(),
                instance.getCluster(),
                fromPairs(instance.getMetadataList()),
                instance.getService());
    }

    static PersistentProto.InstanceKey toMessage(InstanceKey key) {
        return PersistentProto.InstanceKey.newBuilder()
                .setIp(key.ip())
                .setPort(key.port())
                .setCluster(key.cluster())
                .build();
    }

    private static InstanceKey fromMessage(PersistentProto.InstanceKey key) {
        return new InstanceKey(key.getIp(), key.getPort(), key.getCluster());
    }

    private static PersistentProto.ServiceMetadata toMessage(ServiceMetadata service) {
        return PersistentProto.ServiceMetadata.newBuilder()
                .setEphemeral(service.ephemeral())
                .setProtectThreshold(service.protectThreshold())
                .addAllMetadata(toPairs(service.metadata()))
                .setSelector(toMessage(service.selector()))
                .build();
    }

    private static ServiceMetadata fromMessage(PersistentProto.ServiceMetadata service) {
        return new ServiceMetadata(
                service.getEphemeral(),
                (float) service.getProtectThreshold(),
                fromPairs(service.getMetadataList()),
                fromMessage(service.getSelector()));
    }

    private static PersistentProto.Selector toMessage(Selector selector) {
        return PersistentProto.Selector.newBuilder()
                .setType(selector.type())
                .setExpression(selector.expression())
                .build();
    }

    private static Selector fromMessage(PersistentProto.Selector selector) {
        return new Selector(selector.getType(), selector.getExpression());
    }

    private static PersistentProto.ClusterConfig toMessage(ClusterConfig config) {
        return PersistentProto.ClusterConfig.newBuilder()
                .setCheckPort(config.checkPort())
                .setUseInstancePort(config.useInstancePort())
                .setCheck(toMessage(config.check()))
                .addAllMetadata(toPairs(config.metadata()))
                .build();
    }

    private static ClusterConfig fromMessage(PersistentProto.ClusterConfig config) {
        return new ClusterConfig(
                config.getCheckPort(),
                config.getUseInstancePort(),
                fromMessage(config.getCheck()),
                fromPairs(config.getMetadataList()));
    }

    static PersistentProto.HealthCheck toMessage(HealthCheck check) {
        return PersistentProto.HealthCheck.newBuilder()
                .setType(CHECK_TYPES.indexOf(check.type()))
                .setPath(check.path())
                .setHeaders(check.headers())
                .setExpectedCode(check.expectedCode())
                .build();
    }

    static HealthCheck fromMessage(PersistentProto.HealthCheck check) {
        return new HealthCheck(
                Messages.constant("kind of check", CHECK_TYPES, check.getType()),
                check.getPath(),
                check.getHeaders(),
                check.getExpectedCode());
    }

    private static PersistentProto.OverrideTarget toMessage(OverrideTarget target) {
        return PersistentProto.OverrideTarget.newBuilder()
                .setScope(SCOPES.indexOf(target.scope()))
                .setIp(target.ip())
                .setPort(target.port())
                .setCluster(target.cluster())
                .build();
    }

    private static OverrideTarget fromMessage(PersistentProto.OverrideTarget target) {
        return new OverrideTarget(
                Messages.constant("scope of an override", SCOPES, target.getScope()),
                target.getIp(),
                target.getPort(),
                target.getCluster());
    }

    private static PersistentProto.InstanceOverride toMessage(InstanceOverride override) {
        var out = PersistentProto.InstanceOverride.newBuilder()
                .addAllMetadata(toPairs(override.metadata()))
                .setSetAtMillis(override.setAtMillis())
                .setExpiresAtMillis(override.expiresAtMillis());
        if (override.weight() != null) {
            out.setWeight(override.weight());
        }
        if (override.enabled() != null) {
            out.setEnabled(override.enabled());
        }
        if (override.hasTwoExpiries()) {
            out.setEnabledExpiresAtMillis(override.enabledExpiresAtMillis());
        }
        return out.build();
    }

    private static InstanceOverride fromMessage(PersistentProto.InstanceOverride override) {
        return new InstanceOverride(
                override.hasWeight() ? override.getWeight() : null,
                override.hasEnabled() ? override.getEnabled() : null,
                fromPairs(override.getMetadataList()),
                override.getSetAtMillis(),
                override.getExpiresAtMillis(),
                override.hasEnabledExpiresAtMillis()
                        ? override.getEnabledExpiresAtMillis()
                        : override.getExpiresAtMillis());
    }

    private static PersistentProto.InstancePatch toMessage(InstancePatch patch) {
        var out = PersistentProto.InstancePatch.newBuilder();
        if (patch.weight() != null) {
            out.setWeight(patch.weight());
        }
        if (patch.enabled() != null) {
            out.setEnabled(patch.enabled());
        }
        if (patch.metadata() != null) {
            out.setMetadata(PersistentProto.Metadata.newBuilder().addAllPairs(toPairs(patch.metadata())));
        }
        return out.build();
    }

    private static InstancePatch fromMessage(PersistentProto.InstancePatch patch) {
        return new InstancePatch(
                patch.hasWeight() ? patch.getWeight() : null,
                patch.hasEnabled() ? patch.getEnabled() : null,
                patch.hasMetadata() ? fromPairs(patch.getMetadata().getPairsList()) : null);
    }

    private static PersistentProto.Ended toMessage(Ended ended) {
        return PersistentProto.Ended.newBuilder()
                .setTarget(toMessage(ended.target()))
                .setSetAtMillis(ended.setAtMillis())
                .build();
    }

    private static Ended fromMessage(PersistentProto.Ended ended) {
        return new Ended(fromMessage(ended.getTarget()), ended.getSetAtMillis());
    }

    private static List<PersistentProto.Pair> toPairs(Map<String, String> map) {
        List<PersistentProto.Pair> pairs = new ArrayList<>(map.size());
        map.forEach((key, value) -> pairs.add(toPair(key, value)));
        return pairs;
    }

    private static PersistentProto.Pair toPair(String key, String value) {
        return PersistentProto.Pair.newBuilder().setKey(key).setValue(value).build();
    }

    private static Map<String, String> fromPairs(List<PersistentProto.Pair> pairs) {
        Map<String, String> map = new LinkedHashMap<>();
        pairs.forEach(pair -> map.put(pair.getKey(), pair.getValue()));
        return map;
    }
}
