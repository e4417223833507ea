package io.registry.server.core.member;

import io.registry.api.model.ServiceKey;
import java.util.Comparator;

/**
 * A subscription as listed for operators. The order keeps those of one application and address together.
 *
 * @param connected true for a gRPC connection, false for a client that polls over HTTP and receives UDP pushes
 * @param clusters the cluster filter
 * @param port the connection's remote port, or the UDP port
 * @param agent the client's name and version
 * @param app the application name, or empty
 */
public record Subscription(
        String client,
        boolean connected,
        ServiceKey service,
        String clusters,
        String ip,
        int port,
        String agent,
        String app)
        implements Comparable<Subscription> {

    private static final Comparator<Subscription> AT_ONE_HOST = Comparator.comparingInt(Subscription::ownPort)
            .thenComparing(Subscription::app)
            .thenComparing(Subscription::agent)
            .thenComparing(Subscription::clusters)
            .thenComparing(Subscription::client);

    /** Returns the port that identifies the subscriber; 0 for a connection, whose port is arbitrary. */
    public int ownPort() {
        return connected ? 0 : port;
    }

    /** Returns the total length of the strings. */
    int length() {
        return client.length()
                + service.namespace().length()
                + service.group().length()
                + service.name().length()
                + clusters.length()
                + ip.length()
                + agent.length()
                + app.length();
    }

    @Override
    public int compareTo(Subscription other) {
        if (!service.equals(other.service)) {
            return service.compareTo(other.service);
        }
        return ip.equals(other.ip) ? AT_ONE_HOST.compare(this, other) : ip.compareTo(other.ip);
    }
}
