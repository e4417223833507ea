package io.registry.server.core.command;

/**
 * What a beat is answered.
 *
 * @param code {@link #OK} or {@link #NOT_FOUND}
 * @param intervalMillis when to beat again
 * @param light whether beats without content will do from now on
 */
public record HeartbeatResult(int code, long intervalMillis, boolean light) {

    /** The instance is known, or is now. The number is the wire protocol's. */
    public static final int OK = 10_200;

    /** The instance is not known, or known from an old word only: register again. The number is the wire protocol's. */
    public static final int NOT_FOUND = 20_404;
}
