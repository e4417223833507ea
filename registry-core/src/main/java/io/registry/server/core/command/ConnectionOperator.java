package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.port.DistroClock;
import io.registry.distro.task.Slice;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceMemory;
import io.registry.server.core.client.Publication;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.Fault;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.FuzzyPattern;
import io.registry.server.core.push.FuzzyWatch;
import io.registry.server.core.push.PushService;
import io.registry.server.core.push.Pusher;
import io.registry.server.core.replication.OrphanPolicy;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServiceManager;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the requests of connected clients.
 *
 * <p>If a client that has reconnected replaces a batch before it has registered that batch again, the instances that it
 * leaves out stay until the period of the old connection is over. nacos-client sends {@code batchDeregisterInstance} as
 * such a replacement.
 *
 * <p><b>Threading</b>: any thread. A stage completes after its turn on the loop; if the loop is idle, before the call
 * returns.
 *
 * <p><b>Errors</b>: a stage that fails with a {@link RegistryException} has changed nothing.
 */
public final class ConnectionOperator {

    private final RegistryLoop loop;
    private final ClientManager clients;
    private final ServiceManager services;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final EphemeralOperator ephemeral;
    private final PushService pushes;
    private final FuzzyWatch<ServiceKey> watches;
    private final ConfigListeners configuration;
    private final ReferenceTime time;
    private final InstanceAcceptance acceptance;
    private final NodeLimits limits;
    private final DistroClock clock;

    /** Closed connections whose instances are still to be removed. On the loop. */
    private final Queue<ClientId> departed = new ArrayDeque<>();

    private boolean removing;

    /** The heap of the instances that wait for their turn, which the loop's limit on commands does not bound. */
    private final AtomicLong waitingBytes = new AtomicLong();

    public ConnectionOperator(
            RegistryLoop loop,
            ClientManager clients,
            ServiceManager services,
            DistroProtocol<ServiceKey, ClientData> distro,
            EphemeralOperator ephemeral,
            PushService pushes,
            FuzzyWatch<ServiceKey> watches,
            ConfigListeners configuration,
            ReferenceTime time,
            InstanceAcceptance acceptance,
            NodeLimits limits,
            DistroClock clock) {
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
        this.clock = clock;
    }

    /** Registers a connection, whose subscriptions and instances count for a holder. Never rejected for overload. */
    public void connected(ClientId client, ConnectionDetails details, HolderId holder, Pusher pusher) {
        loop.post(() -> {
            clients.connected(client, details);
            services.holdings().connected(client, holder, ConnectionDetails.declaredName(details.appName()));
            pushes.attach(client, holder, pusher);
        });
    }

    /**
     * Removes a closed connection. Idempotent, and never rejected for overload.
     *
     * @param drained whether the client was asked to migrate; its instances then stay for a grace period, because it
     *     needs a few seconds to register again
     */
    public void gone(ClientId client, boolean drained) {
        gone(client, () -> drained);
    }

    /**
     * Like {@link #gone}, for a connection that timed out. If this node sees no majority, the client may be alive on
     * the other side of a partition, so its instances stay until a majority is back.
     */
    public void timedOut(ClientId client) {
        gone(client, () -> !distro.mayForget());
    }

    /** Like {@link #gone}, for a connection that a proxy may have cut. Its instances stay while the client reconnects. */
    public void interrupted(ClientId client) {
        gone(client, () -> !ephemeral.data(client).publications().isEmpty());
        loop.post(() -> distro.shortenGracePeriod(client, OrphanPolicy.RECONNECT_GRACE));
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
            services.holdings().forget(client);
            return;
        }
        if (stays.getAsBoolean()) {
            distro.connectionMoved(client);
        } else if (ephemeral.data(client).publications().isEmpty()) {
            // The client had deregistered everything. Other members may learn that only from this tombstone.
            distro.withdraw(client);
        } else {
            departed.add(client);
            if (!removing) {
                removeDeparted();
            }
        }
    }

    /** Removes one slice. The next goes behind the commands that wait by now, and departures among them join it. */
    private void removeDeparted() {
        removing = !departed.isEmpty();
        if (!removing) {
            return;
        }
        try {
            Slice slice = Slice.begin(clock);
            do {
                distro.disconnected(departed.remove());
            } while (!departed.isEmpty() && !slice.isOver());
        } finally {
            loop.post(this::removeDeparted);
        }
    }

    /** Returns a connection's publications, subscriptions, listeners and watches; empty for an unknown connection. */
    public CompletionStage<ConnectionResources> resources(ClientId client) {
        return loop.call(() -> new ConnectionResources(
                distro.record(client) == null
                        ? Set.of()
                        : Set.copyOf(ephemeral.data(client).publications().keySet()),
                Set.copyOf(pushes.subscriptions(client).keySet()),
                configuration.entries(client),
                watches.patterns(client),
                configuration.patterns(client)));
    }

    /** Replaces the connection's publication in the service with one instance. An empty instance id is generated. */
    public CompletionStage<@Nullable Void> register(
            Origin origin, ClientId client, ServiceKey service, Instance instance) {
        return publish(origin, client, service, List.of(instance));
    }

    /** Replaces the connection's publication in the service with a batch, which may be empty. */
    public CompletionStage<@Nullable Void> registerBatch(
            Origin origin, ClientId client, ServiceKey service, List<Instance> instances) {
        if (instances.size() > limits.batch()) {
            throw Fault.TOO_MANY_ITEMS.error(
                    "instances: " + instances.size() + " (expected: at most " + limits.batch() + ")",
                    "instances",
                    limits.batch());
        }
        return publish(origin, client, service, instances);
    }

    /** Removes the connection's publication in the service, if any. */
    public CompletionStage<@Nullable Void> deregister(Origin origin, ClientId client, ServiceKey service) {
        return publish(origin, client, service, List.of());
    }

    /**
     * Removes the named instance from a batch, or otherwise the connection's whole publication in the service.
     *
     * <p>Also removes an earlier connection's instance at that address if mass-loss protection retains it, or if it is
     * orphaned and this connection publishes nothing in the service.
     */
    public CompletionStage<@Nullable Void> deregister(
            Origin origin, ClientId client, ServiceKey service, String ip, int port) {
        return loop.call(() -> {
            clients.checkConnected(client);
            Publication own = ephemeral.data(client).about(service);
            boolean meantOwn = own != null;
            ephemeral.publish(
                    origin,
                    client,
                    service,
                    own instanceof Publication.Batch ? others(client, own, ip, port) : List.of());

            if (services.isLost(service, ip, port)
                    || (!meantOwn
                            && distro.record(HeartbeatIds.of(service, ip, port)) == null
                            && mayBeOrphaned(service, ip, port))) {
                // A tombstone for the address reaches all members.
                ephemeral.withdraw(origin, HeartbeatIds.of(service, ip, port));
            }
            return null;
        });
    }

    /** Returns the rest of a batch; empty if the address is not in it or the client is our own. */
    private List<InstanceBytes> others(ClientId client, Publication own, String ip, int port) {
        ConnectionDetails details = clients.details(client);
        // This project's client names an arbitrary instance to deregister its whole publication.
        if (details != null && ConnectionDetails.isOwnClient(details.version())) {
            return List.of();
        }
        List<InstanceBytes> others = own.instances().stream()
                .filter(each ->
                        each.instance().port() != port || !each.instance().ip().equals(ip))
                .toList();
        return others.size() == own.instances().size() ? List.of() : others;
    }

    /** Only its own member knows that a connection is in its grace period, so those of other members count too. */
    private boolean mayBeOrphaned(ServiceKey service, String ip, int port) {
        return services.publishers(service).entrySet().stream()
                .filter(each -> each.getValue().instances().stream()
                        .map(InstanceBytes::instance)
                        .anyMatch(instance ->
                                instance.port() == port && instance.ip().equals(ip)))
                .map(each -> distro.record(each.getKey()))
                .anyMatch(record -> record != null
                        && record.kind() == ClientKind.CONNECTION
                        && clients.details(record.client()) == null);
    }

    private CompletionStage<@Nullable Void> publish(
            Origin origin, ClientId client, ServiceKey service, List<Instance> instances) {
        List<InstanceBytes> encoded =
                instances.size() == 1 ? List.of(encode(service, instances.get(0))) : encodeBatch(service, instances);
        long bytes = encoded.isEmpty() ? 0 : InstanceMemory.bytes(Publication.of(encoded));
        long before = waitingBytes.getAndAdd(bytes);
        long max = limits.instanceBytes() / 5;
        if (bytes > 0 && before > 0 && before + bytes > max) {
            waitingBytes.addAndGet(-bytes);
            return CompletableFuture.failedFuture(new RegistryException(
                    ErrorCode.OVERLOADED,
                    "bytes of registrations in progress: " + before + " and " + bytes + " more (expected: at most "
                            + max + ", a share of the heap; try again later)"));
        }
        CompletableFuture<@Nullable Void> turn = loop.call(() -> {
            clients.checkConnected(client);
            ephemeral.publish(origin, client, service, encoded);
            return null;
        });
        var unused = turn.whenComplete((done, failure) -> waitingBytes.addAndGet(-bytes));
        return turn;
    }

    /** If a batch contains an instance twice, the last one wins. */
    private List<InstanceBytes> encodeBatch(ServiceKey service, List<Instance> instances) {
        Map<InstanceKey, InstanceBytes> encoded = new LinkedHashMap<>();
        for (Instance instance : instances) {
            encoded.put(instance.key(), encode(service, instance));
        }
        return List.copyOf(encoded.values());
    }

    private InstanceBytes encode(ServiceKey service, Instance instance) {
        return InstanceBytes.of(acceptance.accept(services.asMeant(service, instance), service), service);
    }

    /** Subscribes and returns the current instances, see {@link PushService#subscribe}. */
    public CompletionStage<ServiceAnswer> subscribe(ClientId client, ServiceKey service, Selection selection) {
        return loop.call(() -> pushes.subscribe(client, service, selection));
    }

    /** Removes a subscription, if it exists. */
    public CompletionStage<@Nullable Void> unsubscribe(ClientId client, ServiceKey service, Selection selection) {
        return loop.call(() -> {
            pushes.unsubscribe(client, service, selection);
            return null;
        });
    }

    /** Replaces what a client says it avoids in a service. */
    public CompletionStage<@Nullable Void> avoids(ClientId client, ServiceKey service, List<Avoided> avoided) {
        return loop.call(() -> {
            pushes.avoids(client, service, avoided);
            return null;
        });
    }

    /** Returns the current instances without waiting for the loop. */
    public ServiceAnswer query(ClientId client, ServiceKey service, Selection selection) {
        pushes.answering(client, service);
        ServiceAnswer answer = services.viewOrAbsent(service).answer(selection, time);
        pushes.answered(client, service, answer.payload().revision());
        return answer;
    }

    /**
     * Starts or renews a watch on the services that match a pattern.
     *
     * @param initial whether the client has no state yet
     * @param known the full service names that the client has
     * @return the number of matches; above {@link FuzzyWatch#MATCHES_MAX} the caller must notify the client
     */
    public CompletionStage<Integer> watch(
            ClientId client, FuzzyPattern pattern, boolean initial, Collection<String> known) {
        return loop.call(() -> {
            clients.checkConnected(client);
            watches.watch(client, pattern, initial, known);
            return watches.matching(pattern);
        });
    }

    /** Removes a watch, if it exists. */
    public CompletionStage<@Nullable Void> cancelWatch(ClientId client, FuzzyPattern pattern) {
        return loop.call(() -> {
            watches.cancel(client, pattern);
            return null;
        });
    }

    /** Records a push acknowledgement, ignoring unknown ids. Never rejected for overload. */
    public void acknowledged(ClientId client, long push, boolean success) {
        loop.post(() -> pushes.acknowledged(client, push, success));
    }

    /** Resumes pushes when a connection is writable again. Never rejected for overload. */
    public void ready(ClientId client) {
        loop.post(() -> {
            pushes.ready(client);
            watches.ready(client);
            configuration.ready(client);
        });
    }
}
