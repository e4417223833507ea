package io.registry.server.net.ip;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Parses IP addresses. Unlike {@link InetAddress#getByName}, it never asks DNS. */
public final class IpAddresses {

    private IpAddresses() {}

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
