package io.registry.proto.envelope;

/** A message is truncated, exceeds a limit or is not protobuf. Has no stack trace, because a peer can cause many. */
public final class MalformedEnvelopeException extends Exception {

    private static final long serialVersionUID = 1L;

    MalformedEnvelopeException(String message) {
        super(message, null, false, false);
    }
}
