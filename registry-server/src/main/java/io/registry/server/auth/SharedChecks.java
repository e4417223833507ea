package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Lets callers with the same credentials share one password check: the processes of an application log in at once.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
final class SharedChecks<T> {

    private final ConcurrentMap<String, CompletableFuture<T>> running = new ConcurrentHashMap<>();
    private final Semaphore waiting;
    private final String busy;

    /** {@code waitingMax} limits the callers that wait for another's check, because each holds an HTTP thread. */
    SharedChecks(int waitingMax, String busy) {
        this.waiting = new Semaphore(waitingMax);
        this.busy = busy;
    }

    T run(String digest, Supplier<T> check) {
        CompletableFuture<T> mine = new CompletableFuture<>();
        CompletableFuture<T> others = running.putIfAbsent(digest, mine);
        if (others != null) {
            return await(others);
        }
        try {
            T result = check.get();
            // Removed first, or a woken caller who must check again could find this check.
            running.remove(digest);
            mine.complete(result);
            return result;
        } catch (RuntimeException | Error e) {
            running.remove(digest);
            mine.completeExceptionally(e);
            throw e;
        }
    }

    private T await(CompletableFuture<T> others) {
        if (!waiting.tryAcquire()) {
            throw new RegistryException(ErrorCode.OVERLOADED, busy);
        }
        try {
            return others.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RegistryException refused ? refused : e;
        } finally {
            waiting.release();
        }
    }
}
