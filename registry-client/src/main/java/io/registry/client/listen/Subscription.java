package io.registry.client.listen;

import io.registry.api.listen.ServiceChange;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.InstanceSelector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener with its selector and the last list delivered. Lists that arrive during a callback are coalesced.
 *
 * <p><b>Threading</b>: the client loop offers lists, and the executor delivers them one at a time. {@code next} hands
 * over the pending list, and {@code state} admits one task.
 *
 * <p>If the executor rejects or silently drops a task, the task is resubmitted while a list is pending.
 */
final class Subscription {

    private static final Logger log = LoggerFactory.getLogger(Subscription.class);

    /** A task that has not started within this time counts as dropped. */
    private static final Duration DROPPED_AFTER = Duration.ofMinutes(1);

    private static final int IDLE = 0;
    private static final int DELIVERING = -1;

    private final Object owner;
    private final ServiceKey service;
    private final InstanceSelector selector;
    private final ServiceListener listener;
    private final Executor executor;
    private final BiConsumer<Duration, Runnable> later;
    private final Duration afterFailure;
    private final AtomicReference<@Nullable List<Instance>> next = new AtomicReference<>();

    /** The number of the queued task, {@link #DELIVERING} or {@link #IDLE}. */
    private final AtomicInteger state = new AtomicInteger();

    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicBoolean watched = new AtomicBoolean();
    private final AtomicBoolean retried = new AtomicBoolean();

    /** Suppresses repeated warnings until the executor runs a task again. */
    private volatile boolean failing;

    private volatile boolean ended;

    /** Written by one call at a time. */
    private List<Instance> delivered = List.of();

    Subscription(
            Object owner,
            ServiceKey service,
            InstanceSelector selector,
            ServiceListener listener,
            Executor executor,
            BiConsumer<Duration, Runnable> later,
            Duration afterFailure) {
        this.owner = owner;
        this.service = service;
        this.selector = selector;
        this.listener = listener;
        this.executor = executor;
        this.later = later;
        this.afterFailure = afterFailure;
    }

    boolean is(Object otherOwner, InstanceSelector otherSelector, ServiceListener otherListener) {
        return owner == otherOwner && listener == otherListener && selector.equals(otherSelector);
    }

    boolean isOf(Object otherOwner) {
        return owner == otherOwner;
    }

    void offer(List<Instance> instances) {
        next.set(instances);
        schedule();
    }

    void end() {
        ended = true;
    }

    private void run(int call) {
        if (!state.compareAndSet(call, DELIVERING)) {
            // This task started too late and has been replaced.
            return;
        }
        failing = false;
        List<Instance> instances = next.getAndSet(null);
        if (instances != null && !ended) {
            deliver(instances);
        }
        state.set(IDLE);
        schedule();
    }

    private void schedule() {
        int call = calls.updateAndGet(last -> last == Integer.MAX_VALUE ? 1 : last + 1);
        if (next.get() == null || ended || !state.compareAndSet(IDLE, call)) {
            return;
        }
        try {
            executor.execute(() -> run(call));
        } catch (Throwable e) { // the executor failed or could not start a thread
            if (!failing) {
                failing = true;
                log.warn("listener's executor rejected the task, retrying: service={}", service, e);
            }
            state.compareAndSet(call, IDLE);
            retry();
            return;
        }
        watch();
    }

    /** Schedules at most one retry, because the executor may have shut down permanently. */
    private void retry() {
        if (retried.compareAndSet(false, true)) {
            later.accept(afterFailure, () -> {
                retried.set(false);
                schedule();
            });
        }
    }

    /** Resubmits the task if the executor drops it. */
    private void watch() {
        int call = state.get();
        if (call <= IDLE || ended || !watched.compareAndSet(false, true)) {
            return;
        }
        later.accept(DROPPED_AFTER, () -> {
            watched.set(false);
            if (state.compareAndSet(call, IDLE)) {
                log.warn("listener task did not start within a minute, resubmitting: service={}", service);
                schedule();
            }
            watch();
        });
    }

    private void deliver(List<Instance> instances) {
        try {
            ServiceChange change = Difference.between(service, delivered, selector.select(instances));
            delivered = change.instances();
            if (!change.isEmpty()) {
                listener.onChange(change);
            }
        } catch (Throwable e) { // a failing listener must not affect the others
            log.warn("listener failed: service={} listener={}", service, listener, e);
        }
    }
}
