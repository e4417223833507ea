package io.registry.server.settings;

import io.registry.server.net.UnavailablePortException;
import io.registry.server.storage.PrivateFiles;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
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

    /** Wraps a failure whose message is written for the operator, or that of a file in the data directory. */
    public static StartupException because(Throwable failure) {
        if (failure instanceof AccessDeniedException denied) {
            return new StartupException(PrivateFiles.denial(denied));
        }
        String message = failure instanceof FileSystemException file ? PrivateFiles.reason(file) : failure.getMessage();
        return new StartupException(message == null ? failure.toString() : message);
    }
}
