package io.registry.server.auth;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;

/** From where somebody calls, as far as attempts are counted by it. */
final class CallerNetworks {

    private static final int NETWORK_BYTES = 8;

    private CallerNetworks() {}

    /** Returns an address of IPv4, or the network of 64 bits around one of IPv6, in which a host has as many as it likes. */
    static String of(String address) {
        if (address.indexOf(':') < 0) {
            return address;
        }
        try {
            // With a colon it is an address or nothing: no name is looked up.
            InetAddress parsed = InetAddress.getByName(address);
            return parsed instanceof Inet6Address
                    ? HexFormat.of().formatHex(Arrays.copyOf(parsed.getAddress(), NETWORK_BYTES))
                    : parsed.getHostAddress();
        } catch (UnknownHostException e) {
            return address;
        }
    }
}
