package io.registry.server.core.client;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import java.nio.charset.StandardCharsets;

/**
 * The identities of clients that live by HTTP beats: one for each service and {@code ip:port}. The cluster is no part
 * of it, since registering an address again in another cluster replaces the former registration.
 *
 * <p>They are read from their end, where each separator is certain: no name of a service holds {@code @@}, and no group or
 * namespace a {@code #}. What stands before them may hold anything, since addresses of every kind have been registered.
 */
public final class HeartbeatIds {

    private static final String MARK = "#true|";

    private HeartbeatIds() {}

    /** Returns the identity of the client that publishes an address in a service. */
    public static ClientId of(ServiceKey service, String ip, int port) {
        String id = ip + ":" + port + MARK + service.fullName();
        // As the other members read it: half a surrogate pair is none of the characters that they can be told.
        return new ClientId(new String(id.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
    }

    /** Returns whether an identity is one of these. */
    public static boolean isBeat(ClientId client) {
        String id = client.value();
        int mark = mark(id);
        int colon = id.lastIndexOf(':', mark);
        return colon >= 0 && colon + 1 < mark && isNumber(id, colon + 1, mark);
    }

    /** Returns the service that the client publishes in. */
    public static ServiceKey service(ClientId client) {
        String id = client.value();
        int name = id.lastIndexOf(ServiceKey.SEPARATOR);
        int group = groupSeparator(id);
        int separator = ServiceKey.SEPARATOR.length();
        return new ServiceKey(
                id.substring(mark(id) + MARK.length(), group),
                id.substring(group + separator, name),
                id.substring(name + separator));
    }

    /** Returns the ip of the address that the client publishes. */
    public static String ip(ClientId client) {
        String id = client.value();
        return id.substring(0, id.lastIndexOf(':', mark(id)));
    }

    /** Returns the port of the address that the client publishes. */
    public static int port(ClientId client) {
        String id = client.value();
        int mark = mark(id);
        return Integer.parseInt(id.substring(id.lastIndexOf(':', mark) + 1, mark));
    }

    /** Returns {@code ip:port#true}, the name under which operators know the client; it spans services. */
    public static String publicName(ClientId client) {
        String id = client.value();
        return id.substring(0, mark(id) + MARK.length() - 1);
    }

    /** Returns where the address ends; -1 where the identity has no such place. */
    private static int mark(String id) {
        return id.lastIndexOf(MARK, groupSeparator(id));
    }

    /** Returns where the namespace ends; -1 where there is none. */
    private static int groupSeparator(String id) {
        return id.lastIndexOf(
                ServiceKey.SEPARATOR, id.lastIndexOf(ServiceKey.SEPARATOR) - ServiceKey.SEPARATOR.length());
    }

    private static boolean isNumber(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }
}
