package io.registry.server.core.command;

/**
 * The response to a heartbeat.
 *
 * @param code {@link #OK} or {@link #NOT_FOUND}, as numbered by the Nacos protocol
 * @param intervalMillis the time until the next heartbeat
 * @param light whether later heartbeats may omit the instance
 */
public record HeartbeatResult(int code, long intervalMillis, boolean light) {

    /** The heartbeat was accepted. */
    public static final int OK = 10_200;

    /** The instance is unknown or its record may be stale. The client must register again. */
    public static final int NOT_FOUND = 20_404;
}
