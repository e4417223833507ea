package io.registry.server.http.servlet;

import io.registry.server.net.ip.IpAddresses;
import io.registry.server.net.ip.IpNetworks;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.jspecify.annotations.Nullable;

/**
 * Takes the caller's address from {@code X-Forwarded-For}: the last entry that is not a trusted proxy. The result is
 * always an IP address; at an entry that is none, the proxy that wrote it counts as the caller. Tomcat's own valve
 * passes such an entry on as it is, and looks it up in DNS.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class ForwardedFor extends ValveBase {

    /** Some gateways append the caller's port. */
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):\\d{1,5}");

    private final IpNetworks proxies;

    public ForwardedFor(IpNetworks proxies) {
        super(true);
        this.proxies = proxies;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        InetAddress peer = IpAddresses.literal(request.getPeerAddr());
        if (peer != null && proxies.contains(peer)) {
            String hops = String.join(",", Collections.list(request.getHeaders("X-Forwarded-For")));
            request.setRemoteAddr(caller(peer, hops.split(",", -1)).getHostAddress());
        }
        getNext().invoke(request, response);
    }

    private InetAddress caller(InetAddress peer, String[] hops) {
        InetAddress caller = peer;
        for (int i = hops.length - 1; i >= 0 && proxies.contains(caller); i--) {
            InetAddress hop = address(hops[i].strip());
            if (hop == null) {
                break;
            }
            caller = hop;
        }
        return caller;
    }

    private static @Nullable InetAddress address(String hop) {
        Matcher withPort = WITH_PORT.matcher(hop);
        return IpAddresses.literal(withPort.matches() ? withPort.group(1) : hop);
    }
}
