package io.registry.distro;

import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A change to one client's record.
 *
 * @param before the previous live record, or null
 * @param after the new record or tombstone; null if the record was dropped without a tombstone
 * @param keys the changed parts, in a defined order; empty if only version or owner changed. Must not be modified
 * @param cause the cause of {@code after}, or a local one: {@link Cause#RESTORED}, {@link Cause#FORGOTTEN},
 *     {@link Cause#OUTDATED}, or {@link Cause#WITHDRAWN} for an orphan whose successor deregistered the same instance
 * @param <K> the key of a part of the data
 * @param <D> the data that clients publish
 */
public record DistroChange<K, D>(
        ClientId client,
        @Nullable DistroRecord<D> before,
        @Nullable DistroRecord<D> after,
        Collection<K> keys,
        Cause cause) {

    public boolean isGone() {
        return after == null || after.isTombstone();
    }
}
