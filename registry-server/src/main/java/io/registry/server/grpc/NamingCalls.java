package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.AvoidanceRequest;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.BatchInstanceRequest;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import io.registry.proto.payload.PersistentInstanceRequest;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.proto.payload.ServiceQueryRequest;
import io.registry.proto.payload.SubscribeServiceRequest;
import io.registry.proto.payload.WireInstance;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.command.SubscriberWait;
import io.registry.server.core.push.FuzzyPattern;
import io.registry.server.core.push.MessageLimit;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServiceView;
import io.registry.server.net.ip.Spellings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the naming requests of {@link RequestTable} after they are authorized.
 *
 * <p><b>Threading</b>: any thread; no method blocks. If the loop is idle, a stage may be complete on return.
 *
 * <p><b>Errors</b>: a method throws a {@link RegistryException} or a {@link MessageTooLargeException}, or fails its
 * stage with one. {@link GrpcErrors} maps it to a response.
 */
public final class NamingCalls {

    private static final OutboundEnvelope REGISTERED = Answers.instance(InstanceRequest.REGISTER);
    private static final OutboundEnvelope DEREGISTERED = Answers.instance(InstanceRequest.DEREGISTER);
    private static final OutboundEnvelope BATCH_REGISTERED = Answers.batchInstance(BatchInstanceRequest.BATCH_REGISTER);

    private final ConnectionOperator connections;
    private final InstanceOperator instances;
    private final SubscriberWait subscribers;
    private final Discovery discovery;
    private final ProviderWait providerWait;
    private final ServiceNameResponses names;
    private final int batchMax;

    public NamingCalls(
            ConnectionOperator connections,
            InstanceOperator instances,
            SubscriberWait subscribers,
            Discovery discovery,
            LongSupplier wallMillis,
            int batchMax) {
        this.connections = connections;
        this.instances = instances;
        this.subscribers = subscribers;
        this.discovery = discovery;
        this.providerWait = new ProviderWait(discovery, wallMillis);
        this.names = new ServiceNameResponses(discovery);
        this.batchMax = batchMax;
    }

    CompletionStage<OutboundEnvelope> instance(Caller caller, InstanceRequest request) {
        ServiceKey service = RequestChecks.service(request);
        return switch (request.operation()) {
            case InstanceRequest.REGISTER ->
                connections
                        .register(
                                caller.origin(),
                                caller.client(),
                                service,
                                RequestChecks.instance(request.instance(), true))
                        .thenApply(done -> REGISTERED);
            case InstanceRequest.DEREGISTER ->
                deregister(caller, service, request.instance()).thenApply(done -> DEREGISTERED);
            default -> throw GrpcErrors.unknownOperation(request.operation());
        };
    }

    /**
     * Clients mark instances as ephemeral by default, so in a persistent service this also removes the persistent
     * instance. The client's own publication is always removed: after a partition it may exist but be hidden.
     */
    private CompletionStage<@Nullable Void> deregister(
            Caller caller, ServiceKey service, @Nullable WireInstance instance) {
        if (instance == null) {
            return connections.deregister(caller.origin(), caller.client(), service);
        }
        String ip = instance.ip();
        int port = instance.port();
        if (!instances.isPersistent(service)) {
            return connections.deregister(caller.origin(), caller.client(), service, ip, port);
        }
        RequestChecks.address(instance);
        CompletionStage<@Nullable Void> own =
                connections.deregister(caller.origin(), caller.client(), service, ip, port);
        return own.thenCombine(
                instances.deregister(caller.origin(), service, new InstanceRef(ip, port, null, null)),
                (gone, removed) -> null);
    }

    /** Replaces all instances that the connection publishes in the service. */
    CompletionStage<OutboundEnvelope> batch(Caller caller, BatchInstanceRequest request) {
        return batch(caller, request, BATCH_REGISTERED);
    }

    /** Serves the batch of a client with {@link SdkFault#MISLABELS_BATCH}. */
    CompletionStage<OutboundEnvelope> mislabeledBatch(Caller caller, BatchInstanceRequest request) {
        return batch(caller, request, REGISTERED);
    }

    private CompletionStage<OutboundEnvelope> batch(
            Caller caller, BatchInstanceRequest request, OutboundEnvelope success) {
        ServiceKey service = RequestChecks.service(request);
        if (!request.operation().equals(BatchInstanceRequest.BATCH_REGISTER)) {
            throw GrpcErrors.unknownOperation(request.operation());
        }
        int size = request.instances().size();
        if (size > batchMax) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "Param 'instances' is illegal, the batch has " + size + " instances, the size should not exceed "
                            + batchMax + ".");
        }
        List<Instance> batch = new ArrayList<>(size);
        for (WireInstance instance : request.instances()) {
            batch.add(RequestChecks.instance(instance, true));
        }
        return connections
                .registerBatch(caller.origin(), caller.client(), service, batch)
                .thenApply(done -> success);
    }

    CompletionStage<OutboundEnvelope> persistent(Caller caller, PersistentInstanceRequest request) {
        ServiceKey service = RequestChecks.service(request);
        switch (request.operation()) {
            case InstanceRequest.REGISTER -> {
                Instance instance = RequestChecks.instance(request.instance(), false);
                return instances.register(caller.origin(), service, instance).thenApply(done -> REGISTERED);
            }
            case InstanceRequest.DEREGISTER -> {
                Instance instance = RequestChecks.instance(request.instance(), false);
                return instances
                        .deregister(
                                caller.origin(), service, new InstanceRef(instance.ip(), instance.port(), null, false))
                        .thenApply(done -> DEREGISTERED);
            }
            default -> throw GrpcErrors.unknownOperation(request.operation());
        }
    }

    /** An unknown service has an empty list. */
    CompletionStage<OutboundEnvelope> query(Caller caller, ServiceQueryRequest request) {
        ServiceKey service = RequestChecks.service(request);
        Selection selection =
                caller.connection().selection(RequestChecks.clusters(request.cluster()), request.healthyOnly());
        discovery.requireKnown(service, selection);
        ServiceAnswer found = connections.query(caller.client(), service, selection);
        return CompletableFuture.completedFuture(
                encode(caller, found, parts -> Answers.queryService(parts.head(), parts.hosts(), parts.tail())));
    }

    /** Cancelling an unknown subscription succeeds, because old clients swap the names in that request. */
    CompletionStage<OutboundEnvelope> subscribe(Caller caller, SubscribeServiceRequest request) {
        ServiceKey service = RequestChecks.service(request);
        Selection selection = caller.connection().selection(RequestChecks.clusters(request.clusters()), false);
        if (request.subscribe()) {
            return providerWait
                    .then(
                            caller.connection(),
                            service,
                            selection,
                            () -> connections.subscribe(caller.client(), service, selection))
                    .thenApply(found -> encode(caller, found, NamingCalls::subscribed));
        }
        return connections.unsubscribe(caller.client(), service, selection).thenApply(done -> {
            // Clients ignore this list, so one that is too large does not fail the request.
            ServiceAnswer found = connections.query(caller.client(), service, selection);
            boolean fits = caller.connection().limit().admits(found);
            return fits ? encode(caller, found, NamingCalls::subscribed) : subscribed(ServiceParts.withoutHosts(found));
        });
    }

    private static OutboundEnvelope subscribed(ServiceParts parts) {
        return Answers.subscribeService(parts.head(), parts.hosts(), parts.tail());
    }

    /** A client applies its limit to the inflated message. */
    private static OutboundEnvelope encode(
            Caller caller, ServiceAnswer found, Function<ServiceParts, OutboundEnvelope> envelope) {
        MessageLimit limit = caller.connection().limit();
        if (!limit.admits(found)) {
            throw new MessageTooLargeException(limit.refusal(found));
        }
        return caller.compression().encode(found, envelope);
    }

    CompletionStage<OutboundEnvelope> avoidance(Caller caller, AvoidanceRequest request) {
        return connections
                .avoids(caller.client(), RequestChecks.service(request), request.avoided())
                .thenApply(done -> Answers.avoidance());
    }

    /** Ignores the selector that clients may send. */
    CompletionStage<OutboundEnvelope> list(Caller caller, ServiceListRequest request) {
        RequestChecks.group(request);
        discovery.requireAllServices();
        return CompletableFuture.completedFuture(names.of(caller, request));
    }

    CompletionStage<OutboundEnvelope> awaitSubscribers(Caller caller, AwaitSubscribersRequest request) {
        ServiceKey service = RequestChecks.service(request);
        int millis = request.timeoutMillis();
        if (millis < 0 || millis > AwaitSubscribersRequest.TIMEOUT_MILLIS_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "timeoutMillis: " + millis + " (expected: 0.." + AwaitSubscribersRequest.TIMEOUT_MILLIS_MAX + ")");
        }
        WireInstance left = request.instance();
        if (left != null) {
            RequestChecks.address(left);
        }
        return subscribers
                .everywhere(caller.client(), service, Duration.ofMillis(millis))
                .thenApply(acks -> {
                    Instance stays = left == null || acks.subscribers() == 0 ? null : enabledAt(service, left);
                    return stays == null
                            ? Answers.awaitSubscribers(acks.subscribers(), acks.missingCount(), acks.missing())
                            : Answers.awaitSubscribers(
                                    acks.subscribers(),
                                    Math.max(acks.subscribers(), acks.missingCount()),
                                    List.of("all, because " + stays.address() + " is still registered in cluster "
                                            + stays.cluster()));
                });
    }

    /** A deregistration leaves what another client has registered, and what has another spelling or cluster. */
    private @Nullable Instance enabledAt(ServiceKey service, WireInstance address) {
        ServiceView view = discovery.service(service);
        Predicate<String> named = Spellings.of(address.ip());
        return view == null
                ? null
                : view.instances().stream()
                        .filter(each -> each.enabled() && each.port() == address.port() && named.test(each.ip()))
                        .findFirst()
                        .orElse(null);
    }

    CompletionStage<OutboundEnvelope> fuzzyWatch(Caller caller, NamingFuzzyWatchRequest request) {
        FuzzyPattern pattern = FuzzyPattern.parse(request.groupKeyPattern());
        return switch (request.watchType()) {
            case NamingFuzzyWatchRequest.WATCH -> {
                discovery.requireAllServices();
                yield FuzzyWatchAnswers.of(
                        connections.watch(
                                caller.client(), pattern, request.initializing(), request.receivedGroupKeys()),
                        Answers.fuzzyWatch(),
                        "services that match " + pattern.text());
            }
            case NamingFuzzyWatchRequest.CANCEL_WATCH ->
                connections.cancelWatch(caller.client(), pattern).thenApply(done -> Answers.fuzzyWatch());
            default -> throw GrpcErrors.unknownOperation(request.watchType());
        };
    }
}
