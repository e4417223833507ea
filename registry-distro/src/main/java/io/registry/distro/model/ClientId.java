package io.registry.distro.model;

import org.jspecify.annotations.Nullable;

/**
 * The non-empty id of a gRPC connection or of an instance that sends heartbeats. Connection ids are never reused. Ids
 * are ordered as strings.
 */
public final class ClientId implements Comparable<ClientId> {

    private final String value;
    private final long checksum;

    public ClientId(String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("client id: empty (expected: at least one character)");
        }
        this.value = value;
        this.checksum = Checksum.of(value);
    }

    public String value() {
        return value;
    }

    /** Returns the {@link Checksum} of the value, which one write needs about ten times. */
    public long checksum() {
        return checksum;
    }

    @Override
    public int compareTo(ClientId other) {
        return value.compareTo(other.value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientId that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return value;
    }
}
