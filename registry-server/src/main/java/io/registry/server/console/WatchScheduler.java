package io.registry.server.console;

import io.registry.server.http.Response;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the calls that streams follow, within a fixed share of one core. Equal calls are evaluated once for all their
 * followers. When the share is used up, calls are repeated less often. Cheap calls whose data is known to have changed
 * have a budget of their own, so that scans cannot delay them.
 *
 * <p><b>Threading</b>: thread-safe. Calls and followers run on the executor, outside the lock.
 */
final class WatchScheduler {
    /** How often the owner must call {@link #tick}. */
    static final Duration TICK = Duration.ofMillis(200);

    /** Each of the two budgets is one part in this many of a core. */
    private static final int SHARE = 60;

    /** The CPU time that can be saved up.  */
    private static final long CREDIT_MAX = Duration.ofSeconds(1).toNanos();

    private static final long CHEAP = Duration.ofMillis(5).toNanos();

    /** Finds changes that no version shows, such as those on other members. */
    private static final long POLL = Duration.ofMillis(500).toNanos();

    /** How much faster a changed call ages than one that is only polled. */
    private static final int CHANGED_WEIGHT = 50;

    /** Several, because a call may wait for another member. */
    private static final int WORKERS_MAX = 3;

    private final Executor executor;
    private final LongSupplier nanos;
    private final LongSupplier threadCpuNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Object, Watched> calls = new HashMap<>();
    private final Set<Watched> joined = new LinkedHashSet<>();
    private final Queue<Watched> due = new PriorityQueue<>(Comparator.comparingDouble(call -> -call.priority));
    private final Budget forCheapChanges = new Budget();
    private final Budget forOthers = new Budget();
    private long creditedAt;
    private int workers;

    /** CPU time in nanoseconds; negative after a call that cost more than was left. */
    private static final class Budget {
        long credit = CREDIT_MAX;

        void earn(long elapsed) {
            credit = Math.min(CREDIT_MAX, credit + elapsed / SHARE);
        }
    }

    private final class Watched {
        final Supplier<Response> evaluate;
        final LongSupplier version;
        final Set<ObjLongConsumer<Response>> followers = new LinkedHashSet<>();
        long evaluatedVersion;
        long evaluatedAt;
        long cost;
        Budget budget = forOthers;
        double priority;
        boolean running;

        Watched(Supplier<Response> evaluate, LongSupplier version) {
            this.evaluate = evaluate;
            this.version = version;
        }
    }

    private record Run(Watched call, List<ObjLongConsumer<Response>> followers, Budget budget, boolean charged) {}

    WatchScheduler(Executor executor, LongSupplier nanos, LongSupplier threadCpuNanos) {
        this.executor = executor;
        this.nanos = nanos;
        this.threadCpuNanos = threadCpuNanos;
        this.creditedAt = nanos.getAsLong();
    }

    /**
     * Adds a follower, which receives each result with its checksum. The first one is evaluated after this call, so it
     * shows the caller's earlier writes. Like an ordinary request, that evaluation does not count towards the share.
     *
     * @param key equal for calls with equal results
     * @param version cheap, and different after most changes of the result
     */
    void follow(Object key, Supplier<Response> evaluate, LongSupplier version, ObjLongConsumer<Response> follower) {
        lock.lock();
        try {
            Watched call = calls.computeIfAbsent(key, any -> new Watched(evaluate, version));
            call.followers.add(follower);
            joined.add(call);
            addWorker();
        } finally {
            lock.unlock();
        }
    }

    void unfollow(Object key, ObjLongConsumer<Response> follower) {
        lock.lock();
        try {
            Watched call = calls.get(key);
            if (call != null && call.followers.remove(follower) && call.followers.isEmpty()) {
                calls.remove(key);
                joined.remove(call);
            }
        } finally {
            lock.unlock();
        }
    }

    void tick() {
        lock.lock();
        try {
            long now = nanos.getAsLong();
            forCheapChanges.earn(now - creditedAt);
            forOthers.earn(now - creditedAt);
            creditedAt = now;
            due.clear();
            for (Watched call : calls.values()) {
                long age = now - call.evaluatedAt;
                boolean changed = call.version.getAsLong() != call.evaluatedVersion;
                call.budget = changed && call.cost < CHEAP ? forCheapChanges : forOthers;
                if ((changed || age >= POLL) && !call.running && call.budget.credit > 0) {
                    call.priority = (double) age * (changed ? CHANGED_WEIGHT : 1) / (call.cost + 1);
                    due.add(call);
                }
            }
            if (!due.isEmpty() || !joined.isEmpty()) {
                addWorker();
            }
        } finally {
            lock.unlock();
        }
    }

    private void addWorker() {
        if (workers < WORKERS_MAX) {
            workers++;
            executor.execute(this::work);
        }
    }

    private void work() {
        try {
            for (Run run = next(); run != null; run = next()) {
                long before = threadCpuNanos.getAsLong();
                try {
                    Response response = run.call().evaluate.get();
                    long checksum = checksum(response);
                    run.followers().forEach(follower -> follower.accept(response, checksum));
                } finally {
                    finish(run, threadCpuNanos.getAsLong() - before);
                }
            }
        } finally {
            lock.lock();
            try {
                workers--;
            } finally {
                lock.unlock();
            }
        }
    }

    private static long checksum(Response response) {
        CRC32C sum = new CRC32C();
        for (byte[] part : response.parts()) {
            sum.update(part);
        }
        return (long) response.length() << 32 | sum.getValue();
    }

    private @Nullable Run next() {
        lock.lock();
        try {
            for (Watched call : joined) {
                if (!call.running) {
                    return begin(call);
                }
            }
            for (Watched call = due.poll(); call != null; call = due.poll()) {
                if (!call.running && !call.followers.isEmpty() && call.budget.credit > 0) {
                    return begin(call);
                }
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    private Run begin(Watched call) {
        call.running = true;
        call.evaluatedVersion = call.version.getAsLong();
        return new Run(call, List.copyOf(call.followers), call.budget, !joined.remove(call));
    }

    private void finish(Run run, long cost) {
        lock.lock();
        try {
            run.call().running = false;
            run.call().evaluatedAt = nanos.getAsLong();
            // Per follower, so that a popular call does not count as an expensive one.
            run.call().cost = cost / run.followers().size();
            run.budget().credit -= run.charged() ? cost : 0;
        } finally {
            lock.unlock();
        }
    }
}
