package io.registry.server.boot;

/** A start failure that the operator can fix. The message is complete, and one line if possible. */
final class StartupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    StartupException(String message) {
        super(message, null, false, false);
    }

    /** Wraps a failure whose message is written for the operator. */
    static StartupException because(Throwable failure) {
        String message = failure.getMessage();
        return new StartupException(message == null ? failure.toString() : message);
    }
}
