package io.registry.server.net.ip;

import java.net.InetAddress;

/**
 * Where a call comes from, in any protocol.
 *
 * @param proven the socket's IP address, or the one that a trusted proxy reports. Access, limits, UDP pushes and the
 *     audit log use no other
 * @param declared what the caller says of itself, without a port: untrusted text, possibly a host name or empty
 * @param proxied whether {@code proven} is a trusted proxy, which has not said for whom it calls
 */
public record CallerAddress(String proven, String declared, boolean proxied) {

    public CallerAddress {
        declared = IpAddresses.withoutPort(declared.strip());
    }

    /** Returns a caller that is no trusted proxy and declares nothing. */
    public static CallerAddress direct(String proven) {
        return new CallerAddress(proven, "", false);
    }

    /** Returns this caller with a declared address, unless it has one. */
    public CallerAddress declaring(String address) {
        return declared.isEmpty() ? new CallerAddress(proven, address, proxied) : this;
    }

    /** Returns what tells the caller from others at the same proven address, as gray releases must. */
    public String claimed() {
        return declared.isEmpty() ? proven : declared;
    }

    /**
     * Returns the IP address for zones, lists and the history. The declared one counts only behind a trusted proxy:
     * elsewhere, a container's host says more about its place than its own address on a bridge.
     */
    public String apparent() {
        InetAddress literal = proxied ? IpAddresses.literal(declared) : null;
        return literal == null ? proven : literal.getHostAddress();
    }
}
