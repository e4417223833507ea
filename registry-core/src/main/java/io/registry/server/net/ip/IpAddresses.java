package io.registry.server.net.ip;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses IP addresses. Unlike {@link InetAddress#getByName}, it never asks DNS. */
public final class IpAddresses {

    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):\\d{1,5}");

    private IpAddresses() {}

    /** Removes the port that some gateways append to a caller's address. */
    public static String withoutPort(String address) {
        if (address.indexOf(':') < 0) {
            return address;
        }
        Matcher withPort = WITH_PORT.matcher(address);
        return withPort.matches() ? withPort.group(1) : address;
    }

    /** Returns the address, or null for any other text. An IPv6 address may be in brackets. */
    public static @Nullable InetAddress literal(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        try {
            return address == null ? null : InetAddress.getByAddress(address);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("address: " + host + " (expected: of 4 or 16 bytes)", e);
        }
    }
}
