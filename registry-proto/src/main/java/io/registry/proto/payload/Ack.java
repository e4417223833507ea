package io.registry.proto.payload;

import org.jspecify.annotations.Nullable;

/**
 * The common fields of a response or push acknowledgement. An acknowledgement is matched by request id, not by type.
 *
 * @param type the wire type
 * @param resultCode {@link #SUCCESS}, or any other value for a failure
 * @param errorCode see {@link PayloadError}; 0 on success
 * @param requestId null on unary calls
 */
public record Ack(
        String type,
        int resultCode,
        int errorCode,
        @Nullable String message,
        @Nullable String requestId) {

    /** The result code of success, which is also the default. */
    public static final int SUCCESS = 200;

    /** The result code of most failures. */
    public static final int FAILURE = 500;

    public boolean succeeded() {
        return resultCode == SUCCESS;
    }
}
