package io.registry.distro.store;

import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores one live record or tombstone per client, for all owners. Records are grouped by bucket and ordered by client
 * id.
 *
 * <p><b>Bounds:</b> none for live records; client admission limits their number.
 *
 * <p><b>Threading:</b> runs on the owner's loop.
 *
 * @param <D> the data that clients publish
 */
public final class ReplicaStore<D> {

    private final List<Map<ClientId, DistroRecord<D>>> living = new ArrayList<>();
    private final Tombstones<D> tombstones;
    private int size;

    /** Creates an empty store, which takes ownership of {@code tombstones}. */
    public ReplicaStore(Tombstones<D> tombstones) {
        this.tombstones = tombstones;
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            living.add(new TreeMap<>());
        }
    }

    /** Returns the client's live record, or null. */
    public @Nullable DistroRecord<D> find(ClientId client) {
        return bucketOf(client).get(client);
    }

    /** Returns the client's live record or tombstone, or null. */
    public @Nullable DistroRecord<D> known(ClientId client) {
        DistroRecord<D> alive = find(client);
        return alive != null ? alive : tombstones.find(client);
    }

    /** Whether the record is newer than the stored one, or none is stored. */
    public boolean isLater(DistroRecord<D> record) {
        DistroRecord<D> known = known(record.client());
        return known == null || record.version().isAfter(known.version());
    }

    /** Replaces the client's record or tombstone regardless of version. The time is monotonic. */
    public void keep(DistroRecord<D> record, long nowMillis) {
        if (record.isTombstone()) {
            forget(record.client());
            tombstones.put(record, nowMillis);
        } else {
            tombstones.remove(record.client());
            put(record);
        }
    }

    /** Replaces a live record's data locally. The version must be unchanged, so that the owner's next write wins. */
    public void amend(DistroRecord<D> record) {
        DistroRecord<D> alive = find(record.client());
        if (alive == null || record.isTombstone() || !alive.version().equals(record.version())) {
            throw new IllegalStateException("amended: " + record + " known: " + alive);
        }
        put(record);
    }

    /** Drops a live record without a tombstone, so that its owner can resend it. */
    public void forget(ClientId client) {
        if (bucketOf(client).remove(client) != null) {
            size--;
        }
    }

    /** Returns an unmodifiable view of a bucket's live records, ordered by client id. */
    public Collection<DistroRecord<D>> records(int bucket) {
        return Collections.unmodifiableCollection(living.get(bucket).values());
    }

    /** Visits the live records by bucket and client id. The visitor must not modify the store. */
    public void forEach(Consumer<DistroRecord<D>> each) {
        for (Map<ClientId, DistroRecord<D>> bucket : living) {
            bucket.values().forEach(each);
        }
    }

    public int liveCount() {
        return size;
    }

    public void forgetTombstone(ClientId client) {
        tombstones.remove(client);
    }

    public Tombstones<D> tombstones() {
        return tombstones;
    }

    private Map<ClientId, DistroRecord<D>> bucketOf(ClientId client) {
        return living.get(Buckets.of(client));
    }

    private void put(DistroRecord<D> record) {
        if (bucketOf(record.client()).put(record.client(), record) == null) {
            size++;
        }
    }
}
