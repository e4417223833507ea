package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.BcryptPasswords;
import io.registry.server.concurrent.FairLimit;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.diagnostics.HeldBack;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the calls that each caller has in progress, for each {@link Cost}. Further ones wait without a thread, for a
 * bounded time and in bounded memory, and are then refused.
 *
 * <p>A short call that finds no memory to wait in runs at once, and the next ones queue for Tomcat's threads. So many at a
 * time come from the applications behind a proxy.
 *
 * <p><b>Threading</b>: thread-safe, and never blocks.
 */
public final class Permits {

    /** As many as Tomcat has. */
    private static final int THREADS = 200;

    /** Many callers with a few calls each queue for Tomcat's threads, where waiting takes less memory than here. */
    private static final int THREADS_ASSURED = 20;

    /** Well below the timeouts of people and scripts. */
    private static final Duration SCAN_WAIT = Duration.ofSeconds(3);

    /** A cold start behind one proxy needs long. */
    private static final Duration THREAD_WAIT = Duration.ofSeconds(10);

    /** So few that they fit the queue of the password checks, and the attempts that an address is charged in advance. */
    private static final int LOGINS = 8;

    /** One processor compares some hundred passwords in this time. */
    private static final Duration LOGIN_WAIT = Duration.ofSeconds(30);

    /** Tomcat's buffers for a connection with an open request. */
    private static final int REQUEST_BYTES = 84 * 1024;

    /** The body of a heartbeat, a registration, a login or a usual entry fits. */
    private static final int SHORT_BODY_BYTES = 16 * 1024;

    /** A caller with more waiting calls leaves the last of the room to the others. */
    private static final int FEW_WAITING = 16;

    private final Map<Cost, FairLimit> limits = new EnumMap<>(Cost.class);
    private final int scansMax;
    private final long waitingBytesMax;
    private final BooleanSupplier isPortFull;
    private final HeldBack heldBack;
    private final LongSupplier nanos;
    private final AtomicLong waitingBytes = new AtomicLong();

    /**
     * Creates the permits of a node.
     *
     * @param scansMax for each kind of scan
     * @param isPortFull whether open requests, such as long polls, take nearly all memory of the HTTP port
     */
    public Permits(
            int scansMax, long waitingBytesMax, BooleanSupplier isPortFull, HeldBack heldBack, LongSupplier nanos) {
        this.scansMax = scansMax;
        this.waitingBytesMax = waitingBytesMax;
        this.isPortFull = isPortFull;
        this.heldBack = heldBack;
        this.nanos = nanos;
        for (Cost cost : Cost.values()) {
            limits.put(cost, cost.isScan() ? new FairLimit(scansMax, 0) : new FairLimit(THREADS, THREADS_ASSURED));
        }
        limits.put(Cost.FIRST_LOGIN, new FairLimit(LOGINS, 0));
        // One caller gets half of the places, and so can use all connections to the directory.
        limits.put(Cost.SOURCE_LOGIN, new FairLimit(2 * LOGINS, 0));
    }

    /** Returns a permit that is granted, refused or waiting. Close it in any case. */
    public Permit request(Cost cost, Origin caller, int bodyBytes) {
        Permit permit = new Permit(cost, caller);
        if (!permit.outcome.isDone()) {
            permit.await(bodyBytes);
        }
        return permit;
    }

    /**
     * Returns a granted permit, for a call that could wait only on its thread.
     *
     * @throws RegistryException if the call would have to wait
     */
    public Permit take(Cost cost, Origin caller) {
        Permit permit = new Permit(cost, caller);
        if (!permit.outcome.isDone()) {
            throw permit.refuse();
        }
        return permit;
    }

    /** The right of one call to run. */
    public final class Permit implements AutoCloseable {

        private final CompletableFuture<@Nullable RegistryException> outcome = new CompletableFuture<>();
        private final AtomicLong bytes = new AtomicLong();
        private final Cost cost;
        private final Origin caller;
        private final FairLimit.Turn turn;

        private Permit(Cost cost, Origin caller) {
            this.cost = cost;
            this.caller = caller;
            this.turn = Objects.requireNonNull(limits.get(cost)).enter(caller.callerId());
            if (turn.granted().isDone()) {
                outcome.complete(null);
            }
        }

        /** Completes with null if the call may run, and otherwise with its refusal. What depends on it must not block. */
        public CompletableFuture<@Nullable RegistryException> outcome() {
            return outcome;
        }

        /** Blocks until the call may run, or throws its refusal. */
        public void check() {
            RegistryException refusal = outcome.join();
            if (refusal != null) {
                throw refusal;
            }
        }

        private void await(int bodyBytes) {
            // A body is kept as bytes, and as the parameters that were read from it.
            long memory = REQUEST_BYTES + 2L * bodyBytes;
            bytes.set(memory);
            long before = waitingBytes.getAndAdd(memory);
            boolean fits = turn.ownWaiting() < FEW_WAITING
                    ? before == 0 || before + memory <= waitingBytesMax
                    : before + memory <= waitingBytesMax / 8 * 7 && !isPortFull.getAsBoolean();
            if (!fits) {
                close();
                outcome.complete(cost.isScan() || bodyBytes > SHORT_BODY_BYTES ? refuse() : null);
                return;
            }
            long began = nanos.getAsLong();
            Duration wait = cost.isSlowLogin() ? LOGIN_WAIT : cost.isScan() ? SCAN_WAIT : THREAD_WAIT;
            var unused = turn.granted()
                    .completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS)
                    .thenAccept(granted -> {
                        if (granted && ownCalls() > 0) {
                            heldBack.waited(caller, work(), nanos.getAsLong() - began);
                        }
                        outcome.complete(granted ? null : refuse());
                    });
        }

        private RegistryException refuse() {
            close();
            if (cost.isSlowLogin()) {
                return BcryptPasswords.overloaded();
            }
            if (ownCalls() == 0) {
                return Fault.SCANS_BUSY.error(
                        "full scans of other callers in progress: " + scansMax + " (expected: fewer, try again later)");
            }
            heldBack.refused(caller, work());
            return Fault.CALLER_BUSY.error((cost.isScan() ? "full scans" : "requests") + " of this caller in progress: "
                    + ownCalls() + " (expected: fewer at a time, try again later)");
        }

        private int ownCalls() {
            return turn.ownRunning() + turn.ownWaiting();
        }

        private HeldBack.Work work() {
            return cost.isScan() ? HeldBack.Work.SCANS : HeldBack.Work.HTTP_REQUESTS;
        }

        /** Idempotent. */
        @Override
        public void close() {
            if (bytes.get() > 0) {
                waitingBytes.addAndGet(-bytes.getAndSet(0));
            }
            turn.leave();
        }
    }
}
