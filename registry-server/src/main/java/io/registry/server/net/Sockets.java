package io.registry.server.net;

import java.net.SocketAddress;
import java.util.concurrent.Executor;

/** The open sockets of a port, by remote address. Closing an unknown one has no effect. Thread-safe. */
public interface Sockets {

    /** Returns the executor of a socket's event loop, or a direct executor if the socket is closed. */
    Executor thread(SocketAddress remote);

    /** Closes immediately, discarding pending writes. */
    void refuse(SocketAddress remote);

    /** Closes after flushing pending writes. */
    void close(SocketAddress remote);
}
