package io.registry.server.peer;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Accepts and opens the links of one node.
 *
 * <p><b>Threading</b>: {@link #call} on the peer thread, the rest on the thread that starts and stops the port.
 */
public interface LinkPort {

    /** Accepts incoming links, on the peer thread. */
    @FunctionalInterface
    interface Acceptor {

        /** Returns the link's listener. No frame is received or transmitted before this returns. */
        PeerLink.Listener accept(IncomingLink link);
    }

    /** Returns the peer thread. The port's creator closes it after closing the port. */
    PeerThread thread();

    /** Starts accepting links. */
    void listen(Acceptor acceptor) throws IOException;

    /** Opens a link. Only the listener learns the outcome, and not before this method returns. */
    OutgoingLink call(InetSocketAddress address, PeerLink.Listener listener);

    /** Stops accepting links and closes the accepted ones. */
    void close();
}
