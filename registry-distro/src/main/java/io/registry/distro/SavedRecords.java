package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.member.Member;
import io.registry.distro.member.MemberTable;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Treats the records saved before a restart as a last resort. Each node announces when the snapshot that its orphans stem
 * from was current. A node that hears a member which knows better <i>gives way</i>: it loads that member's orphans in
 * place of its own, and announces that member's time from then on. So the result does not depend on who started first.
 *
 * <p>A node depends on no snapshot once it is settled and has seen a majority. A member knows better if it depends on
 * none, or on one that is over half a lease later. Unless its snapshot is that much older, it also does if it has
 * settled first, or belongs to a majority that was ready before this node restored. No node accepts orphans from one
 * with a clearly older snapshot.
 *
 * <p>The times are those of the hybrid clock, which all members shared while they ran. A wrong wall clock can therefore
 * make two snapshots seem equally old, in which case both count, but does not reverse their order.
 *
 * <p>A node cannot tell whether the others are down or only out of its reach. So a majority must run for a whole lease
 * until its snapshots replace those of a node that was cut off.
 *
 * <p>For an operator this means the following. A member that failed before the others serves older lists or none, until
 * it reaches one with newer lists. If a majority starts without saved instances, a later member discards its own. If
 * one member survives the others by more than 30 s, all list what it saved. If a member failed or was cut off less than
 * a minute before the outage, members may list what either side saved. If it was cut off for longer, the majority's
 * lists win, and changes that reached only that member are missing until their clients register again.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class SavedRecords<K, D> {

    /** The time of a node without a snapshot. */
    static final long NONE = 0;

    /** The time of a snapshot that gives way to any other. */
    static final long UNDATED = 1;

    /** The time of a node that depends on no snapshot any more. */
    private static final long CURRENT = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(SavedRecords.class);

    /** The member to which this node is giving way, as it was at the beginning. */
    private record Source(Member member, long savedMillis) {}

    private final LocalNode<K, D> node;
    private final Versioning versioning;
    private final Replica<K, D> replica;
    private final MemberTable members;
    private final Ownership<K, D> ownership;
    private final Bootstrap bootstrap;
    private final GuardedListener<K, D> listener;
    private final Map<NodeId, PeerView<K, D>> views;
    private final Consumer<NodeId> load;

    /** The orphans that the source has not listed yet. */
    private final Set<ClientId> doubted = new TreeSet<>();

    /** Null once the records are restored or discarded. */
    private @Nullable Collection<SavedRecord<D>> unrestored;

    private long savedMillis = NONE;

    /** The time for a snapshot, once this node depends on none. It stands still during a load and right after a pause. */
    private long currentMillis = UNDATED;

    /** When this node last had all that a majority knew. */
    private long majorityMillis = UNDATED;

    private @Nullable Source source;
    private boolean gaveWayToSettled;

    /** {@code load} requests all buckets of a member, with their orphans. */
    SavedRecords(
            LocalNode<K, D> node,
            Versioning versioning,
            Replica<K, D> replica,
            MemberTable members,
            Ownership<K, D> ownership,
            Bootstrap bootstrap,
            GuardedListener<K, D> listener,
            Map<NodeId, PeerView<K, D>> views,
            Consumer<NodeId> load) {
        this.node = node;
        this.versioning = versioning;
        this.replica = replica;
        this.members = members;
        this.ownership = ownership;
        this.bootstrap = bootstrap;
        this.listener = listener;
        this.views = views;
        this.load = load;
    }

    void keep(Collection<SavedRecord<D>> records, long millis) {
        unrestored = records;
        savedMillis = Math.max(millis, records.isEmpty() ? NONE : UNDATED);
    }

    /** Returns the time for this node's digests. A settled node that announced none would pass for one that kept running. */
    long announcedMillis() {
        return isSettled() ? Math.max(savedMillis, UNDATED) : savedMillis;
    }

    /** See {@link DistroProtocol#savedMillis}. */
    long snapshotMillis() {
        if (savedMillis != CURRENT) {
            return Math.max(savedMillis, UNDATED);
        }
        noteIfCurrent();
        return currentMillis;
    }

    /**
     * A node without a majority cannot tell whether the others are down or out of its reach. So its time runs on just far
     * enough to be later than that of a member which has saved nothing since this node lost it, and of no other.
     */
    private void noteIfCurrent() {
        if (bootstrap.isReady() && !bootstrap.hasPaused()) {
            long nowMillis = versioning.millis();
            if (members.seesMajority()) {
                majorityMillis = nowMillis;
            }
            currentMillis = Math.min(nowMillis, majorityMillis + toleranceMillis() + 1);
        }
    }

    /** Whether this node may still give way. */
    boolean mayGiveWay() {
        return savedMillis != CURRENT;
    }

    boolean isGivingWay() {
        return source != null;
    }

    /** Whether this node is giving way, or will as soon as a member is ready. */
    boolean awaitsBetter() {
        return isGivingWay() || (mayGiveWay() && up().stream().anyMatch(this::knowsBetter));
    }

    /** Whether a member's orphans stem from a clearly older snapshot than this node's do, or are about to. */
    boolean isOutdated(NodeId member) {
        long theirs = savedMillisOf(member);
        return theirs != NONE && isLater(source == null ? savedMillis : source.savedMillis(), theirs);
    }

    /** Restores the saved records as orphans, unless they have been restored or discarded. */
    void restore() {
        Collection<SavedRecord<D>> records = unrestored;
        unrestored = null;
        if (records != null) {
            records.forEach(saved -> listener.guard(saved.record().client(), () -> restore(saved)));
        }
    }

    private void restore(SavedRecord<D> saved) {
        DistroRecord<D> record = saved.record();
        if (saved.lease().toMillis() > 0 && !record.isTombstone() && versioning.accept(record)) {
            replica.apply(record, null, Cause.RESTORED, ownership.restored(record, saved.lease()));
        }
    }

    /** Begins or ends giving way. Call when a member's state or the progress of a load may have changed. */
    void review() {
        if (!mayGiveWay()) {
            // The majority may be lost before the next snapshot.
            noteIfCurrent();
            return;
        }
        Source from = source;
        if (from != null
                && !ownership.isOwnerUp(from.member().id(), from.member().incarnation())) {
            source = null;
            doubted.clear();
        } else if (from != null && view(from.member().id()).isLoaded()) {
            dropUnlisted(from);
        }
        if (isGivingWay() || !mayGiveWay()) {
            return;
        }
        up().stream()
                .filter(member -> member.state().isReady() && knowsBetter(member))
                .max(Comparator.comparingLong(member -> savedMillisOf(member.id())))
                .ifPresent(this::giveWay);
        if (hasKeptRunning() && !awaitsBetter()) {
            savedMillis = CURRENT;
        }
    }

    /** A node must have been able to expire its records. Without a snapshot, it is enough to be part of a ready majority. */
    private boolean hasKeptRunning() {
        return (isSettled() && ownership.mayForget())
                || (savedMillis == NONE && bootstrap.isReady() && isMajority(readyPeers() + 1));
    }

    private boolean isSettled() {
        return bootstrap.state(node.nowMillis()) == NodeState.SETTLED;
    }

    /** Where the snapshots are equally old, a settled member or a ready majority has seen what clients have done since. */
    private boolean knowsBetter(Member member) {
        if (isLater(savedMillisOf(member.id()), savedMillis)) {
            return true;
        }
        if (!member.state().isReady() || isOutdated(member.id())) {
            return false;
        }
        boolean settled = gaveWayToSettled || isSettled();
        return (member.state() == NodeState.SETTLED && !settled) || (unrestored != null && isMajority(readyPeers()));
    }

    private boolean isLater(long millis, long thanMillis) {
        return thanMillis == NONE ? millis != NONE : millis - thanMillis > toleranceMillis();
    }

    /** Members that fail together have found their snapshots current at times up to half a lease apart. */
    private long toleranceMillis() {
        return node.config().ownerLease().toMillis() / 2;
    }

    private void giveWay(Member member) {
        source = new Source(member, savedMillisOf(member.id()));
        if (unrestored != null) {
            unrestored = null;
            savedMillis = NONE;
            bootstrap.moreToLoad();
        }
        replica.living(record -> isInherited(record.client())).forEach(record -> doubted.add(record.client()));
        load.accept(member.id());
    }

    /** Takes the deadline and the content of an orphan from the source, which may have removed instances from it. */
    void listed(NodeId from, RecordUpdate<K, D> update) {
        ClientId client = update.client();
        if (source == null || !source.member().id().equals(from) || !doubted.remove(client)) {
            return;
        }
        DistroRecord<D> own = replica.store().find(client);
        if (own == null
                || !isInherited(client)
                || !(update instanceof RecordUpdate.Whole<K, D> whole)
                || !own.version().equals(update.version())) {
            return;
        }
        Orphan mark = ownership.mark(from, whole.record());
        if (!node.data().changed(own.data(), whole.record().data()).isEmpty()) {
            replica.overwrite(whole.record(), null, Cause.RESTORED, mark);
        } else if (mark != null) {
            replica.orphaned(mark);
        }
    }

    private void dropUnlisted(Source from) {
        int before = replica.store().liveCount();
        for (ClientId client : List.copyOf(doubted)) {
            DistroRecord<D> record = isInherited(client) ? replica.store().find(client) : null;
            if (record != null && awaitsOwner(record, from)) {
                continue;
            }
            doubted.remove(client);
            if (record != null) {
                listener.guard(client, () -> replica.forget(client, Cause.OUTDATED));
            }
        }
        if (replica.store().liveCount() < before) {
            LOG.info(
                    "dropped saved records, because another member has newer data: clients={} member={}",
                    before - replica.store().liveCount(),
                    from.member().id());
        }
        if (doubted.isEmpty()) {
            source = null;
            savedMillis = from.savedMillis();
            gaveWayToSettled |= from.member().state() == NodeState.SETTLED;
        }
    }

    /** The source does not list the records of a third member that lives, and the link to that one may come later. */
    private boolean awaitsOwner(DistroRecord<D> record, Source from) {
        PeerView<K, D> owner = views.get(record.owner());
        return bootstrap.isReady()
                && owner != null
                && !owner.isLoaded()
                && !ownership.isSeenByAll(from.member().id());
    }

    /** Whether a record may stem from a snapshot, of this node or of another, and no owner has confirmed it since. */
    private boolean isInherited(ClientId client) {
        Orphan mark = replica.orphan(client);
        return mark != null
                && (mark.reason() == Reason.RESTORED
                        || mark.reason() == Reason.REPORTED_BY_PEER
                        || mark.reason() == Reason.OWNER_RESTARTED);
    }

    private long savedMillisOf(NodeId id) {
        long announced = view(id).savedMillis();
        Member member = members.find(id, node.nowMillis());
        return announced == NONE && member != null && member.state() == NodeState.SETTLED ? CURRENT : announced;
    }

    private long readyPeers() {
        return up().stream()
                .filter(member -> member.state().isReady() && !isOutdated(member.id()))
                .count();
    }

    private boolean isMajority(long count) {
        return 2 * count > views.size() + 1;
    }

    private List<Member> up() {
        return members.snapshots(node.nowMillis()).stream().filter(Member::up).toList();
    }

    private PeerView<K, D> view(NodeId member) {
        return Objects.requireNonNull(views.get(member));
    }
}
