package io.registry.distro.port;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The operations that replication needs on the data it carries.
 *
 * @param <K> the key of a part of the data, such as one publication
 * @param <D> the data that clients publish; immutable
 */
public interface DataPort<K, D> {

    /**
     * Returns the keys whose values differ, in a deterministic order; null means no data. Called for received writes
     * and removals. Local writes supply their own keys.
     */
    Collection<K> changed(@Nullable D before, @Nullable D after);

    /**
     * Returns a content checksum that is stable across nodes and processes. Called on every write, so it must be O(1).
     */
    long contentSum(D data);

    /** Returns the number of parts. Called on every write. */
    int size(D data);

    /** Returns the keys of all parts, in a defined order. */
    Collection<K> keys(D data);

    /** Estimates a part's encoded size. */
    int bytes(D data, K key);

    /** Returns only the parts with the given keys. Missing keys are ignored. */
    D only(D data, Collection<K> keys);

    /** Returns the data with parts added, replaced and removed. Null stands for empty data. */
    D patched(@Nullable D data, D puts, Collection<K> removed);
}
