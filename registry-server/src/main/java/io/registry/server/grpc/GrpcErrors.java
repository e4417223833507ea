package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.PayloadError;
import io.registry.server.codec.UntrustedText;

/**
 * Maps errors to gRPC responses.
 *
 * <p>Clients treat two kinds of error differently. An error in the request's own response type reaches the application
 * at once. After an {@code ErrorResponse} the client retries, and code 301 makes it reconnect. {@code ErrorResponse} is
 * therefore used only if a retry can help, or if Nacos was recorded to use it.
 */
final class GrpcErrors {

    private GrpcErrors() {}

    /** Returns an error response; {@code type} is the response type that the client expects. */
    static OutboundEnvelope of(String type, ErrorCode code, String text) {
        return switch (code) {
            case INVALID_PARAMETER, MISSING_PARAMETER, METADATA ->
                Answers.refusal(type, PayloadError.INVALID_PARAMETER, "Param check invalid:" + text);
            case KIND_MISMATCH, INSTANCE -> Answers.failure(PayloadError.INVALID_PARAMETER, text);
            case UNREGISTERED -> Answers.unregistered();
            case NOT_READY -> Answers.error(PayloadError.NOT_READY, text);
            case OVERLOADED, OVER_LIMIT -> Answers.refusal(type, PayloadError.OVER_THRESHOLD, text);
            case NO_LEADER, STORAGE, UNREACHABLE -> Answers.refusal(type, PayloadError.SERVER_ERROR, text);
            case FORBIDDEN -> Answers.refusal(type, PayloadError.NO_RIGHT, text);
            case INTERNAL -> failed();
            case WEIGHT,
                    SERVICE_EXISTS,
                    SERVICE_NOT_EMPTY,
                    SELECTOR,
                    HEALTH_CHECK_WORKING,
                    NAMESPACE_EXISTS,
                    NAMESPACE_IN_USE,
                    UNSUPPORTED,
                    ILLEGAL_STATE -> Answers.refusal(type, PayloadError.INVALID_PARAMETER, text);
            case INSTANCE_NOT_FOUND, NOT_FOUND, SERVICE_NOT_FOUND, NAMESPACE_NOT_FOUND ->
                Answers.refusal(type, PayloadError.NOT_FOUND, text);
        };
    }

    /** Always uses the request's response type: after an {@code ErrorResponse}, a client distrusts the connection. */
    static OutboundEnvelope ofConfiguration(String type, ErrorCode code, String text) {
        return switch (code) {
            case INVALID_PARAMETER, MISSING_PARAMETER, OVER_LIMIT ->
                Answers.refusal(
                        type,
                        PayloadError.INVALID_PARAMETER,
                        text.startsWith("Param '") ? "Param check invalid:" + text : text);
            case FORBIDDEN -> Answers.refusal(type, PayloadError.NO_RIGHT, text);
            default -> Answers.refusal(type, PayloadError.SERVER_ERROR, text);
        };
    }

    /** Replaces a response that exceeds the client's message limit. */
    static OutboundEnvelope tooLarge(String type, String text) {
        return Answers.refusal(type, PayloadError.MESSAGE_TOO_LARGE, text);
    }

    /** Returns the response for a server fault. */
    static OutboundEnvelope failed() {
        return Answers.failure(PayloadError.SERVER_ERROR, "internal error");
    }

    static OutboundEnvelope unknownOperation(String operation) {
        return Answers.failure(
                PayloadError.INVALID_PARAMETER, "Unsupported request type " + UntrustedText.truncate(operation));
    }
}
