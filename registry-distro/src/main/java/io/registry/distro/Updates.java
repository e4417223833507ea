package io.registry.distro;

import static java.util.Objects.requireNonNull;

import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Chunk;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.Version;
import io.registry.distro.port.DataPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to updates: whole if small, chunked if large, or a delta if the peer has an earlier version.
 *
 * <p><b>Threading:</b> runs on the loop; has no state of its own.
 */
final class Updates<K, D> {

    /** Estimated overhead per record: ids, version and framing. */
    private static final int FRAME_BYTES = 160;

    /** The size of a chunk and of a bucket's part, and so of the smallest full message. */
    private static final int PIECE_BYTES = 32 << 10;

    private final DataPort<K, D> port;
    private final ChangeLogs<K> logs;
    private final SyncConfig config;

    Updates(DataPort<K, D> port, ChangeLogs<K> logs, SyncConfig config) {
        this.port = port;
        this.logs = logs;
        this.config = config;
    }

    /** Whether a record qualifies for deltas: it has many parts or exceeds one message. */
    boolean isLarge(DistroRecord<D> record) {
        return record.data() != null
                && (port.size(record.data()) >= config.deltaFrom() || exceeds(record, config.batchBytesMax()));
    }

    /** Whether the latest change of a client's record can travel as a delta. */
    boolean hasDeltas(ClientId client) {
        return logs.has(client);
    }

    /**
     * Returns the updates that replicate a record, at least one.
     *
     * @param held the peer's version, or null if unknown
     * @param wholeBytesMax the size above which the record is sent in chunks
     */
    List<RecordUpdate<K, D>> of(DistroRecord<D> record, @Nullable Version held, int wholeBytesMax) {
        D data = record.data();
        if (data == null) {
            return List.of(new Whole<>(record));
        }
        if (held != null && record.version().isAfter(held)) {
            Collection<K> keys = logs.since(record.client(), held);
            if (keys != null && keys.size() * 2 < port.size(data)) {
                return chunks(record, data, held, keys);
            }
        }
        return exceeds(record, wholeBytesMax)
                ? chunks(record, data, null, port.keys(data))
                : List.of(new Whole<>(record));
    }

    /** Returns a record's bucket entry: the whole record, or a reference if it is large or exceeds the given size. */
    RecordUpdate<K, D> inBucket(DistroRecord<D> record, int wholeBytesMax) {
        int bytesMax = isLarge(record) ? Math.min(wholeBytesMax, config.batchBytesMax() / 4) : wholeBytesMax;
        return exceeds(record, bytesMax) ? reference(record, false) : new Whole<>(record);
    }

    /** Returns a reference to a live record. */
    RecordUpdate<K, D> reference(DistroRecord<D> record, boolean setAside) {
        return new Reference<>(
                record.client(),
                record.owner(),
                record.ownerIncarnation(),
                record.version(),
                port.contentSum(requireNonNull(record.data())),
                setAside);
    }

    /** Estimates an update's encoded size. */
    int bytes(RecordUpdate<K, D> update) {
        if (update instanceof Whole<K, D> whole) {
            return bytes(whole.record(), Integer.MAX_VALUE);
        }
        if (update instanceof Chunk<K, D> chunk) {
            int bytes = FRAME_BYTES + chunk.removed().size() * FRAME_BYTES;
            for (K key : port.keys(chunk.puts())) {
                bytes += port.bytes(chunk.puts(), key);
            }
            return bytes;
        }
        return FRAME_BYTES;
    }

    int pieceBytes() {
        return Math.min(PIECE_BYTES, config.batchBytesMax());
    }

    /**
     * Splits items into pieces, in order, so that messages of any size can be made of them. An oversized item gets its own.
     *
     * @param bytes estimates an item's size
     * @param frameBytes the estimated overhead per piece
     */
    <T> List<List<T>> pieces(Collection<T> all, ToIntFunction<T> bytes, int frameBytes) {
        List<List<T>> pieces = new ArrayList<>();
        List<T> piece = new ArrayList<>();
        int size = frameBytes;
        for (T each : all) {
            int more = bytes.applyAsInt(each);
            if (!piece.isEmpty() && !fits(piece.size() + 1, size + more, pieceBytes())) {
                pieces.add(piece);
                piece = new ArrayList<>();
                size = frameBytes;
            }
            piece.add(each);
            size += more;
        }
        if (!piece.isEmpty()) {
            pieces.add(piece);
        }
        return pieces;
    }

    boolean fits(int count, int bytes, int bytesMax) {
        return count <= config.batchMax() && bytes <= bytesMax;
    }

    private boolean exceeds(DistroRecord<D> record, int bytesMax) {
        return bytes(record, bytesMax) > bytesMax;
    }

    private int bytes(DistroRecord<D> record, int enough) {
        int bytes = FRAME_BYTES;
        if (record.data() != null) {
            for (K key : port.keys(record.data())) {
                bytes += port.bytes(record.data(), key);
                if (bytes > enough) {
                    break;
                }
            }
        }
        return bytes;
    }

    private List<RecordUpdate<K, D>> chunks(
            DistroRecord<D> record, D data, @Nullable Version base, Collection<K> keys) {
        // If only the version changed, send one empty chunk.
        List<List<K>> groups =
                keys.isEmpty() ? List.of(List.of()) : pieces(keys, key -> port.bytes(data, key), FRAME_BYTES);
        List<RecordUpdate<K, D>> chunks = new ArrayList<>();
        for (List<K> part : groups) {
            D puts = port.only(data, part);
            Collection<K> there = port.keys(puts);
            List<K> removed = new ArrayList<>();
            if (there.size() < part.size()) {
                for (K key : part) {
                    if (!there.contains(key)) {
                        removed.add(key);
                    }
                }
            }
            chunks.add(new Chunk<>(
                    record.client(),
                    record.kind(),
                    record.owner(),
                    record.ownerIncarnation(),
                    record.version(),
                    record.cause(),
                    base,
                    chunks.size(),
                    groups.size(),
                    puts,
                    removed,
                    port.contentSum(data)));
        }
        return chunks;
    }
}
