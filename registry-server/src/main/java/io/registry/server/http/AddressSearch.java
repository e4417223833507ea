package io.registry.server.http;

import io.registry.server.net.ip.IpNetworks;
import io.registry.server.net.ip.NetworkNames;
import io.registry.server.net.ip.Spellings;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A search in rows that have an address. A term may also be any spelling of that address, with or without its port, or a network. */
public final class AddressSearch {

    private static final Pattern LITERAL = Pattern.compile(".*:.*|\\d+(\\.\\d+){3}");

    /** {@code keys} are its readings as a host and as a host with a port; none unless it may be an IP address. */
    private record Term(String text, List<String> keys, Predicate<String> inNetwork) {}

    private final List<Term> terms;

    public AddressSearch(SearchTerms search) {
        terms = search.terms().stream()
                .map(text -> new Term(text, keys(text), isNetwork(text) ? hostsOf(text) : any -> false))
                .toList();
    }

    public static boolean isNetwork(String text) {
        return text.contains("/") && IpNetworks.isNetwork(text);
    }

    /** Returns the test for the hosts that a text names: those of a network, or one in any spelling. */
    public static Predicate<String> hostsOf(String text) {
        if (!isNetwork(text)) {
            return Spellings.of(text);
        }
        NetworkNames network = new NetworkNames(Map.of(text, List.of(text)));
        return host -> network.ofAddress(host) != null;
    }

    private static List<String> keys(String text) {
        if (!LITERAL.matcher(text).matches()) {
            return List.of();
        }
        int colon = text.lastIndexOf(':');
        return colon < 0
                ? List.of(text)
                : List.of(Spellings.key(text), Spellings.key(text.substring(0, colon)) + text.substring(colon));
    }

    public boolean isEmpty() {
        return terms.isEmpty();
    }

    /** Returns whether each term names the address, or occurs in one of the fields. */
    public boolean match(String ip, int port, String... fields) {
        for (Term term : terms) {
            if (!SearchTerms.occurs(term.text(), fields)
                    && !names(term.keys(), ip, port)
                    && !term.inNetwork().test(ip)) {
                return false;
            }
        }
        return true;
    }

    private static boolean names(List<String> keys, String ip, int port) {
        if (keys.isEmpty()) {
            return false;
        }
        String key = Spellings.key(ip);
        return keys.contains(key) || keys.contains(key + ":" + port);
    }
}
