package io.registry.distro.port;

/**
 * A process pause long enough to trigger timeouts elsewhere: a stop signal, a suspended or migrated machine, or a long
 * garbage collection.
 *
 * @param number the count of pauses so far, including this one
 * @param millis the duration
 * @param overMillis the monotonic time at which the pause ended
 */
public record Standstill(int number, long millis, long overMillis) {

    public static final Standstill NONE = new Standstill(0, 0, Long.MIN_VALUE / 2);
}
