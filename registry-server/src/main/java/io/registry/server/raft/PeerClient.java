package io.registry.server.raft;

import io.registry.server.net.PeerSecret;
import io.registry.server.net.SocketTls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * A client for one member's Raft port. Each request has exclusive use of a pooled connection.
 *
 * <p><b>Threading</b>: thread-safe; calls block.
 */
final class PeerClient implements Closeable {

    /** The member responded with an error. */
    static final class Refused extends IOException {

        private static final long serialVersionUID = 1L;

        Refused(String message) {
            super(message);
        }
    }

    /** The request was not sent, so a retry is safe. */
    static final class Unreached extends IOException {

        private static final long serialVersionUID = 1L;

        Unreached(IOException cause) {
            super(cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
        }
    }

    private final InetSocketAddress address;
    private final PeerSecret secret;
    private final @Nullable SocketTls tls;
    private final ConcurrentLinkedDeque<PeerSocket> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean closed;

    /** Connects lazily. {@code tls} is null for plain text. */
    PeerClient(InetSocketAddress address, PeerSecret secret, @Nullable SocketTls tls) {
        this.address = address;
        this.secret = secret;
        this.tls = tls;
    }

    /**
     * Sends an idempotent request and waits for the response.
     *
     * @param kind the request type, 0..200
     * @param millis the response timeout
     */
    byte[] call(int kind, byte[] request, int millis) throws IOException {
        PeerSocket pooled = idle.pollFirst();
        if (pooled != null) {
            try {
                return exchange(pooled, kind, request, millis);
            } catch (SocketTimeoutException | Refused e) {
                throw e;
            } catch (IOException e) {
                // The member closed the idle connection; retry on a new one.
            }
        }
        return exchange(connect(), kind, request, millis);
    }

    /**
     * Sends a request at most once. Probes a pooled connection before using it.
     *
     * @throws Unreached if the request was not sent
     */
    byte[] callOnce(int kind, byte[] request, int millis) throws IOException {
        PeerSocket socket = idle.pollFirst();
        if (socket != null) {
            try {
                socket.send(new PeerSocket.Frame(PeerServer.PROBE, new byte[0]));
                socket.receive(millis);
            } catch (IOException e) {
                socket.close();
                socket = null;
            }
        }
        return exchange(socket == null ? connect() : socket, kind, request, millis);
    }

    private PeerSocket connect() throws Unreached {
        try {
            return PeerSocket.connect(address, secret, tls);
        } catch (IOException e) {
            throw new Unreached(e);
        }
    }

    private byte[] exchange(PeerSocket socket, int kind, byte[] request, int millis) throws IOException {
        PeerSocket.@Nullable Frame response = null;
        try {
            socket.send(new PeerSocket.Frame(kind, request));
            response = socket.receive(millis);
        } finally {
            if (response == null || closed) {
                socket.close();
            } else {
                idle.addFirst(socket);
                if (closed) {
                    close();
                }
            }
        }
        if (response.kind() == PeerServer.REFUSED) {
            throw new Refused(new String(response.content(), StandardCharsets.UTF_8));
        }
        return response.content();
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (PeerSocket socket = idle.poll(); socket != null; socket = idle.poll()) {
            socket.close();
        }
    }
}
