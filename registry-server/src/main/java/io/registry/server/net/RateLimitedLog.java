package io.registry.server.net;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Permits one log message every 30 s, so that remote callers cannot flood the log. Thread-safe. */
public final class RateLimitedLog {

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LongSupplier nanos;
    private final AtomicLong next;

    /** {@code nanos} is a monotonic clock. The first message is permitted immediately. */
    public RateLimitedLog(LongSupplier nanos) {
        this.nanos = nanos;
        this.next = new AtomicLong(nanos.getAsLong());
    }

    /** Acquires the permit if it is available. */
    public boolean tryAcquire() {
        long now = nanos.getAsLong();
        long due = next.get();
        return now - due >= 0 && next.compareAndSet(due, now + PAUSE_NANOS);
    }
}
