package io.registry.server.net;

import io.grpc.Attributes;
import io.grpc.Grpc;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The open sockets of a port. Closing an unknown one has no effect. Thread-safe. */
public interface Sockets {

    /** Identifies a socket. One remote address and port can be connected to several addresses of this host at once. */
    record Ends(@Nullable SocketAddress local, InetSocketAddress remote) {

        /** Returns null for a transport that is no socket. */
        public static @Nullable Ends of(Attributes transport) {
            return transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                    ? new Ends(transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), remote)
                    : null;
        }
    }

    /** Returns the executor of a socket's event loop, or a direct executor if the socket is closed. */
    Executor thread(Ends socket);

    /** Returns the bytes written to a socket so far, or 0 if it is closed. Call on its {@link #thread}. */
    long sentBytes(Ends socket);

    /** Stops or resumes reading, so that a peer which goes on sending has to wait. Call on the socket's {@link #thread}. */
    void setReading(Ends socket, boolean reading);

    /** Closes immediately, discarding pending writes. */
    void refuse(Ends socket);

    /** Closes after flushing pending writes. */
    void close(Ends socket);
}
