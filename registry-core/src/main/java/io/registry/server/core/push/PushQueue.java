package io.registry.server.core.push;

import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.push.PushBatch.Recipient;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the lists and configuration notifications of this member are pushed.
 *
 * <ul>
 *   <li>The batch of a service that keeps changing first gathers changes, for as long as {@link PushPacing} says.
 *   <li>A batch begins at once while the {@link PushBudget} has credit. Otherwise it waits, and later changes of its
 *       service merge into it, until there is credit or it is overdue. A batch that has begun is finished.
 *   <li>Batches begin in the order of their oldest change, and a service has one place in that order however often it changes.
 *   <li>Urgent batches go before all others and are overdue sooner. They cannot starve the others: an overdue batch gets
 *       every fourth slice.
 * </ul>
 *
 * <p>Pushes are sent in slices, one per turn, and only a window of slices may be unwritten. That keeps the backlog here,
 * where it merges and an urgent batch can overtake it, rather than in the transport, where it would delay commands.
 *
 * <p><b>Threading</b>: on the loop; {@link #size} from any thread.
 */
final class PushQueue {

    /** Pushes the latest state to one slot. */
    interface Sender {

        long NOT_SENT = -1;

        /** Returns the bytes of instances that were handed to the transport, or {@link #NOT_SENT}. */
        long push(PushSlot slot);
    }

    static final int SLICE_PUSHES = 64;
    static final int WINDOW_SLICES = 32;

    private static final long SLICE_BYTES = 512 << 10;
    private static final int URGENT_SLICES_IN_A_ROW = 3;

    /** An urgent batch waits for at most this fraction of the longest delay. */
    private static final int URGENT_DIVISOR = 16;

    /** A transport that closes may never report that a slice was written. */
    private static final long WRITE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration POLL = Duration.ofMillis(PushBudget.REFILL_MILLIS);

    private final RegistryLoop loop;
    private final LongSupplier nanos;
    private final long gatherNanos;
    private final long maxDelayNanos;
    private final Sender sender;
    private final PushBudget budget;
    private final PushPacing pacing;
    private final SortedSet<PushBatch> urgent = new TreeSet<>(PushBatch.ORDER);
    private final SortedSet<PushBatch> ordinary = new TreeSet<>(PushBatch.ORDER);

    /** The unwritten slices. */
    private final Set<Slice> window = new LinkedHashSet<>();

    private volatile int size;
    private long arrivals;
    private int urgentInARow;
    private long chargedUntilNanos;
    private boolean posted;
    private boolean polling;

    PushQueue(RegistryLoop loop, LongSupplier nanos, PushConfig config, Sender sender) {
        this.loop = loop;
        this.nanos = nanos;
        this.gatherNanos = config.gather().toNanos();
        this.maxDelayNanos = config.maxDelay().toNanos();
        this.sender = sender;
        this.pacing = new PushPacing(config.maxDelay(), nanos.getAsLong());
        this.budget = new PushBudget(loop::commands, nanos.getAsLong());
    }

    /** Schedules a push to all slots of a service. */
    void changed(Topic topic, boolean isUrgent) {
        long now = nanos.getAsLong();
        PushBatch batch = topic.pending;
        if (batch == null) {
            batch = new PushBatch(
                    topic,
                    now,
                    isUrgent,
                    () -> topic.slots.stream().map(slot -> recipient(slot, now)).toList());
            topic.pending = batch;
        } else if (isUrgent && !batch.urgent) {
            withdraw(batch);
            batch.urgent = true;
        } else {
            return;
        }
        long linger = isUrgent ? 0 : pacing.lingerNanos(topic, now);
        gather(batch, Math.max(linger, topic.begunNanos + gatherNanos - now));
    }

    /** Schedules a push to one slot, unless the next batch of its service includes it. */
    void behind(PushSlot slot) {
        if (slot.topic.pending == null) {
            add(List.of(recipient(slot, nanos.getAsLong())), false);
        }
    }

    /** Schedules any pushes. The caller must merge those that repeat. */
    void add(List<Recipient> recipients, boolean isUrgent) {
        enqueue(new PushBatch(null, nanos.getAsLong(), isUrgent, () -> recipients));
    }

    /** Returns the number of batches that wait for the budget or run. */
    int size() {
        return size;
    }

    private Recipient recipient(PushSlot slot, long sinceNanos) {
        return new Recipient(slot.subscriber.pusher, () -> {
            slot.changed(sinceNanos);
            return sender.push(slot);
        });
    }

    private void withdraw(PushBatch batch) {
        if (batch.gathering == null) {
            ordinary.remove(batch);
        } else {
            batch.gathering.cancel();
        }
    }

    private void gather(PushBatch batch, long delayNanos) {
        if (delayNanos <= 0) {
            enqueue(batch);
            return;
        }
        batch.gathering = loop.after(Duration.ofNanos(delayNanos), () -> {
            // A timer that was cancelled may already have posted its task.
            if (batch.gathering != null) {
                enqueue(batch);
            }
        });
    }

    private void enqueue(PushBatch batch) {
        batch.gathering = null;
        batch.arrival = ++arrivals;
        batch.dueNanos = batch.urgent
                ? nanos.getAsLong() + maxDelayNanos / URGENT_DIVISOR
                : batch.sinceNanos + budget.delayNanos(maxDelayNanos);
        PushBatch first = head(ordinary);
        if (!batch.urgent && first != null && first.isRunning() && first.dueNanos - batch.dueNanos > 0) {
            batch.dueNanos = first.dueNanos;
        }
        (batch.urgent ? urgent : ordinary).add(batch);
        size = urgent.size() + ordinary.size();
        post();
    }

    private void post() {
        if (!posted) {
            posted = true;
            loop.post(() -> {
                posted = false;
                run();
            });
        }
    }

    private void run() {
        long now = nanos.getAsLong();
        account(now);
        window.removeIf(slice -> now - slice.sentNanos >= WRITE_TIMEOUT_NANOS);
        try {
            if (window.size() < WINDOW_SLICES && send(now)) {
                post();
            }
        } finally {
            size = urgent.size() + ordinary.size();
            if (size > 0 && !polling) {
                polling = true;
                loop.after(POLL, () -> {
                    polling = false;
                    run();
                });
            }
        }
    }

    /** Charges the budget for the time in which any slice was unwritten. */
    private void account(long now) {
        budget.refill(now);
        if (!window.isEmpty()) {
            budget.charge(now - chargedUntilNanos);
        }
        chargedUntilNanos = now;
    }

    /** Sends one slice. Returns true if it is full, so that more may follow. */
    private boolean send(long now) {
        Slice slice = new Slice(now);
        boolean anyOrdinary = false;
        while (!slice.isFull()) {
            PushBatch batch = next(now);
            if (batch == null) {
                break;
            }
            anyOrdinary |= !batch.urgent;
            advance(batch, slice, now);
        }
        Pusher last = slice.last;
        if (last != null) {
            urgentInARow = anyOrdinary ? 0 : Math.min(URGENT_SLICES_IN_A_ROW, urgentInARow + 1);
            window.add(slice);
            pacing.sent(slice.pushes, now);
            // The last write stands for all, because the transport threads have similar loads.
            last.whenWritten(() -> loop.post(() -> written(slice)));
        }
        return slice.isFull();
    }

    /** Returns the batch that may send now, or null. */
    private @Nullable PushBatch next(long now) {
        PushBatch first = head(urgent);
        PushBatch other = head(ordinary);
        boolean otherOverdue = other != null && other.isOverdue(now);
        if (otherOverdue && urgentInARow == URGENT_SLICES_IN_A_ROW) {
            return other;
        }
        boolean open = budget.hasCredit()
                || otherOverdue
                || (other != null && other.isRunning())
                || (first != null && (first.isRunning() || first.isOverdue(now)));
        if (!open) {
            return null;
        }
        return first == null ? other : first;
    }

    private static @Nullable PushBatch head(SortedSet<PushBatch> lane) {
        return lane.isEmpty() ? null : lane.first();
    }

    /** Pushes to the recipients of a batch until it is finished or the slice is full. */
    private void advance(PushBatch batch, Slice slice, long now) {
        Topic topic = batch.topic;
        if (!batch.isRunning()) {
            batch.begin();
            if (topic != null) {
                topic.running = batch;
                topic.pending = null;
                pacing.begun(topic, batch.urgent, now);
            }
        }
        while (batch.isRunning() && !slice.isFull()) {
            slice.push(batch.next());
        }
        if (!batch.isRunning()) {
            (batch.urgent ? urgent : ordinary).remove(batch);
            if (topic != null && topic.running == batch) {
                topic.running = null;
            }
        }
    }

    private void written(Slice slice) {
        account(nanos.getAsLong());
        window.remove(slice);
        if (size > 0) {
            run();
        }
    }

    /** The pushes of one turn. */
    private static final class Slice {

        final long sentNanos;

        @Nullable
        Pusher last;

        private int pushes;
        private long bytes;

        Slice(long sentNanos) {
            this.sentNanos = sentNanos;
        }

        void push(Recipient recipient) {
            long sentBytes = recipient.push().getAsLong();
            if (sentBytes != Sender.NOT_SENT) {
                last = recipient.pusher();
                pushes++;
                bytes += sentBytes;
            }
        }

        boolean isFull() {
            return pushes >= SLICE_PUSHES || bytes >= SLICE_BYTES;
        }
    }
}
