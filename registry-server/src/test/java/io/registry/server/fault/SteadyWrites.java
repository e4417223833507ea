package io.registry.server.fault;

import io.registry.server.testkit.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * Eight threads that make numbered writes, and repeat none. Records the failures and the longest time without a success.
 *
 * <p><b>Threading</b>: one thread, beside those of its own.
 */
final class SteadyWrites implements AutoCloseable {

    private static final int THREADS = 8;
    private static final int FAST_INTERVAL_MILLIS_MAX = 200;
    private static final int SLOW_INTERVAL_MILLIS_MAX = 2_000;

    private final String name;
    private final IntConsumer write;
    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private long lastNanos;
    private long longestPauseNanos;
    private boolean timing;
    private volatile int intervalMillisMax = SLOW_INTERVAL_MILLIS_MAX;
    private volatile boolean closed;

    /** {@code write} throws unless it is acknowledged. */
    SteadyWrites(String name, IntConsumer write) {
        this.name = name;
        this.write = write;
    }

    /** Makes the first writes one at a time, and throws if one fails: without a working cluster a test shows nothing. */
    void start() {
        while (numbers.get() < THREADS) {
            write.accept(numbers.incrementAndGet());
        }
        for (int i = 0; i < THREADS; i++) {
            threads.add(CompletableFuture.runAsync(this::run, task -> new Thread(task, "writer").start()));
        }
    }

    /** Returns when the writes follow each other closely enough to show a pause. Pauses count from then on. */
    void speedUp() {
        intervalMillisMax = FAST_INTERVAL_MILLIS_MAX;
        awaitMore();
        synchronized (this) {
            timing = true;
        }
    }

    /** Waits for the end of any pause, and then leaves the processor to others, such as a server that starts. */
    void slowDown() {
        awaitMore();
        synchronized (this) {
            timing = false;
        }
        intervalMillisMax = SLOW_INTERVAL_MILLIS_MAX;
    }

    private void awaitMore() {
        int target = acknowledged.get() + 2 * THREADS;
        Await.until("more writes of " + this, Duration.ofSeconds(60), () -> acknowledged.get() >= target);
    }

    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    private void run() {
        while (!closed) {
            try {
                write.accept(numbers.incrementAndGet());
                succeeded();
            } catch (RuntimeException | AssertionError e) {
                failed(e);
            }
            WatchedLists.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextInt(intervalMillisMax)));
        }
    }

    private synchronized void succeeded() {
        long now = System.nanoTime();
        if (timing) {
            longestPauseNanos = Math.max(longestPauseNanos, now - lastNanos);
        }
        lastNanos = now;
        acknowledged.incrementAndGet();
    }

    private synchronized void failed(Throwable failure) {
        failures.add(Instant.now() + " " + name + ": " + failure);
    }

    /** Waits for the writes in flight. */
    @Override
    public void close() {
        closed = true;
        threads.forEach(CompletableFuture::join);
    }

    @Override
    public synchronized String toString() {
        return "%s: %d acknowledged, %d failed or unknown, longest pause %d ms"
                .formatted(
                        name,
                        acknowledged.get(),
                        failures.size(),
                        Duration.ofNanos(longestPauseNanos).toMillis());
    }
}
