package io.registry.client.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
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
                handler.accept(value, unwrap(failure));
            } catch (RuntimeException | Error e) {
                log.error("client bug: completion handler failed", e);
            }
        });
    }

    /**
     * Returns a future with the same outcome that completes after a handler has run. Cancelling it cancels the source.
     */
    public static <T> CompletableFuture<T> after(
            CompletableFuture<T> source, BiConsumer<T, @Nullable Throwable> handler) {
        CompletableFuture<T> result = new CompletableFuture<>();
        givesUp(result, source);
        of(source, (value, failure) -> {
            try {
                handler.accept(value, failure);
            } finally {
                complete(result, value, failure);
            }
        });
        return result;
    }

    /**
     * Returns a future whose failure a function decides; null stands for success. Cancelling it cancels the source.
     */
    public static <T> CompletableFuture<T> mapFailure(
            CompletableFuture<T> source, UnaryOperator<@Nullable Throwable> mapping) {
        CompletableFuture<T> result = new CompletableFuture<>();
        givesUp(result, source);
        of(source, (value, failure) -> complete(result, value, mapping.apply(failure)));
        return result;
    }

    /** Marks a future that nobody waits for, because the work behind it retries or reports its own failures. */
    public static void ignore(CompletableFuture<?> future) {
        of(future, (value, failure) -> {
            if (failure != null) {
                log.debug("background request failed: cause={}", failure.toString());
            }
        });
    }

    /** Completes a future with the failure if there is one, else with the value. */
    public static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }

    /** Returns the failure that a dependent stage has wrapped. */
    public static @Nullable Throwable unwrap(@Nullable Throwable failure) {
        return failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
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
