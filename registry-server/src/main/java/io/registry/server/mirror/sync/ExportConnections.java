package io.registry.server.mirror.sync;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections that carry the exports of one namespace. Nacos replicates all that a connection has registered as one
 * message, and accepts registrations beyond its limit although they never reach the other nodes. So the services are
 * divided among as many connections as their bytes need.
 *
 * <p>A connection is <i>retired</i> when its services outgrow it, or when only its end can withdraw a copy. It stays open
 * until they have been exported over others, so that consumers see no gap.
 *
 * <p>If the other side refuses a deregistration for 30 s, all exports of that service are removed. If a Nacos node
 * refuses new connections for 10 s, exports are missing until the member has moved to another node.
 *
 * <p>Times are monotonic. <b>Threading</b>: on the client loop.
 */
final class ExportConnections {

    private static final Logger LOG = LoggerFactory.getLogger(ExportConnections.class);

    /** A connection takes further services up to this size, which leaves them room to grow. */
    private static final long FILL_BYTES = 2 << 20;

    /** A retired connection withdraws nothing, so it must end even if its services find no other. */
    private static final long HANDOVER_MILLIS_MAX = 30_000;

    /** As long as a silent link takes to count as cut. */
    private static final long CONNECT_MILLIS_MAX = 10_000;

    private final Remote subscriptions;
    private final Totals totals;
    private final LongSupplier nowMillis;
    private final List<Connection> open = new ArrayList<>();
    private final List<Retired> retired = new ArrayList<>();
    private final Map<ServiceMirror, Connection> assigned = new HashMap<>();

    /** The connections go to the server of {@code subscriptions}. */
    ExportConnections(Remote subscriptions, Totals totals, LongSupplier nowMillis) {
        this.subscriptions = subscriptions;
        this.totals = totals;
        this.nowMillis = nowMillis;
    }

    /** Lets a service write as soon as its connection has room. */
    void enqueue(ServiceMirror service) {
        long bytes = service.exports().bytes();
        Connection connection = assigned.computeIfAbsent(service, any -> withRoomFor(bytes));
        connection.bytes += bytes - Objects.requireNonNullElse(connection.services.put(service, bytes), 0L);
        if (connection.bytes > ServiceExport.BYTES_MAX && connection.services.size() > 1) {
            retire(service, "its services have outgrown it");
        } else {
            connection.waiting.add(service);
            connection.send();
        }
    }

    private Connection withRoomFor(long bytes) {
        for (Connection connection : open) {
            if (connection.services.isEmpty() || connection.bytes + bytes <= FILL_BYTES) {
                return connection;
            }
        }
        Connection connection = new Connection(subscriptions.sibling());
        open.add(connection);
        connection.remote.start(connection);
        return connection;
    }

    /** Forgets a service that exports nothing; returns whether it had a connection. */
    boolean release(ServiceMirror service) {
        Connection connection = assigned.remove(service);
        if (connection == null) {
            return false;
        }
        connection.bytes -= Objects.requireNonNull(connection.services.remove(service));
        connection.waiting.remove(service);
        connection.send();
        return true;
    }

    /** Retires the connection of a service. */
    void retire(ServiceMirror service, String cause) {
        Connection connection = Objects.requireNonNull(assigned.get(service));
        LOG.info("mirror: replacing a connection: services={} cause={}", connection.services.size(), cause);
        open.remove(connection);
        retired.add(new Retired(connection.remote, connection.services.keySet()));
        connection.lost();
    }

    void tick() {
        for (Connection connection : List.copyOf(open)) {
            connection.remote.tick();
            connection.send();
            if (connection.services.isEmpty() && open.size() > 1) {
                open.remove(connection);
                connection.remote.close();
            }
        }
        retired.removeIf(Retired::closeIfDue);
    }

    /** Returns whether exports wait in vain for a connection, as when the server is at its limit of clients. */
    boolean isRefused() {
        return open.stream()
                .anyMatch(each -> !each.services.isEmpty() && nowMillis.getAsLong() >= each.connectByMillis);
    }

    /** Ends all connections, and with them the exports. */
    void close() {
        open.forEach(connection -> {
            connection.lost();
            connection.remote.close();
        });
        open.clear();
        retired.forEach(each -> each.remote.close());
        retired.clear();
    }

    private final class Connection implements Remote.Listener {

        final Remote remote;

        /** With the bytes of each. */
        final Map<ServiceMirror, Long> services = new LinkedHashMap<>();

        final Set<ServiceMirror> waiting = new LinkedHashSet<>();
        long bytes;
        long connectByMillis = nowMillis.getAsLong() + CONNECT_MILLIS_MAX;

        Connection(Remote remote) {
            this.remote = remote;
        }

        void send() {
            while (!waiting.isEmpty() && remote.hasRoom()) {
                ServiceMirror service = waiting.iterator().next();
                waiting.remove(service);
                service.write(remote);
            }
        }

        @Override
        public void connected() {
            totals.connections++;
            connectByMillis = Long.MAX_VALUE;
            send();
        }

        @Override
        public void lost() {
            for (ServiceMirror service : services.keySet()) {
                assigned.remove(service);
                service.exportAgain();
            }
            services.clear();
            waiting.clear();
            bytes = 0;
            connectByMillis = nowMillis.getAsLong() + CONNECT_MILLIS_MAX;
        }
    }

    private final class Retired {

        final Remote remote;
        final List<ServiceMirror> leaving;
        long closeMillis = nowMillis.getAsLong() + HANDOVER_MILLIS_MAX;

        Retired(Remote remote, Set<ServiceMirror> services) {
            this.remote = remote;
            this.leaving = new ArrayList<>(services);
        }

        boolean closeIfDue() {
            long now = nowMillis.getAsLong();
            leaving.removeIf(ServiceMirror::isExported);
            if (leaving.isEmpty()) {
                closeMillis = Math.min(closeMillis, now + NamespaceMirror.ESTABLISHED_AFTER_MILLIS);
            }
            if (now >= closeMillis) {
                remote.close();
            }
            return now >= closeMillis;
        }
    }
}
