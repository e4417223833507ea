package io.registry.proto.codec;

/** The type is not a request; check with {@link PayloadTypes#kindOf} first. Has no stack trace. */
public final class UnknownTypeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    UnknownTypeException(String type) {
        super("payload type: " + type, null, false, false);
    }
}
