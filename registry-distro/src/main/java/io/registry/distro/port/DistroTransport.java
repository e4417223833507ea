package io.registry.distro.port;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;

/**
 * Sends messages to other nodes on a best-effort basis.
 *
 * <p><b>Threading:</b> called on the loop. Never blocks, throws or calls back synchronously. May lose, duplicate, delay
 * and reorder messages. Buffering for a slow peer is bounded.
 *
 * @param <K> the key of a part of the data
 * @param <D> the data that clients publish
 */
@FunctionalInterface
public interface DistroTransport<K, D> {

    void send(NodeId peer, DistroMessage<K, D> message);

    /** Returns whether a peer is known to accept messages, which shows that it lives even if none comes back. */
    default boolean isConnected(NodeId peer) {
        return false;
    }
}
