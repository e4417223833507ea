package io.registry.server.settings;

import org.springframework.core.NestedExceptionUtils;

/** A start failure that the operator can fix. The message is complete, and one line if possible. */
public final class StartupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    public StartupException(String message) {
        super(message, null, false, false);
    }

    /** A port could not be bound. Only the root cause says why. */
    public static StartupException cannotOpen(String setting, int port, Throwable failure) {
        String reason = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
        return new StartupException(setting + ": " + port + " cannot be opened: " + reason + " (expected: a free port"
                + (port < FIRST_UNPRIVILEGED_PORT
                        ? ", from " + FIRST_UNPRIVILEGED_PORT + " unless the process is privileged)"
                        : ")"));
    }

    /** Wraps a failure whose message is written for the operator. */
    public static StartupException because(Throwable failure) {
        String message = failure.getMessage();
        return new StartupException(message == null ? failure.toString() : message);
    }
}
