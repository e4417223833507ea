package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroClock;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.event.Origins;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.FuzzyWatch;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.ServiceManager;

/**
 * The command handlers of a node.
 *
 * @param connections for gRPC clients
 * @param instances for HTTP callers and persistent instances
 * @param router sends a command about a heartbeat instance to its owner
 */
public record Operators(
        ConnectionOperator connections,
        InstanceOperator instances,
        ResponsibleRouter router,
        ServiceOperator services,
        OverrideOperator overrides) {

    public static Operators over(
            NodeId self,
            RegistryLoop loop,
            DistroClock clock,
            Origins origins,
            ClientManager clients,
            ServiceManager services,
            DistroProtocol<ServiceKey, ClientData> distro,
            PeerCalls peers,
            PushService pushes,
            FuzzyWatch<ServiceKey> watches,
            ConfigListeners configuration,
            ReferenceTime time,
            HeartbeatMonitor monitor,
            PersistentStore store,
            PersistentLog log,
            Switches switches,
            NodeLimits limits) {
        InstanceAcceptance acceptance = new InstanceAcceptance(clock, limits);
        EphemeralOperator ephemeral = new EphemeralOperator(distro, services, origins, limits);
        HeartbeatOperator beats =
                new HeartbeatOperator(loop, distro, ephemeral, monitor, services, switches, acceptance);
        OverrideOperator overrides = new OverrideOperator(services, store, log, clock, limits);
        ResponsibleRouter router = new ResponsibleRouter(self, loop, distro, beats, peers, origins);
        return new Operators(
                new ConnectionOperator(
                        loop,
                        clients,
                        services,
                        distro,
                        ephemeral,
                        pushes,
                        watches,
                        configuration,
                        time,
                        acceptance,
                        limits),
                new InstanceOperator(beats, router, services, log, clock, origins, acceptance, limits, overrides),
                router,
                new ServiceOperator(services, store, log, origins, limits),
                overrides);
    }
}
