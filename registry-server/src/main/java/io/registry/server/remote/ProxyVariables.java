package io.registry.server.remote;

import io.registry.api.text.Hosts;
import io.registry.server.net.ip.IpAddresses;
import io.registry.server.net.ip.IpNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the proxies of some servers by {@code https_proxy} and {@code no_proxy}, which the JDK ignores. A proxy in the
 * JVM's properties wins. Immutable.
 *
 * <p>{@code http_proxy} does not count: it is often set for other programs, and that proxy would read passwords and secrets.
 */
public final class ProxyVariables extends ProxySelector {

    private static final Pattern URL = Pattern.compile("(?i)(?:http://|(?!\\w+://))(?:(.*)@)?([^/@]+)/?");

    /** {@code authorization} is empty for a proxy without a login. */
    private record Choice(Proxy proxy, String authorization) {}

    private final Map<String, Choice> choices = new HashMap<>();

    /** @throws IllegalArgumentException if a variable that applies to one of the servers is malformed */
    public ProxyVariables(Map<String, String> environment, List<URI> servers) {
        String name = spelling(environment, "https_proxy");
        String value = environment.getOrDefault(name, "").strip();
        for (URI server : servers) {
            if (!value.isEmpty()
                    && server.getScheme().equals("https")
                    && System.getProperty("https.proxyHost") == null
                    && !isDirect(server, environment.getOrDefault(spelling(environment, "no_proxy"), ""))) {
                choices.put(origin(server), parse(name, value));
            }
        }
    }

    /** The JDK reads this once, before its first HTTP client. By default it gives no login to a proxy for HTTPS. */
    public static void allowLogins() {
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }

    private static String spelling(Map<String, String> environment, String name) {
        return environment.getOrDefault(name, "").isBlank() ? name.toUpperCase(Locale.ROOT) : name;
    }

    private static String origin(URI url) {
        return url.getScheme() + "://" + url.getRawAuthority();
    }

    /** A name with an underscore is no host to the JDK, and is called at its IP address. */
    private static boolean isDirect(URI server, String exceptions) {
        if (server.getHost() == null) {
            return true;
        }
        String host = server.getHost().toLowerCase(Locale.ROOT).replaceAll("^\\[|[].]$", "");
        int port = server.getPort() >= 0 ? server.getPort() : 443;
        InetAddress ip = IpAddresses.literal(host);
        if (host.equals("localhost") || (ip != null && (ip.isLoopbackAddress() || ip.isAnyLocalAddress()))) {
            return true;
        }
        return Stream.of(exceptions.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
                .anyMatch(entry -> entry.equals("*") || covers(entry, host, ip, port));
    }

    private static boolean covers(String entry, String host, @Nullable InetAddress ip, int port) {
        if (IpNetworks.isNetwork(entry)) {
            return ip != null && IpNetworks.of(List.of(entry)).contains(ip);
        }
        Hosts.Address named = Hosts.read(entry.replaceFirst("^\\*?\\.", ""), port);
        if (named == null || named.port() != port) {
            return false;
        }
        return ip == null
                ? ("." + host).endsWith("." + named.host().replaceFirst("\\.$", ""))
                : ip.equals(IpAddresses.literal(named.host()));
    }

    /** The error shows nothing of the value, which may have a password. */
    private static Choice parse(String name, String value) {
        Matcher url = URL.matcher(value);
        Hosts.Address address = url.matches() ? Hosts.read(url.group(2), 80) : null;
        if (address == null) {
            throw new IllegalArgumentException(
                    name + ": *** (expected: http://[USER:PASSWORD@]HOST:PORT, or the server in NO_PROXY)");
        }
        Proxy proxy = new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(address.host(), address.port()));
        return new Choice(proxy, url.group(1) == null ? "" : basic(url.group(1)));
    }

    private static String basic(String login) {
        String escaped = login.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25");
        String pair = URLDecoder.decode(login.contains(":") ? escaped : escaped + ":", StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the header {@code Proxy-Authorization} for a server; empty if there is none. */
    String authorization(URI server) {
        Choice choice = choices.get(origin(server));
        return choice == null ? "" : choice.authorization();
    }

    @Override
    public List<Proxy> select(URI url) {
        Choice choice = choices.get(origin(url));
        return choice == null ? ProxySelector.getDefault().select(url) : List.of(choice.proxy());
    }

    @Override
    public void connectFailed(URI url, SocketAddress proxy, IOException failure) {
        // The call reports it.
    }
}
