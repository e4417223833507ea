package io.registry.server.http.servlet;

import io.registry.server.net.ip.CallerAddress;
import io.registry.server.net.ip.IpAddresses;
import io.registry.server.net.ip.IpNetworks;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Takes the caller's address from {@code X-Forwarded-For}: the last entry that is not a trusted proxy. The result is
 * always an IP address; at an entry that is none, the proxy that wrote it counts as the caller. Tomcat's own valve
 * passes such an entry on as it is, and looks it up in DNS.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class ForwardedFor extends ValveBase {

    private static final String PROXIED = ForwardedFor.class.getName() + ".proxied";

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
            InetAddress caller = caller(peer, hops.split(",", -1));
            request.setRemoteAddr(caller.getHostAddress());
            request.setAttribute(PROXIED, proxies.contains(caller));
        }
        getNext().invoke(request, response);
    }

    private InetAddress caller(InetAddress peer, String[] hops) {
        InetAddress caller = peer;
        for (int i = hops.length - 1; i >= 0 && proxies.contains(caller); i--) {
            InetAddress hop = IpAddresses.literal(IpAddresses.withoutPort(hops[i].strip()));
            if (hop == null) {
                break;
            }
            caller = hop;
        }
        return caller;
    }

    /** Returns what is proven of a request's caller. */
    static CallerAddress addressOf(ServletRequest request) {
        return new CallerAddress(request.getRemoteAddr(), "", Boolean.TRUE.equals(request.getAttribute(PROXIED)));
    }
}
