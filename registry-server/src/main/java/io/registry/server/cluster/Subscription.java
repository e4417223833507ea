package io.registry.server.cluster;

import io.registry.api.model.ServiceKey;
import java.util.Comparator;

/**
 * That somebody subscribes to a service, as operators see it. In their order, those of one application at one address follow
 * each other.
 *
 * @param client the subscriber's id
 * @param connected whether it is a connection; otherwise it pulls over HTTP and is sent datagrams
 * @param service the service
 * @param clusters the filter
 * @param ip the subscriber's address
 * @param port the port of the connection, or the one that takes datagrams
 * @param agent its name and version
 * @param app its application, or empty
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

    private static final Comparator<Subscription> ORDER = Comparator.comparing(Subscription::service)
            .thenComparing(Subscription::ip)
            .thenComparingInt(Subscription::ownPort)
            .thenComparing(Subscription::app)
            .thenComparing(Subscription::agent)
            .thenComparing(Subscription::clusters)
            .thenComparing(Subscription::client);

    /** Returns the port by which the subscriber is known; 0 for a connection, whose port says nothing. */
    public int ownPort() {
        return connected ? 0 : port;
    }

    /** Returns how long the texts are together. */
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
        return ORDER.compare(this, other);
    }
}
