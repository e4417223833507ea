package io.registry.server.auth;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bounded cache of verification results in two generations. The old one is dropped when the young one is full, and a
 * hit copies its entry to the young one.
 *
 * <p><b>Threading</b>: thread-safe. A race may drop an extra generation, which only causes cache misses.
 */
public final class VerifiedCache<K, V> {

    private final int generationMax;
    private final ToIntFunction<V> weight;
    private final AtomicInteger youngWeight = new AtomicInteger();
    private volatile Map<K, V> young = new ConcurrentHashMap<>();
    private volatile Map<K, V> old = new ConcurrentHashMap<>();

    public VerifiedCache(int generationMax) {
        this(generationMax, value -> 1);
    }

    /** Bounds the sum of the weights in place of the number of entries. */
    VerifiedCache(int generationMax, ToIntFunction<V> weight) {
        this.generationMax = generationMax;
        this.weight = weight;
    }

    public @Nullable V get(K key) {
        V value = young.get(key);
        if (value == null) {
            value = old.get(key);
            if (value != null) {
                put(key, value);
            }
        }
        return value;
    }

    /** A key may have an earlier value among them too. */
    Stream<V> values() {
        return Stream.concat(young.values().stream(), old.values().stream());
    }

    void remove(K key) {
        old.remove(key);
        young.remove(key);
    }

    public void put(K key, V value) {
        if (youngWeight.get() >= generationMax) {
            youngWeight.set(0);
            old = young;
            young = new ConcurrentHashMap<>();
        }
        if (young.put(key, value) == null) {
            youngWeight.addAndGet(weight.applyAsInt(value));
        }
    }
}
