package io.registry.server.core;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroPorts;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTransport;
import io.registry.distro.port.Jitter;
import io.registry.distro.port.ProcessClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientDataPort;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.client.ReplicaListeners;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.Origins;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.core.service.MassLossProtection;
import io.registry.server.core.service.ServiceManager;

/**
 * What a node has before it can reach any other: the persistent log, and with it the knowledge of who the others are, is
 * made over this, and so is replication.
 *
 * @param loop where all of it runs
 * @param clock the time that the process lives through
 * @param events what has happened
 * @param origins who asked for what happens
 * @param store what the persistent log has come to
 * @param switches what operators have set
 * @param readiness whether clients may come; it is still starting
 * @param protection holds back the loss of many instances at once
 * @param services the index
 * @param heartbeats who was heard when
 * @param replicas who is told of changes in the replica store
 */
public record LocalState(
        RegistryLoop loop,
        ProcessClock clock,
        EventBus events,
        Origins origins,
        PersistentStore store,
        Switches switches,
        Readiness readiness,
        MassLossProtection protection,
        ServiceManager services,
        HeartbeatMonitor heartbeats,
        ReplicaListeners replicas) {

    /** Makes the foundation of a node that knows nothing yet, and holds back such losses as all do by default. */
    public static LocalState over(RegistryLoop loop, DistroClock clock) {
        return over(loop, clock, MassLossConfig.defaults());
    }

    /** Makes the foundation of a node that knows nothing yet. */
    public static LocalState over(RegistryLoop loop, DistroClock machine, MassLossConfig losses) {
        ProcessClock clock = new ProcessClock(machine);
        EventBus events = new EventBus();
        Origins origins = new Origins();
        PersistentStore store = new PersistentStore();
        Switches switches = new Switches(store);
        MassLossProtection protection = new MassLossProtection(losses, loop, clock, events);
        return new LocalState(
                loop,
                clock,
                events,
                origins,
                store,
                switches,
                new Readiness(switches::overriddenServerStatus),
                protection,
                new ServiceManager(events, clock, store, protection, origins),
                new HeartbeatMonitor(loop, clock),
                new ReplicaListeners());
    }

    public long listenerFailures() {
        return replicas.failures() + events.failures();
    }

    /** Returns what replication sees of the world. */
    public DistroPorts<ServiceKey, ClientData> ports(DistroTransport<ServiceKey, ClientData> transport, Jitter jitter) {
        return new DistroPorts<>(new ClientDataPort(), transport, clock, loop, jitter, heartbeats::isAlive);
    }
}
