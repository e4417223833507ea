package io.registry.server.remote;

import io.registry.api.text.Hosts;
import io.registry.client.tls.TlsHello;
import io.registry.client.tls.TlsProbe;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.MemberAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The routes to one URL: one for each address of its host. The JDK's client calls only the first, so the others are called
 * at their IP, with the name in the header {@code Host} and in TLS.
 *
 * <p><b>Threading</b>: thread-safe; lookups block.
 */
final class Host {

    private final HttpClient byName;
    private final URI base;

    /** Made when it is first needed. */
    private final AtomicReference<@Nullable HttpClient> byAddress = new AtomicReference<>();

    /** The address to begin with; null until one has failed. */
    private volatile @Nullable InetAddress current;

    Host(HttpClient http, URI base) {
        this.byName = http;
        this.base = base;
    }

    URI base() {
        return base;
    }

    /** Returns at least one route, beginning with the one that is in use. */
    List<Route> routes() {
        List<InetAddress> addresses = addresses();
        if (addresses.isEmpty()) {
            return List.of(new Route(null, null));
        }
        List<Route> routes = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            routes.add(new Route(i == 0 ? null : addresses.get(i), addresses.get((i + 1) % addresses.size())));
        }
        InetAddress first = current;
        Collections.rotate(routes, first == null ? 0 : -Math.max(0, addresses.indexOf(first)));
        return routes;
    }

    /** Returns none if a proxy resolves the name, or if it is unknown, which the call then reports. */
    private List<InetAddress> addresses() {
        if (proxy() != null) {
            return List.of();
        }
        try {
            return Stream.of(InetAddress.getAllByName(named().host()))
                    .distinct()
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private @Nullable Proxy proxy() {
        ProxySelector proxies = byName.proxy().orElseGet(ProxySelector::getDefault);
        return proxies == null
                ? null
                : proxies.select(base).stream()
                        .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
                        .findFirst()
                        .orElse(null);
    }

    /** Names the proxy for an error, after a space; empty without one. */
    String through() {
        Proxy proxy = proxy();
        return proxy != null && proxy.address() instanceof InetSocketAddress at
                ? " through the proxy " + Hosts.bracketed(at.getHostString()) + ":" + at.getPort()
                : "";
    }

    /** With an {@code Authenticator}, some JDKs would drop the header of the server's login. */
    private HttpRequest.Builder withProxyLogin(HttpRequest.Builder request) {
        String login =
                byName.proxy().orElse(null) instanceof ProxyVariables variables ? variables.authorization(base) : "";
        return login.isEmpty() ? request : request.header("Proxy-Authorization", login);
    }

    private boolean usesTls() {
        return base.getScheme().equals("https");
    }

    private HostPort named() {
        return base.getHost() == null
                ? HostPort.of(MemberAddress.read(base.getAuthority(), 80))
                : new HostPort(base.getHost(), base.getPort() >= 0 ? base.getPort() : defaultPort());
    }

    private int defaultPort() {
        return usesTls() ? 443 : 80;
    }

    /** Returns what the JDK sends to the first address, since a proxy may route by the exact text. */
    private String hostHeader() {
        HostPort named = named();
        return named.port() == defaultPort() ? named.host() : named.host() + ":" + named.port();
    }

    private URI at(InetAddress address) {
        HostPort literal = new HostPort(Hosts.bracketed(address.getHostAddress()), named().port());
        return URI.create(base.getScheme() + "://" + literal + base.getRawPath());
    }

    private HttpClient newClient() {
        // The name bypasses any proxy, so its addresses must too.
        HttpClient.Builder builder = Endpoint.http(usesTls()).proxy(HttpClient.Builder.NO_PROXY);
        byName.executor().ifPresent(builder::executor);
        if (usesTls()) {
            String name = named().host();
            // For a URL with an IP, Java 25 takes SNI only from these parameters. SNI has no final dot.
            SSLParameters parameters = byName.sslParameters();
            parameters.setServerNames(List.of(new SNIHostName(name.replaceFirst("\\.$", ""))));
            builder.sslContext(NamedTls.context(byName.sslContext(), name)).sslParameters(parameters);
        }
        return builder.build();
    }

    /** The way to one address. */
    final class Route {

        /** Null for the JDK's choice. */
        private final @Nullable InetAddress address;

        private final @Nullable InetAddress following;

        private Route(@Nullable InetAddress address, @Nullable InetAddress following) {
            this.address = address;
            this.following = following;
        }

        HttpClient http() {
            return address == null
                    ? byName
                    : Objects.requireNonNull(byAddress.updateAndGet(made -> made == null ? newClient() : made));
        }

        HttpRequest.Builder request(Call call) throws IOException {
            if (base.getHost() != null) {
                return address == null
                        ? withProxyLogin(call.request(base))
                        : call.request(at(address)).header("Host", hostHeader());
            }
            // The JDK's client calls no name with an underscore, so such a server is always called at its IP address.
            if (usesTls()) {
                throw new SSLHandshakeException("TLS needs a host name without underscores");
            }
            return call.request(at(address == null ? InetAddress.getByName(named().host()) : address));
        }

        boolean speaksTls() {
            return TlsHello.isAnswered(named().host(), named().port(), address, proxy());
        }

        TlsProbe.Port port() {
            return new TlsProbe.Port(base.toString(), address);
        }

        /** Makes later calls begin with the next address. */
        void failed() {
            current = following;
        }
    }
}
