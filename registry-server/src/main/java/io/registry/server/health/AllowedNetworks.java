package io.registry.server.health;

import io.registry.server.net.ip.IpNetworks;
import java.net.InetAddress;
import java.util.List;

/**
 * The addresses that health checks may connect to. Clients choose the targets by registering them, so link-local, cloud
 * metadata, multicast and wildcard addresses are always denied.
 */
public final class AllowedNetworks {

    /** Cloud metadata services outside the link-local range. */
    private static final IpNetworks METADATA =
            IpNetworks.of(List.of("100.100.100.200", "168.63.129.16", "192.0.0.192", "fd00:ec2::254", "fd20:ce::254"));

    private final IpNetworks networks;

    private AllowedNetworks(IpNetworks networks) {
        this.networks = networks;
    }

    /**
     * Parses an allowlist.
     *
     * @param cidrs such as {@code 10.0.0.0/8} or {@code fd00::/8}; empty to allow all networks
     * @throws IllegalArgumentException if an entry is malformed
     */
    public static AllowedNetworks of(List<String> cidrs) {
        return new AllowedNetworks(IpNetworks.of(cidrs));
    }

    public boolean allows(InetAddress address) {
        if (address.isLinkLocalAddress() || address.isMulticastAddress() || address.isAnyLocalAddress()) {
            return false;
        }
        return !METADATA.contains(address) && (networks.isEmpty() || networks.contains(address));
    }
}
