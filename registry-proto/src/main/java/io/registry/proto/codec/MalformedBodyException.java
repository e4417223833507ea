package io.registry.proto.codec;

/** A body is not JSON, has the wrong shape or exceeds a limit. Has no stack trace, because clients can cause many. */
public final class MalformedBodyException extends Exception {

    private static final long serialVersionUID = 1L;

    MalformedBodyException(String message) {
        super(message, null, false, false);
    }
}
