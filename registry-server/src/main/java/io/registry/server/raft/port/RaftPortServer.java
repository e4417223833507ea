package io.registry.server.raft.port;

import io.registry.server.core.event.Failures;
import io.registry.server.net.PeerSecret;
import io.registry.server.net.RateLimitedLog;
import io.registry.server.net.SocketTls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the Raft port. An unauthenticated connection gets no data and holds a socket and a thread for at most the
 * handshake timeout. A request is refused unless its caller has introduced itself, and belongs to no other cluster.
 *
 * <p><b>Threading</b>: one acceptor thread and one thread per connection.
 */
public final class RaftPortServer implements Closeable {

    public interface Handler {

        /**
         * Returns the response to a request.
         *
         * @throws IOException to reject it; the caller receives the message
         */
        byte[] answer(int kind, byte[] question) throws IOException;
    }

    static final int PROBE = 255;
    public static final int REFUSED = 254;
    public static final int ANSWERED = 253;
    static final int FOREIGN_NODE = 252;

    private static final Logger LOG = LoggerFactory.getLogger(RaftPortServer.class);

    /** Idle connections are closed; an active member sends several requests a second. */
    private static final int IDLE_MILLIS = 60_000;

    /**
     * A caller sends a change right after an answer on the same connection. One that takes longer than this to arrive
     * was held up by the network or by a pause, and could overwrite what was written since it failed.
     */
    private static final Duration CHANGE_DELAY_MAX = Duration.ofSeconds(4);

    /** A large change gets more time for a slow network, up to a minute in all. */
    private static final int BYTES_PER_EXTRA_MILLI = 300;

    private static final Set<Integer> CHANGES =
            Set.of(RaftPortMessages.PROPOSE, RaftPortMessages.ADD, RaftPortMessages.REMOVE);

    /** Limits authenticated connections. A group has few members, each with a few concurrent requests. */
    private static final int MEMBERS_MAX = 128;

    /** Limits concurrent handshakes, each of which holds a thread. */
    private static final int UNAUTHENTICATED_MAX = 32;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PeerSecret secret;
    private final @Nullable SocketTls tls;
    private final ForeignNodes foreignNodes;
    private final Handler handler;
    private final ExecutorService threads;
    private final ServerSocket server;
    private final Lock accepting = new ReentrantLock();
    private final Set<Socket> members = ConcurrentHashMap.newKeySet();
    private final ConcurrentLinkedDeque<Socket> unauthenticated = new ConcurrentLinkedDeque<>();
    private final LongSupplier nanos;
    private final RateLimitedLog refusals;

    /** Does not bind the port. {@code tls} is null for plain text. */
    public RaftPortServer(
            PeerSecret secret,
            @Nullable SocketTls tls,
            ForeignNodes foreignNodes,
            Handler handler,
            ExecutorService threads,
            LongSupplier nanos)
            throws IOException {
        this.secret = secret;
        this.tls = tls;
        this.foreignNodes = foreignNodes;
        this.handler = handler;
        this.threads = threads;
        this.nanos = nanos;
        this.refusals = new RateLimitedLog(nanos);
        this.server = new ServerSocket();
    }

    public void open(InetSocketAddress address) throws IOException {
        server.setReuseAddress(true);
        // With the default backlog of 50, the system would drop a member's connection that follows a burst of others.
        server.bind(address, 1024);
        threads.execute(this::accept);
    }

    private void accept() {
        accepting.lock();
        try {
            acceptUntilClosed();
        } finally {
            accepting.unlock();
        }
    }

    private void acceptUntilClosed() {
        while (!server.isClosed()) {
            try {
                begin(server.accept());
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                // File descriptors or threads are exhausted. Back off and keep the port open.
                if (!server.isClosed()) {
                    if (refusals.tryAcquire()) {
                        LOG.warn("cannot accept connections on the Raft port: cause={}", e.toString());
                    }
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    private void begin(Socket socket) throws IOException {
        boolean begun = false;
        try {
            unauthenticated.addLast(socket);
            // Evict the oldest handshake. Members finish theirs quickly, so a flood cannot lock them out.
            Socket oldest = unauthenticated.size() > UNAUTHENTICATED_MAX ? unauthenticated.pollFirst() : null;
            if (oldest != null) {
                oldest.close();
            }
            threads.execute(() -> serve(socket));
            begun = true;
        } finally {
            if (!begun) {
                unauthenticated.remove(socket);
                socket.close();
            }
        }
    }

    private void serve(Socket accepted) {
        try (Socket socket = accepted) {
            RaftPortSocket peer = admit(socket);
            Introduction caller = null;
            long answeredNanos = nanos.getAsLong();
            while (peer != null) {
                RaftPortSocket.Frame request = peer.receive(IDLE_MILLIS);
                if (request.kind() == RaftPortMessages.INTRODUCE) {
                    caller = RaftPortMessages.introduction(request.content());
                }
                Duration allowed = CHANGE_DELAY_MAX.plusMillis(request.content().length / BYTES_PER_EXTRA_MILLI);
                boolean late =
                        CHANGES.contains(request.kind()) && nanos.getAsLong() - answeredNanos > allowed.toNanos();
                RaftPortSocket.Frame response =
                        late ? refused("the change has arrived too late") : answer(caller, request);
                answeredNanos = nanos.getAsLong();
                peer.send(response);
            }
        } catch (IOException e) {
            LOG.debug("a connection of another member has ended", e);
        } finally {
            unauthenticated.remove(accepted);
            members.remove(accepted);
        }
    }

    /** Returns null if authentication fails or the connection limit is reached. */
    private @Nullable RaftPortSocket admit(Socket socket) {
        try {
            RaftPortSocket peer = RaftPortSocket.accept(socket, secret, tls);
            members.add(socket);
            unauthenticated.remove(socket);
            if (server.isClosed()) {
                throw new IOException("closed meanwhile");
            }
            if (members.size() > MEMBERS_MAX) {
                throw new IOException(
                        "connections of members: " + members.size() + " (expected: at most " + MEMBERS_MAX + ")");
            }
            return peer;
        } catch (IOException e) {
            if (refusals.tryAcquire()) {
                LOG.warn(
                        "a connection to the Raft port was refused (this warning is rate-limited):"
                                + " from={} cause={}",
                        socket.getRemoteSocketAddress(),
                        e.getMessage());
            }
            return null;
        }
    }

    private RaftPortSocket.Frame answer(@Nullable Introduction caller, RaftPortSocket.Frame request) {
        if (request.kind() == PROBE) {
            return new RaftPortSocket.Frame(PROBE, new byte[0]);
        }
        if (caller == null) {
            return refused("caller: " + RaftPortMessages.UNINTRODUCED);
        }
        if (foreignNodes.recognize(caller)) {
            return new RaftPortSocket.Frame(FOREIGN_NODE, RaftPortMessages.encode(foreignNodes.own()));
        }
        if (request.kind() == RaftPortMessages.INTRODUCE) {
            return new RaftPortSocket.Frame(ANSWERED, RaftPortMessages.encode(foreignNodes.own()));
        }
        try {
            return new RaftPortSocket.Frame(ANSWERED, handler.answer(request.kind(), request.content()));
        } catch (IOException | RuntimeException e) {
            Failures.escalate(e);
            return refused(e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private static RaftPortSocket.Frame refused(String message) {
        return new RaftPortSocket.Frame(REFUSED, message.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() throws IOException {
        server.close();
        // The kernel keeps the port bound until the thread that waits in accept has returned.
        accepting.lock();
        try {
            for (Socket socket : members) {
                socket.close();
            }
            for (Socket socket : unauthenticated) {
                socket.close();
            }
        } finally {
            accepting.unlock();
        }
    }
}
