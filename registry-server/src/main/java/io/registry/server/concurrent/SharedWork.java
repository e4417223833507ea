package io.registry.server.concurrent;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Computes one result at a time, and gives it to all who have asked the same question while it waited for its turn. So a
 * crowd costs a few computations, no result is older than its call, and nothing is kept afterwards.
 *
 * <p><b>Threading</b>: thread-safe; blocks its callers.
 */
public final class SharedWork<K, V> {

    private final Map<K, CompletableFuture<V>> waiting = new ConcurrentHashMap<>();
    private final Lock turn = new ReentrantLock(true);

    /** Throws what the computation throws, to all who share it. */
    public V get(K question, Supplier<V> computation) {
        CompletableFuture<V> own = new CompletableFuture<>();
        CompletableFuture<V> earlier = waiting.putIfAbsent(question, own);
        if (earlier == null) {
            turn.lock();
            try {
                waiting.remove(question);
                var unused = own.completeAsync(computation, Runnable::run);
            } finally {
                turn.unlock();
            }
        }
        try {
            return (earlier == null ? own : earlier).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
