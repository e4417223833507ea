package io.registry.server.net.ip;

import io.grpc.netty.shaded.io.netty.handler.ipfilter.IpFilterRuleType;
import io.grpc.netty.shaded.io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable set of IP networks. */
public final class IpNetworks {

    record Network(InetAddress address, int bits) {}

    private final List<IpSubnetFilterRule> networks;

    private IpNetworks(List<IpSubnetFilterRule> networks) {
        this.networks = networks;
    }

    /**
     * Parses networks.
     *
     * @param cidrs such as {@code 10.0.0.0/8}, {@code fd00::/8}, or a single address
     * @throws IllegalArgumentException if an entry is malformed
     */
    public static IpNetworks of(List<String> cidrs) {
        return new IpNetworks(cidrs.stream()
                .map(IpNetworks::network)
                .map(each -> new IpSubnetFilterRule(each.address(), each.bits(), IpFilterRuleType.ACCEPT))
                .toList());
    }

    /** Returns whether {@link #of} takes a text. */
    public static boolean isNetwork(String text) {
        try {
            network(text);
            return true;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    static Network network(String cidr) {
        int slash = cidr.indexOf('/');
        String host = slash < 0 ? cidr : cidr.substring(0, slash);
        try {
            InetAddress literal = IpAddresses.literal(host);
            if (literal != null) {
                int bitsMax = literal.getAddress().length * 8;
                int bits = slash < 0 ? bitsMax : Integer.parseInt(cidr.substring(slash + 1));
                if (bits >= 0 && bits <= bitsMax) {
                    return new Network(literal, bits);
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

    public boolean isEmpty() {
        return networks.isEmpty();
    }

    public boolean contains(InetAddress address) {
        InetSocketAddress socket = new InetSocketAddress(address, 0);
        return networks.stream().anyMatch(network -> network.matches(socket));
    }
}
