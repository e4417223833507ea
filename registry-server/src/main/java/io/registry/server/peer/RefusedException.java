package io.registry.server.peer;

/** The peer failed authentication or violated the protocol. */
final class RefusedException extends Exception {

    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
        super(message, null, false, false);
    }
}
