package io.registry.server.testkit;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition, with a deadline. */
public final class Await {

    private static final Duration POLL = Duration.ofMillis(20);

    private Await() {}

    /**
     * Returns when the condition holds; fails with the given description when it does not within the time.
     *
     * @param what what is awaited, as the failure shall say it
     */
    public static void until(String what, Duration max, BooleanSupplier condition) {
        until(what, max, POLL, condition);
    }

    /** The same for a condition that is costly to check, with so long a pause between checks. */
    public static void until(String what, Duration max, Duration poll, BooleanSupplier condition) {
        long deadline = System.nanoTime() + max.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + max + ": " + what);
            }
            LockSupport.parkNanos(poll.toNanos());
        }
    }
}
