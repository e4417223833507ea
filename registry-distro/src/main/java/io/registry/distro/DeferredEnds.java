package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.task.Slice;
import io.registry.distro.task.WakeUp;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Keeps the records of ended connections while this node catches up. After a partition it hears from the members one by
 * one, and may learn that a client has left one before it learns that the client has moved to another.
 *
 * <p>A small message can also end hundreds of large records. Those that do not fit into its {@link Slice} follow later.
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
    private final BooleanSupplier serving;
    private final BooleanSupplier catchingUp;
    private final WakeUp nextSlice;
    private Slice ofMessage;

    /** Oldest first. */
    private final Map<ClientId, End<D>> ends = new LinkedHashMap<>();

    /** The tombstones that wait only for a slice, oldest first. */
    private final Map<ClientId, DistroRecord<D>> due = new LinkedHashMap<>();

    /** {@code catchingUp} is whether this node serves, but may lack records of some member. */
    DeferredEnds(
            LocalNode<K, D> node,
            Replica<K, D> replica,
            GuardedListener<K, D> listener,
            BooleanSupplier serving,
            BooleanSupplier catchingUp) {
        this.node = node;
        this.replica = replica;
        this.listener = listener;
        this.serving = serving;
        this.catchingUp = catchingUp;
        this.nextSlice = new WakeUp(node.ports().clock(), node.ports().timer(), this::applySlice);
        this.ofMessage = Slice.begin(node.ports().clock());
    }

    void messageBegins() {
        ofMessage = Slice.begin(node.ports().clock());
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
                || record.cause() == Cause.WITHDRAWN
                || node.owns(known)) {
            return false;
        }
        // A timeout ends the grace period of a client that has moved a while ago.
        boolean mayHaveMoved = missed || record.cause() == Cause.TIMED_OUT;
        if (!mayHaveMoved || !node.isEnabled(Rule.CATCH_UP) || !catchingUp.getAsBoolean()) {
            return waitsForSlice(known, record);
        }
        long timeoutMillis = node.sync().memberDownAfter().toMillis();
        End<D> end = ends.computeIfAbsent(
                known.client(), any -> new End<>(record, node.nowMillis() + TIMEOUTS_MAX * timeoutMillis));
        orphan(known.client(), end.deadlineMillis() + timeoutMillis);
        return true;
    }

    /** A node that is loading has no commands waiting, and must not become ready with the record. */
    private boolean waitsForSlice(DistroRecord<D> known, DistroRecord<D> tombstone) {
        if (!ofMessage.isOver() || !serving.getAsBoolean()) {
            return false;
        }
        due.put(known.client(), tombstone);
        orphan(known.client(), node.nowMillis() + node.config().ownerLease().toMillis());
        nextSlice.arm(node.nowMillis());
        return true;
    }

    /** An orphan is in no checksum, and loses what its successor deregisters. It is released before it expires. */
    private void orphan(ClientId client, long deadlineMillis) {
        if (replica.orphan(client) == null) {
            replica.orphaned(new Orphan(client, deadlineMillis, Reason.OMITTED));
        }
    }

    /** Applies the ends that are due, or all once this node has caught up. */
    void release() {
        boolean all = !ends.isEmpty() && !catchingUp.getAsBoolean();
        for (Iterator<End<D>> oldest = ends.values().iterator(); oldest.hasNext(); ) {
            End<D> end = oldest.next();
            if (!all && end.deadlineMillis() > node.nowMillis()) {
                break;
            }
            oldest.remove();
            due.putIfAbsent(end.tombstone().client(), end.tombstone());
        }
        applySlice();
    }

    private void applySlice() {
        Slice slice = Slice.begin(node.ports().clock());
        for (Iterator<DistroRecord<D>> oldest = due.values().iterator(); oldest.hasNext(); ) {
            if (slice.isOver()) {
                nextSlice.arm(node.nowMillis());
                return;
            }
            DistroRecord<D> tombstone = oldest.next();
            oldest.remove();
            listener.guard(tombstone.client(), () -> replica.apply(tombstone, null, tombstone.cause(), null));
        }
    }
}
