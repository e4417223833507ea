package io.registry.proto.codec;

import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.json.Utf8Json;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.PayloadError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the server's responses to unary requests.
 *
 * <p>A rejected request gets its normal response type, see {@link #refusal}. {@code ErrorResponse} is for protocol
 * errors, because it makes a client try four times in total, and then distrust its connection. {@link #failure} builds
 * the rejections that Nacos sends as {@code ErrorResponse}.
 */
public final class Answers {

    private static final String ERROR_TYPE = "ErrorResponse";
    private static final String SERVICE_LIST_TYPE = "ServiceListResponse";

    private static final OutboundEnvelope HEALTH_CHECK = plain("HealthCheckResponse");
    private static final OutboundEnvelope FUZZY_WATCH = plain("NamingFuzzyWatchResponse");
    private static final OutboundEnvelope AVOIDANCE = plain("AvoidanceResponse");
    private static final OutboundEnvelope UNREGISTERED =
            error(PayloadError.UNREGISTERED, "Connection is unregistered.");
    private static final OutboundEnvelope NO_HANDLER = error(PayloadError.NO_HANDLER, "RequestHandler Not Found");

    private static final byte[] QUERY_HEAD = serviceInfoHead(null);
    private static final byte[] SUBSCRIBE_HEAD = serviceInfoHead("success");
    private static final byte[] SERVICE_INFO_TAIL = ",\"success\":true}".getBytes(StandardCharsets.US_ASCII);

    private Answers() {}

    /** A server that announces negotiation must send a setup acknowledgement to clients that negotiate. */
    public static OutboundEnvelope serverCheck(String connectionId, boolean supportAbilityNegotiation) {
        Utf8Json json = Bodies.success(128)
                .field("connectionId", connectionId)
                .field("supportAbilityNegotiation", supportAbilityNegotiation);
        return OutboundEnvelope.answer("ServerCheckResponse", Bodies.endAnswer(json, true));
    }

    public static OutboundEnvelope healthCheck() {
        return HEALTH_CHECK;
    }

    public static OutboundEnvelope instance(String operation) {
        return operation("InstanceResponse", operation);
    }

    public static OutboundEnvelope batchInstance(String operation) {
        return operation("BatchInstanceResponse", operation);
    }

    /** Encodes a query response. The arrays are not copied. */
    public static OutboundEnvelope queryService(byte[] head, byte[] hosts, byte[] tail) {
        return OutboundEnvelope.answer("QueryServiceResponse", QUERY_HEAD, head, hosts, tail, SERVICE_INFO_TAIL);
    }

    /** Encodes a subscribe or unsubscribe response. The arrays are not copied. */
    public static OutboundEnvelope subscribeService(byte[] head, byte[] hosts, byte[] tail) {
        return OutboundEnvelope.answer(
                "SubscribeServiceResponse", SUBSCRIBE_HEAD, head, hosts, tail, SERVICE_INFO_TAIL);
    }

    /** Encodes one page of bare service names; {@code count} is the total across all pages. */
    public static OutboundEnvelope serviceList(int count, List<String> names) {
        Utf8Json json =
                Bodies.success(64 + names.size() * 32).field("count", count).field("serviceNames", names);
        return OutboundEnvelope.answer(SERVICE_LIST_TYPE, Bodies.endAnswer(json, true));
    }

    /**
     * Encodes the result of a wait for subscribers.
     *
     * @param subscribers number of subscribed clients when the wait began
     * @param missingCount how many did not acknowledge in time
     * @param missing those clients; may be truncated
     */
    public static OutboundEnvelope awaitSubscribers(int subscribers, int missingCount, List<String> missing) {
        Utf8Json json = Bodies.success(96 + missing.size() * 32)
                .field("subscribers", subscribers)
                .field("missingCount", missingCount)
                .field("missing", missing);
        return OutboundEnvelope.answer("AwaitSubscribersResponse", Bodies.endAnswer(json, true));
    }

    public static OutboundEnvelope avoidance() {
        return AVOIDANCE;
    }

    public static OutboundEnvelope fuzzyWatch() {
        return FUZZY_WATCH;
    }

    /** Encodes a rejection in the request's own response type. */
    public static OutboundEnvelope refusal(String answerType, PayloadError error, String message) {
        Utf8Json json = Bodies.answer(160, Ack.FAILURE, error.code(), message, null);
        switch (answerType) {
            // Some clients require every field of the response type.
            case SERVICE_LIST_TYPE -> json.field("count", 0);
            case "ConfigQueryResponse" -> json.field("lastModified", 0).field("beta", false);
            case "ConfigChangeBatchListenResponse" -> json.field("changedConfigs", List.of());
            default -> {
                // No extra fields.
            }
        }
        return OutboundEnvelope.answer(answerType, Bodies.endAnswer(json, false));
    }

    /** Encodes a protocol error: an {@code ErrorResponse} with result code 500. */
    public static OutboundEnvelope error(PayloadError error, String message) {
        return failure(Ack.FAILURE, error.code(), message);
    }

    /** Encodes a handler failure: an {@code ErrorResponse} whose result code equals its error code. */
    public static OutboundEnvelope failure(PayloadError error, String message) {
        return failure(error.code(), error.code(), message);
    }

    public static OutboundEnvelope unregistered() {
        return UNREGISTERED;
    }

    /** Returns the error for an unknown request type. */
    public static OutboundEnvelope noHandler() {
        return NO_HANDLER;
    }

    /** Returns the error for a request type that only servers may send. */
    public static OutboundEnvelope clusterOnly(String type) {
        return error(PayloadError.BAD_GATEWAY, " invoke " + type + " from sdk is forbidden");
    }

    private static OutboundEnvelope failure(int resultCode, int errorCode, String message) {
        byte[] body = Bodies.endAnswer(Bodies.answer(160, resultCode, errorCode, message, null), false);
        return OutboundEnvelope.answer(ERROR_TYPE, body);
    }

    private static OutboundEnvelope plain(String type) {
        return OutboundEnvelope.answer(type, Bodies.endAnswer(Bodies.success(64), true));
    }

    private static OutboundEnvelope operation(String type, String operation) {
        Utf8Json json = Bodies.success(96).field("type", operation);
        return OutboundEnvelope.answer(type, Bodies.endAnswer(json, true));
    }

    private static byte[] serviceInfoHead(@Nullable String message) {
        return Bodies.answer(80, Ack.SUCCESS, 0, message, null)
                .name("serviceInfo")
                .toBytes();
    }
}
