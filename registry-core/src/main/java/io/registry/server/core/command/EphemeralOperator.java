package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.Origins;
import io.registry.server.core.service.ServiceManager;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The write path of ephemeral instances. It validates first and then writes once to the replica store, so a rejection
 * changes nothing. From there the change reaches the index like a replicated one.
 *
 * <p><b>Threading</b>: on the loop only.
 */
public final class EphemeralOperator {

    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final ServiceManager services;
    private final Origins origins;
    private final NodeLimits limits;
    private final HeapAdmission heap;
    private final CopiesOnTheirWay copies;
    private final CheckMarks marks;

    public EphemeralOperator(
            DistroProtocol<ServiceKey, ClientData> distro,
            ServiceManager services,
            Origins origins,
            DistroClock clock,
            NodeLimits limits,
            CheckMarks marks) {
        this.marks = marks;
        this.distro = distro;
        this.services = services;
        this.origins = origins;
        this.limits = limits;
        this.heap = new HeapAdmission(services, limits.instanceBytes());
        this.copies = new CopiesOnTheirWay(distro, clock);
    }

    ClientData data(ClientId client) {
        DistroRecord<ClientData> held = distro.record(client);
        ClientData data = held == null ? null : held.data();
        return data == null ? ClientData.EMPTY : data;
    }

    /** Publishes for a connection. An unchanged publication causes no write. */
    void publish(Origin origin, ClientId client, ServiceKey service, List<InstanceBytes> instances) {
        var unused = origins.during(origin, () -> publish(client, service, instances));
    }

    /** Deregisters all of a client's instances. The tombstone is replicated even if there are none. */
    void withdraw(Origin origin, ClientId client) {
        var unused = origins.during(origin, () -> {
            distro.withdraw(client);
            return true;
        });
    }

    /** Publishes without a caller; returns whether the record changed. */
    boolean publish(ClientId client, ServiceKey service, List<InstanceBytes> instances) {
        ClientData before = data(client);
        Publication old = before.about(service);
        if (instances.isEmpty()) {
            if (old != null) {
                write(client, ClientKind.CONNECTION, before.without(service), service);
            }
            return old != null;
        }
        Publication now = marks.inherit(service, Publication.of(instances));
        if (now.equals(old) && !distro.isOrphan(client)) {
            return false;
        }
        long growth = checkRoom(client, service, old, now);
        write(client, ClientKind.CONNECTION, before.with(services.known(service), now), service);
        copies.written(growth);
        return true;
    }

    /** A registration that equals what a timeout wrote is still written, so that mass-loss protection learns of it. */
    void publishHeartbeatInstance(ClientId client, ServiceKey service, InstanceBytes registered) {
        Publication instance = marks.inherit(service, registered);
        Publication old = data(client).about(service);
        DistroRecord<ClientData> record = distro.record(client);
        boolean timedOut = record != null && record.cause() == Cause.HEARTBEAT_MISSED;
        if (instance.equals(old) && !timedOut && !distro.isOrphan(client)) {
            return;
        }
        long growth = checkRoom(client, service, old, instance);
        write(client, ClientKind.BEAT, ClientData.EMPTY.with(services.known(service), instance), service);
        copies.written(growth);
    }

    /** Registers the instance that the heartbeat of an unknown client carries. */
    void createByHeartbeat(ClientId client, ServiceKey service, InstanceBytes carried) {
        Publication instance = marks.inherit(service, carried);
        long growth = checkRoom(client, service, null, instance);
        distro.createdByBeat(client, ClientData.EMPTY.with(service, instance), List.of(service));
        copies.written(growth);
    }

    /** Rejects a write to a persistent service or beyond this node's limits. Returns by how much it grows the heap. */
    private long checkRoom(ClientId client, ServiceKey service, @Nullable Publication old, Publication now) {
        Boolean ephemeral = services.ephemeral(service);
        if (ephemeral != null && !ephemeral) {
            throw new RegistryException(
                    ErrorCode.KIND_MISMATCH,
                    "Current service " + service.groupedName()
                            + " is persistent service, can't register ephemeral instance.");
        }
        HolderId holder = services.holdings().holder(client, now, origins.present());
        limits.check(services, holder, ephemeral == null, now.size() - (old == null ? 0 : old.size()));
        return heap.admit(client, holder, ephemeral == null, old, now, copies.bytes());
    }

    void heartbeatTimedOut(ClientId client, ServiceKey service) {
        setHealth(client, service, false);
    }

    void revive(ClientId client, ServiceKey service) {
        setHealth(client, service, true);
    }

    private void setHealth(ClientId client, ServiceKey service, boolean healthy) {
        Publication publication = data(client).about(service);
        if (publication == null) {
            return;
        }
        Instance instance = publication.instances().get(0).instance();
        if (instance.healthy() == healthy) {
            return;
        }
        ClientData after = ClientData.EMPTY.with(service, InstanceBytes.of(instance.withHealthy(healthy), service));
        if (healthy) {
            distro.revive(client, after, List.of(service));
        } else {
            distro.heartbeatTimedOut(client, after, List.of(service));
        }
    }

    private void write(ClientId client, ClientKind kind, ClientData data, ServiceKey service) {
        if (!distro.publish(client, kind, data, List.of(service))) {
            throw new RegistryException(ErrorCode.UNREGISTERED, "Connection is unregistered.");
        }
    }
}
