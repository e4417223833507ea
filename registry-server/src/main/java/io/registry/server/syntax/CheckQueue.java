package io.registry.server.syntax;

import io.registry.api.error.RegistryException;
import io.registry.server.concurrent.ConcurrencyLimit;
import io.registry.server.core.model.Fault;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs syntax checks one at a time, which bounds their memory. A check can take seconds, so callers with different
 * rights get queues of their own.
 *
 * <p>Up to eight checks wait, for at most 3 s. Further ones are refused.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
public final class CheckQueue {
    private final LongSupplier nanos;
    private final ConcurrencyLimit limit;

    /** {@code callersMax} counts the running check and those that wait. */
    public CheckQueue(LongSupplier nanos, int callersMax, Duration waitMax) {
        this.nanos = nanos;
        this.limit = new ConcurrencyLimit(1, callersMax, waitMax, CheckQueue::busy);
    }

    /**
     * Waits for its turn, and then acts like {@link Syntax#check}.
     *
     * @throws RegistryException {@code OVER_LIMIT} if the queue is full, or the wait or the check takes too long
     */
    public SyntaxReport check(Syntax syntax, String text) {
        return limit.run(() -> syntax.check(text, nanos));
    }

    /** Like {@link #check}, but returns the {@linkplain KeyedText values by their paths}, or null if it has none. */
    public @Nullable Map<String, String> values(Syntax syntax, String text) {
        return limit.run(() -> Optional.ofNullable(KeyedText.of(syntax, text, nanos)))
                .orElse(null);
    }

    static RegistryException busy() {
        return Fault.BUSY.error("texts waiting for a syntax check: too many (expected: fewer, try again later)");
    }
}
