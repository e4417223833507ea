package io.registry.server.grpc;

import io.grpc.Status;
import io.registry.distro.model.ClientId;
import io.registry.proto.codec.Pushes;
import io.registry.server.core.client.ClientResets;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.push.Pusher;
import io.registry.server.grpc.Connection.State;
import io.registry.server.net.RateLimitedLog;
import io.registry.server.net.Sockets;
import io.registry.server.net.ip.IpNetworks;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the transports of this node, enforces the connection limits, and reports connects and disconnects to the core.
 *
 * <p><b>Threading</b>: any thread. The state of a {@link Connection} ensures that each is reported once: the thread
 * that moves it out of PENDING reports the connect, and the one that moves it out of REGISTERED reports the disconnect.
 */
public final class ConnectionManager implements ClientResets {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionManager.class);

    /** A reserved name, which no client has among its servers. */
    private static final String UNKNOWN_HOST = "any-member.invalid";

    private static final String STOPPING = "this server is stopping; use another";

    private final GrpcConfig.Limits limits;
    private final IpNetworks trustedProxies;
    private final ConnectionOperator operator;
    private final GrpcCounters counters;
    private final Sockets sockets;
    private final Pushes pushes;
    private final LongSupplier requestIds;
    private final LongSupplier millis;
    private final LongSupplier nanos;
    private final RateLimitedLog refusalLog;
    private final ConnectionIds ids;
    private final ConcurrentMap<String, Connection> connections = new ConcurrentHashMap<>();
    private final ConnectionCounts counts;
    private final OutboundBudget outbound;
    private volatile boolean draining;

    /**
     * Creates a manager without connections.
     *
     * @param requestIds ids for reset requests, disjoint from push ids
     * @param millis the wall clock, for connection ids
     * @param nanos the monotonic clock
     */
    ConnectionManager(
            GrpcConfig.Limits limits,
            IpNetworks trustedProxies,
            OutboundBudget outbound,
            ConnectionOperator operator,
            GrpcCounters counters,
            Sockets sockets,
            Pushes pushes,
            ConnectionIds ids,
            LongSupplier requestIds,
            LongSupplier millis,
            LongSupplier nanos) {
        this.limits = limits;
        this.counts = new ConnectionCounts(limits);
        this.trustedProxies = trustedProxies;
        this.outbound = outbound;
        this.operator = operator;
        this.counters = counters;
        this.sockets = sockets;
        this.pushes = pushes;
        this.ids = ids;
        this.requestIds = requestIds;
        this.millis = millis;
        this.nanos = nanos;
        this.refusalLog = new RateLimitedLog(nanos);
    }

    /** Call on the connection's transport thread. */
    long sentBytes(Connection connection) {
        return sockets.sentBytes(connection.socket());
    }

    OutboundBudget outbound() {
        return outbound;
    }

    /** Accepts a transport, or closes it if too many are waiting for setup. */
    Connection opened(Sockets.Ends socket) {
        InetSocketAddress remote = socket.remote();
        long now = millis.getAsLong();
        Connection connection = new Connection(
                ids.next(now, remote),
                socket,
                trustedProxies.contains(remote.getAddress()),
                sockets.thread(socket),
                outbound,
                now,
                nanos.getAsLong());
        int pending = connections.size() - counts.total();
        if (pending >= limits.pending()) {
            connection.end();
            refused("connections waiting for their setup: " + pending + " (expected: fewer than " + limits.pending()
                    + ")");
            sockets.refuse(socket);
        } else {
            connections.put(connection.client().value(), connection);
        }
        return connection;
    }

    void closed(Connection connection) {
        connections.remove(connection.client().value(), connection);
        broke(connection);
    }

    /** Returns why a setup on this transport would be rejected, or null. {@code declared} is the client's own address. */
    @Nullable
    String refusal(Connection connection, String declared) {
        return draining ? STOPPING : refused(counts.refusal(connection.source().declaring(declared)));
    }

    /**
     * Registers a transport as a client. A repeated setup has no effect.
     *
     * @return the reason for a rejection, or null if the client's calls are served from now on
     */
    @Nullable
    String join(Connection connection, StreamWriter stream, ConnectionDetails details, Pusher pusher) {
        if (!connection.move(State.PENDING, State.JOINING)) {
            return connection.state() == State.GONE ? "this connection has ended; make a new one" : null;
        }
        String refusal = draining ? STOPPING : refused(counts.tryAdd(details.address(), details.appName()));
        if (refusal != null) {
            connection.move(State.JOINING, State.PENDING);
            return refusal;
        }
        connection.joined(stream, details, pusher.limit());
        connection.active(nanos.getAsLong());
        // Leaked connections may each hold little, so those of a host that has too many count together.
        HolderId holder = counts.isLarge(details.address())
                ? HolderId.ofApplication(details)
                : HolderId.ofConnection(connection.client());
        operator.connected(connection.client(), details, holder, pusher);
        counters.setups.increment();
        if (!connection.move(State.JOINING, State.REGISTERED)) {
            left(connection, false);
        }
        connection.setupWait().complete(true);
        return null;
    }

    /** Removes the client after its stream or transport has broken off, which a proxy may have caused. */
    void broke(Connection connection) {
        if (connection.end() == State.REGISTERED) {
            left(connection, connection.source().proxied());
        }
    }

    /** Removes the client after it, or this node, has ended its stream. */
    void ended(Connection connection) {
        if (connection.end() == State.REGISTERED) {
            left(connection, false);
        }
    }

    /**
     * Removes the client, then closes its stream and its socket.
     *
     * @param status an error: Python's SDK takes {@code OK} as final, and never connects again
     */
    void evict(Connection connection, Status status) {
        ended(connection);
        connection.endStream(status);
        sockets.close(connection.socket());
    }

    /** Like {@link #evict}, but the client's instances stay listed while it reconnects, as if it had been asked to move. */
    void evictWithGrace(Connection connection, Status status) {
        connection.markDrained(nanos.getAsLong());
        evict(connection, status);
    }

    @Override
    public boolean reset(ClientId client, @Nullable String host, int port) {
        Connection connection = connections.get(client.value());
        if (connection == null || !connection.registered()) {
            return false;
        }
        reset(connection, host, port);
        return true;
    }

    @Override
    public void rejectNewClients() {
        draining = true;
    }

    /** Asks every client to move to another server and rejects new clients. */
    public void drain() {
        draining = true;
        long now = nanos.getAsLong();
        for (Connection connection : connections.values()) {
            if (connection.registered() && !connection.drained(now)) {
                reset(connection, null, 0);
            } else {
                connection.markDrained(now);
            }
        }
    }

    /** Returns the number of registered clients. */
    public int count() {
        return counts.total();
    }

    /** Returns the number of transports, including those without setup. */
    public int transports() {
        return connections.size();
    }

    /** Returns a live view of all transports. */
    Collection<Connection> all() {
        return connections.values();
    }

    private void reset(Connection connection, @Nullable String host, int port) {
        connection.markDrained(nanos.getAsLong());
        counters.resets.increment();
        String request = Long.toString(requestIds.getAsLong());
        // A client that insists on a target would have no server at all if this one stops and that one fails it.
        boolean anyServer = connection.has(SdkFault.INSISTS_ON_TARGET) && (host == null || draining);
        String target = anyServer ? UNKNOWN_HOST : host;
        connection.write(
                target == null
                        ? pushes.connectReset(request)
                        : pushes.connectReset(
                                request, target, port, connection.client().value()));
    }

    private void left(Connection connection, boolean mayReturn) {
        counts.remove(connection.address(), connection.application());
        boolean drained = connection.drained(nanos.getAsLong()) || draining;
        if (connection.timedOut() && !drained) {
            operator.timedOut(connection.client());
        } else if (mayReturn && !drained) {
            operator.interrupted(connection.client());
        } else {
            operator.gone(connection.client(), drained);
        }
    }

    /** Counts and logs a refusal, if there is one. */
    private @Nullable String refused(@Nullable String text) {
        if (text == null) {
            return null;
        }
        counters.refusedConnections.increment();
        if (refusalLog.tryAcquire()) {
            LOG.warn("connection refused (logged at most every 30 s): {}", text);
        }
        return text;
    }
}
