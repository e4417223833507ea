package io.registry.server.core.client;

import io.registry.distro.model.ClientId;
import java.net.InetSocketAddress;

/** The client ids of connections: {@code openedMillis_ip_port}. */
public final class ConnectionIds {

    private ConnectionIds() {}

    /** The wall-clock time and the port distinguish connections from the same address. */
    public static ClientId of(long openedMillis, InetSocketAddress remote) {
        return new ClientId(openedMillis + "_" + remote.getAddress().getHostAddress() + "_" + remote.getPort());
    }

    /** Returns the IP address in an id, or the whole id if it contains none. */
    public static String address(ClientId connection) {
        String id = connection.value();
        int first = id.indexOf('_');
        int last = id.lastIndexOf('_');
        return first < last ? id.substring(first + 1, last) : id;
    }
}
