package io.registry.server.core;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.server.cluster.Membership;
import io.registry.server.cluster.OrphanPolicy;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.Replication;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.command.Operators;
import io.registry.server.core.command.SubscriberWait;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.FuzzyWatch;
import io.registry.server.core.push.PushConfig;
import io.registry.server.core.push.PushObserver;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.ReferenceTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The core of a node: its local, and what clients and other nodes meet.
 *
 * @param local what it stands on
 * @param distro the replicated records
 * @param replication the life of replication on this node
 * @param clients the connections of this node
 * @param time the time that is written into answers and pushes
 * @param pushes who is told of changes
 * @param watches who is told which services there are
 * @param configuration who is told of changes of the configuration
 * @param operators what may be asked of the node
 * @param subscriberWait waits for the subscribers of all members
 */
public record Core(
        LocalState local,
        DistroProtocol<ServiceKey, ClientData> distro,
        Replication replication,
        ClientManager clients,
        ReferenceTime time,
        PushService pushes,
        FuzzyWatch watches,
        ConfigListeners configuration,
        Operators operators,
        SubscriberWait subscriberWait) {

    /**
     * What is dependencies a node.
     *
     * @param membership who belongs to the cluster
     * @param peers asks the others
     * @param log keeps what must not be lost
     * @param nanos a monotonic clock in nanoseconds, for figures only
     * @param observer is told what pushing does, for figures only
     */
    public record Dependencies(
            Membership membership, PeerCalls peers, PersistentLog log, LongSupplier nanos, PushObserver observer) {}

    /**
     * Puts a core together. It does nothing before {@link #connect}, and before its parts are started.
     *
     * @param self the node
     * @param distro made over the ports of the local, with its listeners
     * @param push the times of pushing
     * @param limits what the node takes in at the most
     */
    public static Core over(
            LocalState local,
            NodeId self,
            DistroProtocol<ServiceKey, ClientData> distro,
            Dependencies dependencies,
            PushConfig push,
            NodeLimits limits) {
        ClientManager clients = new ClientManager();
        ReferenceTime time = new ReferenceTime(local.clock());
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
        FuzzyWatch watches = new FuzzyWatch(local.loop(), local.services(), pushes, push);
        ConfigListeners configuration = new ConfigListeners(local.loop(), pushes);
        Operators operators = Operators.over(
                self,
                local.loop(),
                local.clock(),
                local.origins(),
                clients,
                local.services(),
                distro,
                dependencies.peers(),
                pushes,
                watches,
                configuration,
                time,
                local.heartbeats(),
                local.store(),
                dependencies.log(),
                local.switches(),
                limits);
        local.readiness().follow(local.loop(), local.clock(), distro::isBehind, () -> {
            pushes.resume();
            watches.resume();
            configuration.resume();
        });
        SubscriberWait subscriberWait = new SubscriberWait(
                local.loop(), local.clock(), distro, clients, pushes, dependencies.membership(), dependencies.peers());
        Replication replication = new Replication(local.loop(), dependencies.membership(), distro);
        local.replicas()
                .subscribers(
                        local.services(),
                        List.of(
                                local.services(),
                                new OrphanPolicy(self, distro, local.services(), local.heartbeats()),
                                operators.router(),
                                subscriberWait,
                                replication,
                                local.readiness()));
        return new Core(
                local, distro, replication, clients, time, pushes, watches, configuration, operators, subscriberWait);
    }

    /** Takes in what another node says; the time in answers and pushes follows the hybrid clock from then on. On the loop. */
    public void receive(DistroMessage<ServiceKey, ClientData> message) {
        distro.onMessage(message);
        time.follow(distro.hybridMillis());
    }

    /**
     * Has events be delivered from now on, at the end of each turn. Called once, before the first turn.
     *
     * @param others who is told beside those who push, and after them
     */
    public void connect(List<Consumer<RegistryEvent>> others) {
        List<Consumer<RegistryEvent>> all = new ArrayList<>(List.of(pushes, watches, configuration));
        all.addAll(others);
        local.events().subscribers(all);
        local.loop().afterEachTurn(local.events()::deliver);
        local.clock().start(local.loop());
    }
}
