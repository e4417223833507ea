package io.registry.server.core.event;

import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Looks into the failures of tasks and stages. */
public final class Failures {

    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 16;

    private Failures() {}

    /** Unwraps the {@link CompletionException}s around the failure of a stage, and {@linkplain #escalate escalates} it. */
    public static Throwable cause(Throwable failure) {
        escalate(failure);
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /**
     * Calls {@link #fatal} if a caught failure comes from a class that cannot be loaded, from the JVM itself, or from
     * a lack of direct memory. Other errors only fail their call, because the input of a client may provoke them.
     */
    public static void escalate(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
            if (cause instanceof Error error
                    && (error instanceof LinkageError
                            || error instanceof ServiceConfigurationError
                            || error instanceof InternalError
                            || lacksDirectMemory(error))) {
                fatal(error);
                return;
            }
        }
    }

    /** {@code ExitOnOutOfMemoryError} misses this case. The JDK and Netty tell it from the others only by the message. */
    private static boolean lacksDirectMemory(Error error) {
        return error instanceof OutOfMemoryError
                && String.valueOf(error.getMessage()).contains(" of direct ");
    }

    /** Treats an error as uncaught, which ends the server's own process. Inside another program it may return. */
    static void fatal(Error error) {
        Thread thread = Thread.currentThread();
        // Not the thread's own handler: that of Ratis only logs.
        thread.getThreadGroup().uncaughtException(thread, error);
    }
}
