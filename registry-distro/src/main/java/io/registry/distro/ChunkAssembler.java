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
 * <p><b>Bounds:</b> one incomplete record per client, dropped {@value #KEPT_MILLIS} ms after its latest chunk or when
 * its sender restarts.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class ChunkAssembler<K, D> {

    /** Covers a sender's retries at its longest backoff. */
    static final long KEPT_MILLIS = 30_000;

    private final Map<ClientId, Partial<K, D>> partials = new TreeMap<>();
    private final boolean ofOneWrite;

    private static final class Partial<K, D> {
        private final Map<Integer, Chunk<K, D>> byIndex = new TreeMap<>();
        private final Chunk<K, D> first;
        private long latestMillis;

        Partial(Chunk<K, D> first) {
            this.first = first;
        }
    }

    /** Creates an assembler. Only ablation tests pass false, which mixes chunks of different writes. */
    ChunkAssembler(boolean ofOneWrite) {
        this.ofOneWrite = ofOneWrite;
    }

    /** Adds a chunk; returns all chunks of the record if it is now complete, otherwise null. */
    @Nullable
    Iterable<Chunk<K, D>> add(Chunk<K, D> chunk, long nowMillis) {
        dropOld(nowMillis);
        if (chunk.count() == 1) {
            partials.remove(chunk.client());
            return List.of(chunk);
        }
        Partial<K, D> record = partials.get(chunk.client());
        if (record == null || (ofOneWrite && !isOfTheSame(record.first, chunk))) {
            if (record != null && record.first.version().isAfter(chunk.version())) {
                return null;
            }
            record = new Partial<>(chunk);
            partials.put(chunk.client(), record);
        }
        record.latestMillis = nowMillis;
        record.byIndex.put(chunk.index(), chunk);
        if (record.byIndex.size() < chunk.count()) {
            return null;
        }
        partials.remove(chunk.client());
        return record.byIndex.values();
    }

    /** Whether other chunks of this chunk's record are still missing. */
    boolean isIncomplete(Chunk<K, D> chunk) {
        Partial<K, D> record = partials.get(chunk.client());
        return record != null && isOfTheSame(record.first, chunk);
    }

    void drop(NodeId owner) {
        partials.values().removeIf(record -> record.first.owner().equals(owner));
    }

    private static boolean isOfTheSame(Chunk<?, ?> one, Chunk<?, ?> other) {
        return one.version().equals(other.version())
                && Objects.equals(one.base(), other.base())
                && one.count() == other.count()
                && one.owner().equals(other.owner())
                && one.ownerIncarnation() == other.ownerIncarnation();
    }

    private void dropOld(long nowMillis) {
        Iterator<Partial<K, D>> each = partials.values().iterator();
        while (each.hasNext()) {
            if (nowMillis - each.next().latestMillis > KEPT_MILLIS) {
                each.remove();
            }
        }
    }
}
