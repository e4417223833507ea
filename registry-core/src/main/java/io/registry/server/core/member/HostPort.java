package io.registry.server.core.member;

/** A server address. An IPv6 host is in brackets. */
public record HostPort(String host, int port) {

    /**
     * Parses an address that has already been validated.
     *
     * @throws IllegalArgumentException if it is not {@code host:port}
     */
    public static HostPort of(String address) {
        int colon = address.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("address: " + address + " (expected: host:port)");
        }
        return new HostPort(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    public HostPort withPort(int other) {
        return new HostPort(host, other);
    }

    /** Returns the host without brackets. */
    public String bareHost() {
        return host.replaceAll("[\\[\\]]", "");
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
