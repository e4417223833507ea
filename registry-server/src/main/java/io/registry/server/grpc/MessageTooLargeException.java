package io.registry.server.grpc;

/** A response would exceed the client's message limit, so the request is refused. */
final class MessageTooLargeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    MessageTooLargeException(String message) {
        super(message, null, false, false);
    }
}
