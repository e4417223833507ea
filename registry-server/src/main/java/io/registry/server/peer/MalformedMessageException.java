package io.registry.server.peer;

import java.util.OptionalLong;

/** A message is corrupt or uses an unknown format. The stream remains usable. */
final class MalformedMessageException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient OptionalLong sequence;

    MalformedMessageException(RuntimeException cause, OptionalLong sequence) {
        super(cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause, false, false);
        this.sequence = sequence;
    }

    /** Returns the sequence number to acknowledge, if the message has a readable one. */
    OptionalLong sequence() {
        return sequence;
    }
}
