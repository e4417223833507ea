package io.registry.distro;

import static java.util.Objects.requireNonNull;

import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Chunk;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.message.RecordUpdate.Whole;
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
                && (port.size(record.data()) >= config.deltaFrom()
                        || bytes(record, config.batchBytesMax()) > config.batchBytesMax());
    }

    /**
     * Returns the updates that replicate a record, at least one.
     *
     * @param held the peer's version, or null if unknown
     */
    List<RecordUpdate<K, D>> of(DistroRecord<D> record, @Nullable Version held) {
        D data = record.data();
        if (data == null || !isLarge(record)) {
            return List.of(new Whole<>(record));
        }
        if (held != null && record.version().isAfter(held)) {
            Collection<K> keys = logs.since(record.client(), held);
            if (keys != null && keys.size() * 2 < port.size(data)) {
                return chunks(record, data, held, keys);
            }
        }
        int bytes = bytes(record, Integer.MAX_VALUE);
        return bytes <= config.batchBytesMax()
                ? List.of(new Whole<>(record))
                : chunks(record, data, null, port.keys(data));
    }

    /** Returns a record's bucket entry: the whole record, or a reference if it is large. */
    RecordUpdate<K, D> inBucket(DistroRecord<D> record) {
        return isLarge(record) && bytes(record, config.batchBytesMax() / 4) > config.batchBytesMax() / 4
                ? reference(record, false)
                : new Whole<>(record);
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

    /**
     * Splits items into messages, in order. An oversized item gets its own message.
     *
     * @param bytes estimates an item's size
     * @param frameBytes the estimated overhead per message
     */
    <T> List<List<T>> messages(Collection<T> all, ToIntFunction<T> bytes, int frameBytes) {
        List<List<T>> messages = new ArrayList<>();
        List<T> message = new ArrayList<>();
        int size = frameBytes;
        for (T each : all) {
            int more = bytes.applyAsInt(each);
            if (!message.isEmpty() && !fits(message.size() + 1, size + more)) {
                messages.add(message);
                message = new ArrayList<>();
                size = frameBytes;
            }
            message.add(each);
            size += more;
        }
        if (!message.isEmpty()) {
            messages.add(message);
        }
        return messages;
    }

    boolean fits(int count, int bytes) {
        return count <= config.batchMax() && bytes <= config.batchBytesMax();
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
                keys.isEmpty() ? List.of(List.of()) : messages(keys, key -> port.bytes(data, key), FRAME_BYTES);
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
