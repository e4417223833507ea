package io.registry.server.storage;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.SavedRecord;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.client.Publication;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot format of ephemeral records: magic number, version, time, records and a checksum. Numbers are
 * big-endian; strings are length-prefixed UTF-8. A corrupt snapshot is rejected entirely. The whole file is
 * compressed with gzip, unless it was written below level 13.
 */
final class SnapshotCodec {

    private static final int MAGIC = 0x52454753;
    private static final int VERSION = 1;
    private static final int TEXT_MAX = 1 << 20;
    private static final int BUFFER_BYTES = 1 << 16;

    private SnapshotCodec() {}

    /** Streams the records, so that the encoded snapshot is never fully in memory. Returns its size. */
    static int encode(long writtenMillis, Collection<SavedRecord<ClientData>> records, OutputStream to)
            throws IOException {
        CheckedOutputStream sum = new CheckedOutputStream(to, new CRC32C());
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(sum, BUFFER_BYTES));
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(writtenMillis);
        out.writeInt(records.size());
        for (SavedRecord<ClientData> saved : records) {
            out.writeLong(saved.lease().toMillis());
            write(out, saved.record());
        }
        out.flush();
        out.writeLong(sum.getChecksum().getValue());
        out.flush();
        return out.size();
    }

    /** Like {@link #encode}, with gzip around it. Returns the size before compression. */
    static int encodeCompressed(long writtenMillis, Collection<SavedRecord<ClientData>> records, OutputStream to)
            throws IOException {
        try (FastGzip gzip = new FastGzip(to)) {
            int plainBytes = encode(writtenMillis, records, gzip);
            gzip.finish();
            return plainBytes;
        }
    }

    /** Leaves its target open. */
    private static final class FastGzip extends GZIPOutputStream {

        FastGzip(OutputStream to) throws IOException {
            super(to, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }

        @Override
        public void close() {
            def.end();
        }
    }

    /** Reads only the header, and closes the stream. */
    static long writtenMillis(InputStream stored) throws IOException {
        try (stored;
                DataInputStream in = plain(stored)) {
            return header(in);
        }
    }

    /** Reads the content twice, so that a damaged one allocates nothing, however much it expands. */
    static List<SavedRecord<ClientData>> decode(byte[] stored) throws IOException {
        try (DataInputStream in = plain(new ByteArrayInputStream(stored))) {
            verify(in);
        }
        try (DataInputStream in = plain(new ByteArrayInputStream(stored))) {
            header(in);
            int count = in.readInt();
            InstanceInterner interner = new InstanceInterner();
            List<SavedRecord<ClientData>> records = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                long lease = in.readLong();
                records.add(new SavedRecord<>(read(in, interner), Duration.ofMillis(lease)));
            }
            return records;
        }
    }

    /** Decompresses a snapshot if it is compressed. */
    private static DataInputStream plain(InputStream stored) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(stored));
        in.mark(Short.BYTES);
        boolean compressed = Short.reverseBytes(in.readShort()) == (short) GZIPInputStream.GZIP_MAGIC;
        in.reset();
        return compressed ? new DataInputStream(new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES))) : in;
    }

    private static long header(DataInputStream in) throws IOException {
        int mark = in.readInt();
        if (mark != MAGIC) {
            throw new IOException("mark: " + Integer.toHexString(mark) + " (expected: a snapshot's)");
        }
        int version = in.readInt();
        if (version != VERSION) {
            throw new IOException("version: " + version + " (expected: " + VERSION + ")");
        }
        return in.readLong();
    }

    private static void verify(DataInputStream in) throws IOException {
        CRC32C sum = new CRC32C();
        // The buffer begins with the last bytes that were read, which at the end are the checksum.
        byte[] buffer = new byte[Long.BYTES + BUFFER_BYTES];
        in.readFully(buffer, 0, Long.BYTES);
        for (int read; (read = in.read(buffer, Long.BYTES, BUFFER_BYTES)) >= 0; ) {
            sum.update(buffer, 0, read);
            System.arraycopy(buffer, read, buffer, 0, Long.BYTES);
        }
        if (ByteBuffer.wrap(buffer).getLong() != sum.getValue()) {
            throw new IOException("checksum: differs (expected: that of the content)");
        }
    }

    private static void write(DataOutputStream out, DistroRecord<ClientData> record) throws IOException {
        ClientData data = record.data();
        if (data == null) {
            throw new IllegalArgumentException("a tombstone: " + record.client());
        }
        text(out, record.client().value());
        out.writeBoolean(record.kind() == ClientKind.CONNECTION);
        text(out, record.owner().value());
        out.writeLong(record.ownerIncarnation());
        Version version = record.version();
        out.writeLong(version.contentTime());
        out.writeLong(version.renewedTime());
        out.writeInt(version.timeouts());
        text(out, version.writer().value());
        out.writeLong(version.writerIncarnation());
        out.writeInt(data.publications().size());
        for (Map.Entry<ServiceKey, Publication> entry : data.publications().entrySet()) {
            text(out, entry.getKey().namespace());
            text(out, entry.getKey().group());
            text(out, entry.getKey().name());
            out.writeInt(entry.getValue().instances().size());
            for (InstanceBytes instance : entry.getValue().instances()) {
                write(out, instance.instance());
            }
        }
    }

    private static void write(DataOutputStream out, Instance instance) throws IOException {
        text(out, instance.id());
        text(out, instance.ip());
        out.writeInt(instance.port());
        out.writeDouble(instance.weight());
        out.writeBoolean(instance.healthy());
        out.writeBoolean(instance.enabled());
        text(out, instance.cluster());
        out.writeInt(instance.metadata().size());
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            text(out, entry.getKey());
            text(out, entry.getValue());
        }
    }

    private static DistroRecord<ClientData> read(DataInputStream in, InstanceInterner interner) throws IOException {
        ClientId client = new ClientId(text(in));
        ClientKind kind = in.readBoolean() ? ClientKind.CONNECTION : ClientKind.BEAT;
        NodeId owner = new NodeId(text(in));
        long incarnation = in.readLong();
        Version version = new Version(in.readLong(), in.readLong(), in.readInt(), new NodeId(text(in)), in.readLong());
        ClientData data = ClientData.EMPTY;
        int publications = in.readInt();
        for (int i = 0; i < publications; i++) {
            ServiceKey service =
                    new ServiceKey(interner.text(text(in)), interner.text(text(in)), interner.text(text(in)));
            int count = in.readInt();
            List<InstanceBytes> instances = new ArrayList<>();
            for (int j = 0; j < count; j++) {
                instances.add(InstanceBytes.of(instance(in, interner), service));
            }
            data = data.with(service, Publication.of(instances));
        }
        return new DistroRecord<>(client, kind, owner, incarnation, version, data, Cause.PUBLISHED);
    }

    private static Instance instance(DataInputStream in, InstanceInterner interner) throws IOException {
        String id = text(in);
        String ip = text(in);
        int port = in.readInt();
        double weight = in.readDouble();
        boolean healthy = in.readBoolean();
        boolean enabled = in.readBoolean();
        String cluster = text(in);
        int size = in.readInt();
        Map<String, String> metadata = new LinkedHashMap<>();
        for (int i = 0; i < size; i++) {
            metadata.put(text(in), text(in));
        }
        return interner.instance(new Instance(id, ip, port, weight, healthy, enabled, true, cluster, metadata));
    }

    private static void text(DataOutputStream out, @Nullable String value) throws IOException {
        byte[] bytes = (value == null ? "" : value).getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String text(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > TEXT_MAX) {
            throw new IOException("text length: " + length + " (expected: 0.." + TEXT_MAX + ")");
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("text: cut off");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
