package io.registry.server.core.member;

import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import io.registry.server.codec.UntrustedText;
import java.util.Collection;
import java.util.List;

/** Reads and compares the addresses of servers. An address keeps its spelling, which members store and show. */
public final class MemberAddress {

    private static final int LENGTH_MAX = 300;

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
        Hosts.Address address = Hosts.read(text, port);
        // Other members get this text, so it must be in the plain form, and name no interface of this host.
        if (address != null && !text.contains("%")) {
            String host = Hosts.bracketed(address.host());
            String plain = host + ":" + address.port();
            if (text.equals(host) || text.equals(plain)) {
                return plain;
            }
        }
        String truncated = UntrustedText.truncate(text, LENGTH_MAX);
        throw new IllegalArgumentException(TypedText.visible(truncated) + " (expected: " + expected + ")");
    }
}
