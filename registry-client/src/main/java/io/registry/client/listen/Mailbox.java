package io.registry.client.listen;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers what is pending for one listener or watcher, one task at a time. If the executor rejects or silently drops a
 * task, the task is resubmitted while something is pending.
 *
 * <p><b>Threading</b>: any thread; {@code state} admits one task. An application's executor may block or run the task
 * itself, so it is called from a thread that nothing else depends on.
 */
final class Mailbox {

    private static final Logger log = LoggerFactory.getLogger(Mailbox.class);

    /** A task that has not started within this time counts as dropped. */
    private static final Duration DROPPED_AFTER = Duration.ofMinutes(1);

    private static final int IDLE = 0;
    private static final int DELIVERING = -1;

    /** What a mailbox delivers to. */
    interface Recipient {

        /** Names the recipient in logs. */
        String subject();

        boolean hasPending();

        /** Delivers what is pending. Must not throw. */
        void deliver();
    }

    private final ListenerThreads threads;
    private final @Nullable Executor own;
    private final Recipient recipient;

    /** The number of the queued task, {@link #DELIVERING} or {@link #IDLE}. */
    private final AtomicInteger state = new AtomicInteger();

    private final AtomicInteger tasks = new AtomicInteger();
    private final AtomicBoolean watched = new AtomicBoolean();
    private final AtomicBoolean retried = new AtomicBoolean();

    /** The number of the last task that the executor has accepted. */
    private volatile int accepted;

    /** Suppresses repeated warnings until the executor runs a task again. */
    private volatile boolean failing;

    /**
     * Creates an idle mailbox.
     *
     * @param own the application's executor; null for the shared thread
     */
    Mailbox(ListenerThreads threads, @Nullable Executor own, Recipient recipient) {
        this.threads = threads;
        this.own = own;
        this.recipient = recipient;
    }

    /** Schedules a delivery if something is pending and none is scheduled. */
    void signal() {
        int task = tasks.updateAndGet(last -> last == Integer.MAX_VALUE ? 1 : last + 1);
        if (!recipient.hasPending() || !state.compareAndSet(IDLE, task)) {
            return;
        }
        Executor executor = own;
        if (executor == null) {
            submit(threads.shared(), task);
            return;
        }
        try {
            threads.handOver().execute(() -> submit(executor, task));
        } catch (Throwable e) { // no thread could be started
            rejected(task, e);
        }
    }

    private void submit(Executor executor, int task) {
        try {
            executor.execute(() -> run(task));
        } catch (Throwable e) { // the executor failed or could not start a thread
            rejected(task, e);
            return;
        }
        if (state.get() == task) {
            accepted = task;
            watch();
        }
    }

    private void run(int task) {
        if (!state.compareAndSet(task, DELIVERING)) {
            // This task started too late and has been replaced.
            return;
        }
        failing = false;
        recipient.deliver();
        state.set(IDLE);
        signal();
    }

    /** Schedules at most one retry, because the executor may have shut down permanently. */
    private void rejected(int task, Throwable cause) {
        if (!failing) {
            failing = true;
            log.warn("listener's executor rejected the task, retrying: {}", recipient.subject(), cause);
        }
        state.compareAndSet(task, IDLE);
        if (retried.compareAndSet(false, true)) {
            threads.later().accept(threads.afterFailure(), () -> {
                retried.set(false);
                signal();
            });
        }
    }

    /** Resubmits an accepted task if the executor drops it. An executor that still blocks gets no second one. */
    private void watch() {
        int task = state.get();
        if (task <= IDLE || task != accepted || !recipient.hasPending() || !watched.compareAndSet(false, true)) {
            return;
        }
        threads.later().accept(DROPPED_AFTER, () -> {
            watched.set(false);
            if (state.compareAndSet(task, IDLE)) {
                log.warn("listener task did not start within a minute, resubmitting: {}", recipient.subject());
                signal();
            }
            watch();
        });
    }
}
