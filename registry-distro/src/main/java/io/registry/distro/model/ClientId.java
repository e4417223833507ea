package io.registry.distro.model;

/**
 * The non-empty id of a gRPC connection or of an instance that sends heartbeats. Connection ids are never reused. Ids
 * are ordered as strings.
 */
public record ClientId(String value) implements Comparable<ClientId> {

    public ClientId {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("client id: empty (expected: at least one character)");
        }
    }

    @Override
    public int compareTo(ClientId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
