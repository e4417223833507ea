package io.registry.server.core;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.command.CheckMarks;
import io.registry.server.core.command.CheckOperator;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.EphemeralOperator;
import io.registry.server.core.command.HeartbeatOperator;
import io.registry.server.core.command.ImportOperator;
import io.registry.server.core.command.InstanceAcceptance;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.MassLossOperator;
import io.registry.server.core.command.NamespaceOperator;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.command.Operators;
import io.registry.server.core.command.OverrideOperator;
import io.registry.server.core.command.ResponsibleRouter;
import io.registry.server.core.command.ServiceOperator;
import io.registry.server.core.command.SubscriberWait;
import io.registry.server.core.command.SwitchOperator;
import io.registry.server.core.command.TrafficOperator;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Members;
import io.registry.server.core.outage.Outages;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.FuzzyServices;
import io.registry.server.core.push.FuzzyWatch;
import io.registry.server.core.push.PushConfig;
import io.registry.server.core.push.PushObserver;
import io.registry.server.core.push.PushService;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.replication.OrphanPolicy;
import io.registry.server.core.replication.Replication;
import io.registry.server.core.service.DrainExpiry;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.ServiceManager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The commands and pushes of a node, built over its {@link LocalState} and Distro. The server and the simulation use
 * the same.
 *
 * @param time the timestamp in responses and pushes
 * @param subscriberWait waits for the acknowledgements of the subscribers on all members
 */
public record Core(
        LocalState local,
        DistroProtocol<ServiceKey, ClientData> distro,
        Replication replication,
        ClientManager clients,
        ClientCatalog clientCatalog,
        ReferenceTime time,
        PushService pushes,
        FuzzyWatch<ServiceKey> watches,
        ConfigListeners configListeners,
        Discovery discovery,
        Operators operators,
        SubscriberWait subscriberWait,
        Outages outages,
        DrainExpiry drainExpiry) {

    /**
     * The ports through which the core reaches the rest of the node.
     *
     * @param nanos a monotonic clock, for metrics only
     * @param observer for metrics only
     */
    public record Dependencies(Members members, PersistentLog log, LongSupplier nanos, PushObserver observer) {}

    /**
     * Builds a core, which stays idle until {@link #connect}.
     *
     * @param distro built over the ports and listeners of {@code local}
     */
    public static Core over(
            LocalState local,
            NodeId self,
            DistroProtocol<ServiceKey, ClientData> distro,
            Dependencies dependencies,
            PushConfig push,
            NodeLimits limits) {
        ClientManager clients = new ClientManager();
        ReferenceTime time = local.services().time();
        PushService pushes = new PushService(
                local.loop(),
                local.services(),
                time,
                local.clock(),
                dependencies.nanos(),
                push,
                local.switches()::pushEnabled,
                distro::isBehind,
                dependencies.observer());
        FuzzyWatch<ServiceKey> watches =
                new FuzzyWatch<>(local.loop(), new FuzzyServices(local.services()), pushes, push);
        ConfigListeners configListeners =
                new ConfigListeners(local.loop(), pushes, local.store(), push, local.clock()::monotonicMillis);
        RegistryLoop loop = local.loop();
        ServiceManager services = local.services();
        services.hosts().onLoss(pushes::losesHost);
        services.countAgainst(limits.services(), limits.instances(), limits.instanceBytes());
        PersistentLog log = dependencies.log();
        InstanceAcceptance acceptance = new InstanceAcceptance(local.clock(), limits);
        CheckMarks marks = new CheckMarks(self, loop, distro, local.store());
        EphemeralOperator ephemeral =
                new EphemeralOperator(distro, services, local.origins(), local.clock(), limits, marks);
        HeartbeatOperator beats = new HeartbeatOperator(
                loop, distro, ephemeral, local.heartbeats(), services, local.switches(), acceptance);
        OverrideOperator overrides = new OverrideOperator(services, local.store(), log, local.clock(), limits);
        ResponsibleRouter router =
                new ResponsibleRouter(self, loop, distro, beats, dependencies.members(), local.origins());
        ClientCatalog catalog = new ClientCatalog(clients, services, local.store());
        Outages outages = new Outages(loop, local.clock(), services, pushes, dependencies.members());
        Operators operators = new Operators(
                new ConnectionOperator(
                        loop,
                        clients,
                        services,
                        distro,
                        ephemeral,
                        pushes,
                        watches,
                        configListeners,
                        time,
                        acceptance,
                        limits,
                        local.clock()),
                new InstanceOperator(
                        beats, router, services, log, local.clock(), local.origins(), acceptance, limits, overrides),
                router,
                new ServiceOperator(services, local.store(), log, local.origins(), limits, outages),
                overrides,
                new DrainOperator(services, catalog, log, local.clock()),
                new TrafficOperator(local.store(), log),
                new CheckOperator(local.store(), log),
                marks,
                new MassLossOperator(loop, local.protection()),
                new NamespaceOperator(log, local.store(), services),
                new SwitchOperator(log, local.switches()),
                new ImportOperator(loop, distro, ephemeral, acceptance));
        local.readiness().follow(local.loop(), local.watchdog()::isLate, distro::isBehind, () -> {
            pushes.resume();
            watches.resume();
            configListeners.resume();
        });
        SubscriberWait subscriberWait =
                new SubscriberWait(local.loop(), local.clock(), distro, clients, pushes, dependencies.members());
        Replication replication =
                new Replication(local.loop(), dependencies.members().membership(), distro);
        local.replicas()
                .subscribers(
                        local.services(),
                        List.of(
                                local.services(),
                                new OrphanPolicy(self, distro, local.services(), local.heartbeats()),
                                operators.router(),
                                operators.imports(),
                                marks,
                                subscriberWait,
                                replication,
                                local.readiness()));
        return new Core(
                local,
                distro,
                replication,
                clients,
                catalog,
                time,
                pushes,
                watches,
                configListeners,
                new Discovery(services, time, local.readiness()),
                operators,
                subscriberWait,
                outages,
                new DrainExpiry(local.loop(), local.clock(), local.services(), local.store(), dependencies.log()));
    }

    /** Applies a message from another member and advances the reference time to the hybrid clock. On the loop. */
    public void receive(DistroMessage<ServiceKey, ClientData> message) {
        distro.onMessage(message);
        time.follow(distro.hybridMillis());
    }

    /**
     * Starts delivering events at the end of each turn. Call once, before the first turn.
     *
     * @param others further subscribers, called after those that push
     */
    public void connect(List<Consumer<RegistryEvent>> others) {
        List<Consumer<RegistryEvent>> all =
                new ArrayList<>(List.of(pushes, watches, configListeners, drainExpiry, outages, operators.marks()));
        all.addAll(others);
        local.events().subscribers(all);
        local.loop().afterEachTurn(local.events()::deliver);
        local.clock().start(local.loop());
    }
}
