package io.registry.api.text;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How a server's address is read, and its host checked, compared and written. */
public final class Hosts {

    private static final int NAME_MAX = 254;
    private static final int OCTET_MAX = 255;
    private static final int PORT_MAX = 65_535;

    /** Wider than DNS: container names have underscores, and a hosts file may have any letter. */
    private static final Pattern NAME = Pattern.compile("([\\p{L}\\p{M}\\d_-]++(\\.|\\z))++");

    /** A valid host, which has no brackets, and a port. */
    public record Address(String host, int port) {}

    private Hosts() {}

    /**
     * Reads {@code host}, {@code host:port} or {@code [ipv6]:port}. Asks no DNS.
     *
     * @param defaultPort 0 if the text must have a port
     * @return null if the text is malformed
     */
    public static @Nullable Address read(String text, int defaultPort) {
        String host = text;
        int port = defaultPort;
        int bracket = text.lastIndexOf(']');
        int colon = text.lastIndexOf(':');
        boolean bareIpv6 = bracket < 0 && colon != text.indexOf(':');
        if (colon > bracket && !bareIpv6) {
            host = text.substring(0, colon);
            try {
                port = Integer.parseInt(text.substring(colon + 1));
            } catch (NumberFormatException e) {
                return null;
            }
        }
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        boolean valid = port >= 1 && port <= PORT_MAX && !host.startsWith("[") && isValid(bracketed(host));
        return valid ? new Address(host, port) : null;
    }

    /** Returns whether the text can be a host name, an IPv4 address, or an IPv6 address in brackets. Asks no DNS. */
    public static boolean isValid(String host) {
        if (host.length() > NAME_MAX) {
            return false;
        }
        if (host.startsWith("[")) {
            return host.contains(":") && ipv6(host) != null;
        }
        return host.matches("[\\d.]+") ? isIpv4(host) : NAME.matcher(host).matches();
    }

    /** Returns the host as it stands before a port: an IPv6 address in brackets. */
    public static String bracketed(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    /** Returns a text that is equal for all spellings of an IPv6 address, and for a name in any case. Asks no DNS. */
    public static String canonical(String host) {
        InetAddress address = host.contains(":") && bracketed(host).endsWith("]") ? ipv6(bracketed(host)) : null;
        return address == null ? host.toLowerCase(Locale.ROOT) : bracketed(address.getHostAddress());
    }

    /**
     * Returns a resolved address in a form that {@link URI} takes for a host, as gRPC demands. A name that it does not take,
     * such as one with an underscore, is left out.
     */
    public static InetSocketAddress forUri(InetSocketAddress address) {
        if (fitsUri(address.getHostString())) {
            return address;
        }
        return new InetSocketAddress(address.getAddress().getHostAddress(), address.getPort());
    }

    private static boolean fitsUri(String host) {
        try {
            return new URI(null, host, null, null).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Java also takes short forms, such as 127.1. */
    private static boolean isIpv4(String host) {
        return host.matches("\\d+(\\.\\d+){0,2}")
                || (host.matches("\\d{1,3}(\\.\\d{1,3}){3}")
                        && Arrays.stream(host.split("\\.", -1))
                                .allMatch(octet -> Integer.parseInt(octet) <= OCTET_MAX));
    }

    /** The brackets prevent a lookup. */
    private static @Nullable InetAddress ipv6(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return null;
        }
    }
}
