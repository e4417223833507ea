package io.registry.client.grpc;

import java.time.Duration;

/**
 * Reconnect backoff. Every server is tried once without delay. The delay then doubles with each round, up to a limit,
 * minus up to 50% jitter so that clients do not reconnect all at once.
 */
final class Backoff {

    static final Duration FIRST = Duration.ofMillis(100);

    /** Short enough that a server which comes back is found within a few seconds. */
    static final Duration LAST = Duration.ofSeconds(3);

    private Backoff() {}

    /**
     * Returns the delay.
     *
     * @param failures how many attempts have failed since the last success
     * @param servers how many servers there are
     * @param random 0 (inclusive) to 1 (exclusive)
     */
    static Duration delay(int failures, int servers, double random) {
        int round = failures / Math.max(1, servers);
        if (round == 0) {
            return Duration.ZERO;
        }
        long full = Math.min(LAST.toMillis(), FIRST.toMillis() << Math.min(20, round - 1));
        return Duration.ofMillis(full - (long) (full / 2.0 * random));
    }
}
