package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.net.ip.CallerId;
import io.registry.server.raft.port.Refusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the large entries that this member has proposed and not yet applied. A single one always passes, and so do small
 * ones, whose number is limited elsewhere. Changes of all sizes keep their {@link EntryOrder}.
 *
 * <ul>
 *   <li>Each is held in several forms, so all of them together get a share of the heap.
 *   <li>Small entries commit behind them, and a member falls behind if it proposes faster than it applies. So only a few
 *       are in the log at once. The others wait, and their callers take turns.
 *   <li>An entry that has timed out may still commit. It counts until a later one, the barrier, has been applied.
 * </ul>
 *
 * <p><b>Threading</b>: thread-safe; never blocks. The lock guards all fields that change.
 */
final class LargeProposals {

    static final int SMALL_BYTES_MAX = 16 << 10;
    static final int LOG_BYTES_MAX = 2 << 20;

    /** A burst that fills the share of the heap needs long on a slow machine. */
    static final Duration WAIT_MAX = Duration.ofSeconds(10);

    /** Stands for the server's own work, such as a restore. It paces itself, and takes no turns. */
    private static final CallerId NOBODY = new CallerId("", "");

    /** An entry that waits for room in the log. */
    private record Turn(int bytes, CompletableFuture<Boolean> granted) {}

    private final long heapBytesMax;
    private final Supplier<CompletionStage<?>> barrier;
    private final BooleanSupplier lacksLeader;
    private final DistroTimer timer;
    private final LongSupplier nanos;
    private final Executor steps;
    private final HeldBack heldBack;
    private final EntryOrder order;
    private final Lock lock = new ReentrantLock();
    private final Map<CallerId, Long> heapBytesByCaller = new HashMap<>();

    /** The first caller has the next turn. */
    private final Map<CallerId, Queue<Turn>> waiting = new LinkedHashMap<>();

    private long heapBytes;
    private long logBytes;

    /** The part of {@link #logBytes} that may still commit after its failure. */
    private long doubtfulBytes;

    private boolean awaitsBarrier;

    /**
     * Creates the limit.
     *
     * @param barrier proposes a small entry that changes nothing
     * @param steps proposes the entries that have waited; never on the calling thread
     */
    LargeProposals(
            long heapBytesMax,
            Supplier<CompletionStage<?>> barrier,
            BooleanSupplier lacksLeader,
            DistroTimer timer,
            LongSupplier nanos,
            Executor steps,
            HeldBack heldBack) {
        this.heapBytesMax = heapBytesMax;
        this.barrier = barrier;
        this.lacksLeader = lacksLeader;
        this.timer = timer;
        this.nanos = nanos;
        this.steps = steps;
        this.heldBack = heldBack;
        this.order = new EntryOrder(steps);
    }

    /**
     * Makes a proposal of so many bytes, now or in its turn. Otherwise fails with {@code OVERLOADED} or {@code
     * NO_LEADER}, and has not made it.
     *
     * @param origin null for the server's own work
     * @param entries the configuration entries that it changes, which keep their {@link EntryOrder}
     */
    <T> CompletionStage<T> admit(
            @Nullable Origin origin, List<ConfigKey> entries, int bytes, Supplier<CompletionStage<T>> proposal) {
        CallerId caller = origin == null ? NOBODY : origin.callerId();
        if (bytes <= SMALL_BYTES_MAX) {
            return inOrder(origin, entries, proposal);
        }
        long others = locked(() -> takeHeap(caller, bytes));
        if (others != 0) {
            throw refusal(origin, others, bytes, heapBytesMax + ", a share of the heap");
        }
        long sinceNanos = nanos.getAsLong();
        // The order comes first, so that a change reserves no log space while it waits for an earlier one.
        Supplier<CompletionStage<T>> limited = () -> origin == null
                ? proposal.get()
                : inTurn(origin, bytes, WAIT_MAX.minusNanos(nanos.getAsLong() - sinceNanos), proposal);
        return staged(() -> inOrder(origin, entries, limited))
                .whenComplete((done, failure) -> locked(() -> addHeap(caller, -bytes)));
    }

    /** Returns 0, or else what the others hold. A caller that holds little still gets in beside one that holds all. */
    private long takeHeap(CallerId caller, int bytes) {
        boolean holdsLittle = heapBytesByCaller.getOrDefault(caller, 0L) < LOG_BYTES_MAX;
        if (heapBytes + (holdsLittle ? 0 : bytes) > heapBytesMax) {
            return heapBytes;
        }
        addHeap(caller, bytes);
        return 0;
    }

    private long addHeap(CallerId caller, long bytes) {
        heapBytesByCaller.merge(caller, bytes, (held, more) -> held + more == 0 ? null : held + more);
        return heapBytes += bytes;
    }

    /** Runs a step once its caller's earlier changes of these entries are answered. Later ones wait for its result. */
    <T> CompletionStage<T> inOrder(
            @Nullable Origin origin, List<ConfigKey> entries, Supplier<CompletionStage<T>> step) {
        if (origin == null) {
            return step.get();
        }
        long sinceNanos = nanos.getAsLong();
        return locked(() -> order.take(origin.callerId(), entries)).propose(step, () -> {
            long waited = nanos.getAsLong() - sinceNanos;
            if (waited > WAIT_MAX.toNanos()) {
                throw refusal(
                        origin, "earlier changes of the entry by this caller: still in progress", "fewer at a time");
            }
            heldBack.waited(origin, HeldBack.Work.CHANGES, waited);
        });
    }

    private <T> CompletionStage<T> inTurn(
            Origin origin, int bytes, Duration waitMax, Supplier<CompletionStage<T>> proposal) {
        CallerId caller = origin.callerId();
        Turn turn = new Turn(bytes, new CompletableFuture<>());
        if (locked(() -> enter(caller, turn))) {
            return inLog(bytes, proposal);
        }
        long sinceNanos = nanos.getAsLong();
        Cancellable timeout = timer.after(waitMax, () -> change(() -> expire(caller, turn)));
        change(() -> {});
        return turn.granted()
                .thenComposeAsync(
                        granted -> {
                            timeout.cancel();
                            if (!granted) {
                                throw refusal(origin, locked(() -> logBytes), bytes, LOG_BYTES_MAX + " in the log");
                            }
                            heldBack.waited(origin, HeldBack.Work.CHANGES, nanos.getAsLong() - sinceNanos);
                            return inLog(bytes, proposal);
                        },
                        steps);
    }

    /** Takes room in the log and returns true, or else queues the turn. */
    private boolean enter(CallerId caller, Turn turn) {
        if (waiting.isEmpty() && takeLog(turn.bytes())) {
            return true;
        }
        waiting.computeIfAbsent(caller, any -> new ArrayDeque<>()).add(turn);
        return false;
    }

    private boolean takeLog(int bytes) {
        boolean fits = logBytes == 0 || logBytes + bytes <= LOG_BYTES_MAX;
        logBytes += fits ? bytes : 0;
        return fits;
    }

    private void expire(CallerId caller, Turn turn) {
        if (turn.granted().complete(false)) {
            waiting.computeIfPresent(caller, (any, turns) -> turns.remove(turn) && turns.isEmpty() ? null : turns);
        }
    }

    private <T> CompletionStage<T> inLog(int bytes, Supplier<CompletionStage<T>> proposal) {
        return staged(proposal)
                .whenComplete((done, failure) -> change(() -> {
                    if (failure == null || !Refusal.mayCommit(failure)) {
                        logBytes -= bytes;
                    } else {
                        doubtfulBytes += bytes;
                    }
                }));
    }

    /** Changes the fields, and then grants the turns that fit. None overtakes one that does not, or that would starve. */
    private void change(Runnable change) {
        long doubtful = locked(() -> {
            change.run();
            while (!waiting.isEmpty()) {
                CallerId next = waiting.keySet().iterator().next();
                Queue<Turn> turns = waiting.values().iterator().next();
                if (!takeLog(turns.element().bytes())) {
                    boolean due = doubtfulBytes > 0 && !awaitsBarrier;
                    awaitsBarrier |= due;
                    return due ? doubtfulBytes : 0;
                }
                turns.remove().granted().complete(true);
                waiting.remove(next);
                if (!turns.isEmpty()) {
                    waiting.put(next, turns);
                }
            }
            return 0L;
        });
        if (doubtful > 0) {
            settle(doubtful);
        }
    }

    /** A failure is an outage, which those that wait should learn at once. The next entry that comes tries again. */
    private void settle(long doubtful) {
        var unused = staged(() -> barrier.get().thenApply(done -> true)).whenComplete((done, failure) -> {
            if (failure != null) {
                change(() -> {
                    awaitsBarrier = false;
                    waiting.values()
                            .forEach(turns ->
                                    turns.forEach(turn -> turn.granted().complete(false)));
                    waiting.clear();
                });
                return;
            }
            change(() -> {
                awaitsBarrier = false;
                doubtfulBytes -= doubtful;
                logBytes -= doubtful;
            });
        });
    }

    private RegistryException refusal(@Nullable Origin origin, long others, int bytes, String max) {
        return refusal(
                origin, "bytes of large changes in progress: " + others + " and " + bytes + " more", "at most " + max);
    }

    private RegistryException refusal(@Nullable Origin origin, String found, String expected) {
        // The entries ahead are then stuck for that reason, and no caller is to blame.
        if (lacksLeader.getAsBoolean()) {
            return Refusal.noLeader();
        }
        if (origin != null) {
            heldBack.refused(origin, HeldBack.Work.CHANGES);
        }
        return new RegistryException(
                ErrorCode.OVERLOADED,
                found + " (expected: " + expected + "; try again later); nothing was written by this attempt");
    }

    private static <T> CompletionStage<T> staged(Supplier<CompletionStage<T>> proposal) {
        try {
            return proposal.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private <T> T locked(Supplier<T> step) {
        lock.lock();
        try {
            return step.get();
        } finally {
            lock.unlock();
        }
    }
}
