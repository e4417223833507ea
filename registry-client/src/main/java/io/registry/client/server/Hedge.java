package io.registry.client.server;

import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A hedged request: while a server stays silent, the next one is asked as well. The first success cancels the other
 * attempts and leaves the cursor at its server. The request fails once no attempt is running, with the cursor at the
 * last server asked.
 *
 * <p>Several servers may execute the request, so it must change nothing.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class Hedge<T> {

    /** Far above a healthy server's response time, and a small part of a call's timeout. */
    private static final Duration DELAY = Duration.ofMillis(500);

    private final ClientLoop loop;
    private final ServerList.Walk walk;
    private final int serversMax;
    private final Function<ServerAddress, CompletableFuture<T>> attempt;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final List<CompletableFuture<T>> running = new ArrayList<>();
    private ClientLoop.Timer timer = () -> {};
    private int asked;

    /**
     * Creates a request.
     *
     * @param serversMax how many servers to ask at most; 1 for no hedging
     * @param attempt asks one server. It must not throw, and must release its resources when its result is cancelled
     */
    public Hedge(
            ClientLoop loop,
            ServerList.Walk walk,
            int serversMax,
            Function<ServerAddress, CompletableFuture<T>> attempt) {
        this.loop = loop;
        this.walk = walk;
        this.serversMax = serversMax;
        this.attempt = attempt;
    }

    /** Begins with the server at the cursor. Cancelling the result cancels all attempts. */
    public CompletableFuture<T> start(ServerAddress first) {
        Outcome.of(result, (value, failure) -> stop());
        ask(first);
        return result;
    }

    /** Returns how many servers have been asked. */
    public int asked() {
        return asked;
    }

    private void ask(ServerAddress server) {
        asked++;
        CompletableFuture<T> own = attempt.apply(server);
        running.add(own);
        if (asked < serversMax) {
            timer = loop.after(DELAY, this::askNext);
        }
        Outcome.of(own, (value, failure) -> {
            if (running.removeIf(each -> each == own)) {
                ended(server, value, failure);
            }
        });
    }

    private void askNext() {
        timer.cancel();
        walk.next();
        ServerAddress next = walk.current();
        if (next != null) {
            ask(next);
        }
    }

    private void ended(ServerAddress server, T value, @Nullable Throwable failure) {
        if (failure == null) {
            stop();
            walk.moveTo(server);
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
