package io.registry.distro.message;

import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record as sent to a peer: whole, as a chunk, or as a reference.
 *
 * @param <K> the key of a part of the data
 * @param <D> the data that clients publish
 */
public sealed interface RecordUpdate<K, D> {

    ClientId client();

    /** The record's version. */
    Version version();

    /** A complete record or tombstone. */
    record Whole<K, D>(DistroRecord<D> record) implements RecordUpdate<K, D> {

        @Override
        public ClientId client() {
            return record.client();
        }

        @Override
        public Version version() {
            return record.version();
        }
    }

    /**
     * A chunk of a large live record, or of a delta from an earlier write by the same owner. All chunks with the same
     * version and base together yield the record.
     *
     * @param base the oldest version that the delta applies to; null for a full record
     * @param index zero-based
     * @param count the number of chunks, at least 1
     * @param puts the added or replaced parts
     * @param removed the keys of the removed parts
     * @param sum the content checksum of the resulting record
     */
    record Chunk<K, D>(
            ClientId client,
            ClientKind kind,
            NodeId owner,
            long ownerIncarnation,
            Version version,
            Cause cause,
            @Nullable Version base,
            int index,
            int count,
            D puts,
            Collection<K> removed,
            long sum)
            implements RecordUpdate<K, D> {

        public Chunk {
            removed = List.copyOf(removed);
            if (!cause.ofLife()) {
                throw new IllegalArgumentException(
                        "cause of client " + client + ": " + cause + " (expected: the cause of a live record)");
            }
            if (index < 0 || index >= count) {
                throw new IllegalArgumentException("chunk of client " + client + ": " + index + " of " + count
                        + " (expected: 0.." + (count - 1) + ")");
            }
        }
    }

    /**
     * Announces a record without its data. A receiver that lacks this version requests it.
     *
     * @param sum the content checksum
     * @param setAside whether the record is quarantined, so that the receiver should not request it
     */
    record Reference<K, D>(
            ClientId client, NodeId owner, long ownerIncarnation, Version version, long sum, boolean setAside)
            implements RecordUpdate<K, D> {}
}
