package io.registry.server.core.persistent;

import com.google.common.io.CountingOutputStream;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The snapshot format of persistent state: magic number, version, length-prefixed records, an empty record and a
 * checksum. The records follow the order of {@link PersistentState#kinds} and then of their keys, so equal states have
 * equal bytes in every process.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class StateCodec {

    /** The newest version that this server writes and reads. */
    public static final int VERSION = 1;

    private static final int MAGIC = 0x52475053;

    /** One service may have a million instances of some hundred bytes. */
    private static final int RECORD_BYTES_MAX = 1 << 30;

    private static final int CHUNK = 1 << 16;

    private static final Map<ContentCase, RecordKind<?, ?>> KINDS =
            PersistentState.kinds().stream().collect(Collectors.toMap(RecordKind::field, kind -> kind));

    private StateCodec() {}

    /** Writes a state; does not close the stream. */
    public static void write(PersistentState state, OutputStream stream) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(new BufferedOutputStream(stream, CHUNK), new CRC32C());
        DataOutputStream out = new DataOutputStream(checked);
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        try {
            // An iterator of this stream would buffer all records of a kind.
            state.records().forEachOrdered(record -> writeRecord(out, record));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        PersistentProto.Record.getDefaultInstance().writeDelimitedTo(out);
        out.writeLong(checked.getChecksum().getValue());
        out.flush();
    }

    /** Encodes a state to measure its size. */
    public static long size(PersistentState state) throws IOException {
        CountingOutputStream counting = new CountingOutputStream(OutputStream.nullOutputStream());
        write(state, counting);
        return counting.getCount();
    }

    private static void writeRecord(OutputStream out, StoredRecord<?, ?> record) {
        try {
            record.encode().writeDelimitedTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a snapshot into memory.
     *
     * @throws IOException if it is corrupt or unreadable
     * @throws DecodeException if its version or a record is unknown
     */
    public static PersistentState read(InputStream stream) throws IOException {
        var state = new PersistentState.Builder(PersistentState.EMPTY);
        Map<RecordKind<?, ?>, Consumer<PersistentProto.Record>> loaders = new HashMap<>();
        parse(
                stream,
                (kind, message) -> loaders.computeIfAbsent(kind, first -> first.loader(state))
                        .accept(message));
        return state.build();
    }

    /**
     * Streams the records of a snapshot. The checksum is verified only after the last record.
     *
     * @throws IOException if it is corrupt or unreadable
     * @throws DecodeException if its version or a record is unknown
     */
    public static void read(InputStream stream, Consumer<StoredRecord<?, ?>> records) throws IOException {
        parse(stream, (kind, message) -> records.accept(kind.decode(message)));
    }

    private static void parse(InputStream stream, BiConsumer<RecordKind<?, ?>, PersistentProto.Record> records)
            throws IOException {
        CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(stream, CHUNK), new CRC32C());
        DataInputStream in = new DataInputStream(checked);
        try {
            int mark = in.readInt();
            if (mark != MAGIC) {
                throw new IOException("mark: " + Integer.toHexString(mark) + " (expected: that of a snapshot)");
            }
            int version = in.readInt();
            if (version < 1 || version > VERSION) {
                throw new DecodeException("version of a snapshot: " + version + " (expected: 1.." + VERSION
                        + "; a newer server has written it)");
            }
            for (byte[] record = next(in); record.length > 0; record = next(in)) {
                parseRecord(ByteBuffer.wrap(record), records);
            }
            long sum = checked.getChecksum().getValue();
            if (in.readLong() != sum) {
                throw new IOException("checksum: differs (expected: that of the content)");
            }
        } catch (EOFException e) {
            throw new IOException("length: cut off (expected: a whole snapshot)", e);
        }
    }

    private static byte[] next(DataInputStream in) throws IOException {
        long length = 0;
        int shift = 0;
        int part;
        do {
            part = in.readUnsignedByte();
            length |= (long) (part & 0x7F) << shift;
            shift += 7;
        } while (part > 0x7F && shift < Long.SIZE);
        if (length < 0 || length > RECORD_BYTES_MAX) {
            throw new IOException("length of a record: " + length + " (expected: 0.." + RECORD_BYTES_MAX + ")");
        }
        // readNBytes allocates as it reads, so a corrupt length cannot exhaust the heap.
        byte[] record = in.readNBytes((int) length);
        if (record.length < length) {
            throw new EOFException();
        }
        return record;
    }

    private static void parseRecord(ByteBuffer bytes, BiConsumer<RecordKind<?, ?>, PersistentProto.Record> records) {
        PersistentProto.Record record = Messages.parse(PersistentProto.Record.parser(), bytes);
        RecordKind<?, ?> kind = KINDS.get(record.getContentCase());
        if (kind == null) {
            throw new DecodeException("kind of record: " + Messages.skippedField(record, bytes) + " (expected: 1.."
                    + KINDS.size() + "; a newer server has written it)");
        }
        Messages.requireNothingSkipped(record, bytes);
        records.accept(kind, record);
    }
}
