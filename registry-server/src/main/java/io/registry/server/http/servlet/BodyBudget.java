package io.registry.server.http.servlet;

import io.registry.server.http.Route;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of request and response bodies in flight.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class BodyBudget {

    /** For the responses of {@link ReservedPaths}. */
    private static final long RESERVED_BYTES_MAX = 2L << 20;

    /** A form takes three bytes for an escaped one. */
    private static final int ESCAPE_BYTES = 3;

    /** For the other parameters of a form that carries the longest text. */
    private static final int BESIDE_TEXT_BYTES = 64 * 1024;

    private final int bodyBytesMax;
    private final long allBytesMax;
    private final AtomicLong allBytes = new AtomicLong();
    private final LongAdder rejected;

    /**
     * Creates a budget.
     *
     * @param bodyBytesMax the limit for one request body, unless its route carries longer texts
     * @param allBytesMax the limit for all request bodies (at least one fits), and separately for all responses
     * @param rejected counts the bodies of both kinds that did not fit
     */
    public BodyBudget(int bodyBytesMax, long allBytesMax, LongAdder rejected) {
        this.bodyBytesMax = bodyBytesMax;
        this.allBytesMax = allBytesMax;
        this.rejected = rejected;
    }

    /** Creates the budget for the responses of {@link ReservedPaths}, or for all others. */
    ResponseBudget newResponseBudget(boolean reserved, LongSupplier nanos) {
        return new ResponseBudget(reserved ? RESERVED_BYTES_MAX : allBytesMax, rejected, nanos);
    }

    int bodyBytesMax(@Nullable Route route) {
        int text = route == null ? 0 : route.operation().textBytes();
        return text == 0 ? bodyBytesMax : Math.max(bodyBytesMax, ESCAPE_BYTES * text + BESIDE_TEXT_BYTES);
    }

    /** Takes memory for a body of at most {@code ownMax} bytes, which always fits if it is the only one. */
    void take(int bytes, int ownMax) throws Exhausted {
        if (allBytes.addAndGet(bytes) > Math.max(allBytesMax, ownMax)) {
            allBytes.addAndGet(-bytes);
            rejected.increment();
            throw new Exhausted();
        }
    }

    void release(int bytes) {
        allBytes.addAndGet(-bytes);
    }

    /** The budget has no room for another request body. */
    static final class Exhausted extends IOException {
        private static final long serialVersionUID = 1L;
    }
}
