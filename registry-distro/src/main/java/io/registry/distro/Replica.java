package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.member.MemberTable;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.store.OwnedSums;
import io.registry.distro.store.ReplicaStore;
import io.registry.distro.store.Tombstones;
import io.registry.distro.task.Slice;
import io.registry.distro.task.WakeUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies local, received and restored records to the store, expires orphans and tombstones, and notifies the listener.
 * Does not check who may write.
 *
 * <p>Maintains checksums per owner. They exclude orphans, except those that this node owns and therefore still lists.
 * Other orphans would look like divergence.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Replica<K, D> {

    private final LocalNode<K, D> node;
    private final GuardedListener<K, D> listener;
    private final Consumer<Orphan> onOrphanEnd;
    private final MemberTable members;
    private final ReplicaStore<D> store;
    private final OwnedSums sums = new OwnedSums();
    private final Orphans orphans = new Orphans();
    private final WakeUp wakeUp;

    /**
     * Creates an empty replica.
     *
     * @param members used to retain tombstones longer while a member is down
     * @param onOrphanEnd removes a due orphan or postpones it
     */
    Replica(LocalNode<K, D> node, GuardedListener<K, D> listener, MemberTable members, Consumer<Orphan> onOrphanEnd) {
        this.node = node;
        this.listener = listener;
        this.members = members;
        this.onOrphanEnd = onOrphanEnd;
        this.store = new ReplicaStore<>(new Tombstones<>(node.config().tombstonesMax()));
        this.wakeUp = new WakeUp(node.ports().clock(), node.ports().timer(), this::onDue);
    }

    ReplicaStore<D> store() {
        return store;
    }

    BucketSums sums(NodeId owner, long ownerIncarnation) {
        return sums.of(owner, ownerIncarnation);
    }

    @Nullable
    Orphan orphan(ClientId client) {
        return orphans.find(client);
    }

    int orphanCount() {
        return orphans.size();
    }

    /** Sets or replaces a live record's orphan mark. */
    void orphaned(Orphan orphan) {
        uncount(orphan.client());
        orphans.mark(orphan);
        count(orphan.client());
        arm();
    }

    void clearOrphan(ClientId client) {
        if (orphans.find(client) != null) {
            uncount(client);
            orphans.clear(client);
            count(client);
            arm();
        }
    }

    /** Returns a copy of the matching live records in a defined order, so the caller may modify the store. */
    List<DistroRecord<D>> living(Predicate<DistroRecord<D>> which) {
        List<DistroRecord<D>> found = new ArrayList<>();
        store.forEach(record -> {
            if (which.test(record)) {
                found.add(record);
            }
        });
        return found;
    }

    /**
     * Stores a record if it is newer, and notifies the listener.
     *
     * @param changedKeys the changed keys, or null to compute them
     * @param cause the cause for the listener, usually the record's
     * @param orphan the record's orphan mark, or null if its owner is live
     * @return whether the record was stored
     */
    boolean apply(DistroRecord<D> record, @Nullable Collection<K> changedKeys, Cause cause, @Nullable Orphan orphan) {
        if (!store.isLater(record)) {
            return false;
        }
        overwrite(record, changedKeys, cause, orphan);
        return true;
    }

    /** Stores a record regardless of its version, and notifies the listener. */
    void overwrite(DistroRecord<D> record, @Nullable Collection<K> changedKeys, Cause cause, @Nullable Orphan orphan) {
        ClientId client = record.client();
        DistroRecord<D> before = store.find(client);
        Collection<K> keys = changedKeys != null ? changedKeys : difference(before, record);
        uncount(client);
        store.keep(record, node.nowMillis());
        if (orphan == null) {
            orphans.clear(client);
        } else {
            orphans.mark(orphan);
        }
        count(client);
        arm();
        if (before != null || !record.isTombstone()) {
            listener.changed(new DistroChange<>(client, before, record, keys, cause));
        } else {
            listener.onTombstone(record);
        }
    }

    /** Changes a record's local data without a new version, and notifies the listener. */
    void amend(DistroRecord<D> before, D data, Collection<K> changedKeys, Cause cause) {
        DistroRecord<D> after = before.withData(data);
        uncount(before.client());
        store.amend(after);
        count(before.client());
        listener.changed(new DistroChange<>(before.client(), before, after, changedKeys, cause));
    }

    /** Drops a live record without a tombstone, and notifies the listener. */
    void forget(ClientId client, Cause cause) {
        DistroRecord<D> before = store.find(client);
        if (before == null) {
            return;
        }
        Collection<K> keys = difference(before, null);
        uncount(client);
        store.forget(client);
        orphans.clear(client);
        arm();
        listener.changed(new DistroChange<>(client, before, null, keys, cause));
    }

    private void count(ClientId client) {
        DistroRecord<D> alive = store.find(client);
        if (alive != null && alive.data() != null && counts(alive)) {
            sums.add(alive, node.data().contentSum(alive.data()));
        }
    }

    private void uncount(ClientId client) {
        DistroRecord<D> alive = store.find(client);
        if (alive != null && alive.data() != null && counts(alive)) {
            sums.remove(alive, node.data().contentSum(alive.data()));
        }
    }

    private boolean counts(DistroRecord<D> alive) {
        return node.owns(alive) || orphans.find(alive.client()) == null;
    }

    private Collection<K> difference(@Nullable DistroRecord<D> before, @Nullable DistroRecord<D> after) {
        D was = before == null ? null : before.data();
        D is = after == null ? null : after.data();
        return was == null && is == null ? List.of() : node.data().changed(was, is);
    }

    private void onDue() {
        long nowMillis = node.nowMillis();
        try {
            store.tombstones().dropUntil(nowMillis - tombstoneTtl(nowMillis).toMillis());
            Slice slice = Slice.begin(node.ports().clock());
            while (!slice.isOver()) {
                Orphan due = orphans.due(nowMillis);
                if (due == null) {
                    break;
                }
                if (!listener.guard(due.client(), () -> onOrphanEnd.accept(due))
                        && due.equals(orphans.find(due.client()))) {
                    // Otherwise it would be due again at once and block the other orphans.
                    long laterMillis = nowMillis + node.sync().memberDownAfter().toMillis();
                    orphaned(due.postponedTo(laterMillis));
                }
            }
        } finally {
            arm();
        }
    }

    /** The longer TTL also applies for a while after a member returns, because resending tombstones takes time. */
    private Duration tombstoneTtl(long nowMillis) {
        Duration ttl = node.config().tombstoneTtl();
        return members.areUpFor(ttl.toMillis(), nowMillis) ? ttl : node.config().tombstoneTtlAway();
    }

    private void arm() {
        Long oldestMillis = store.tombstones().oldestSinceMillis();
        long tombstoneDueMillis = WakeUp.NEVER;
        if (oldestMillis != null) {
            long ttlMillis = node.config().tombstoneTtl().toMillis();
            long nowMillis = node.nowMillis();
            // A tombstone retained for an absent member is checked again after another TTL.
            tombstoneDueMillis =
                    oldestMillis + ttlMillis > nowMillis ? oldestMillis + ttlMillis : nowMillis + ttlMillis;
        }
        wakeUp.arm(Math.min(orphans.earliestMillis(), tombstoneDueMillis));
    }
}
