package io.registry.distro.store;

import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tombstones in arrival order. They keep late messages from resurrecting removed clients, so they only need to outlive
 * messages. All times are monotonic.
 *
 * <p><b>Bounds:</b> the oldest is evicted at the size limit. The caller limits their age with {@link #dropUntil}.
 *
 * <p><b>Threading:</b> runs on the owner's loop.
 *
 * @param <D> the data that clients publish
 */
public final class Tombstones<D> {

    private final int max;
    private final Map<ClientId, Entry<D>> byAge = new LinkedHashMap<>();
    private final List<TreeMap<ClientId, DistroRecord<D>>> byBucket = new ArrayList<>();

    public Tombstones(int max) {
        if (max < 1) {
            throw new IllegalArgumentException("tombstones max: " + max + " (expected: at least 1)");
        }
        this.max = max;
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            byBucket.add(new TreeMap<>());
        }
    }

    public @Nullable DistroRecord<D> find(ClientId client) {
        Entry<D> entry = byAge.get(client);
        return entry == null ? null : entry.record;
    }

    /** Returns when the client's tombstone was stored, or null. */
    public @Nullable Long sinceMillis(ClientId client) {
        Entry<D> entry = byAge.get(client);
        return entry == null ? null : entry.sinceMillis;
    }

    /** Returns when the oldest tombstone was stored, or null. */
    public @Nullable Long oldestSinceMillis() {
        return byAge.isEmpty() ? null : byAge.values().iterator().next().sinceMillis;
    }

    /** Returns a bucket's tombstones, ordered by client id. */
    public List<DistroRecord<D>> of(int bucket) {
        return List.copyOf(byBucket.get(bucket).values());
    }

    /** Returns all tombstones in arrival order. */
    public List<DistroRecord<D>> all() {
        return byAge.values().stream().map(Entry::record).toList();
    }

    public int size() {
        return byAge.size();
    }

    /** Drops the tombstones stored at or before the given time. */
    public void dropUntil(long millis) {
        while (!byAge.isEmpty()) {
            Entry<D> oldest = byAge.values().iterator().next();
            if (oldest.sinceMillis > millis) {
                break;
            }
            remove(oldest.record.client());
        }
    }

    void put(DistroRecord<D> tombstone, long nowMillis) {
        remove(tombstone.client());
        if (byAge.size() >= max) {
            remove(byAge.keySet().iterator().next());
        }
        byAge.put(tombstone.client(), new Entry<>(tombstone, nowMillis));
        byBucket.get(Buckets.of(tombstone.client())).put(tombstone.client(), tombstone);
    }

    void remove(ClientId client) {
        if (byAge.remove(client) != null) {
            byBucket.get(Buckets.of(client)).remove(client);
        }
    }

    private record Entry<D>(DistroRecord<D> record, long sinceMillis) {}
}
