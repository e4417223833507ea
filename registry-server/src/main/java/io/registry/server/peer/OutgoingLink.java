package io.registry.server.peer;

/** A link opened by this node. */
public interface OutgoingLink extends PeerLink {

    /** Half-closes the link. The peer closes it after processing the remaining frames. */
    void finish();

    /** Closes the link immediately. */
    void close();
}
