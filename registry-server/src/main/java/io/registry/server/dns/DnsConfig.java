package io.registry.server.dns;

import io.registry.server.net.ip.IpNetworks;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of DNS.
 *
 * @param address for UDP and TCP
 * @param domain in lower case, without a final dot
 * @param ttl whole seconds, for positive and negative answers
 * @param namespaces those that are published; null for all
 * @param networks who may ask
 */
public record DnsConfig(
        InetSocketAddress address,
        String domain,
        Duration ttl,
        @Nullable Set<String> namespaces,
        IpNetworks networks) {

    public static final String PORT = "registry.dns.port";

    /** Leaves room for three labels of 63 characters in a name of 253. */
    public static final int DOMAIN_MAX = 61;

    boolean publishes(String namespace) {
        return namespaces == null || namespaces.contains(namespace);
    }
}
