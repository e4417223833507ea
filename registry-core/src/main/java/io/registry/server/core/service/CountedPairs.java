package io.registry.server.core.service;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The values under each text. A pair stays until it has been removed as often as it was added.
 *
 * <p><b>Threading</b>: one writer; reads from any thread.
 */
final class CountedPairs<V> {

    /** Most keys have one value, whose immutable map takes a seventh of the heap of a concurrent one. */
    private final Map<String, Map<V, Integer>> byKey = new ConcurrentHashMap<>();

    void add(String key, V value) {
        Map<V, Integer> values = byKey.getOrDefault(key, Map.of());
        if (values instanceof ConcurrentMap) {
            values.merge(value, 1, Integer::sum);
        } else if (values.isEmpty() || values.containsKey(value)) {
            byKey.put(key, Map.of(value, values.getOrDefault(value, 0) + 1));
        } else {
            Map<V, Integer> several = new ConcurrentHashMap<>(values);
            several.put(value, 1);
            byKey.put(key, several);
        }
    }

    void remove(String key, V value) {
        Map<V, Integer> values = byKey.getOrDefault(key, Map.of());
        int before = values.getOrDefault(value, 0);
        if (before == 0) {
            return;
        }
        if (before == 1 && values.size() == 1) {
            byKey.remove(key);
        } else if (values instanceof ConcurrentMap) {
            values.compute(value, (same, any) -> before == 1 ? null : before - 1);
        } else {
            byKey.put(key, Map.of(value, before - 1));
        }
    }

    int count(String key, V value) {
        return byKey.getOrDefault(key, Map.of()).getOrDefault(value, 0);
    }

    Set<V> get(String key) {
        return Collections.unmodifiableSet(byKey.getOrDefault(key, Map.of()).keySet());
    }

    Set<String> keys() {
        return Collections.unmodifiableSet(byKey.keySet());
    }
}
