package io.registry.server.core.client;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import java.nio.charset.StandardCharsets;

/**
 * The client ids of HTTP heartbeat instances, one per service and {@code ip:port}. The id omits the cluster, because
 * registering an address in another cluster replaces the earlier registration.
 *
 * <p>Ids are parsed from the end, where separators are unambiguous: a service name contains no {@code @@}, and a group
 * or namespace no {@code #}. The address may contain any character.
 */
public final class HeartbeatIds {

    private static final String MARK = "#true|";

    private HeartbeatIds() {}

    public static ClientId of(ServiceKey service, String ip, int port) {
        String id = ip + ":" + port + MARK + service.fullName();
        // Replace unpaired surrogates as UTF-8 encoding does, so that all members have the same id.
        return new ClientId(new String(id.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
    }

    public static boolean isBeat(ClientId client) {
        String id = client.value();
        int mark = mark(id);
        int colon = id.lastIndexOf(':', mark);
        return colon >= 0 && colon + 1 < mark && isNumber(id, colon + 1, mark);
    }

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

    public static String ip(ClientId client) {
        String id = client.value();
        return id.substring(0, id.lastIndexOf(':', mark(id)));
    }

    public static int port(ClientId client) {
        String id = client.value();
        int mark = mark(id);
        return Integer.parseInt(id.substring(id.lastIndexOf(':', mark) + 1, mark));
    }

    /** Returns {@code ip:port#true}, the id that operators see. It is the same across services. */
    public static String publicName(ClientId client) {
        String id = client.value();
        return id.substring(0, mark(id) + MARK.length() - 1);
    }

    /** Returns the index at which the address ends, or -1. */
    private static int mark(String id) {
        return id.lastIndexOf(MARK, groupSeparator(id));
    }

    /** Returns the index at which the namespace ends, or -1. */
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
