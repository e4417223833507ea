package io.registry.server.codec;

/**
 * The bytes are corrupt, or a newer server wrote them. A reader of persistent state must stop: skipping them would make
 * this member diverge from the others.
 */
public final class DecodeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public DecodeException(String message) {
        super(message);
    }
}
