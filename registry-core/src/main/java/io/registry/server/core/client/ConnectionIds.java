package io.registry.server.core.client;

import io.registry.distro.model.ClientId;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes the client ids of connections: {@code openedMillis_ip_port-number}. Two connections with one id would share a
 * record, and one of them would lose its instances.
 *
 * <p>Time, address and port can all repeat: a proxy may use one port for two members at once, and a clock can step back.
 * So the number counts this run's connections, from a random start of 64 bits.
 * Members read the address between the first and the last underscore, and Nacos takes an id with
 * {@code #} for that of an HTTP client.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class ConnectionIds {

    private final AtomicLong number;

    /** {@code random} must be drawn anew for each run of each member. */
    public ConnectionIds(long random) {
        this.number = new AtomicLong(random);
    }

    public ClientId next(long openedMillis, InetSocketAddress remote) {
        return new ClientId(openedMillis + "_" + remote.getAddress().getHostAddress() + "_" + remote.getPort() + "-"
                + Long.toUnsignedString(number.getAndIncrement(), Character.MAX_RADIX));
    }

    /** Returns the IP address in an id, or the whole id if it contains none. */
    public static String address(ClientId connection) {
        String id = connection.value();
        int first = id.indexOf('_');
        int last = id.lastIndexOf('_');
        return first < last ? id.substring(first + 1, last) : id;
    }
}
