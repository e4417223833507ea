package io.registry.client.server;

import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import java.util.Arrays;
import java.util.List;

/**
 * A server's address.
 *
 * @param scheme {@code http} or {@code https}, for HTTP calls
 * @param host a name or IP; IPv6 without brackets
 * @param port the HTTP port, 1..65535
 */
public record ServerAddress(String scheme, String host, int port) {

    public static final int DEFAULT_PORT = 8848;

    /**
     * Parses {@code host}, {@code host:port} or {@code [ipv6]:port}, with an optional {@code http://} or {@code
     * https://} prefix.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static ServerAddress parse(String text) {
        String rest = TypedText.strip(TypedText.plain(text));
        String scheme = "http";
        int colons = rest.indexOf("://");
        if (colons >= 0) {
            scheme = rest.substring(0, colons);
            rest = rest.substring(colons + 3);
        }
        int slash = rest.indexOf('/');
        if (slash >= 0) {
            rest = rest.substring(0, slash);
        }
        Hosts.Address address = Hosts.read(rest, DEFAULT_PORT);
        if (address == null || !scheme.equals("http") && !scheme.equals("https")) {
            throw malformed(text);
        }
        return new ServerAddress(scheme, address.host(), address.port());
    }

    /** Splits a list at commas and semicolons. It may have quotes around it, and a comment after it. */
    public static List<String> split(String list) {
        return Arrays.stream(TypedText.plain(TypedText.unquoted(list)).split("[,;]", -1))
                .map(TypedText::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("serverAddr: " + TypedText.visible(text)
                + " (expected: host or host:port, port 1..65535, maybe after http:// or https://)");
    }

    /** Returns whether the host is an IP, which needs no resolving. */
    public boolean isLiteral() {
        if (host.indexOf(':') >= 0) {
            return true;
        }
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if ((c < '0' || c > '9') && c != '.') {
                return false;
            }
        }
        return true;
    }

    /** Returns whether this server has a host, however that is spelled. */
    boolean isAt(String other) {
        return Hosts.canonical(host).equals(Hosts.canonical(other));
    }

    /** Returns {@code scheme://host:port}. */
    public String url() {
        return scheme + "://" + this;
    }

    /** Returns {@code host:port}. */
    @Override
    public String toString() {
        return authority(port);
    }

    /** Returns {@code host:otherPort}. */
    public String authority(int otherPort) {
        return Hosts.bracketed(host) + ":" + otherPort;
    }
}
