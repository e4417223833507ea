package io.registry.server.net;

import java.net.SocketAddress;

/** Closes sockets by remote address, ignoring unknown addresses. Thread-safe. */
public interface Sockets {

    /** Closes immediately, discarding pending writes. */
    void refuse(SocketAddress remote);

    /** Closes after flushing pending writes. */
    void close(SocketAddress remote);
}
