package io.registry.distro.model;

/**
 * The timeouts of one heartbeat client, measured from its last heartbeat.
 *
 * @param timeoutMillis until it is unhealthy
 * @param deleteMillis until it is removed
 * @param exempt whether it never times out
 */
public record Timeouts(long timeoutMillis, long deleteMillis, boolean exempt) {

    /** Those of a client that sets none. */
    public static final Timeouts DEFAULT = new Timeouts(15_000, 30_000, false);

    /** Returns the time until the earlier of the two timeouts. */
    public long firstMillis() {
        return Math.min(timeoutMillis, deleteMillis);
    }

    /**
     * Returns how long a live client may need to reach a new owner. A timeout usually spans three heartbeat intervals,
     * and this allows two.
     */
    public long handoverMillis() {
        return firstMillis() / 3 * 2;
    }
}
