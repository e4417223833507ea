package io.registry.server.http;

import io.registry.server.auth.Rule;
import io.registry.server.auth.Verb;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps web pages from using the browser of somebody who reaches this node. Clients and scripts notice nothing of it: it
 * is about calls only that say, by headers which no page can hide, that a browser makes them.
 *
 * <p>A page of another site may change nothing. A page may also have the name of its own host lead to this node, and is
 * of the same site then; so whoever needs no login here is served under names only that nobody else can have.
 *
 * <p><b>Threading</b>: from any thread.
 */
public final class CrossSiteCheck {

    private static final String SITE = "Sec-Fetch-Site";
    private static final String FORWARDED_HOST = "X-Forwarded-Host";
    private static final Set<String> LOOKING = Set.of("GET", "HEAD", "OPTIONS");

    /** Nobody can own a name that ends so on the Internet, nor one without a dot. */
    private static final List<String> PRIVATE = List.of(".localhost", ".local", ".internal");

    private final Set<String> hosts;

    /**
     * Makes the rule of a node.
     *
     * @param hosts names by which browsers may reach it without a login, besides those that only this network can have
     */
    public CrossSiteCheck(Collection<String> hosts) {
        this.hosts = hosts.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns why a page may not make a call, whoever looks at it; null where it may, or no page makes it. */
    @Nullable
    String refusalOfSite(Rule rule, HttpCall call) {
        if (!changes(rule, call.method())) {
            return null;
        }
        String site = call.header(SITE);
        if (!site.isEmpty()) {
            // The browser knows better than a comparison of names, which a proxy may have changed.
            return site.equals("same-origin") || site.equals("none") ? null : refusal(SITE, site);
        }
        String origin = call.header("Origin");
        boolean own = origin.isEmpty()
                || isAt(origin, call.header("Host"))
                // No page can have a browser send this one to another site without asking first.
                || isAt(origin, first(call.header(FORWARDED_HOST)));
        return own ? null : refusal("Origin", origin);
    }

    private static String refusal(String header, String value) {
        return header + ": " + MetadataText.shown(value)
                + " (expected: a page of this host; those of others change nothing)";
    }

    private static boolean changes(Rule rule, String method) {
        return !LOOKING.contains(method)
                || rule.verb() == Verb.REGISTER
                || rule.verb() == Verb.OPERATE
                || rule.need() == Rule.Need.CARETAKER
                || rule.need() == Rule.Need.ADMINISTRATOR;
    }

    /** Returns whether an origin is that of a host, as headers have them: both leave the usual port out. */
    private static boolean isAt(String origin, String host) {
        return !host.isEmpty()
                && (origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host));
    }

    /** Returns why a call that is let in without a login may not come under its host's name; null where it may. */
    @Nullable
    String refusalOfHost(Rule rule, HttpCall call) {
        if (rule.need() == Rule.Need.NOTHING || !isOfBrowser(call)) {
            return null;
        }
        String host = call.header("Host");
        if (isOurs(host)) {
            // Browsers say this over TLS only, where a proxy has to show who it is, and to their own machine.
            host = call.has(SITE) ? "" : first(call.header(FORWARDED_HOST));
        }
        return isOurs(host)
                ? null
                : "Host: " + MetadataText.shown(host) + " (expected of a browser that has not logged in: an IP address,"
                        + " localhost, or a name in registry.access.hosts)";
    }

    /**
     * All browsers say which language they want, and no page can have them leave it out. Clients and scripts do not say it,
     * but for Node's, which adds a header that no page can set.
     */
    private static boolean isOfBrowser(HttpCall call) {
        return call.has(SITE)
                || call.has("Origin")
                || call.has("Referer")
                || call.has("Accept-Language") && !call.has("Sec-Fetch-Mode");
    }

    private boolean isOurs(String hostAndPort) {
        String host = hostAndPort.toLowerCase(Locale.ROOT);
        if (host.startsWith("[")) {
            return true;
        }
        int colon = host.indexOf(':');
        String name = colon < 0 ? host : host.substring(0, colon);
        int dot = name.lastIndexOf('.');
        return dot < 0 || isNumber(name, dot + 1) || PRIVATE.stream().anyMatch(name::endsWith) || hosts.contains(name);
    }

    /** No name ends in a number, so what does is an address. */
    private static boolean isNumber(String name, int from) {
        return from < name.length() && name.chars().skip(from).allMatch(c -> c >= '0' && c <= '9');
    }

    private static String first(String list) {
        int comma = list.indexOf(',');
        return (comma < 0 ? list : list.substring(0, comma)).trim();
    }
}
