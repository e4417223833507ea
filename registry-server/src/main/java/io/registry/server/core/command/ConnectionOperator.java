package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.FuzzyPattern;
import io.registry.server.core.push.FuzzyWatch;
import io.registry.server.core.push.PushService;
import io.registry.server.core.push.Pusher;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServiceManager;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a client on a connection may do.
 *
 * <p><b>Threading</b>: from any thread. A stage completes after the turn that did the work; where nothing else is under
 * way, that is before the call returns.
 *
 * <p><b>Errors</b>: a stage fails with a {@link RegistryException}, and nothing has changed then.
 */
public final class ConnectionOperator {

    /** These clients name any instance when they take back all that they have published for a service. */
    private static final String OWN_CLIENT = "Registry-Java-Client:";

    private final RegistryLoop loop;
    private final ClientManager clients;
    private final ServiceManager services;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final EphemeralOperator ephemeral;
    private final PushService pushes;
    private final FuzzyWatch watches;
    private final ConfigListeners configuration;
    private final ReferenceTime time;
    private final InstanceAcceptance acceptance;
    private final NodeLimits limits;

    ConnectionOperator(
            RegistryLoop loop,
            ClientManager clients,
            ServiceManager services,
            DistroProtocol<ServiceKey, ClientData> distro,
            EphemeralOperator ephemeral,
            PushService pushes,
            FuzzyWatch watches,
            ConfigListeners configuration,
            ReferenceTime time,
            InstanceAcceptance acceptance,
            NodeLimits limits) {
        this.loop = loop;
        this.clients = clients;
        this.services = services;
        this.distro = distro;
        this.ephemeral = ephemeral;
        this.pushes = pushes;
        this.watches = watches;
        this.configuration = configuration;
        this.time = time;
        this.acceptance = acceptance;
        this.limits = limits;
    }

    /** Takes in a connection. A fact: never refused. */
    public void connected(ClientId client, ConnectionDetails details, Pusher pusher) {
        loop.post(() -> {
            clients.connected(client, details);
            pushes.attach(client, pusher);
        });
    }

    /**
     * Takes in that a connection has ended; no effect the second time. A fact: never refused.
     *
     * @param drained whether we asked it to go elsewhere: what it published stays a little, since it registers there
     *     only some seconds later
     */
    public void gone(ClientId client, boolean drained) {
        gone(client, () -> drained);
    }

    /**
     * Takes in that a connection was ended since no sign of life came; no effect the second time. A fact: never refused.
     * Where this node sees no majority the client may be heard there, and what it published stays until there is one.
     */
    public void silent(ClientId client) {
        gone(client, () -> !distro.mayForget());
    }

    private void gone(ClientId client, BooleanSupplier stays) {
        loop.post(() -> {
            if (!clients.gone(client)) {
                return;
            }
            try {
                pushes.detach(client);
                watches.detach(client);
                configuration.detach(client);
            } finally {
                end(client, stays);
            }
        });
    }

    private void end(ClientId client, BooleanSupplier stays) {
        if (distro.record(client) == null) {
            return;
        }
        if (stays.getAsBoolean()) {
            distro.connectionMoved(client);
        } else if (ephemeral.data(client).publications().isEmpty()) {
            // It had said that all is gone, which other nodes may hear of only now.
            distro.withdraw(client);
        } else {
            distro.disconnected(client);
        }
    }

    /** Returns what goes on for a connection; nothing where there is none. */
    public CompletionStage<ConnectionResources> held(ClientId client) {
        return loop.call(() -> new ConnectionResources(
                distro.record(client) == null
                        ? Set.of()
                        : Set.copyOf(ephemeral.data(client).publications().keySet()),
                Set.copyOf(pushes.subscriptions(client).keySet()),
                watches.patterns(client)));
    }

    /**
     * Registers one instance; it replaces whatever this connection published about the service.
     *
     * @param origin who asks, for the record
     * @param instance its id may be empty, and is made then
     */
    public CompletionStage<@Nullable Void> register(
            Origin origin, ClientId client, ServiceKey service, Instance instance) {
        return publish(origin, client, service, List.of(instance));
    }

    /** Registers a batch, which replaces whatever this connection published about the service; it may be empty. */
    public CompletionStage<@Nullable Void> registerBatch(
            Origin origin, ClientId client, ServiceKey service, List<Instance> instances) {
        if (instances.size() > limits.batch()) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "instances: " + instances.size() + " (expected: at most " + limits.batch() + ")");
        }
        return publish(origin, client, service, instances);
    }

    /** Removes whatever this connection published about the service; no effect where that is nothing. */
    public CompletionStage<@Nullable Void> deregister(Origin origin, ClientId client, ServiceKey service) {
        return publish(origin, client, service, List.of());
    }

    /**
     * Removes what this connection published about the service: of a batch the instance that is named, else all of it. Removes,
     * too, what an earlier connection had published of the address that the client names: where that was lost and is still shown, the client has now said that it is gone. So it
     * has of an orphan, where this connection published nothing that could have been meant.
     */
    public CompletionStage<@Nullable Void> deregister(
            Origin origin, ClientId client, ServiceKey service, String ip, int port) {
        return loop.call(() -> {
            clients.checkConnected(client);
            Publication own = ephemeral.data(client).about(service);
            boolean meantOwn = own != null;
            ephemeral.publish(origin, client, service, own == null ? List.of() : others(client, own, ip, port));
            ClientId address = HeartbeatIds.of(service, ip, port);
            if (services.isLost(service, ip, port)
                    || (!meantOwn && distro.record(address) == null && isOrphaned(service, ip, port))) {
                // In the way in which all nodes learn of it.
                ephemeral.withdraw(origin, address);
            }
            return null;
        });
    }

    /** Returns what stays of a batch: the others, where one of it is named; nothing, where none is, or it is always so meant. */
    private List<InstanceBytes> others(ClientId client, Publication own, String ip, int port) {
        ConnectionDetails details = clients.details(client);
        if (details != null && details.version().startsWith(OWN_CLIENT)) {
            return List.of();
        }
        List<InstanceBytes> others = own.instances().stream()
                .filter(each ->
                        each.instance().port() != port || !each.instance().ip().equals(ip))
                .toList();
        return others.size() == own.instances().size() ? List.of() : others;
    }

    private boolean isOrphaned(ServiceKey service, String ip, int port) {
        return distro.orphanCount() > 0
                && services.publishers(service).entrySet().stream()
                        .anyMatch(each -> distro.isOrphan(each.getKey())
                                && each.getValue().instances().stream()
                                        .anyMatch(instance -> instance.instance()
                                                                .port()
                                                        == port
                                                && instance.instance().ip().equals(ip)));
    }

    private CompletionStage<@Nullable Void> publish(
            Origin origin, ClientId client, ServiceKey service, List<Instance> instances) {
        // Who names an address twice in a batch means the last of the two.
        Map<InstanceKey, InstanceBytes> encoded = new LinkedHashMap<>();
        for (Instance instance : instances) {
            encoded.put(instance.key(), InstanceBytes.of(acceptance.accept(instance, service), service));
        }
        return loop.call(() -> {
            clients.checkConnected(client);
            ephemeral.publish(origin, client, service, List.copyOf(encoded.values()));
            return null;
        });
    }

    /** Subscribes, and answers with the state as of now. */
    public CompletionStage<ServiceAnswer> subscribe(ClientId client, ServiceKey service, String clusters) {
        return loop.call(() -> pushes.subscribe(client, service, clusters));
    }

    /** Ends a subscription; no effect where there is none. */
    public CompletionStage<@Nullable Void> unsubscribe(ClientId client, ServiceKey service, String clusters) {
        return loop.call(() -> {
            pushes.unsubscribe(client, service, clusters);
            return null;
        });
    }

    /** Answers what a service looks like now. Never waits. */
    public ServiceAnswer query(ClientId client, ServiceKey service, String clusters, boolean healthyOnly) {
        pushes.answering(client, service);
        ServiceAnswer answer = services.viewOrAbsent(service).answer(clusters, healthyOnly, time);
        pushes.answered(client, service, answer.payload().revision());
        return answer;
    }

    /**
     * Begins or renews a watch of which services exist.
     *
     * @param initial whether the client knows nothing yet
     * @param known the full names that the client knows
     * @return how many services match; above {@link FuzzyWatch#MATCHES_MAX} the client is to be told so
     */
    public CompletionStage<Integer> watch(
            ClientId client, FuzzyPattern pattern, boolean initial, Collection<String> known) {
        return loop.call(() -> {
            clients.checkConnected(client);
            watches.watch(client, pattern, initial, known);
            return watches.matching(pattern);
        });
    }

    /** Ends a watch; no effect where there is none. */
    public CompletionStage<@Nullable Void> cancelWatch(ClientId client, FuzzyPattern pattern) {
        return loop.call(() -> {
            watches.cancel(client, pattern);
            return null;
        });
    }

    /** Takes in an acknowledgement; an unknown number is ignored. A fact: never refused. */
    public void acknowledged(ClientId client, long push, boolean success) {
        loop.post(() -> pushes.acknowledged(client, push, success));
    }

    /** Takes in that a connection takes more again. A fact: never refused. */
    public void ready(ClientId client) {
        loop.post(() -> {
            pushes.ready(client);
            watches.ready(client);
            configuration.ready(client);
        });
    }
}
