package io.registry.server.core.client;

import com.google.common.hash.Hashing;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The client ids of HTTP heartbeat instances, one per service and {@code ip:port}. The id omits the cluster, because
 * registering an address in another cluster replaces the earlier registration.
 *
 * <p>Several of Eureka's instances may share an address. The first has the id of the address, and each further one an id
 * with a suffix to the port.
 *
 * <p>Ids are parsed from the end, where separators are unambiguous: a service name contains no {@code @@}, and a group
 * or namespace no {@code #}. The address may contain any character.
 */
public final class HeartbeatIds {

    private static final String MARK = "#true|";
    private static final char SUFFIX = '~';
    private static final int DIGEST_BYTES = 12;

    private HeartbeatIds() {}

    public static ClientId of(ServiceKey service, String ip, int port) {
        return of(ip + ":" + port, service);
    }

    /** Returns the id for one of Eureka's instances at an address whose own id is taken. */
    public static ClientId further(ServiceKey service, String ip, int port, String eurekaId) {
        byte[] digest =
                Hashing.sha256().hashString(eurekaId, StandardCharsets.UTF_8).asBytes();
        return of(startOfFurther(ip, port) + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES), service);
    }

    /** Returns the text with which all {@link #further} ids of an address start. */
    public static String startOfFurther(String ip, int port) {
        return ip + ":" + port + SUFFIX;
    }

    private static ClientId of(String address, ServiceKey service) {
        String id = address + MARK + service.fullName();
        // Replace unpaired surrogates as UTF-8 encoding does, so that all members have the same id.
        return new ClientId(new String(id.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
    }

    public static boolean isBeat(ClientId client) {
        String id = client.value();
        int end = endOfPort(id);
        int colon = id.lastIndexOf(':', end);
        return colon >= 0 && colon + 1 < end && isNumber(id, colon + 1, end);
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
        int end = endOfPort(id);
        return Integer.parseInt(id.substring(id.lastIndexOf(':', end) + 1, end));
    }

    /** Returns {@code ip:port#true}, the id that operators see. It is the same across services. */
    public static String publicName(ClientId client) {
        String id = client.value();
        return id.substring(0, endOfPort(id)) + MARK.substring(0, MARK.length() - 1);
    }

    /** Returns the index of the suffix if there is one, else that of the mark, or -1. */
    private static int endOfPort(String id) {
        int mark = mark(id);
        int suffix = id.lastIndexOf(SUFFIX, mark);
        return suffix > id.lastIndexOf(':', mark) ? suffix : mark;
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
