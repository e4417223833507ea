package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the timeouts of one owner from hiding a client whose heartbeats went to another.
 *
 * <p>During a partition, both sides may own a heartbeat client. Afterwards the greater version wins, and that may be
 * the version of the side that received fewer heartbeats, or none for a long time. So a timeout applies only if this
 * node has known its writer as the owner for long enough that a heartbeat could reach it.
 *
 * <p>That time is the <i>handover</i>. An owner that is no longer responsible for an address waits that much longer
 * before it marks the instance unhealthy.
 *
 * <p><b>Bounds:</b> one entry per live record, after each {@link #prune}.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Takeovers<K, D> {

    private final LocalNode<K, D> node;
    private final Replica<K, D> replica;

    /** For records that changed their owner, the time from which the new owner's timeouts apply. */
    private final Map<ClientId, Long> handoverEndMillis = new TreeMap<>();

    Takeovers(LocalNode<K, D> node, Replica<K, D> replica) {
        this.node = node;
        this.replica = replica;
    }

    /** Starts a handover if a received record replaces that of another owner. */
    void replaced(DistroRecord<D> known, DistroRecord<D> record) {
        if (record.kind() == ClientKind.BEAT
                && !record.isTombstone()
                && !known.isTombstone()
                && !record.owner().equals(known.owner())) {
            start(record);
        }
    }

    /** Starts the handover of a live record, whose new owner may still be unknown. */
    void start(DistroRecord<D> record) {
        handoverEndMillis.put(
                record.client(), node.nowMillis() + node.timeouts(record).handoverMillis());
    }

    /**
     * Returns whether a received record with a greater version is a timeout that must not apply yet. If it is justified,
     * anti-entropy brings it again, or the known record expires as an orphan.
     */
    boolean defers(NodeId from, DistroRecord<D> known, DistroRecord<D> record) {
        if (!node.isEnabled(Rule.HANDOVER)
                || known.kind() != ClientKind.BEAT
                || !record.cause().isTimeout()
                || known.isTombstone()
                || known.cause() == Cause.HEARTBEAT_MISSED
                || known.owner().equals(node.id())) {
            return false;
        }
        ClientId client = known.client();
        if (!record.owner().equals(known.owner()) && replica.orphan(client) == null) {
            // The known owner receives this timeout too, and either refutes it or gives the record up.
            return !from.equals(known.owner());
        }
        Long endMillis = handoverEndMillis.get(client);
        if (endMillis == null || endMillis <= node.nowMillis()) {
            return false;
        }
        if (record.isTombstone()) {
            // No digest covers a tombstone, so it may not come again.
            replica.orphaned(new Orphan(client, endMillis, Reason.OMITTED));
        }
        return true;
    }

    /** Drops the handovers that are over. */
    void prune() {
        long nowMillis = node.nowMillis();
        handoverEndMillis
                .entrySet()
                .removeIf(
                        each -> each.getValue() <= nowMillis || replica.store().find(each.getKey()) == null);
    }
}
