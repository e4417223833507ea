package io.registry.server.cluster.peer;

import java.util.OptionalLong;

/**
 * The bytes of a message are damaged, or say what this server does not understand. The message is of no use; those before
 * and after it are.
 */
public final class MalformedMessageException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient OptionalLong sequence;

    MalformedMessageException(RuntimeException cause, OptionalLong sequence) {
        super(cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause, false, false);
        this.sequence = sequence;
    }

    /** Returns the number of the message that its sender waits to be acknowledged, where it has one that can be read. */
    public OptionalLong sequence() {
        return sequence;
    }
}
