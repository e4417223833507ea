package io.registry.server.core.event;

import java.util.concurrent.CompletionException;

/** Unwraps the {@link CompletionException}s around the failure of a stage. */
public final class Failures {

    private Failures() {}

    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
