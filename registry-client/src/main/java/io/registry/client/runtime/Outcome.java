package io.registry.client.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Callbacks on futures that do not lose exceptions. */
public final class Outcome {

    private static final Logger log = LoggerFactory.getLogger(Outcome.class);

    private Outcome() {}

    /**
     * Runs a handler on the thread that completes the future. An exception in the handler is logged as a bug.
     *
     * @param handler receives either the value or the unwrapped failure
     */
    @SuppressWarnings({"FutureReturnValueIgnored", "NullAway"}) // the handler's failure is logged here
    public static <T> void of(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> handler) {
        future.whenComplete((value, failure) -> {
            try {
                handler.accept(value, failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
            } catch (RuntimeException | Error e) {
                log.error("client bug: completion handler failed", e);
            }
        });
    }

    /** Cancels {@code source} when {@code result} is cancelled. */
    public static void givesUp(CompletableFuture<?> result, CompletableFuture<?> source) {
        of(result, (value, failure) -> {
            if (result.isCancelled()) {
                source.cancel(false);
            }
        });
    }
}
