package io.registry.server.settings;

import io.registry.server.net.UnavailablePortException;
import org.springframework.core.NestedExceptionUtils;

/** A start failure that the operator can fix. The message is complete, and one line if possible. */
public final class StartupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public StartupException(String message) {
        super(message, null, false, false);
    }

    /** A port could not be bound. Only the root cause says why. */
    public static StartupException cannotOpen(String setting, int port, Throwable failure) {
        String reason = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
        return new StartupException(UnavailablePortException.describe(setting, port, reason));
    }

    /** Wraps a failure whose message is written for the operator. */
    public static StartupException because(Throwable failure) {
        String message = failure.getMessage();
        return new StartupException(message == null ? failure.toString() : message);
    }
}
