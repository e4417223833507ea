package io.registry.server.peer;

/** A link opened by another member. It is limited in bytes and time until it is {@link #admitted}. */
public interface IncomingLink extends PeerLink {

    /** Why this side closes a link. */
    enum End {
        /** This node is stopping. */
        STOPPING,
        /** The member was removed, has opened a newer link, or has timed out. */
        OVER,
        /** The caller failed authentication or violated the protocol. */
        REFUSED
    }

    /** Lifts the limits after the caller has authenticated. */
    void admitted();

    /** Closes the link immediately and tries to send the cause to the caller. */
    void end(End end, String cause);

    /** Returns the remote address for log messages. */
    String remote();
}
