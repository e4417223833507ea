package io.registry.server.core.member;

import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import io.registry.server.codec.UntrustedText;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** Reads and compares the addresses of servers. An address keeps its spelling, which members store and show. */
public final class MemberAddress {

    private static final Pattern ADDRESS =
            Pattern.compile("(?<host>[^:\\[]+|\\[[0-9a-fA-F:.]+])(:(?<port>[1-9]\\d{0,4}))?");

    private static final int LENGTH_MAX = 300;
    private static final int PORT_MAX = 65_535;

    private MemberAddress() {}

    /**
     * Parses {@code host:port}, with an IPv6 host in brackets.
     *
     * @throws IllegalArgumentException if the address is malformed
     */
    public static String read(String text) {
        return read(text, 0, "host:port");
    }

    /**
     * Parses {@code host:port} or {@code host}.
     *
     * @param port the default port
     * @throws IllegalArgumentException if the address is malformed
     */
    public static String read(String text, int port) {
        return read(text, port, "host or host:port");
    }

    /** Returns a text that is equal for all spellings of {@code host:port}. */
    public static String canonical(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : Hosts.canonical(address.substring(0, colon)) + address.substring(colon);
    }

    public static List<String> canonical(List<String> addresses) {
        return addresses.stream().map(MemberAddress::canonical).toList();
    }

    public static boolean same(String one, String other) {
        return canonical(one).equals(canonical(other));
    }

    public static boolean isAmong(String address, Collection<String> addresses) {
        return addresses.stream().anyMatch(each -> same(each, address));
    }

    private static String read(String text, int port, String expected) {
        var match = ADDRESS.matcher(text);
        if (text.length() <= LENGTH_MAX && match.matches() && Hosts.isValid(match.group("host"))) {
            String given = match.group("port");
            int number = given == null ? port : Integer.parseInt(given);
            if (number > 0 && number <= PORT_MAX) {
                return match.group("host") + ":" + number;
            }
        }
        String truncated = UntrustedText.truncate(text, LENGTH_MAX);
        throw new IllegalArgumentException(TypedText.visible(truncated) + " (expected: " + expected + ")");
    }
}
