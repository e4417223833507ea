package io.registry.api;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Makes blocking calls asynchronous, for the default methods of {@link NamingService}. Each running call holds a daemon
 * thread; idle threads exit.
 */
final class BlockingCalls {

    private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "registry-blocking-call");
        thread.setDaemon(true);
        return thread;
    });

    private BlockingCalls() {}

    static CompletionStage<Void> run(Runnable call) {
        return CompletableFuture.runAsync(call, THREADS);
    }

    static <T> CompletionStage<T> supply(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, THREADS);
    }

    /** Returns a stage that fails with {@code UNREACHABLE} unless the call completes in time. */
    static <T> CompletionStage<T> within(Duration timeout, CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture().copy();
        CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS, THREADS)
                .execute(() -> result.completeExceptionally(new RegistryException(
                        ErrorCode.UNREACHABLE, "no server has answered within " + timeout.toMillis() + " ms")));
        return result;
    }
}
