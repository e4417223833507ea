package io.registry.distro.model;

import org.jspecify.annotations.Nullable;

/**
 * An immutable, versioned record of everything one client publishes, or a tombstone for a removed client.
 *
 * @param owner the node that may write the record
 * @param ownerIncarnation the owner's generation, which increases at every start
 * @param data null in a tombstone
 * @param cause must satisfy {@link Cause#ofDeath} in a tombstone, otherwise {@link Cause#ofLife}
 * @param <D> the data that clients publish; immutable
 */
public record DistroRecord<D>(
        ClientId client,
        ClientKind kind,
        NodeId owner,
        long ownerIncarnation,
        Version version,
        @Nullable D data,
        Cause cause) {

    public DistroRecord {
        if (data == null ? !cause.ofDeath() : !cause.ofLife()) {
            throw new IllegalArgumentException("cause of client " + client + ": " + cause + " (expected: the cause of "
                    + (data == null ? "a tombstone)" : "a live record)"));
        }
    }

    public boolean isTombstone() {
        return data == null;
    }

    public DistroRecord<D> withData(D other) {
        return new DistroRecord<>(client, kind, owner, ownerIncarnation, version, other, cause);
    }

    public boolean isOwnedBy(NodeId node, long incarnation) {
        return ownerIncarnation == incarnation && owner.equals(node);
    }
}
