package io.registry.server.storage;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.SavedRecord;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the ephemeral records on disk, so that a node that is restarted shows its consumers no empty list while clients
 * come back: what it finds at its start it holds as orphans, for one owner lease from their first load, however often
 * it is restarted meanwhile.
 *
 * <p><b>Threading</b>: {@link #load} before the node serves; the rest on the loop, and writing on its own thread.
 */
public final class WarmRestart implements Consumer<RegistryEvent> {

    private static final String FILE = "ephemeral.snapshot";

    private static final Logger LOG = LoggerFactory.getLogger(WarmRestart.class);

    private final Path file;
    private final Duration interval;
    private final Duration lease;
    private final RegistryLoop loop;
    private final DistroClock clock;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final Executor writer;
    private boolean begun;
    private long pictureMillis;

    /** Whether there is something that is not on disk. */
    private volatile boolean changed;

    /** Whether a picture is being written: where a disk hangs, one is kept for it, and no more. */
    private volatile boolean writing;

    /**
     * Makes the keeper of a data directory.
     *
     * @param interval how long changes gather before they are written
     * @param lease how long what was found is held
     * @param writer writes, one snapshot after another, on a thread that may block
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
        this.interval = interval;
        this.lease = lease;
        this.loop = loop;
        this.clock = clock;
        this.distro = distro;
        this.writer = writer;
    }

    /** Returns what was kept; a file that is damaged is set aside, one that is too old is passed over. */
    public Collection<SavedRecord<ClientData>> load() throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        long age;
        List<SavedRecord<ClientData>> records;
        try {
            // First of all, since the file may be as long as the memory that it was written from.
            age = clock.wallMillis() - writtenMillis();
            if (age > lease.toMillis()) {
                LOG.info("snapshot too old, passed over: age={}ms (expected: at most {})", age, lease);
                return List.of();
            }
            records = SnapshotCodec.decode(Files.readAllBytes(file));
        } catch (IOException | RuntimeException e) {
            Path aside = file.resolveSibling(FILE + ".damaged");
            Files.move(file, aside, StandardCopyOption.REPLACE_EXISTING);
            LOG.warn("snapshot damaged, set aside; starting without it: file={} cause={}", aside, e.getMessage());
            return List.of();
        }
        LOG.info(
                "snapshot loaded: clients={} age={}ms; held for {} unless they come back or another node knows better",
                records.size(),
                age,
                lease);
        return records;
    }

    private long writtenMillis() throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            return SnapshotCodec.writtenMillis(in);
        }
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.ServiceChanged) {
            changed = true;
            if (!begun) {
                begun = true;
                lookLater();
            }
        }
    }

    /**
     * Writes what has changed, and now and then what has not: a node that is killed after a quiet time is to find that its
     * records are not old.
     */
    private void lookLater() {
        loop.after(interval, () -> {
            // First of all, so that nothing that fails below is the end of it.
            lookLater();
            long now = clock.monotonicMillis();
            if (!writing && (changed || now - pictureMillis >= lease.toMillis() / 2)) {
                List<SavedRecord<ClientData>> records = picture();
                changed = false;
                writing = true;
                pictureMillis = now;
                writer.execute(() -> write(records));
            }
        });
    }

    /** Writes what there is now; returns when it is on disk. Called once, at the stop. */
    public void writeNow() {
        CompletableFuture<List<SavedRecord<ClientData>>> records = new CompletableFuture<>();
        // No command, which a loop that has too much to do would refuse: this is the last chance.
        loop.post(() -> records.complete(picture()));
        records.thenAcceptAsync(this::write, writer).join();
    }

    private List<SavedRecord<ClientData>> picture() {
        List<SavedRecord<ClientData>> records = new ArrayList<>();
        distro.forEachRecord(held -> {
            if (held.data() != null) {
                // What was restored and has not come back keeps what is left of its first lease, so that a node which
                // keeps crashing does not keep the dead for ever. What is being drained is as good as alive.
                Duration left = distro.restoredLeaseLeft(held.client());
                records.add(new SavedRecord<>(held, left == null ? lease : left));
            }
        });
        return records;
    }

    private void write(List<SavedRecord<ClientData>> records) {
        try {
            AtomicFile.write(file, out -> SnapshotCodec.encode(clock.wallMillis(), records, out));
        } catch (IOException e) {
            changed = true;
            LOG.warn("snapshot not written; the next one is tried in {}: cause={}", interval, e.toString());
        } finally {
            writing = false;
        }
    }
}
