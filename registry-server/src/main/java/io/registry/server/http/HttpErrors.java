package io.registry.server.http;

import io.registry.api.error.ErrorCode;

/** Maps error codes to HTTP statuses and bodies. Messages never contain class names or stack traces. */
final class HttpErrors {

    private HttpErrors() {}

    static int status(ErrorCode code) {
        return switch (code) {
            case INVALID_PARAMETER,
                    MISSING_PARAMETER,
                    WEIGHT,
                    METADATA,
                    INSTANCE,
                    KIND_MISMATCH,
                    SERVICE_NOT_FOUND,
                    SERVICE_EXISTS,
                    SERVICE_NOT_EMPTY,
                    SELECTOR,
                    HEALTH_CHECK_WORKING,
                    NAMESPACE_EXISTS,
                    NAMESPACE_IN_USE,
                    ILLEGAL_STATE,
                    UNSUPPORTED,
                    UNREGISTERED -> 400;
            case FORBIDDEN -> 403;
            case INSTANCE_NOT_FOUND, NOT_FOUND, NAMESPACE_NOT_FOUND -> 404;
            case OVER_LIMIT -> 429;
            case OVERLOADED, NOT_READY -> 503;
            case NO_LEADER, STORAGE, UNREACHABLE, INTERNAL -> 500;
        };
    }

    static Response envelope(int status, ErrorCode code, String message) {
        return ResultBody.error(status, number(code), code == ErrorCode.INTERNAL ? null : coded(code, message));
    }

    /** Some messages include their code and a trailing space, which existing scripts match. */
    static String coded(ErrorCode code, String message) {
        return switch (code) {
            case KIND_MISMATCH, NO_LEADER, STORAGE -> "errCode: " + status(code) + ", errMsg: " + message + " ";
            default -> message;
        };
    }

    private static ResultBody.Code number(ErrorCode code) {
        return switch (code) {
            case MISSING_PARAMETER -> ResultBody.Code.PARAMETER_MISSING;
            case INVALID_PARAMETER -> ResultBody.Code.PARAMETER_INVALID;
            case WEIGHT -> ResultBody.Code.WEIGHT;
            case METADATA -> ResultBody.Code.METADATA;
            case INSTANCE -> ResultBody.Code.INSTANCE;
            case INSTANCE_NOT_FOUND, NOT_FOUND -> ResultBody.Code.NOT_FOUND;
            case SERVICE_NOT_FOUND -> ResultBody.Code.SERVICE_NOT_FOUND;
            case SERVICE_EXISTS -> ResultBody.Code.SERVICE_EXISTS;
            case SERVICE_NOT_EMPTY -> ResultBody.Code.SERVICE_NOT_EMPTY;
            case SELECTOR -> ResultBody.Code.SELECTOR;
            case NAMESPACE_NOT_FOUND -> ResultBody.Code.NAMESPACE_NOT_FOUND;
            case NAMESPACE_EXISTS -> ResultBody.Code.NAMESPACE_EXISTS;
            case NAMESPACE_IN_USE -> ResultBody.Code.NAMESPACE_ILLEGAL;
            case FORBIDDEN -> ResultBody.Code.ACCESS_DENIED;
            case ILLEGAL_STATE -> ResultBody.Code.ILLEGAL_STATE;
            case KIND_MISMATCH,
                    HEALTH_CHECK_WORKING,
                    UNREGISTERED,
                    OVER_LIMIT,
                    OVERLOADED,
                    NOT_READY,
                    NO_LEADER,
                    STORAGE,
                    UNREACHABLE,
                    UNSUPPORTED,
                    INTERNAL -> ResultBody.Code.SERVER_ERROR;
        };
    }
}
