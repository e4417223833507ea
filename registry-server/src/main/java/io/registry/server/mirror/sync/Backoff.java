package io.registry.server.mirror.sync;

/** The delay before a failed request is repeated. */
final class Backoff {

    private static final long FIRST_MILLIS = 500;

    /** A starting server fails for some seconds, and the copies should follow soon after. */
    private static final long PASSING_MAX_MILLIS = 2_000;

    private static final long LASTING_MAX_MILLIS = 15_000;

    private Backoff() {}

    /**
     * Returns the delay.
     *
     * @param failures in a row, at least one
     * @param lasting whether the cause probably needs an operator, as a missing permission does
     */
    static long millis(int failures, boolean lasting) {
        return Math.min(lasting ? LASTING_MAX_MILLIS : PASSING_MAX_MILLIS, FIRST_MILLIS << Math.min(failures - 1, 10));
    }
}
