package io.registry.server.core.persistent;

import static io.registry.server.core.model.HeapBytes.OBJECT;
import static io.registry.server.core.model.HeapBytes.object;
import static io.registry.server.core.model.HeapBytes.text;
import static io.registry.server.core.model.HeapBytes.texts;
import static io.registry.server.core.persistent.CommandKind.command;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.TrafficCommand.ExpireDrains;
import io.registry.server.core.persistent.TrafficCommand.PutDrain;
import io.registry.server.core.persistent.TrafficCommand.PutTrafficRule;
import io.registry.server.core.persistent.TrafficCommand.PutZone;
import io.registry.server.core.persistent.TrafficCommand.RemoveDrain;
import io.registry.server.core.persistent.TrafficCommand.RemoveTrafficRule;
import io.registry.server.core.persistent.TrafficCommand.RemoveZone;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Describes how drains, zones and traffic rules are stored:
 * as records in snapshots and backups, and as commands in the log.
 */
public final class TrafficStorage {

    public static final RecordKind<String, Drain> DRAINS = RecordKind.encoded(
                    ContentCase.DRAIN,
                    in -> Map.entry(in.getDrain().getId(), fromMessage(in.getDrain())),
                    (out, id, drain) -> out.setDrain(toMessage(drain)))
            .inMap(PersistentState::drains, (state, drains) -> state.drains = drains)
            .sized((id, drain) -> bytes(drain))
            .restoredBy((id, drain) -> Stream.of(new PutDrain(drain)))
            .verifiedAs(
                    (id, drain) -> "drain " + id,
                    (saved, present) -> present == null
                            ? saved.expiresAtMillis() != InstanceOverride.NEVER
                            : present.equals(saved));

    static final RecordKind<String, Zone> ZONES = RecordKind.encoded(
                    ContentCase.ZONE,
                    in -> Map.entry(in.getZone().getName(), fromMessage(in.getZone())),
                    (out, name, zone) -> out.setZone(toMessage(zone)))
            .inMap(
                    state -> state.traffic().zones(),
                    (state, zones) -> state.traffic = new Traffic(zones, state.traffic.rules()))
            .sized((name, zone) -> object(name) + texts(zone.networks()))
            .restoredBy((name, zone) -> Stream.of(new PutZone(zone)))
            .verifiedAs((name, zone) -> "zone " + name);

    static final RecordKind<ServiceKey, TrafficRule> RULES = RecordKind.encoded(
                    ContentCase.TRAFFIC_RULE,
                    in -> Map.entry(
                            NamingStorage.fromMessage(in.getTrafficRule().getScope()),
                            fromMessage(in.getTrafficRule())),
                    (out, scope, rule) -> out.setTrafficRule(toMessage(scope, rule)))
            .inMap(
                    state -> state.traffic().rules(),
                    (state, rules) -> state.traffic = new Traffic(state.traffic.zones(), rules))
            .sized((scope, rule) -> ServiceBytes.key(scope))
            .restoredBy((scope, rule) -> Stream.of(new PutTrafficRule(scope, rule)))
            .verifiedAs((scope, rule) -> "traffic rule of " + (Traffic.isDefault(scope) ? scope.namespace() : scope));

    static final List<CommandKind> COMMANDS = List.of(
            command(PutDrain.class, CommandCase.PUT_DRAIN)
                    .written((put, out) -> out.getPutDrainBuilder().setDrain(toMessage(put.drain())))
                    .read(in -> new PutDrain(fromMessage(in.getPutDrain().getDrain()))),
            command(RemoveDrain.class, CommandCase.REMOVE_DRAIN)
                    .written((remove, out) -> out.getRemoveDrainBuilder().setId(remove.id()))
                    .read(in -> new RemoveDrain(in.getRemoveDrain().getId())),
            command(ExpireDrains.class, CommandCase.EXPIRE_DRAINS)
                    .written((expire, out) -> out.getExpireDrainsBuilder().setAtMillis(expire.atMillis()))
                    .read(in -> new ExpireDrains(in.getExpireDrains().getAtMillis())),
            command(PutZone.class, CommandCase.PUT_ZONE)
                    .written((put, out) -> out.setPutZone(toMessage(put.zone())))
                    .read(in -> new PutZone(fromMessage(in.getPutZone()))),
            command(RemoveZone.class, CommandCase.REMOVE_ZONE)
                    .written((remove, out) -> out.getRemoveZoneBuilder().setName(remove.name()))
                    .read(in -> new RemoveZone(in.getRemoveZone().getName())),
            command(PutTrafficRule.class, CommandCase.PUT_TRAFFIC_RULE)
                    .written((put, out) -> out.setPutTrafficRule(toMessage(put.scope(), put.rule())))
                    .read(in -> new PutTrafficRule(
                            NamingStorage.fromMessage(in.getPutTrafficRule().getScope()),
                            fromMessage(in.getPutTrafficRule()))),
            command(RemoveTrafficRule.class, CommandCase.REMOVE_TRAFFIC_RULE)
                    .written((remove, out) ->
                            out.getRemoveTrafficRuleBuilder().setScope(NamingStorage.toMessage(remove.scope())))
                    .read(in -> new RemoveTrafficRule(
                            NamingStorage.fromMessage(in.getRemoveTrafficRule().getScope()))));

    private TrafficStorage() {}

    private static long bytes(Drain drain) {
        long bytes = object(drain.id()) + (drain.isOfArea() ? text(drain.network() + drain.zone()) : 0);
        for (Drain.Address address : drain.addresses()) {
            bytes += OBJECT + text(address.ip());
        }
        return bytes;
    }

    private static PersistentProto.Drain toMessage(Drain drain) {
        return PersistentProto.Drain.newBuilder()
                .setId(drain.id())
                .addAllAddresses(drain.addresses().stream()
                        .map(TrafficStorage::toMessage)
                        .toList())
                .setExpiresAtMillis(drain.expiresAtMillis())
                .setNetwork(drain.network())
                .setZone(drain.zone())
                .build();
    }

    private static Drain fromMessage(PersistentProto.Drain drain) {
        return new Drain(
                drain.getId(),
                drain.getAddressesList().stream()
                        .map(TrafficStorage::fromMessage)
                        .toList(),
                drain.getExpiresAtMillis(),
                drain.getNetwork(),
                drain.getZone());
    }

    private static PersistentProto.Address toMessage(Drain.Address address) {
        return PersistentProto.Address.newBuilder()
                .setIp(address.ip())
                .setPort(address.port())
                .build();
    }

    private static Drain.Address fromMessage(PersistentProto.Address address) {
        return new Drain.Address(address.getIp(), address.getPort());
    }

    private static PersistentProto.Zone toMessage(Zone zone) {
        return PersistentProto.Zone.newBuilder()
                .setName(zone.name())
                .addAllNetworks(zone.networks())
                .build();
    }

    private static Zone fromMessage(PersistentProto.Zone zone) {
        return new Zone(zone.getName(), zone.getNetworksList());
    }

    private static PersistentProto.TrafficRule toMessage(ServiceKey scope, TrafficRule rule) {
        return PersistentProto.TrafficRule.newBuilder()
                .setScope(NamingStorage.toMessage(scope))
                .setNearby(rule.nearby())
                .setMinInstances(rule.minInstances())
                .setMinPercent(rule.minPercent())
                .setWarmUpSeconds(rule.warmUpSeconds())
                .build();
    }

    private static TrafficRule fromMessage(PersistentProto.TrafficRule rule) {
        return new TrafficRule(rule.getNearby(), rule.getMinInstances(), rule.getMinPercent(), rule.getWarmUpSeconds());
    }
}
