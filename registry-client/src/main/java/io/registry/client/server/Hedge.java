package io.registry.client.server;

import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A hedged request: while a server stays silent, the next one is asked as well. The first success cancels the other
 * attempts. The request fails once no attempt is running.
 *
 * <p>Several servers may execute the request, so it must change nothing.
 *
 * <p><b>Threading</b>: for the client loop.
 *
 * @param <S> a server, or one of its addresses
 * @param <T> the response
 */
public final class Hedge<S, T> {

    /** Far above a healthy server's response time, and a small part of a call's timeout. */
    private static final Duration DELAY = Duration.ofMillis(500);

    private final ClientLoop loop;
    private final Supplier<@Nullable S> following;
    private final int serversMax;
    private final Function<S, CompletableFuture<T>> attempt;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final List<CompletableFuture<T>> running = new ArrayList<>();
    private ClientLoop.Timer timer = () -> {};
    private int asked;

    /**
     * Creates a request.
     *
     * @param following supplies each server after the first
     * @param serversMax how many servers to ask at most; 1 for no hedging
     * @param attempt asks one server. It must not throw, and must release its resources when its result is cancelled
     */
    public Hedge(
            ClientLoop loop,
            Supplier<@Nullable S> following,
            int serversMax,
            Function<S, CompletableFuture<T>> attempt) {
        this.loop = loop;
        this.following = following;
        this.serversMax = serversMax;
        this.attempt = attempt;
    }

    /** Begins the request. Cancelling the result cancels all attempts. */
    public CompletableFuture<T> start(S first) {
        Outcome.of(result, (value, failure) -> stop());
        ask(first);
        return result;
    }

    /** Returns how many servers have been asked. */
    public int asked() {
        return asked;
    }

    private void ask(S server) {
        asked++;
        CompletableFuture<T> own = attempt.apply(server);
        running.add(own);
        if (asked < serversMax) {
            timer = loop.after(DELAY, this::askNext);
        }
        Outcome.of(own, (value, failure) -> {
            if (running.removeIf(each -> each == own)) {
                ended(value, failure);
            }
        });
    }

    private void askNext() {
        timer.cancel();
        S next = following.get();
        if (next != null) {
            ask(next);
        }
    }

    private void ended(T value, @Nullable Throwable failure) {
        if (failure == null) {
            stop();
            result.complete(value);
        } else if (running.isEmpty()) {
            result.completeExceptionally(failure);
        } else if (asked < serversMax) {
            askNext();
        }
    }

    private void stop() {
        timer.cancel();
        List<CompletableFuture<T>> others = List.copyOf(running);
        running.clear();
        others.forEach(other -> other.cancel(false));
    }
}
