package io.registry.server.audit;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.storage.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records changes and calls on this node, with their origin. Publishers add events to a bounded queue; a dedicated
 * thread encodes and writes them in batches. If the queue is full or the disk fails, events are counted and dropped
 * without affecting the node.
 *
 * <p>A killed process loses the last 100 ms of events. A power failure may lose more, because writes are not synced.
 *
 * <p><b>Threading</b>: {@link #accept}, {@link #written} and {@link #search} from any thread; {@link #start} and {@link
 * #close} once each.
 */
public final class AuditLog implements Consumer<RegistryEvent> {

    /** Events are batched, so that a registration does not wake a thread. */
    private static final long BATCH_MILLIS = 100;

    /** Fits the removal of 100,000 instances in one event loop task. A full queue takes 16 MB. */
    private static final int QUEUE_MAX = 1 << 17;

    /** Limits the characters that queued events retain: another 32 MB. */
    private static final long QUEUE_TEXT_MAX = 1 << 24;

    /** A flood of rejections must leave most of the queue to other events. */
    private static final int REFUSALS_MAX = QUEUE_MAX / 16;

    private static final int BATCH = 1_024;

    /** Each search keeps a thread and half a core busy; operators do not need more. */
    private static final int SEARCHES_MAX = 2;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final AuditConfig config;
    private final LongSupplier wallMillis;
    private final ScheduledExecutorService thread;
    private final AuditQueue queued = new AuditQueue(QUEUE_MAX, QUEUE_TEXT_MAX);
    private final AtomicInteger waitingRefusals = new AtomicInteger();
    private final AtomicBoolean armed = new AtomicBoolean();
    private final AtomicBoolean hurried = new AtomicBoolean();

    /** Shared by all callers of {@link #written}, so that tasks do not pile up while the disk hangs. */
    private final AtomicReference<@Nullable CompletableFuture<@Nullable Void>> pendingFlush = new AtomicReference<>();

    private final Semaphore searches = new Semaphore(SEARCHES_MAX);
    private final LongAdder recorded = new LongAdder();
    private final LongAdder overflowed = new LongAdder();
    private final LongAdder unwritten = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder uncounted = new LongAdder();

    // Confined to the writer thread.
    private final RejectionCounter refusals = new RejectionCounter();
    private long reportedDrops;
    private boolean failing;
    private boolean minuteArmed;

    private volatile @Nullable AuditFile file;
    private volatile Consumer<List<AuditEntry>> printer = entries -> {};
    private volatile String startId = "";
    private volatile boolean running;

    /** {@code thread} must be a single thread that may block. */
    public AuditLog(AuditConfig config, LongSupplier wallMillis, ScheduledExecutorService thread) {
        this.config = config;
        this.wallMillis = wallMillis;
        this.thread = thread;
    }

    /** Sets what prints each batch, on the writer thread, if the settings ask for that. Call before {@link #start}. */
    public void printWith(Consumer<List<AuditEntry>> output) {
        if (config.printed()) {
            printer = output;
        }
    }

    /**
     * Starts recording after the existing entries.
     *
     * @param startId identifies this run in its start and stop entries
     */
    public void start(String startId) {
        if (!config.enabled() && !config.printed()) {
            return;
        }
        running = true;
        this.startId = startId;
        AuditEntry started = AuditEntries.ofNode(wallMillis.getAsLong(), AuditEntry.Kind.STARTED, startId, 0);
        thread.execute(() -> write(List.of(started)));
    }

    /** Records an event, if it is of a kind that is recorded. Never blocks, never fails. */
    @Override
    public void accept(RegistryEvent event) {
        if (!running || !AuditEntries.concerns(event)) {
            return;
        }
        boolean refusal = event instanceof RegistryEvent.Refused;
        if (refusal && waitingRefusals.incrementAndGet() > REFUSALS_MAX) {
            waitingRefusals.decrementAndGet();
            uncounted.increment();
        } else {
            AuditQueue.Room room = queued.offer(wallMillis.getAsLong(), event);
            if (room == AuditQueue.Room.NONE) {
                if (refusal) {
                    waitingRefusals.decrementAndGet();
                }
                overflowed.add(AuditEntries.count(event));
            }
            if (room != AuditQueue.Room.PLENTY && !hurried.get() && hurried.compareAndSet(false, true)) {
                later(0, this::drain);
            }
        }
        if (!armed.get() && armed.compareAndSet(false, true)) {
            later(BATCH_MILLIS, this::drain);
        }
    }

    /** Completes when all earlier events have been written or dropped. */
    public CompletableFuture<@Nullable Void> written() {
        CompletableFuture<@Nullable Void> mine = new CompletableFuture<>();
        CompletableFuture<@Nullable Void> present = pendingFlush.compareAndExchange(null, mine);
        if (present != null) {
            return present.copy();
        }
        try {
            thread.execute(() -> {
                // Later callers need a new flush, because this one may miss their events.
                pendingFlush.set(null);
                drain();
                mine.complete(null);
            });
        } catch (RejectedExecutionException e) {
            pendingFlush.set(null);
            mine.complete(null);
        }
        return mine.copy();
    }

    /**
     * Returns matching entries, newest first. Reads a bounded amount on the calling thread.
     *
     * @throws RegistryException {@code UNSUPPORTED} if the audit log is disabled, {@code OVERLOADED} if too many
     *     searches are running, {@code STORAGE} if the files cannot be read
     */
    public AuditPage search(AuditQuery query) {
        return read(segments -> AuditSearch.of(query, segments));
    }

    /**
     * Passes the entries with numbers below {@code before} to {@code more}, newest first, until it returns false. Is
     * bounded, and fails, like {@link #search}.
     *
     * @return the {@code before} that continues the scan, or 0 at the end of the log
     */
    public long scan(long before, Predicate<AuditEntry> more) {
        return read(segments -> AuditSearch.scan(segments, before, any -> true, (entry, bytes) -> more.test(entry)));
    }

    private interface Reading<T> {
        T of(List<AuditFile.Segment> segments) throws IOException;
    }

    private <T> T read(Reading<T> reading) {
        if (!config.enabled()) {
            throw new RegistryException(
                    ErrorCode.UNSUPPORTED,
                    "registry.flight-recorder.enabled: false (expected: true, to have a record)");
        }
        if (!awaitSearchPermit()) {
            throw new RegistryException(
                    ErrorCode.OVERLOADED,
                    "concurrent searches: " + SEARCHES_MAX + " (expected: fewer, try again later)");
        }
        try {
            AuditFile present = file;
            return reading.of(present == null ? List.of() : present.segments());
        } catch (IOException e) {
            throw new RegistryException(ErrorCode.STORAGE, "audit log cannot be read: " + e.getMessage());
        } finally {
            searches.release();
        }
    }

    /** Waits briefly, because open consoles and other members search too. */
    private boolean awaitSearchPermit() {
        try {
            return searches.tryAcquire(500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops recording and waits up to two seconds for queued events to be written. */
    public void close() {
        if (!running) {
            return;
        }
        running = false;
        try {
            thread.submit(this::end).get(2, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            LOG.warn("audit log: the last entries may be missing: cause={}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns how many entries were written. */
    public long recorded() {
        return recorded.sum();
    }

    /** Returns the counters of dropped events by cause: full queue, disk failure or internal error. */
    public Map<String, LongAdder> dropped() {
        return Map.of("queue", overflowed, "disk", unwritten, "error", failed);
    }

    /** Returns the total of {@link #dropped}. */
    public long droppedCount() {
        return overflowed.sum() + unwritten.sum() + failed.sum();
    }

    /** Returns how many events wait to be written. */
    public int queued() {
        return queued.size();
    }

    /** Returns the size on disk. */
    public long bytes() {
        AuditFile present = file;
        return present == null ? 0 : present.bytes();
    }

    private void later(long millis, Runnable task) {
        try {
            var unused = thread.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The node has stopped, so the task is no longer needed.
            LOG.debug("audit log: task rejected after shutdown");
        }
    }

    private void drain() {
        armed.set(false);
        hurried.set(false);
        try {
            // Take only the events queued now, so that the loop ends. Later events schedule another drain.
            for (int left = queued.size(); left > 0; left -= BATCH) {
                List<AuditEntry> entries = new ArrayList<>();
                queued.take(Math.min(left, BATCH)).forEach(queued -> addOrCount(queued, entries));
                write(entries);
            }
            refusals.take(wallMillis.getAsLong(), uncounted.sumThenReset());
            write(refusals.end(wallMillis.getAsLong(), false));
            recordDrops();
        } catch (RuntimeException e) {
            LOG.error("audit log: failed to write queued events or counters", e);
        }
        if (refusals.isOpen() && !minuteArmed) {
            minuteArmed = true;
            later(RejectionCounter.MINUTE_MILLIS, () -> {
                minuteArmed = false;
                drain();
            });
        }
    }

    /** Counts an event that cannot be converted as dropped, without affecting the rest of the batch. */
    private void addOrCount(AuditQueue.TimedEvent queued, List<AuditEntry> entries) {
        if (queued.event() instanceof RegistryEvent.Refused) {
            waitingRefusals.decrementAndGet();
        }
        try {
            add(queued, entries);
        } catch (RuntimeException e) {
            failed.add(AuditEntries.count(queued.event()));
            LOG.error("audit log: an event cannot be recorded", e);
        }
    }

    private void add(AuditQueue.TimedEvent queued, List<AuditEntry> entries) {
        List<AuditEntry> these = AuditEntries.of(queued.atMillis(), queued.event());
        if (!(queued.event() instanceof RegistryEvent.Refused refused)) {
            entries.addAll(these);
            return;
        }
        AuditEntry first = refusals.take(refused, these.get(0));
        if (first != null) {
            entries.add(first);
        }
    }

    /** Writes a marker for dropped events, so that readers can see the gap. */
    private void recordDrops() {
        long missing = droppedCount();
        if (missing > reportedDrops && !failing) {
            long before = reportedDrops;
            reportedDrops = missing;
            write(List.of(AuditEntries.ofNode(
                    wallMillis.getAsLong(), AuditEntry.Kind.DROPPED, "not recorded", missing - before)));
        }
    }

    private void end() {
        drain();
        write(refusals.end(wallMillis.getAsLong(), true));
        write(List.of(AuditEntries.ofNode(wallMillis.getAsLong(), AuditEntry.Kind.STOPPED, startId, 0)));
        AuditFile present = file;
        if (present != null) {
            try {
                present.close();
            } catch (IOException e) {
                LOG.warn("audit log: failed to close: cause={}", e.toString());
            }
        }
    }

    private void write(List<AuditEntry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        // First, so that a full disk loses no line.
        printer.accept(entries);
        if (!config.enabled()) {
            return;
        }
        int written = 0;
        LongAdder missing = unwritten;
        try {
            AuditFile present = file;
            if (present == null) {
                present = AuditFile.open(config.directory(), config.bytes());
                file = present;
            }
            checkReserve();
            written = present.append(entries);
            if (failing) {
                failing = false;
                LOG.info("audit log: recording resumed");
            }
        } catch (IOException e) {
            if (!failing) {
                failing = true;
                LOG.warn("audit log: write failed, dropping events until it recovers: cause={}", e.toString());
            }
        } catch (RuntimeException e) {
            missing = failed;
            LOG.error("audit log: some entries cannot be written", e);
        }
        recorded.add(written);
        missing.add(entries.size() - written);
    }

    private void checkReserve() throws IOException {
        // Recreate a deleted directory, which would otherwise report no free space forever.
        PrivateFiles.makeDirectory(config.directory());
        File disk = config.directory().toFile();
        if (config.diskReserve() > 0 && disk.getUsableSpace() < config.diskReserve()) {
            throw new IOException("the disk has " + disk.getUsableSpace() + " bytes left (expected: at least "
                    + config.diskReserve() + ")");
        }
    }
}
