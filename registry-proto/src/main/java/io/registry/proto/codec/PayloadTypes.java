package io.registry.proto.codec;

import io.registry.proto.payload.AvoidanceRequest;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.BatchInstanceRequest;
import io.registry.proto.payload.ConnectionSetupRequest;
import io.registry.proto.payload.HealthCheckRequest;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import io.registry.proto.payload.PersistentInstanceRequest;
import io.registry.proto.payload.RequestPayload;
import io.registry.proto.payload.ServerCheckRequest;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.proto.payload.ServiceQueryRequest;
import io.registry.proto.payload.SubscribeServiceRequest;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The message types that a client may send, by case-sensitive wire name. */
public final class PayloadTypes {

    /** How a type is used. */
    public enum Kind {
        /** A unary request. */
        UNARY,
        /** The request that begins a stream. */
        SETUP,
        /** A push acknowledgement, sent on the stream. */
        ACK,
        /** A message between servers, which no client may send. */
        CLUSTER,
        /** Any other type, including those of {@link #configurationAnswer}. */
        UNKNOWN
    }

    /** Reads the body of one type. */
    interface BodyReader {
        RequestPayload read(BodyParser body) throws MalformedBodyException;
    }

    private static final Map<String, BodyReader> REQUESTS = Map.ofEntries(
            Map.entry(ServerCheckRequest.TYPE, body -> new ServerCheckRequest()),
            Map.entry(HealthCheckRequest.TYPE, ConnectionBodies::healthCheck),
            Map.entry(ConnectionSetupRequest.TYPE, ConnectionBodies::setup),
            Map.entry(InstanceRequest.TYPE, body -> NamingBodies.read(body).toInstance()),
            Map.entry(BatchInstanceRequest.TYPE, body -> NamingBodies.read(body).toBatch()),
            Map.entry(
                    PersistentInstanceRequest.TYPE,
                    body -> NamingBodies.read(body).toPersistent()),
            Map.entry(ServiceQueryRequest.TYPE, body -> NamingBodies.read(body).toQuery()),
            Map.entry(
                    SubscribeServiceRequest.TYPE,
                    body -> NamingBodies.read(body).toSubscribe()),
            Map.entry(ServiceListRequest.TYPE, body -> NamingBodies.read(body).toList()),
            Map.entry(
                    AwaitSubscribersRequest.TYPE,
                    body -> NamingBodies.read(body).toAwait()),
            Map.entry(AvoidanceRequest.TYPE, body -> NamingBodies.read(body).toAvoidance()),
            Map.entry(NamingFuzzyWatchRequest.TYPE, FuzzyWatchBody::read));

    private static final Set<String> ACKS = Set.of(
            "NotifySubscriberResponse",
            "NamingFuzzyWatchChangeNotifyResponse",
            "NamingFuzzyWatchSyncResponse",
            "ConfigChangeNotifyResponse",
            "ConfigFuzzyWatchSyncResponse",
            "ConfigFuzzyWatchChangeNotifyResponse",
            "ClientDetectionResponse",
            "ConnectResetResponse",
            "SetupAckResponse",
            "ErrorResponse");

    /** Response types by configuration request type. */
    private static final Map<String, String> CONFIGURATION = Map.of(
            "ConfigQueryRequest", "ConfigQueryResponse",
            "ConfigPublishRequest", "ConfigPublishResponse",
            "ConfigRemoveRequest", "ConfigRemoveResponse",
            "ConfigBatchListenRequest", "ConfigChangeBatchListenResponse",
            "ConfigFuzzyWatchRequest", "ConfigFuzzyWatchResponse");

    private static final Set<String> CLUSTER_ONLY = Set.of(
            "ServerLoaderInfoRequest",
            "ServerReloadRequest",
            "DistroDataRequest",
            "MemberReportRequest",
            "ConfigChangeClusterSyncRequest");

    private PayloadTypes() {}

    public static Kind kindOf(String type) {
        if (type.equals(ConnectionSetupRequest.TYPE)) {
            return Kind.SETUP;
        }
        if (REQUESTS.containsKey(type)) {
            return Kind.UNARY;
        }
        if (ACKS.contains(type)) {
            return Kind.ACK;
        }
        return CLUSTER_ONLY.contains(type) ? Kind.CLUSTER : Kind.UNKNOWN;
    }

    /** Returns the response type of a configuration request, or null for other types. */
    public static @Nullable String configurationAnswer(String type) {
        return CONFIGURATION.get(type);
    }

    /** Returns whether only servers may send this type. */
    public static boolean isClusterOnly(String type) {
        return CLUSTER_ONLY.contains(type);
    }

    static @Nullable BodyReader readerOf(String type) {
        return REQUESTS.get(type);
    }
}
