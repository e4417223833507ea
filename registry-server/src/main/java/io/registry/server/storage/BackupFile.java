package io.registry.server.storage;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.common.io.ByteSource;
import com.google.common.io.ByteStreams;
import com.google.common.io.CountingOutputStream;
import com.google.common.io.MoreFiles;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.persistent.AccountStorage;
import io.registry.server.core.persistent.AdminStorage;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.ConfigStorage;
import io.registry.server.core.persistent.NamingStorage;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.RecordKind;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import io.registry.server.core.persistent.StateCodec;
import io.registry.server.core.persistent.TrafficStorage;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A verified backup file. The format is big-endian: the magic number {@code RGBACKUP}, the version (32 bits), the
 * creation time (64), the cluster name and node id (each with a 16-bit length), the state's length (64), the state in
 * the format of {@link StateCodec}, and the SHA-256 of all preceding bytes.
 *
 * <p>Reading needs memory for the largest service, not for the whole file.
 *
 * @param name the file's name in error messages
 * @param checksum the SHA-256 in hexadecimal
 */
public record BackupFile(
        Path path,
        String name,
        BackupSource source,
        BackupCounts counts,
        long stateOffset,
        long stateBytes,
        String checksum) {

    /** The newest version that this server writes and reads. */
    public static final int VERSION = 1;

    private static final long MAGIC = 0x5247_4241_434B_5550L;
    private static final int SUM_BYTES = 32;
    private static final int CHUNK = 1 << 16;

    /**
     * Writes a backup and leaves the stream open. Signing keys are omitted, so a leaked backup cannot be used to sign
     * tokens; it has only their public halves, and each cluster generates its own keys.
     *
     * @param stateBytes the result of {@link #stateBytes(PersistentState)}
     */
    public static void write(BackupSource source, PersistentState state, long stateBytes, OutputStream stream)
            throws IOException {
        HashingOutputStream summed = new HashingOutputStream(Hashing.sha256(), stream);
        DataOutputStream out = new DataOutputStream(summed);
        out.writeLong(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(source.madeMillis());
        out.writeUTF(source.cluster());
        out.writeUTF(source.node());
        out.writeLong(stateBytes);
        StateCodec.write(saved(state), out);
        out.flush();
        stream.write(summed.hash().asBytes());
        stream.flush();
    }

    private static PersistentState saved(PersistentState state) {
        Map<String, VerifyingKey> halves = new HashMap<>();
        state.accounts().keys().forEach((id, key) -> halves.put(id, new SigningKeyPair(key).publicHalf()));
        return state.portable().withVerifyingKeys(halves);
    }

    /** Returns the size of the backup file in bytes. */
    public static long length(BackupSource source, long stateBytes) throws IOException {
        return headerBytes(source) + stateBytes + SUM_BYTES;
    }

    private static long headerBytes(BackupSource source) throws IOException {
        CountingOutputStream counting = new CountingOutputStream(OutputStream.nullOutputStream());
        DataOutputStream header = new DataOutputStream(counting);
        header.writeUTF(source.cluster());
        header.writeUTF(source.node());
        return 3L * Long.BYTES + Integer.BYTES + counting.getCount();
    }

    /** Encodes the state to measure its size. */
    public static long stateBytes(PersistentState state) throws IOException {
        return StateCodec.size(saved(state));
    }

    /**
     * Reads and verifies a whole file.
     *
     * @param name the file's name in error messages
     * @throws UnusableBackupException if it is incomplete, corrupt or in an unknown format
     */
    public static BackupFile check(Path path, String name) throws IOException {
        long length = Files.size(path);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path), CHUNK))) {
            if (length < Long.BYTES || in.readLong() != MAGIC) {
                throw new UnusableBackupException(name + ": not a backup (expected: a file that backup has written)");
            }
            int version = in.readInt();
            if (version < 1 || version > VERSION) {
                throw new UnusableBackupException(name + ": version " + version + " (expected: 1.." + VERSION
                        + "; a newer server has written it)");
            }
            BackupSource source = new BackupSource(in.readLong(), in.readUTF(), in.readUTF());
            long stateBytes = in.readLong();
            long stateOffset = headerBytes(source);
            long whole = length(source, stateBytes);
            if (stateBytes < 0 || length != whole) {
                throw new UnusableBackupException(name + ": length " + length + " (expected: " + whole
                        + (length < whole ? "; it is cut off)" : " bytes)"));
            }
            String checksum = checksum(path)
                    .orElseThrow(() ->
                            new UnusableBackupException(name + ": damaged (expected: content that fits its checksum)"));
            Counted counted = new Counted();
            BackupFile file = new BackupFile(path, name, source, counted.tally(), stateOffset, stateBytes, checksum);
            file.read(counted);
            return new BackupFile(path, name, source, counted.tally(), stateOffset, stateBytes, checksum);
        } catch (EOFException | UTFDataFormatException e) {
            throw new UnusableBackupException(name + ": cut off or damaged (expected: a whole backup)");
        }
    }

    /** Copies a stream for {@link #check}. One that does not begin like a backup may be endless, so its rest stays unread. */
    public static void copy(InputStream in, OutputStream out) throws IOException {
        byte[] start = in.readNBytes(Long.BYTES);
        out.write(start);
        if (start.length == Long.BYTES && ByteBuffer.wrap(start).getLong() == MAGIC) {
            in.transferTo(out);
        }
    }

    /** Returns the SHA-256 with which a backup of any version ends; empty if the content does not fit it. */
    public static Optional<String> checksum(Path path) throws IOException {
        ByteSource file = MoreFiles.asByteSource(path);
        long content = Math.max(0, file.size() - SUM_BYTES);
        HashCode sum = file.slice(0, content).hash(Hashing.sha256());
        return Arrays.equals(sum.asBytes(), file.slice(content, SUM_BYTES).read())
                ? Optional.of(sum.toString())
                : Optional.empty();
    }

    /** Says what a restore undoes. The new cluster cannot know whether any of it has happened. */
    public String revivalWarning() {
        return "what was revoked, deleted, stopped or purged after " + Instant.ofEpochMilli(source.madeMillis())
                + " is back: check the " + counts.users() + " users, " + counts.tokens() + " API tokens and "
                + counts.grayReleases() + " gray releases, and repeat later purges";
    }

    /** Streams the records of the state, except those that are valid only in the cluster that wrote them. */
    void read(Consumer<StoredRecord<?, ?>> records) throws IOException {
        readAll(record -> {
            if (record.isPortable()) {
                records.accept(record);
            }
        });
    }

    /** Streams the keys that verify the logins of the cluster that wrote the file. */
    void readKeys(Consumer<VerifyingKey> keys) throws IOException {
        readAll(record -> {
            if (record.value() instanceof VerifyingKey key) {
                keys.accept(key);
            }
        });
    }

    private void readAll(Consumer<StoredRecord<?, ?>> records) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            in.skipNBytes(stateOffset);
            StateCodec.read(ByteStreams.limit(in, stateBytes), records);
        } catch (DecodeException e) {
            throw new UnusableBackupException(name + ": " + e.getMessage());
        }
    }

    private static final class Counted implements Consumer<StoredRecord<?, ?>> {

        private final Map<RecordKind<?, ?>, Long> records = new HashMap<>();
        private long instances;
        private long overrides;
        private long versionBytes;
        private long heapBytes;
        private long changes;

        @Override
        public void accept(StoredRecord<?, ?> record) {
            records.merge(record.kind(), 1L, Long::sum);
            heapBytes += record.bytes();
            changes += record.commands().count();
            if (record.value() instanceof PersistentState.Service service) {
                instances += service.instances().size();
                overrides += service.overrides().size();
            } else if (record.value() instanceof ConfigVersion version) {
                versionBytes += CommandCodec.encode(new ConfigCommand.RestoreVersion(version)).length;
            }
        }

        private long count(RecordKind<?, ?> kind) {
            return records.getOrDefault(kind, 0L);
        }

        private BackupCounts tally() {
            return new BackupCounts(
                    count(NamingStorage.SERVICES),
                    instances,
                    overrides,
                    count(AdminStorage.NAMESPACES),
                    count(AdminStorage.SWITCHES),
                    count(AccountStorage.USERS),
                    count(ConfigStorage.ENTRIES),
                    count(AccountStorage.TOKENS),
                    count(ConfigStorage.GRAY_RELEASES),
                    count(TrafficStorage.DRAINS),
                    count(ConfigStorage.VERSIONS),
                    versionBytes,
                    heapBytes,
                    changes);
        }
    }
}
