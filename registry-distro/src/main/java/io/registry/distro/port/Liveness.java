package io.registry.distro.port;

import io.registry.distro.model.ClientId;

/**
 * This node's own knowledge of its clients' heartbeats.
 *
 * <p><b>Threading:</b> called on the loop.
 */
@FunctionalInterface
public interface Liveness {

    /** Whether the client's last heartbeat is recent enough to refute an expiry. */
    boolean isAlive(ClientId client);
}
