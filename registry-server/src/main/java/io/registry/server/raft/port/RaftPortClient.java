package io.registry.server.raft.port;

import io.registry.api.text.Hosts;
import io.registry.server.core.member.HostPort;
import io.registry.server.net.MemberHosts;
import io.registry.server.net.PeerSecret;
import io.registry.server.net.SocketTls;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client for one member's Raft port. Each request has exclusive use of a pooled connection, on which both sides
 * have introduced themselves. No request is sent to a node of another cluster.
 *
 * <p><b>Threading</b>: thread-safe; calls block.
 */
public final class RaftPortClient implements Closeable {

    /** The member responded with an error. */
    public static final class Refused extends IOException {

        private static final long serialVersionUID = 1L;

        Refused(String message) {
            super(message);
        }
    }

    /** The request was not sent or not looked at, so a retry is safe. */
    public static class Unreached extends IOException {

        private static final long serialVersionUID = 1L;

        Unreached(IOException cause) {
            super(cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
        }

        private Unreached(String message) {
            super(message);
        }
    }

    /** The node at the address belongs to another cluster. */
    public static final class ForeignNode extends Unreached {

        private static final long serialVersionUID = 1L;

        private ForeignNode() {
            super("it belongs to another cluster");
        }
    }

    /**
     * A connection.
     *
     * @param introduced what this node has said of itself, if the callee was no foreign node then
     * @param guessed whether it leads to an earlier address of the name, and the callee has not yet confirmed the name
     */
    private record Connection(
            RaftPortSocket socket, @Nullable Introduction introduced, boolean guessed) {}

    private final InetSocketAddress address;
    private final MemberHosts hosts;
    private final PeerSecret secret;
    private final @Nullable SocketTls tls;
    private final ForeignNodes foreignNodes;
    private final ConcurrentLinkedDeque<Connection> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean closed;
    private volatile @Nullable String refusal;

    /** Connects lazily. {@code tls} is null for plain text. */
    public RaftPortClient(
            InetSocketAddress address,
            MemberHosts hosts,
            PeerSecret secret,
            @Nullable SocketTls tls,
            ForeignNodes foreignNodes) {
        this.address = address;
        this.hosts = hosts;
        this.secret = secret;
        this.tls = tls;
        this.foreignNodes = foreignNodes;
    }

    /**
     * Sends an idempotent request and waits for the response.
     *
     * @param kind the request type, 0..200
     * @param millis the response timeout
     */
    public byte[] call(int kind, byte[] request, int millis) throws IOException {
        Connection pooled = idle.pollFirst();
        if (pooled != null) {
            try {
                return exchange(introduced(pooled, millis), kind, request, millis);
            } catch (SocketTimeoutException | Refused | ForeignNode e) {
                throw e;
            } catch (IOException e) {
                // The member closed the idle connection; retry on a new one.
            }
        }
        return exchange(connect(millis), kind, request, millis);
    }

    /**
     * Sends a request at most once. Probes a pooled connection before using it.
     *
     * @param request called once the member has answered on the connection, right before the request is sent
     * @throws Unreached if the request was not sent
     */
    public byte[] callOnce(int kind, Supplier<byte[]> request, int millis) throws IOException {
        Connection connection = idle.pollFirst();
        if (connection != null) {
            try {
                var unused = roundTrip(connection.socket, RaftPortServer.PROBE, new byte[0], millis);
                connection = introduced(connection, millis);
            } catch (ForeignNode e) {
                throw e;
            } catch (IOException e) {
                connection = null;
            }
        }
        Connection answering = connection == null ? connect(millis) : connection;
        return exchange(answering, kind, request.get(), millis);
    }

    /**
     * Returns why the latest handshake was refused, for a secret, a certificate or a version; null after any other
     * outcome. One that has timed out does not count, because a lack of CPU on either side is enough for that.
     */
    public @Nullable String refusal() {
        return refusal;
    }

    private Connection connect(int millis) throws Unreached {
        try {
            // On every connect: a member may restart with another IP.
            MemberHosts.Resolved host = resolve();
            RaftPortSocket socket =
                    RaftPortSocket.connect(new InetSocketAddress(host.address(), address.getPort()), secret, tls);
            refusal = null;
            return introduced(new Connection(socket, null, host.stale()), millis);
        } catch (ForeignNode e) {
            throw e;
        } catch (IOException e) {
            if (!(e instanceof RaftPortSocket.Overdue)) {
                refusal = e instanceof RaftPortSocket.HandshakeRefused ? e.getMessage() : null;
            }
            throw new Unreached(e);
        }
    }

    private MemberHosts.Resolved resolve() throws IOException {
        try {
            return hosts.resolve(address.getHostString()).get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof UnknownHostException unknown ? unknown : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while resolving " + address.getHostString());
        }
    }

    /** Makes sure that the callee knows which cluster this node belongs to now. After a failure the connection is gone. */
    private Connection introduced(Connection connection, int millis) throws IOException {
        Introduction own = foreignNodes.own();
        if (own.repeats(connection.introduced)) {
            return connection;
        }
        RaftPortSocket socket = connection.socket;
        Introduction callee;
        try {
            RaftPortSocket.Frame response =
                    roundTrip(socket, RaftPortMessages.INTRODUCE, RaftPortMessages.encode(own), millis);
            if (response.kind() == RaftPortServer.REFUSED) {
                throw new RaftPortSocket.HandshakeRefused(RaftPortMessages.UNINTRODUCED, null);
            }
            callee = RaftPortMessages.introduction(response.content());
            String name = address.getHostString();
            if (connection.guessed
                    && !Hosts.canonical(HostPort.of(callee.http()).host()).equals(Hosts.canonical(name))) {
                throw new UnknownHostException(
                        name + " does not resolve, and " + callee.http() + " has its last address");
            }
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        if (foreignNodes.recognize(callee)) {
            release(new Connection(socket, null, false));
            throw new ForeignNode();
        }
        return new Connection(socket, own, false);
    }

    private byte[] exchange(Connection connection, int kind, byte[] request, int millis) throws IOException {
        RaftPortSocket.Frame response = roundTrip(connection.socket, kind, request, millis);
        if (response.kind() == RaftPortServer.FOREIGN_NODE) {
            // The callee has joined another cluster since the introduction, which the next call repeats.
            release(new Connection(connection.socket, null, false));
            throw new ForeignNode();
        }
        release(connection);
        if (response.kind() == RaftPortServer.REFUSED) {
            throw new Refused(new String(response.content(), StandardCharsets.UTF_8));
        }
        return response.content();
    }

    /** Closes the socket if it fails. */
    private static RaftPortSocket.Frame roundTrip(RaftPortSocket socket, int kind, byte[] request, int millis)
            throws IOException {
        RaftPortSocket.@Nullable Frame response = null;
        try {
            response = socket.exchange(new RaftPortSocket.Frame(kind, request), millis);
            return response;
        } finally {
            if (response == null) {
                socket.close();
            }
        }
    }

    private void release(Connection connection) throws IOException {
        idle.addFirst(connection);
        if (closed) {
            close();
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (Connection connection = idle.poll(); connection != null; connection = idle.poll()) {
            connection.socket.close();
        }
    }
}
