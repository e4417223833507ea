package io.registry.server.grpc;

import io.registry.api.error.RegistryException;
import io.registry.proto.codec.Answers;
import io.registry.proto.codec.ConfigBodies;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.codec.PayloadTypes;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.AvoidanceRequest;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.BatchInstanceRequest;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.HealthCheckRequest;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import io.registry.proto.payload.NamingRequest;
import io.registry.proto.payload.PersistentInstanceRequest;
import io.registry.proto.payload.RequestPayload;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.proto.payload.ServiceQueryRequest;
import io.registry.proto.payload.SubscribeServiceRequest;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.command.ConnectionResources;
import io.registry.server.core.push.FuzzyPattern;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unary requests of a registered client. Each row has the request and response types, the required permission, the
 * resource that the permission applies to, and the call. {@link RequestAcceptor} does the rest: it decodes, authorizes,
 * counts and maps errors.
 *
 * <p>To add a request type, define its wire format in {@code registry-proto} and add a row here.
 */
final class RequestTable {

    private static final Map<String, Row<?>> ROWS = index(
            naming(
                    HealthCheckRequest.TYPE,
                    "HealthCheckResponse",
                    payload(HealthCheckRequest.class),
                    Rule.OPEN,
                    RequestTable::everything,
                    (calls, caller, request) -> CompletableFuture.completedFuture(Answers.healthCheck())),
            naming(
                    InstanceRequest.TYPE,
                    "InstanceResponse",
                    payload(InstanceRequest.class),
                    Rule.REGISTER,
                    RequestTable::service,
                    NamingCalls::instance),
            naming(
                    BatchInstanceRequest.TYPE,
                    "BatchInstanceResponse",
                    payload(BatchInstanceRequest.class),
                    Rule.REGISTER,
                    RequestTable::service,
                    NamingCalls::batch),
            naming(
                    PersistentInstanceRequest.TYPE,
                    "InstanceResponse",
                    payload(PersistentInstanceRequest.class),
                    Rule.REGISTER,
                    RequestTable::service,
                    NamingCalls::persistent),
            // A client that may change a service may wait for the change to arrive.
            naming(
                    AwaitSubscribersRequest.TYPE,
                    "AwaitSubscribersResponse",
                    payload(AwaitSubscribersRequest.class),
                    Rule.REGISTER,
                    RequestTable::service,
                    NamingCalls::awaitSubscribers),
            naming(
                    ServiceQueryRequest.TYPE,
                    "QueryServiceResponse",
                    payload(ServiceQueryRequest.class),
                    Rule.DISCOVER,
                    RequestTable::service,
                    NamingCalls::query),
            naming(
                    SubscribeServiceRequest.TYPE,
                    "SubscribeServiceResponse",
                    payload(SubscribeServiceRequest.class),
                    Rule.DISCOVER,
                    RequestTable::service,
                    NamingCalls::subscribe),
            naming(
                    AvoidanceRequest.TYPE,
                    "AvoidanceResponse",
                    payload(AvoidanceRequest.class),
                    Rule.DISCOVER,
                    RequestTable::service,
                    NamingCalls::avoidance),
            naming(
                    ServiceListRequest.TYPE,
                    "ServiceListResponse",
                    payload(ServiceListRequest.class),
                    Rule.DISCOVER,
                    RequestTable::group,
                    NamingCalls::list),
            naming(
                    NamingFuzzyWatchRequest.TYPE,
                    "NamingFuzzyWatchResponse",
                    payload(NamingFuzzyWatchRequest.class),
                    Rule.DISCOVER,
                    request -> pattern(request.groupKeyPattern(), false),
                    NamingCalls::fuzzyWatch),
            config(
                    "ConfigQueryRequest",
                    ConfigRequest.Query.class,
                    Rule.DISCOVER,
                    request -> entry(request.entry()),
                    ConfigRequests::query),
            config(
                    "ConfigPublishRequest",
                    ConfigRequest.Publish.class,
                    Rule.CONFIGURE,
                    request -> entry(request.entry()),
                    ConfigRequests::publish),
            config(
                    "ConfigRemoveRequest",
                    ConfigRequest.Remove.class,
                    Rule.CONFIGURE,
                    request -> entry(request.entry()),
                    ConfigRequests::remove),
            // Authorized per entry, so one denied entry does not fail the others.
            config(
                    "ConfigBatchListenRequest",
                    ConfigRequest.Listen.class,
                    Rule.OPEN,
                    RequestTable::everything,
                    (calls, caller, request) -> calls.listen(caller, request, Rule.DISCOVER)),
            config(
                    "ConfigFuzzyWatchRequest",
                    ConfigRequest.Watch.class,
                    Rule.DISCOVER,
                    request -> pattern(request.pattern(), true),
                    ConfigRequests::fuzzyWatch));

    /** Errors have the response type of a subscription, like those that are mapped by the envelope's type. */
    private static final Row<BatchInstanceRequest> MISLABELED_BATCH = naming(
            BatchInstanceRequest.TYPE,
            "SubscribeServiceResponse",
            PayloadDecoder::decodeAsBatch,
            Rule.REGISTER,
            RequestTable::service,
            NamingCalls::mislabeledBatch);

    /**
     * One request type.
     *
     * @param configuration whether errors follow the conventions of configuration clients, see {@link GrpcErrors}
     */
    record Row<R>(
            String type,
            String responseType,
            boolean configuration,
            Decoder<R> decoder,
            Rule rule,
            Function<R, Resource> resource,
            Call<Targets, R> call) {}

    /** The objects that rows call. */
    record Targets(NamingCalls naming, ConfigRequests configuration) {}

    interface Decoder<R> {
        R decode(Envelope message) throws MalformedBodyException;
    }

    interface Call<T, R> {
        CompletionStage<OutboundEnvelope> serve(T target, Caller caller, R request);
    }

    private RequestTable() {}

    static @Nullable Row<?> find(String type) {
        return ROWS.get(type);
    }

    /** Returns the row for what the client means by a message. */
    static @Nullable Row<?> find(Connection connection, Envelope message) {
        boolean mislabeled = message.type().equals(SubscribeServiceRequest.TYPE)
                && connection.has(SdkFault.MISLABELS_BATCH)
                && holdsBatch(message);
        return mislabeled ? MISLABELED_BATCH : find(message.type());
    }

    private static boolean holdsBatch(Envelope message) {
        try {
            return PayloadDecoder.decodeAsBatch(message).operation().equals(BatchInstanceRequest.BATCH_REGISTER);
        } catch (MalformedBodyException e) {
            // The subscription's row reads the same fields, and reports the defect.
            return false;
        }
    }

    static Set<String> types() {
        return ROWS.keySet();
    }

    private static Map<String, Row<?>> index(Row<?>... rows) {
        return Stream.of(rows).collect(Collectors.toUnmodifiableMap(Row::type, row -> row));
    }

    private static <R> Row<R> naming(
            String type,
            String responseType,
            Decoder<R> decoder,
            Rule rule,
            Function<R, Resource> resource,
            Call<NamingCalls, R> call) {
        return new Row<>(
                type,
                responseType,
                false,
                decoder,
                rule,
                resource,
                (targets, caller, request) -> call.serve(targets.naming(), caller, request));
    }

    private static <R extends ConfigRequest> Row<R> config(
            String type, Class<R> body, Rule rule, Function<R, Resource> resource, Call<ConfigRequests, R> call) {
        return new Row<>(
                type,
                Objects.requireNonNull(PayloadTypes.configurationAnswer(type), type),
                true,
                message -> body.cast(ConfigBodies.decode(message)),
                rule,
                resource,
                (targets, caller, request) -> call.serve(targets.configuration(), caller, request));
    }

    private static <R extends RequestPayload> Decoder<R> payload(Class<R> body) {
        return message -> body.cast(PayloadDecoder.decode(message));
    }

    private static Resource everything(Object unused) {
        return Resource.EVERYTHING;
    }

    private static Resource service(NamingRequest request) {
        return Resource.of(request.service());
    }

    private static Resource group(NamingRequest request) {
        return new Resource(request.namespace(), request.groupName(), Resource.ALL);
    }

    private static Resource entry(ConfigRequest.Entry entry) {
        return Resource.of(ConfigRequests.key(entry));
    }

    private static Resource pattern(String text, boolean configuration) {
        try {
            return resource(FuzzyPattern.parse(text), configuration);
        } catch (RegistryException e) {
            // Authorization comes first. The call then reports the malformed pattern.
            return new Resource(Resource.ALL, Resource.ALL, Resource.ALL, configuration);
        }
    }

    /** A permission that covers the pattern itself covers everything that matches it. */
    private static Resource resource(FuzzyPattern pattern, boolean configuration) {
        return new Resource(pattern.namespace(), pattern.group(), pattern.name(), configuration);
    }

    /** Returns what the fuzzy watches of a connection need a permission for. */
    static List<Resource> watched(ConnectionResources held) {
        return Stream.concat(
                        held.watched().stream().map(pattern -> resource(pattern, false)),
                        held.watchedConfigs().stream().map(pattern -> resource(pattern, true)))
                .toList();
    }
}
