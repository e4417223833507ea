package io.registry.client.proxy;

import io.registry.api.ClientStatus;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import io.registry.client.access.TokenSource;
import io.registry.client.cache.AskedLists;
import io.registry.client.cache.ServiceCache;
import io.registry.client.cache.ServiceView;
import io.registry.client.grpc.GrpcClient;
import io.registry.client.grpc.GrpcConnection;
import io.registry.client.redo.Failures;
import io.registry.client.redo.PublicationEntry;
import io.registry.client.redo.RedoEntry;
import io.registry.client.redo.RedoService;
import io.registry.client.redo.SingleRequests;
import io.registry.client.redo.SubscriptionEntry;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.PersistentInstanceRequest;
import io.registry.proto.payload.RequestPayload;
import io.registry.proto.payload.ServerAnswer;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.proto.payload.ServiceQueryRequest;
import io.registry.proto.payload.WireService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Naming operations over gRPC. Ephemeral registrations and subscriptions go through the {@link RedoService}; queries
 * and persistent writes are sent once.
 */
public final class NamingGrpcClientProxy implements NamingClientProxy {

    private static final Logger log = LoggerFactory.getLogger(NamingGrpcClientProxy.class);

    /** Advertised by servers that accept persistent instances over gRPC. */
    private static final String PERSISTENT = "supportPersistentInstanceByGrpc";

    /** Extra time for the response to a server-side wait to arrive. */
    private static final Duration AWAIT_GRACE = Duration.ofSeconds(1);

    /** A disconnected client either reconnects and deregisters within this time, or faces a longer outage. */
    private static final Duration RECONNECT_MAX = Duration.ofMillis(800);

    private record PublicationKey(ServiceKey service) {}

    private record SubscriptionKey(ServiceKey service) {}

    private final ClientLoop loop;
    private final GrpcClient client;
    private final RedoService redo;
    private final SingleRequests requests;
    private final TokenSource tokens;
    private final ServiceCache cache;
    private final AskedLists queryCache;
    private final String namespace;

    public NamingGrpcClientProxy(
            ClientLoop loop,
            GrpcClient client,
            RedoService redo,
            SingleRequests requests,
            TokenSource tokens,
            ServiceCache cache,
            AskedLists queryCache,
            String namespace) {
        this.loop = loop;
        this.client = client;
        this.redo = redo;
        this.requests = requests;
        this.tokens = tokens;
        this.cache = cache;
        this.queryCache = queryCache;
        this.namespace = namespace;
    }

    /** Whether the connected server accepts persistent instances over gRPC. */
    public boolean takesPersistent() {
        GrpcConnection connection = client.connection();
        return connection != null && connection.can(PERSISTENT);
    }

    @Override
    public CompletableFuture<Void> register(Object owner, ServiceKey service, Instance instance) {
        return put(owner, service, List.of(instance), false);
    }

    @Override
    public CompletableFuture<Void> registerBatch(Object owner, ServiceKey service, List<Instance> instances) {
        return put(owner, service, instances, true);
    }

    @Override
    public Optional<Instance> registered(Object owner, ServiceKey service, InstanceKey instance) {
        return redo.entry(new PublicationKey(service)) instanceof PublicationEntry publication
                ? Optional.ofNullable(publication.desired(owner, instance))
                : Optional.empty();
    }

    @Override
    public CompletableFuture<Void> deregister(Object owner, ServiceKey service, List<InstanceKey> instances) {
        if (!(redo.entry(new PublicationKey(service)) instanceof PublicationEntry publication)) {
            return CompletableFuture.completedFuture(null);
        }
        publication.withdraw(owner, instances);
        return redo.changed(publication);
    }

    private CompletableFuture<Void> put(Object owner, ServiceKey service, List<Instance> instances, boolean replace) {
        PublicationKey key = new PublicationKey(service);
        PublicationEntry entry =
                redo.entry(key) instanceof PublicationEntry there ? there : new PublicationEntry(service);
        entry.put(owner, instances, replace);
        redo.add(key, entry);
        CompletableFuture<Void> done = redo.changed(entry);
        Runnable keep = entry.keeper(owner, instances);
        Outcome.of(done, (nothing, failure) -> {
            if (done.isCancelled()) {
                keep.run();
            }
        });
        return done;
    }

    @Override
    public CompletableFuture<Departure> awaitSubscribers(ServiceKey service, Instance left, Duration timeout) {
        CompletableFuture<Departure> result = new CompletableFuture<>();
        // End the wait at the timeout, even if the request fails.
        loop.after(timeout.plus(AWAIT_GRACE), () -> result.complete(Departure.UNCERTAIN));
        GrpcConnection connection = client.connection();
        if (connection == null || !connection.can(AwaitSubscribersRequest.ABILITY)) {
            loop.after(connection == null ? unconnected(timeout) : timeout, () -> result.complete(Departure.UNCERTAIN));
            return result;
        }
        AwaitSubscribersRequest request = new AwaitSubscribersRequest(
                namespace,
                service.name(),
                service.group(),
                Math.toIntExact(timeout.toMillis()),
                PublicationEntry.onWire(Instance.of(left.ip(), left.port())));
        Outcome.of(client.request(request, tokens.headers(), timeout.plus(AWAIT_GRACE)), (answer, failure) -> {
            if (failure == null) {
                try {
                    checked(answer);
                    ServerAnswer.Subscribers read = ServerDecoder.subscribers(answer);
                    result.complete(new Departure(true, read.subscribers(), read.missingCount(), read.missing()));
                } catch (MalformedBodyException e) {
                    result.completeExceptionally(Failures.malformed(e));
                } catch (RegistryException e) {
                    result.completeExceptionally(e);
                }
            }
        });
        return result;
    }

    /** Returns the wait while disconnected. A client that never connected has registered nothing. */
    private Duration unconnected(Duration timeout) {
        if (client.state() == ClientStatus.State.STARTING) {
            return Duration.ZERO;
        }
        return timeout.compareTo(RECONNECT_MAX) < 0 ? timeout : RECONNECT_MAX;
    }

    @Override
    public CompletableFuture<Void> registerPersistent(ServiceKey service, Instance instance) {
        return persistent(service, instance, InstanceRequest.REGISTER);
    }

    @Override
    public CompletableFuture<Void> deregisterPersistent(ServiceKey service, Instance instance) {
        return persistent(service, instance, InstanceRequest.DEREGISTER);
    }

    private CompletableFuture<Void> persistent(ServiceKey service, Instance instance, String operation) {
        return send(
                new PersistentInstanceRequest(
                        namespace, service.name(), service.group(), operation, PublicationEntry.onWire(instance)),
                answer -> null);
    }

    @Override
    public CompletableFuture<Void> subscribe(ServiceKey service) {
        SubscriptionKey key = new SubscriptionKey(service);
        if (redo.entry(key) instanceof SubscriptionEntry there) {
            return there.follow(true) ? redo.changed(there) : redo.await(there);
        }
        SubscriptionEntry entry = new SubscriptionEntry(service, this::subscribed);
        redo.add(key, entry);
        return redo.changed(entry);
    }

    private void subscribed(GrpcConnection connection, Envelope answer) {
        try {
            WireService service = ServerDecoder.service(answer, cache).service();
            if (service != null) {
                cache.answered(connection.source(), service);
            }
        } catch (MalformedBodyException e) {
            log.warn("malformed subscribe response: cause={}", e.getMessage());
        }
    }

    /** Subscribes again to a list that is no longer pushed. The server's refusal then appears in the status. */
    public void withheld(ServiceKey service, String cause) {
        if (redo.entry(new SubscriptionKey(service)) instanceof SubscriptionEntry entry && entry.isWanted()) {
            log.warn("list too large, the cached one is used until it fits: cause={}", cause);
            Outcome.ignore(redo.changed(entry));
        }
    }

    /** Retries a refused subscription at once, because a push shows that its list fits. */
    public void pushed(ServiceKey service) {
        if (redo.entry(new SubscriptionKey(service)) instanceof SubscriptionEntry entry && entry.refusal() != null) {
            Outcome.ignore(redo.await(entry));
        }
    }

    /** Queries a service whose cached view may be stale. */
    public void verify(GrpcConnection connection, ServiceKey service) {
        ServiceView cached = cache.view(service);
        if (cached == null) {
            return;
        }
        Outcome.of(found(service), (found, failure) -> {
            if (failure != null) {
                log.warn("query failed, cached list may be stale: service={} cause={}", service, failure);
            } else if (client.connection() == connection) {
                cache.verified(connection.source(), cached, found);
            }
        });
    }

    @Override
    public CompletableFuture<Void> unsubscribe(ServiceKey service) {
        if (redo.entry(new SubscriptionKey(service)) instanceof SubscriptionEntry there && there.follow(false)) {
            return redo.changed(there);
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<WireService> query(ServiceKey service) {
        CompletableFuture<WireService> answer = found(service);
        CompletableFuture<WireService> result = answer.thenApply(found -> {
            GrpcConnection connection = client.connection();
            return connection == null ? found : queryCache.completed(connection.source(), found);
        });
        Outcome.givesUp(result, answer);
        return result;
    }

    private CompletableFuture<WireService> found(ServiceKey service) {
        return send(new ServiceQueryRequest(namespace, service.name(), service.group(), "", false), answer -> {
            try {
                WireService found = ServerDecoder.service(answer, cache).service();
                if (found != null) {
                    return found;
                }
                throw new RegistryException(ErrorCode.INTERNAL, "response has no service");
            } catch (MalformedBodyException e) {
                throw Failures.malformed(e);
            }
        });
    }

    @Override
    public CompletableFuture<ServicePage> services(int pageNo, int pageSize, String group) {
        return send(new ServiceListRequest(namespace, "", group, pageNo, pageSize), answer -> {
            try {
                ServerAnswer.Services read = ServerDecoder.services(answer);
                return new ServicePage(read.count(), read.names());
            } catch (MalformedBodyException e) {
                throw Failures.malformed(e);
            }
        });
    }

    @Override
    public CompletableFuture<Void> withdraw(Object owner) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (RedoEntry entry : redo.entries()) {
            if (entry instanceof PublicationEntry publication && publication.isWantedBy(owner)) {
                publication.withdraw(owner);
                all.add(redo.changed(publication));
            }
        }
        return CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]));
    }

    @Override
    public CompletableFuture<Boolean> up() {
        return CompletableFuture.completedFuture(client.connection() != null);
    }

    @Override
    public Standing standing(Object owner) {
        GrpcConnection connection = client.connection();
        int registrations = 0;
        int registered = 0;
        int subscriptions = 0;
        int subscribed = 0;
        Map<String, String> refused = new LinkedHashMap<>();
        for (RedoEntry entry : redo.entries()) {
            if (!entry.isWantedBy(owner)) {
                continue;
            }
            boolean satisfied = entry.satisfied(connection);
            if (entry instanceof PublicationEntry) {
                registrations++;
                registered += satisfied ? 1 : 0;
            } else if (entry instanceof SubscriptionEntry) {
                subscriptions++;
                subscribed += satisfied ? 1 : 0;
            }
            String refusal = entry.refusal();
            if (refusal != null) {
                refused.put(entry.subject(), refusal);
            }
        }
        return new Standing(registrations, registered, subscriptions, subscribed, refused);
    }

    private <T> CompletableFuture<T> send(RequestPayload request, Function<Envelope, T> reader) {
        return requests.send(request, request, response -> {
            response.check();
            return reader.apply(response.envelope());
        });
    }

    private void checked(Envelope answer) {
        Ack ack;
        try {
            ack = PayloadDecoder.decodeAck(answer);
        } catch (MalformedBodyException e) {
            throw Failures.malformed(e);
        }
        if (ack.succeeded()) {
            return;
        }
        GrpcConnection connection = client.connection();
        if (GrpcClient.isUnregistered(ack) && connection != null) {
            client.unregistered(connection);
        }
        throw Failures.of(ack);
    }
}
