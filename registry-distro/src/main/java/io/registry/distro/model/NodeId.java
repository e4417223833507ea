package io.registry.distro.model;

/** The non-empty id of a server, generated at first start. It survives address changes. Ids are ordered as strings. */
public record NodeId(String value) implements Comparable<NodeId> {

    public NodeId {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("node id: empty (expected: at least one character)");
        }
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
