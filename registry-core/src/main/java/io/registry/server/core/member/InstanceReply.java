package io.registry.server.core.member;

/**
 * The responsible member's reply to a forwarded {@link PeerCommand.OfInstance}.
 *
 * @param contentTime the hybrid time of the client's last content write; 0 if the client is unknown
 * @param renewedTime the hybrid time of its last renewal
 * @param code the result code of a heartbeat
 * @param intervalMillis the time until the next heartbeat
 * @param light whether later heartbeats may omit the instance
 */
public record InstanceReply(long contentTime, long renewedTime, int code, long intervalMillis, boolean light) {}
