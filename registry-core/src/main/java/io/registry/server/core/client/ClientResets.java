package io.registry.server.core.client;

import io.registry.distro.model.ClientId;
import org.jspecify.annotations.Nullable;

/**
 * Asks connected clients to migrate to another member.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public interface ClientResets {

    /**
     * Asks a client to reconnect elsewhere. Its instances stay for the drain grace period after it disconnects.
     *
     * @param host the target as clients address it, without brackets; null for any other member
     * @param port the target's HTTP port
     * @return whether the client exists
     */
    boolean reset(ClientId client, @Nullable String host, int port);

    /** Rejects new clients from now on, for shutdown. */
    void rejectNewClients();
}
