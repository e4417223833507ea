package io.registry.server.core.event;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's event loop. It runs tasks, called turns, one at a time in submission order.
 *
 * <p>If the loop is idle, the submitting thread runs the turn itself, which saves a thread switch. That thread also
 * runs turns submitted in the meantime, up to a limit, and then hands over to the loop's own thread. Each turn
 * happens-before the next, whichever threads run them.
 *
 * <p>{@link #call} rejects commands when the queue is full. {@link #post} never rejects, because a node that drops a
 * state update diverges permanently. Callers of {@code post} must bound their own submissions.
 *
 * <p><b>Errors</b>: a turn that throws is logged and counted, its future fails, and the loop continues. After an
 * {@link Error} other than a stack overflow the state is undefined, so that is {@linkplain Failures#fatal fatal}.
 *
 * <p><b>Threading</b>: any thread. A task submitted from a turn runs after that turn.
 */
public final class RegistryLoop implements DistroTimer {

    /** How many turns a thread runs on behalf of others before it hands over: about a millisecond of small ones. */
    private static final int SHARE = 256;

    /** It hands over after this time too, since its own sockets wait meanwhile. */
    private static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(RegistryLoop.class);

    private final Queue<Runnable> turns = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final ScheduledExecutorService thread;
    private final int commandsMax;
    private final LongSupplier nanos;
    private final LongAdder failures = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder done = new LongAdder();
    private final LongAdder busyNanos = new LongAdder();
    private volatile @Nullable Thread runner;
    private long commands;
    private Runnable afterTurn = () -> {};

    /**
     * Creates the loop.
     *
     * @param thread runs timers and handed-over turns; the caller closes it
     * @param commandsMax the queue length at which commands are rejected
     * @param nanos the monotonic clock
     */
    public RegistryLoop(ScheduledExecutorService thread, int commandsMax, LongSupplier nanos) {
        this.thread = thread;
        this.commandsMax = commandsMax;
        this.nanos = nanos;
    }

    /** Creates a loop whose turns take no time, as on a virtual clock. */
    public RegistryLoop(ScheduledExecutorService thread, int commandsMax) {
        this(thread, commandsMax, () -> 0);
    }

    /** Sets the task that ends each turn, such as event delivery. Call once, before the first turn. */
    public void afterEachTurn(Runnable task) {
        this.afterTurn = task;
    }

    /** Runs a task in its own turn. Never rejects it. */
    public void post(Runnable task) {
        submit(() -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                failed(e);
            }
            endTurn();
        });
    }

    /**
     * Runs a command in its own turn and completes after that turn.
     *
     * @return the result; fails with the command's {@link RegistryException}, or with {@link ErrorCode#OVERLOADED} if
     *     the queue is full
     */
    public <T extends @Nullable Object> CompletableFuture<T> call(Supplier<T> command) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (waiting.get() >= commandsMax) {
            refused.increment();
            answer.completeExceptionally(new RegistryException(
                    ErrorCode.OVERLOADED, "commands waiting: " + commandsMax + " (expected: fewer; try again later)"));
            return answer;
        }
        submit(() -> {
            commands++;
            T result;
            try {
                result = command.get();
            } catch (RegistryException e) {
                endTurn();
                answer.completeExceptionally(e);
                return;
            } catch (RuntimeException | Error e) {
                failed(e);
                endTurn();
                answer.completeExceptionally(new RegistryException(ErrorCode.INTERNAL, "internal error"));
                return;
            }
            endTurn();
            answer.complete(result);
        });
        return answer;
    }

    @Override
    public Cancellable after(Duration delay, Runnable task) {
        try {
            ScheduledFuture<?> future =
                    thread.schedule(() -> post(task), Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException e) {
            // The node is stopping, and has dropped its other timers too.
            return () -> {};
        }
    }

    public void assertInLoop() {
        if (runner != Thread.currentThread()) {
            throw new IllegalStateException("not on the registry loop: " + Thread.currentThread());
        }
    }

    /** Returns the stack of the thread that is running a turn; empty if the loop is idle. */
    List<StackTraceElement> runnerStack() {
        Thread running = runner;
        return running == null ? List.of() : List.of(running.getStackTrace());
    }

    public int waiting() {
        return waiting.get();
    }

    /** Returns how many commands have run. On the loop. */
    public long commands() {
        return commands;
    }

    public long turns() {
        return done.sum();
    }

    /** Returns how many turns have thrown: each is a bug. */
    public long failures() {
        return failures.sum();
    }

    /** Returns the number of commands rejected because the queue was full. */
    public long refused() {
        return refused.sum();
    }

    public long busyNanos() {
        return busyNanos.sum();
    }

    private void submit(Runnable turn) {
        turns.add(turn);
        if (waiting.getAndIncrement() == 0) {
            drain();
        }
    }

    private void drain() {
        int share = SHARE;
        long begun = nanos.getAsLong();
        runner = Thread.currentThread();
        while (true) {
            Runnable turn = turns.poll();
            if (turn == null) {
                // A turn is queued before it is counted, so it is about to become visible.
                Thread.onSpinWait();
                continue;
            }
            try {
                turn.run();
            } catch (RuntimeException | Error e) {
                // Turns catch their own failures, so this one came from completing a future.
                failed(e);
            }
            done.increment();
            share--;
            if (share == 0 || (waiting.get() > 1 && nanos.getAsLong() - begun >= SHARE_NANOS)) {
                runner = null;
                busyNanos.add(nanos.getAsLong() - begun);
                if (waiting.decrementAndGet() == 0 || isHandedOver()) {
                    return;
                }
                share = SHARE;
                begun = nanos.getAsLong();
                runner = Thread.currentThread();
                continue;
            }
            if (waiting.get() == 1) {
                // Probably the last turn. Clear the runner before another thread can take over.
                runner = null;
                busyNanos.add(nanos.getAsLong() - begun);
                if (waiting.decrementAndGet() == 0) {
                    return;
                }
                begun = nanos.getAsLong();
                runner = Thread.currentThread();
            } else {
                waiting.decrementAndGet();
            }
        }
    }

    /**
     * Hands the queue over to the loop's own thread. Returns false if that executor is shut down or cannot start a
     * thread; the caller must then continue to drain.
     */
    private boolean isHandedOver() {
        AtomicBoolean taken = new AtomicBoolean();
        try {
            thread.execute(() -> {
                if (taken.compareAndSet(false, true)) {
                    drain();
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            return !taken.compareAndSet(false, true);
        } catch (RuntimeException | Error e) {
            failed(e);
            return !taken.compareAndSet(false, true);
        }
    }

    private void endTurn() {
        try {
            afterTurn.run();
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    private void failed(Throwable e) {
        failures.increment();
        try {
            LOG.error("event loop task failed, its changes may be incomplete", e);
        } catch (RuntimeException | Error logFailure) {
            // Logging can run out of memory too. Count that and keep the loop running.
            failures.increment();
            Failures.escalate(logFailure);
        }
        if (e instanceof Error error && !(e instanceof StackOverflowError)) {
            try {
                Failures.fatal(error);
            } catch (RuntimeException | Error stopFailure) {
                // The next error retries the shutdown.
                failures.increment();
            }
        }
    }
}
