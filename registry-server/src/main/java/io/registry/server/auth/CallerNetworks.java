package io.registry.server.auth;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;

/** Groups caller addresses for rate limiting. */
final class CallerNetworks {

    private static final int NETWORK_BYTES = 8;

    private CallerNetworks() {}

    /** Returns an IPv4 address as is, and the /64 of an IPv6 address, because one host can use all of it. */
    static String of(String address) {
        if (address.indexOf(':') < 0) {
            return address;
        }
        try {
            // A string with a colon is parsed as a literal, without a DNS lookup.
            InetAddress parsed = InetAddress.getByName(address);
            return parsed instanceof Inet6Address
                    ? HexFormat.of().formatHex(Arrays.copyOf(parsed.getAddress(), NETWORK_BYTES))
                    : parsed.getHostAddress();
        } catch (UnknownHostException e) {
            return address;
        }
    }
}
