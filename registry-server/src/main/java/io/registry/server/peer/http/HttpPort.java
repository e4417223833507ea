package io.registry.server.peer.http;

import io.registry.server.net.EventLoops;
import io.registry.server.net.PeerSecret;
import io.registry.server.peer.IncomingLink;
import io.registry.server.peer.LinkPort;
import io.registry.server.peer.OutgoingLink;
import io.registry.server.peer.PeerConfig;
import io.registry.server.peer.PeerLink;
import io.registry.server.peer.PeerThread;
import jakarta.servlet.http.HttpServletResponse;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks incoming HTTP links by id and opens outgoing ones. Unauthenticated links are limited in number, to a few
 * kilobytes each, and by the handshake timeout.
 *
 * <p><b>Threading</b>: {@link #entry}, {@link #take} and {@link #refused} on container threads, the rest on the peer
 * thread. They share only the map and the counters.
 */
final class HttpPort implements LinkPort {

    static final String CLOSED = "the node takes no streams: it is starting or stopping";

    /** The limit before authentication, per body and in total. A handshake needs a few hundred bytes. */
    static final int HANDSHAKE_BYTES_MAX = 4_096;

    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    /** An authenticated request may carry a large body and then be held. */
    private static final Duration MEMBER_TIMEOUT = DatumWire.SEND_TIMEOUT;

    private final PeerConfig config;
    private final DatumServlet servlet;
    private final String path;
    private final Runnable refused;
    private final EventLoops loops = new EventLoops();
    private final PeerThread thread = new PeerThread(loops.start(1, "registry-peer"));
    private final ConcurrentMap<String, HttpIncomingLink> links = new ConcurrentHashMap<>();
    private final AtomicInteger unauthenticated = new AtomicInteger();
    private final BodyLimit handshakeLimit = new BodyLimit(HANDSHAKE_BYTES_MAX, null);
    private final BodyLimit memberLimit;
    private volatile @Nullable Acceptor acceptor;

    /**
     * The limits for a request, or its rejection.
     *
     * @param member whether the request belongs to an authenticated link
     * @param status the HTTP status of the rejection
     * @param refusal the error message; null if the request is accepted
     */
    record Entry(
            boolean member,
            BodyLimit limit,
            Duration within,
            int status,
            @Nullable String refusal) {}

    HttpPort(PeerConfig config, DatumServlet servlet, String path, Runnable refused) {
        this.config = config;
        this.servlet = servlet;
        this.path = path;
        this.refused = refused;
        int bodyMax = FrameQueue.bodyBytesMax(config.limits().frameBytesMax());
        this.memberLimit = new BodyLimit(bodyMax, new AtomicLong(2L * bodyMax));
    }

    @Override
    public PeerThread thread() {
        return thread;
    }

    @Override
    public void listen(Acceptor accepting) {
        acceptor = accepting;
        servlet.attach(this);
        LOG.info("peer transport is http: path={}", path);
    }

    @Override
    public OutgoingLink call(InetSocketAddress address, PeerLink.Listener listener) {
        HttpTarget target = new HttpTarget(
                address,
                path,
                thread,
                loops.outgoing(),
                FrameQueue.bodyBytesMax(config.limits().frameBytesMax()));
        return new HttpOutgoingLink(target, listener);
    }

    @Override
    public void close() {
        servlet.closeLinks();
    }

    /** Closes incoming links and rejects new ones. */
    void hangUp() {
        acceptor = null;
        thread.execute(() -> List.copyOf(links.values())
                .forEach(link -> link.abort(IncomingLink.End.STOPPING, "the node is stopping")));
    }

    Entry entry(DatumRequest asked) {
        String name = asked.stream();
        HttpIncomingLink link = name == null ? null : links.get(name);
        Duration handshakeTimeout = config.limits().handshake().plusSeconds(1);
        if (link != null && link.isAdmitted()) {
            return new Entry(true, memberLimit, MEMBER_TIMEOUT, 0, null);
        }
        if (name != null && link == null) {
            return new Entry(false, handshakeLimit, handshakeTimeout, HttpServletResponse.SC_NOT_FOUND, unknown());
        }
        if (name == null && unauthenticated.get() >= config.limits().sockets()) {
            refused();
            return new Entry(
                    false, handshakeLimit, handshakeTimeout, HttpServletResponse.SC_SERVICE_UNAVAILABLE, full());
        }
        return new Entry(false, handshakeLimit, handshakeTimeout, 0, null);
    }

    /** Counts a rejected caller. */
    void refused() {
        refused.run();
    }

    /** Hands a fully read request to the peer thread. */
    void take(Exchange exchange) {
        if (!thread.tryExecute(() -> takeHere(exchange))) {
            exchange.refuse(HttpServletResponse.SC_SERVICE_UNAVAILABLE, CLOSED);
        }
    }

    private void takeHere(Exchange exchange) {
        String name = exchange.asked().stream();
        if (name == null) {
            open(exchange);
            return;
        }
        HttpIncomingLink link = links.get(name);
        if (link == null) {
            exchange.refuse(HttpServletResponse.SC_NOT_FOUND, unknown());
        } else {
            link.take(exchange);
        }
    }

    private void open(Exchange exchange) {
        Acceptor accepting = acceptor;
        if (accepting == null) {
            exchange.refuse(HttpServletResponse.SC_SERVICE_UNAVAILABLE, CLOSED);
            return;
        }
        if (unauthenticated.get() >= config.limits().sockets()) {
            refused();
            exchange.refuse(HttpServletResponse.SC_SERVICE_UNAVAILABLE, full());
            return;
        }
        unauthenticated.incrementAndGet();
        String name = HexFormat.of().formatHex(PeerSecret.nonce());
        HttpIncomingLink link = new HttpIncomingLink(
                name, exchange.remote(), this, config.limits().handshake());
        links.put(name, link);
        link.start(accepting.accept(link), exchange);
    }

    /** Frees the slot of an unauthenticated link. */
    void releaseHandshakeSlot() {
        unauthenticated.decrementAndGet();
    }

    void forget(String name) {
        links.remove(name);
    }

    private static String unknown() {
        return DatumWire.STREAM + ": unknown (expected: one that was opened and has not ended)";
    }

    private String full() {
        return "unauthenticated streams: " + config.limits().sockets() + " (expected: fewer; try again later)";
    }
}
