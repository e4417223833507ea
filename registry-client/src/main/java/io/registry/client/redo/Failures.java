package io.registry.client.redo;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.payload.Ack;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Classifies gRPC error codes and maps them to exceptions. */
public final class Failures {

    /** Rejections, which an immediate retry would not fix. */
    private static final Set<Integer> REJECTIONS = Set.of(302, 400, 403, 404, 50_310, 50_311);

    private Failures() {}

    static boolean isForGood(Ack ack) {
        return REJECTIONS.contains(ack.errorCode());
    }

    /** Whether the request is malformed or unsupported, and can never succeed. */
    static boolean isMalformed(Ack ack) {
        return ack.errorCode() == 400 || ack.errorCode() == 302;
    }

    /** Whether the server rejected the request. All other failures are transient. */
    public static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof RegistryException known && !known.isRetryable();
    }

    public static boolean isDenied(Ack ack) {
        return ack.errorCode() == 403;
    }

    public static RegistryException of(Ack ack) {
        ErrorCode code = switch (ack.errorCode()) {
            case 300 -> ErrorCode.NOT_READY;
            case 301 -> ErrorCode.UNREGISTERED;
            case 302 -> ErrorCode.UNSUPPORTED;
            case 400 -> ErrorCode.INVALID_PARAMETER;
            case 403 -> ErrorCode.FORBIDDEN;
            case 404 -> ErrorCode.NOT_FOUND;
            case 503 -> ErrorCode.OVERLOADED;
            case 50_310, 50_311 -> ErrorCode.OVER_LIMIT;
            default -> ErrorCode.INTERNAL;
        };
        String message = ack.message();
        return new RegistryException(
                code, message == null || message.isEmpty() ? "refused with code " + ack.errorCode() : message);
    }

    public static RegistryException unreachable(String text) {
        return new RegistryException(ErrorCode.UNREACHABLE, text);
    }

    public static RegistryException malformed(MalformedBodyException e) {
        return new RegistryException(ErrorCode.INTERNAL, "malformed response: " + e.getMessage());
    }
}
