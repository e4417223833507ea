package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Keeps the records of ended connections while this node catches up. After a partition it hears from the members one by
 * one, and may learn that a client has left one before it learns that the client has moved to another.
 *
 * <p><b>Bounds:</b> one entry per record, for {@link #TIMEOUTS_MAX} member timeouts.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class DeferredEnds<K, D> {

    /** A returning member reaches all others within this many member timeouts. */
    private static final int TIMEOUTS_MAX = 2;

    private record End<D>(DistroRecord<D> tombstone, long deadlineMillis) {}

    private final LocalNode<K, D> node;
    private final Replica<K, D> replica;
    private final GuardedListener<K, D> listener;
    private final BooleanSupplier catchingUp;

    /** Oldest first. */
    private final Map<ClientId, End<D>> ends = new LinkedHashMap<>();

    /** {@code catchingUp} is whether this node serves, but may lack records of some member. */
    DeferredEnds(
            LocalNode<K, D> node, Replica<K, D> replica, GuardedListener<K, D> listener, BooleanSupplier catchingUp) {
        this.node = node;
        this.replica = replica;
        this.listener = listener;
        this.catchingUp = catchingUp;
    }

    /**
     * Returns whether a record with a greater version is an end that {@link #release} applies later. A deregistration
     * never is.
     *
     * @param missed whether anti-entropy has brought it, so that it may be old
     */
    boolean defers(DistroRecord<D> known, DistroRecord<D> record, boolean missed) {
        if (known.kind() != ClientKind.CONNECTION
                || known.isTombstone()
                || !record.isTombstone()
                || record.cause() == Cause.WITHDRAWN) {
            return false;
        }
        // A timeout ends the grace period of a client that has moved a while ago.
        boolean mayHaveMoved = missed || record.cause() == Cause.TIMED_OUT;
        if (!mayHaveMoved || node.owns(known) || !node.isEnabled(Rule.CATCH_UP) || !catchingUp.getAsBoolean()) {
            return false;
        }
        long timeoutMillis = node.sync().memberDownAfter().toMillis();
        End<D> end = ends.computeIfAbsent(
                known.client(), any -> new End<>(record, node.nowMillis() + TIMEOUTS_MAX * timeoutMillis));
        if (replica.orphan(known.client()) == null) {
            // An orphan is in no checksum, and loses what its successor deregisters. It is released before it expires.
            replica.orphaned(new Orphan(known.client(), end.deadlineMillis() + timeoutMillis, Reason.OMITTED));
        }
        return true;
    }

    /** Applies the ends that are due, or all once this node has caught up. */
    void release() {
        boolean all = !ends.isEmpty() && !catchingUp.getAsBoolean();
        for (Iterator<End<D>> oldest = ends.values().iterator(); oldest.hasNext(); ) {
            End<D> end = oldest.next();
            if (!all && end.deadlineMillis() > node.nowMillis()) {
                return;
            }
            oldest.remove();
            DistroRecord<D> tombstone = end.tombstone();
            listener.guard(tombstone.client(), () -> replica.apply(tombstone, null, tombstone.cause(), null));
        }
    }
}
