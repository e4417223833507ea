package io.registry.client.server;

import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the addresses of a host name, in which each is asked at most once. To its caller the name is one
 * server, which fails only if no address is left to ask.
 *
 * <p><b>Threading</b>: for the client loop.
 *
 * @param <A> an address
 * @param <T> the response
 */
public final class AddressRound<A, T> {

    private final ClientLoop loop;
    private final Queue<A> left;
    private final boolean hedged;
    private final Predicate<Throwable> goesOn;
    private final Function<A, CompletableFuture<T>> attempt;
    private final List<Throwable> failures = new ArrayList<>();
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /**
     * Creates a round.
     *
     * @param addresses at least one, in the order in which they are asked
     * @param hedged whether to ask the next address while one is silent; see {@link Hedge}
     * @param goesOn whether the next address may be asked after a failure
     * @param attempt asks one address. It must not throw, and must release its resources when its result is cancelled
     */
    public AddressRound(
            ClientLoop loop,
            List<A> addresses,
            boolean hedged,
            Predicate<Throwable> goesOn,
            Function<A, CompletableFuture<T>> attempt) {
        this.loop = loop;
        this.left = new ArrayDeque<>(addresses);
        this.hedged = hedged;
        this.goesOn = goesOn;
        this.attempt = attempt;
    }

    /** Returns the first success, or else the last failure. Cancelling the result cancels all attempts. */
    public CompletableFuture<T> start() {
        askNext();
        return result;
    }

    /** Returns the next address that has not been asked, or null. */
    public @Nullable A next() {
        return left.peek();
    }

    /** Returns the failures so far. The last may say least, such as that nothing listens on {@code ::1}. */
    public List<Throwable> failures() {
        return List.copyOf(failures);
    }

    private CompletableFuture<T> ask(A address) {
        return Outcome.after(attempt.apply(address), (value, failure) -> {
            if (failure != null) {
                failures.add(failure);
            }
        });
    }

    private void askNext() {
        Hedge<A, T> hedge = new Hedge<>(loop, left::poll, hedged ? left.size() : 1, this::ask);
        CompletableFuture<T> asked = hedge.start(left.remove());
        Outcome.givesUp(result, asked);
        Outcome.of(asked, (value, failure) -> {
            if (failure != null && !result.isDone() && !left.isEmpty() && goesOn.test(failure)) {
                askNext();
            } else {
                Outcome.complete(result, value, failure);
            }
        });
    }
}
