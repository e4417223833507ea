package io.registry.spring.production;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Makes one kind of call about 15 times a second, whether or not earlier calls have ended. */
final class Caller {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger ended = new AtomicInteger();
    private final Set<String> answers = ConcurrentHashMap.newKeySet();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final String name;

    /** Starts calling. {@code event} says what is happening to providers or registry. */
    @SuppressWarnings("FutureReturnValueIgnored") // each call records its own failure
    Caller(String name, Supplier<String> event, Callable<String> call) {
        this.name = name;
        timer.scheduleWithFixedDelay(
                () -> threads.execute(() -> count(event.get(), call)), 0, 65, TimeUnit.MILLISECONDS);
    }

    private void count(String event, Callable<String> call) {
        try {
            answers.add(call.call());
        } catch (Exception | Error e) {
            String failure = name + ", " + event + ": " + e;
            System.out.println("failed: " + failure);
            failures.add(failure);
        }
        ended.incrementAndGet();
    }

    int ended() {
        return ended.get();
    }

    boolean hasReached(Process provider) {
        return answers.contains(Long.toString(provider.pid()));
    }

    /** Stops calling, waits for the running calls, and returns all failures. */
    List<String> finish() throws InterruptedException {
        for (ExecutorService each : List.of(timer, threads)) {
            each.shutdown();
            if (!each.awaitTermination(30, TimeUnit.SECONDS)) {
                failures.add(name + ": a call hangs");
            }
        }
        return List.copyOf(failures);
    }

    @Override
    public String toString() {
        return name + ": " + failures.size() + " of " + ended + " calls failed";
    }
}
