package io.registry.distro;

import io.registry.distro.message.RecordUpdate.Chunk;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles large records from chunks. For each client it buffers only the newest version, with one base.
 *
 * <p><b>Bounds:</b> one incomplete record per client, dropped after {@value #KEPT_MILLIS} ms or when its sender
 * restarts.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class ChunkAssembler<K, D> {

    /** Covers a sender's retries at its longest backoff. */
    static final long KEPT_MILLIS = 30_000;

    private final Map<ClientId, Started<K, D>> started = new TreeMap<>();
    private final boolean ofOneWrite;

    private static final class Started<K, D> {
        private final Map<Integer, Chunk<K, D>> byIndex = new TreeMap<>();
        private final Chunk<K, D> first;
        private final long sinceMillis;

        Started(Chunk<K, D> first, long sinceMillis) {
            this.first = first;
            this.sinceMillis = sinceMillis;
        }
    }

    /** Creates an assembler. Only ablation tests pass false, which mixes chunks of different writes. */
    ChunkAssembler(boolean ofOneWrite) {
        this.ofOneWrite = ofOneWrite;
    }

    /** Adds a chunk; returns all chunks of the record if it is now complete, otherwise null. */
    @Nullable
    Iterable<Chunk<K, D>> add(Chunk<K, D> piece, long nowMillis) {
        dropOld(nowMillis);
        if (piece.count() == 1) {
            started.remove(piece.client());
            return List.of(piece);
        }
        Started<K, D> record = started.get(piece.client());
        if (record == null || (ofOneWrite && !isOfTheSame(record.first, piece))) {
            if (record != null && record.first.stamp().isAfter(piece.stamp())) {
                return null;
            }
            record = new Started<>(piece, nowMillis);
            started.put(piece.client(), record);
        }
        record.byIndex.put(piece.index(), piece);
        if (record.byIndex.size() < piece.count()) {
            return null;
        }
        started.remove(piece.client());
        return record.byIndex.values();
    }

    void drop(NodeId owner) {
        started.values().removeIf(record -> record.first.owner().equals(owner));
    }

    private static boolean isOfTheSame(Chunk<?, ?> one, Chunk<?, ?> other) {
        return one.stamp().equals(other.stamp())
                && Objects.equals(one.base(), other.base())
                && one.count() == other.count()
                && one.owner().equals(other.owner())
                && one.ownerIncarnation() == other.ownerIncarnation();
    }

    private void dropOld(long nowMillis) {
        Iterator<Started<K, D>> each = started.values().iterator();
        while (each.hasNext()) {
            if (nowMillis - each.next().sinceMillis > KEPT_MILLIS) {
                each.remove();
            }
        }
    }
}
