package io.registry.server.net.ip;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable set of IP networks. */
public final class IpNetworks {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Network(byte[] address, int bits) {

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

    private final List<Network> networks;

    private IpNetworks(List<Network> networks) {
        this.networks = networks;
    }

    /**
     * Parses networks.
     *
     * @param cidrs such as {@code 10.0.0.0/8}, {@code fd00::/8}, or a single address
     * @throws IllegalArgumentException if an entry is malformed
     */
    public static IpNetworks of(List<String> cidrs) {
        return new IpNetworks(cidrs.stream().map(IpNetworks::network).toList());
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

    public boolean isEmpty() {
        return networks.isEmpty();
    }

    public boolean contains(InetAddress address) {
        byte[] bytes = address.getAddress();
        for (Network network : networks) {
            if (network.contains(bytes)) {
                return true;
            }
        }
        return false;
    }
}
