package io.registry.client.runtime;

import java.time.Duration;

/**
 * The client's internal timeouts and retry delays.
 *
 * @param connection how long a connection attempt may take until its set-up
 * @param token how long requests wait for a login
 * @param refusedFirst the first retry delay after a rejection; permissions may have been revoked by mistake
 * @param refusedLast the maximum retry delay after a rejection
 * @param newcomer the probation of a new server. Providers reconnect within 3 s, and this project's server sends a new
 *     subscriber an empty list after 6 s
 * @param executor the retry delay after a listener's executor fails
 */
public record ClientTimeouts(
        Duration connection,
        Duration token,
        Duration refusedFirst,
        Duration refusedLast,
        Duration newcomer,
        Duration executor) {

    /** A restart can cause several rejections in a row. The delay after them must still be shorter than a probation. */
    private static final int REJECTIONS_PER_STEP = 4;

    /** The production values. Only tests use others. */
    public static final ClientTimeouts ORDINARY = new ClientTimeouts(
            Duration.ofSeconds(15),
            Duration.ofSeconds(10),
            Duration.ofSeconds(5),
            Duration.ofSeconds(15),
            Duration.ofSeconds(7),
            Duration.ofSeconds(1));

    /** Returns the retry delay after a rejection, given the number of earlier rejections. */
    public Duration refused(int before) {
        long doubled = refusedFirst.toMillis() << Math.min(before / REJECTIONS_PER_STEP, 10);
        return Duration.ofMillis(Math.min(refusedLast.toMillis(), doubled));
    }
}
