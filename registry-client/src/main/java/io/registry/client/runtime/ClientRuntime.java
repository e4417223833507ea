package io.registry.client.runtime;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The SDK's threads, clock and network access, shared by all clients in a process.
 *
 * <p><b>Threading</b>: any thread may call.
 */
public interface ClientRuntime {

    ClientLoop loop();

    Network network();

    /** Returns the thread for listeners that have no executor. */
    Executor listeners();

    /**
     * Returns a thread-per-task executor for application code that must delay nothing else: the callbacks of
     * asynchronous calls, and the executors of listeners.
     */
    Executor callbacks();

    /** Returns the thread for file I/O. */
    Executor files();

    /** Returns a thread-per-task executor for blocking network calls. Callers must limit their own concurrency. */
    Executor calls();

    void close();

    /** Runs blocking work off the loop. The result completes on the loop. */
    default <T> CompletableFuture<T> apart(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                T value = work.call();
                loop().execute(() -> result.complete(value));
            } catch (Exception | Error e) {
                loop().execute(() -> result.completeExceptionally(e));
            }
        };
        try {
            calls().execute(task);
        } catch (RuntimeException | Error e) { // no thread could be started
            loop().execute(() -> result.completeExceptionally(e));
        }
        return result;
    }
}
