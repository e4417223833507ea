package io.registry.server.storage;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.SavedRecord;
import io.registry.distro.model.Checksum;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves ephemeral records to disk, so that a restarted node does not serve empty lists while clients reconnect. Loaded
 * records are orphans for one owner lease after their first load; further restarts do not extend it.
 *
 * <p><b>Threading</b>: {@link #load} before the node serves, {@link #writeNow} off the event loop, the rest on it. A
 * separate thread writes the file.
 */
public final class WarmRestart implements Consumer<RegistryEvent> {

    private static final String FILE = "ephemeral.snapshot";

    /**
     * Three longs: when the snapshot was written, when it was last found to be current, and {@link
     * DistroProtocol#savedMillis} at that time. A stored file may lack the third.
     */
    private static final String RENEWAL = "ephemeral.snapshot.renewed";

    /**
     * Any change rewrites the whole file, so a large one is written less often: at about 4 MB/s on average. That counts the
     * bytes before compression, since they decide the CPU time of a write.
     */
    private static final int BYTES_PER_MILLI = 4_000;

    /** After a longer outage, too many of the saved addresses may be dead or belong to other services. */
    private static final Duration OUTAGE_MAX = Duration.ofHours(1);

    /** How often the rest of restored leases is saved. A crash adds no more than this to them. */
    private static final Duration COUNTDOWN_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(WarmRestart.class);

    private final Path file;
    private final Path renewal;
    private final Duration interval;
    private final Duration lease;
    private final RegistryLoop loop;
    private final DistroClock clock;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final Executor writer;
    private boolean begun;
    private long snapshotMillis;
    private long savedMillis;

    /** When records were loaded, if any were. */
    private volatile @Nullable Long loadedMillis;

    /** Whether there are unsaved changes. */
    private volatile boolean changed;

    /** Allows one pending snapshot, which bounds memory if the disk hangs. */
    private volatile boolean writing;

    /** The snapshot that this process wrote last. Only the writer sets it. */
    private volatile @Nullable Written written;

    private record Written(long millis, long checksum, long fileBytes, int plainBytes) {}

    private record Renewal(long wallMillis, long savedMillis) {}

    private record Snapshot(List<SavedRecord<ClientData>> records, long savedMillis) {}

    /**
     * Does not access the disk.
     *
     * @param interval how long changes are batched
     * @param lease how long loaded records stay listed
     * @param writer a serial executor that may block
     */
    public WarmRestart(
            Path directory,
            Duration interval,
            Duration lease,
            RegistryLoop loop,
            DistroClock clock,
            DistroProtocol<ServiceKey, ClientData> distro,
            Executor writer) {
        this.file = directory.resolve(FILE);
        this.renewal = directory.resolve(RENEWAL);
        this.interval = interval;
        this.lease = lease;
        this.loop = loop;
        this.clock = clock;
        this.distro = distro;
        this.writer = writer;
    }

    /** Returns the saved records. Renames a corrupt file and ignores an expired one. */
    public Collection<SavedRecord<ClientData>> load() throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        long age;
        List<SavedRecord<ClientData>> records;
        try {
            // Check the age before reading the file, which may be as large as the heap.
            Renewal renewed = renewal(SnapshotCodec.writtenMillis(Files.newInputStream(file)));
            age = clock.wallMillis() - renewed.wallMillis();
            // The last renewal can precede the outage by half a lease and an interval.
            Duration ageMax = OUTAGE_MAX.plus(lease.dividedBy(2)).plus(interval);
            if (age > ageMax.toMillis()) {
                LOG.info("snapshot too old, ignored: age={}ms (expected: at most {})", age, ageMax);
                return List.of();
            }
            records = SnapshotCodec.decode(Files.readAllBytes(file));
            savedMillis = renewed.savedMillis();
        } catch (IOException | RuntimeException e) {
            String cause = e instanceof EOFException
                    ? "length: " + Files.size(file) + " bytes (expected: a whole snapshot)"
                    : e.getMessage();
            Path aside = file.resolveSibling(FILE + ".damaged");
            Files.move(file, aside, StandardCopyOption.REPLACE_EXISTING);
            LOG.warn("snapshot damaged, set aside; starting without it: file={} cause={}", aside, cause);
            return List.of();
        }
        LOG.info(
                "snapshot loaded: clients={} age={}ms; they expire in {} unless they reconnect or a member has newer data",
                records.size(),
                age,
                lease);
        if (!records.isEmpty()) {
            loadedMillis = clock.monotonicMillis();
            // The file is outdated even if nothing of it is restored.
            loop.post(this::markChanged);
        }
        return records;
    }

    /** Ignores a renewal that is damaged or belongs to another snapshot. */
    private Renewal renewal(long writtenMillis) {
        Renewal none = new Renewal(writtenMillis, writtenMillis);
        if (!Files.exists(renewal)) {
            return none;
        }
        try (DataInputStream in = new DataInputStream(Files.newInputStream(renewal))) {
            if (in.readLong() != writtenMillis) {
                return none;
            }
            long wallMillis = in.readLong();
            return new Renewal(wallMillis, in.available() > 0 ? in.readLong() : wallMillis);
        } catch (IOException e) {
            LOG.warn("snapshot renewal unreadable, ignored: file={} cause={}", renewal, e.toString());
            return none;
        }
    }

    /** Returns the {@link DistroProtocol#savedMillis} of what {@link #load} has returned; 0 if it found no usable file. */
    public long savedMillis() {
        return savedMillis;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.ServiceChanged) {
            markChanged();
        }
    }

    private void markChanged() {
        changed = true;
        if (!begun) {
            begun = true;
            scheduleSnapshot();
        }
    }

    /** Also renews an unchanged snapshot periodically, so that it has not expired if an idle node is killed. */
    private void scheduleSnapshot() {
        Long loaded = loadedMillis;
        boolean countsDown = loaded != null && clock.monotonicMillis() - loaded < lease.toMillis();
        loop.after(countsDown ? Collections.min(List.of(interval, COUNTDOWN_INTERVAL)) : interval, () -> {
            // Reschedule first, so that a failure below does not stop the timer.
            scheduleSnapshot();
            long now = clock.monotonicMillis();
            if (countsDown && distro.orphanCount() > 0) {
                changed = true;
            }
            if (!writing && !isRestoring() && isDue(now - snapshotMillis)) {
                Snapshot taken = snapshot();
                boolean mayRenew = !changed;
                changed = false;
                writing = true;
                snapshotMillis = now;
                writer.execute(() -> write(taken, mayRenew));
            }
        });
    }

    /** Whether the loaded records may be missing from the store, so that a snapshot would lose them. */
    private boolean isRestoring() {
        return loadedMillis != null && !distro.isReady() && !distro.isBehind();
    }

    private boolean isDue(long ageMillis) {
        Written last = written;
        return ageMillis >= lease.toMillis() / 2
                || (changed && (last == null || ageMillis >= last.plainBytes() / BYTES_PER_MILLI));
    }

    /** Writes the final snapshot at shutdown and waits until it is on disk. */
    public void writeNow() {
        CompletableFuture<Optional<Snapshot>> records = new CompletableFuture<>();
        // Post a task: an overloaded event loop would reject a command.
        loop.post(() -> records.complete(isRestoring() ? Optional.empty() : Optional.of(snapshot())));
        records.thenAcceptAsync(taken -> taken.ifPresent(all -> write(all, false)), writer)
                .join();
    }

    private Snapshot snapshot() {
        List<SavedRecord<ClientData>> records = new ArrayList<>();
        distro.forEachRecord(record -> {
            if (record.data() != null) {
                // A restored record keeps only its remaining lease, so that a crash loop cannot preserve dead clients.
                // Records of migrating connections count as live.
                Duration left = distro.restoredLeaseLeft(record.client());
                records.add(new SavedRecord<>(record, left == null ? lease : left));
            }
        });
        return new Snapshot(records, distro.savedMillis());
    }

    private void write(Snapshot snapshot, boolean mayRenew) {
        List<SavedRecord<ClientData>> records = snapshot.records();
        try {
            long now = clock.wallMillis();
            long checksum = checksum(records);
            Written last = written;
            long bytes = Files.exists(file) ? Files.size(file) : 0;
            if (!mayRenew || last == null || last.checksum() != checksum || last.fileBytes() != bytes) {
                AtomicInteger plainBytes = new AtomicInteger();
                AtomicFile.write(file, out -> plainBytes.set(SnapshotCodec.encodeCompressed(now, records, out)));
                last = new Written(now, checksum, Files.size(file), plainBytes.get());
                written = last;
            }
            ByteBuffer times = ByteBuffer.allocate(3 * Long.BYTES);
            times.putLong(last.millis()).putLong(now).putLong(snapshot.savedMillis());
            AtomicFile.write(renewal, times.array());
        } catch (IOException e) {
            changed = true;
            LOG.warn("snapshot not written; the next one is tried in {}: cause={}", interval, e.toString());
        } finally {
            writing = false;
        }
    }

    /** Detects what changes no list, such as a renewed version or the rest of a lease. */
    private static long checksum(List<SavedRecord<ClientData>> records) {
        long sum = 0;
        for (SavedRecord<ClientData> saved : records) {
            DistroRecord<ClientData> record = saved.record();
            sum = Checksum.of(sum, record.client().value().hashCode());
            sum = Checksum.of(sum, record.version().hashCode());
            sum = Checksum.of(sum, Objects.requireNonNull(record.data()).contentSum());
            sum = Checksum.of(sum, saved.lease().toMillis());
        }
        return sum;
    }

    /** Deletes the snapshot in the data directory of a stopped node. */
    public static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE));
        Files.deleteIfExists(directory.resolve(RENEWAL));
    }
}
