package io.registry.server.health;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that health checks may connect to. Clients choose the targets by registering them, so link-local, cloud
 * metadata, multicast and wildcard addresses are always denied.
 */
public final class AllowedNetworks {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Network(byte[] address, int bits) {

        boolean contains(byte[] other) {
            if (other.length != address.length) {
                return false;
            }
            int whole = bits / 8;
            for (int i = 0; i < whole; i++) {
                if (address[i] != other[i]) {
                    return false;
                }
            }
            int rest = bits % 8;
            int mask = 0xff << 8 - rest;
            return rest == 0 || ((address[whole] ^ other[whole]) & mask & 0xff) == 0;
        }
    }

    /** Cloud metadata services outside the link-local range. */
    private static final List<Network> METADATA = List.of(
            network("100.100.100.200"),
            network("168.63.129.16"),
            network("192.0.0.192"),
            network("fd00:ec2::254"),
            network("fd20:ce::254"));

    private final List<Network> networks;

    private AllowedNetworks(List<Network> networks) {
        this.networks = networks;
    }

    /**
     * Parses an allowlist.
     *
     * @param cidrs such as {@code 10.0.0.0/8} or {@code fd00::/8}; empty to allow all networks
     * @throws IllegalArgumentException if an entry is malformed
     */
    public static AllowedNetworks of(List<String> cidrs) {
        List<Network> networks = new ArrayList<>();
        for (String cidr : cidrs) {
            networks.add(network(cidr));
        }
        return new AllowedNetworks(List.copyOf(networks));
    }

    private static Network network(String cidr) {
        int slash = cidr.indexOf('/');
        String host = slash < 0 ? cidr : cidr.substring(0, slash);
        try {
            InetAddress literal = literal(host);
            if (literal != null) {
                byte[] address = literal.getAddress();
                int bits = slash < 0 ? address.length * 8 : Integer.parseInt(cidr.substring(slash + 1));
                if (bits >= 0 && bits <= address.length * 8) {
                    return new Network(address, bits);
                }
            }
        } catch (NumberFormatException e) {
            throw refusal(cidr, e);
        }
        throw refusal(cidr, null);
    }

    private static IllegalArgumentException refusal(String cidr, @Nullable Exception cause) {
        return new IllegalArgumentException(
                "network: " + cidr + " (expected: an IP address and a number of bits, such as 10.0.0.0/8)", cause);
    }

    /** Parses an IP literal without a DNS lookup. Returns null for any other text. */
    static @Nullable InetAddress literal(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        try {
            return address == null ? null : InetAddress.getByAddress(address);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("address: " + host + " (expected: of 4 or 16 bytes)", e);
        }
    }

    public boolean allows(InetAddress address) {
        if (address.isLinkLocalAddress() || address.isMulticastAddress() || address.isAnyLocalAddress()) {
            return false;
        }
        byte[] bytes = address.getAddress();
        return !within(METADATA, bytes) && (networks.isEmpty() || within(networks, bytes));
    }

    private static boolean within(List<Network> networks, byte[] address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
