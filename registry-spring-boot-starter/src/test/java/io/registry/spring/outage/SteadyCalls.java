package io.registry.spring.outage;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Calls a route ten times a second, whether or not earlier calls have ended. */
final class SteadyCalls implements AutoCloseable {

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<CompletableFuture<Integer>> statuses = new CopyOnWriteArrayList<>();

    @SuppressWarnings("FutureReturnValueIgnored") // each call keeps its own failure
    SteadyCalls(Consumer consumer, String path) {
        timer.scheduleAtFixedRate(
                () -> statuses.add(consumer.send(path).thenApply(HttpResponse::statusCode)),
                0,
                100,
                TimeUnit.MILLISECONDS);
    }

    int count() {
        return statuses.size();
    }

    /** Waits for the calls made so far, and returns their statuses. */
    List<Integer> statuses() {
        return statuses.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
