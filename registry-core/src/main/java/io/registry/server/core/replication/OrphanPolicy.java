package io.registry.server.core.replication;

import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.client.Publication;
import io.registry.server.core.service.ServiceManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Cleans up after a client reconnects or a record changes its owner. An orphan (a record without a live owner) loses
 * the instances that its successor deregisters or that are deregistered by address. Its grace period is shortened when
 * the successor disconnects. This node also stops monitoring the heartbeats of records that it no longer owns.
 *
 * <p><b>Threading</b>: on the loop.
 */
public final class OrphanPolicy implements DistroListener<ServiceKey, ClientData> {

    /**
     * The grace period of a client that is probably reconnecting, perhaps for the second time in a row. It registers
     * again only in its next redo cycle, every 3 s in nacos-client. This allows three cycles and a second.
     */
    public static final Duration RECONNECT_GRACE = Duration.ofSeconds(10);

    /** An instance and a mirror's copy at its address have different providers, and neither succeeds the other. */
    private record Registration(InstanceKey key, boolean copy) {

        static Registration of(InstanceBytes instance) {
            return new Registration(instance.instance().key(), MirrorIds.isCopy(instance.instance()));
        }
    }

    private final NodeId self;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final ServiceManager services;
    private final HeartbeatMonitor monitor;

    public OrphanPolicy(
            NodeId self,
            DistroProtocol<ServiceKey, ClientData> distro,
            ServiceManager services,
            HeartbeatMonitor monitor) {
        this.self = self;
        this.distro = distro;
        this.services = services;
        this.monitor = monitor;
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        DistroRecord<ClientData> before = change.before();
        if (before == null) {
            return;
        }
        DistroRecord<ClientData> after = change.after();
        if (before.kind() == ClientKind.BEAT
                && (after == null || after.isTombstone() || !after.owner().equals(self))) {
            monitor.forget(change.client());
        }
        Cause cause = change.cause();
        boolean explicit = cause == Cause.PUBLISHED || cause == Cause.WITHDRAWN;
        if ((explicit || cause == Cause.DISCONNECTED) && before.data() != null && distro.orphanCount() > 0) {
            for (ServiceKey service : change.keys()) {
                Set<Registration> gone = keys(before.data().about(service));
                gone.removeAll(keys(about(after, service)));
                Map<ClientId, Publication> orphans = orphansOf(service, change.client(), gone);
                if (explicit) {
                    orphans.forEach((orphan, publication) -> removeInstances(orphan, service, publication, gone));
                } else {
                    orphans.keySet().forEach(orphan -> distro.shortenGracePeriod(orphan, RECONNECT_GRACE));
                }
            }
        }
    }

    /** Removes an address from orphaned connections when it is deregistered and has no heartbeat record. */
    @Override
    public void onTombstone(DistroRecord<ClientData> tombstone) {
        ClientId client = tombstone.client();
        if (tombstone.cause() != Cause.WITHDRAWN || distro.orphanCount() == 0 || !HeartbeatIds.isBeat(client)) {
            return;
        }
        ServiceKey service = HeartbeatIds.service(client);
        services.publishers(service).forEach((orphan, publication) -> removeDeregistered(orphan, service, publication));
    }

    /** Applies to restored and loaded orphans the deregistrations that happened while this node was away. */
    @Override
    public void ready() {
        if (distro.orphanCount() == 0 || distro.status().tombstones() == 0) {
            return;
        }
        List<DistroRecord<ClientData>> orphans = new ArrayList<>();
        distro.forEachRecord(record -> {
            if (distro.isOrphan(record.client())) {
                orphans.add(record);
            }
        });
        for (DistroRecord<ClientData> orphan : orphans) {
            ClientData all = orphan.data();
            if (all != null) {
                all.publications()
                        .forEach((service, publication) -> removeDeregistered(orphan.client(), service, publication));
            }
        }
    }

    /** Removes from an orphaned connection the instances deregistered by address after its last write. */
    private void removeDeregistered(ClientId orphan, ServiceKey service, Publication published) {
        DistroRecord<ClientData> record = distro.isOrphan(orphan) ? distro.record(orphan) : null;
        if (record == null || record.kind() != ClientKind.CONNECTION) {
            return;
        }
        Set<Registration> deregistered = keys(published);
        deregistered.removeIf(each -> {
            InstanceKey key = each.key();
            DistroRecord<ClientData> known = distro.known(HeartbeatIds.of(service, key.ip(), key.port()));
            return each.copy()
                    || known == null
                    || known.cause() != Cause.WITHDRAWN
                    || known.version().contentTime() <= record.version().contentTime();
        });
        if (!deregistered.isEmpty()) {
            removeInstances(orphan, service, published, deregistered);
        }
    }

    @Override
    public void onConflict(ClientId client) {
        monitor.mustRegister(client);
    }

    private static @Nullable Publication about(@Nullable DistroRecord<ClientData> record, ServiceKey service) {
        ClientData data = record == null ? null : record.data();
        return data == null ? null : data.about(service);
    }

    /**
     * Returns the orphans that still publish one of the instances in {@code gone}. Eureka's have no successor: another
     * record at their address belongs to a replica, or to another protocol.
     */
    private Map<ClientId, Publication> orphansOf(ServiceKey service, ClientId successor, Set<Registration> gone) {
        Map<ClientId, Publication> orphans = new LinkedHashMap<>();
        if (!gone.isEmpty()) {
            services.publishers(service).forEach((client, publication) -> {
                if (!client.equals(successor)
                        && distro.isOrphan(client)
                        && !EurekaMark.isOn(client, publication)
                        && publication.instances().stream()
                                .anyMatch(instance -> gone.contains(Registration.of(instance)))) {
                    orphans.put(client, publication);
                }
            });
        }
        return orphans;
    }

    private void removeInstances(
            ClientId orphan, ServiceKey service, Publication published, Set<Registration> withdrawn) {
        DistroRecord<ClientData> record = distro.record(orphan);
        ClientData all = record == null ? null : record.data();
        if (all == null) {
            return;
        }
        List<InstanceBytes> left = published.instances().stream()
                .filter(instance -> !withdrawn.contains(Registration.of(instance)))
                .toList();
        ClientData after = left.isEmpty() ? all.without(service) : all.with(service, Publication.of(left));
        distro.removeOrphanedInstance(orphan, after.publications().isEmpty() ? null : after, List.of(service));
    }

    private static Set<Registration> keys(@Nullable Publication publication) {
        Set<Registration> keys = new LinkedHashSet<>();
        if (publication != null) {
            publication.instances().forEach(instance -> keys.add(Registration.of(instance)));
        }
        return keys;
    }
}
