package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.member.Member;
import io.registry.distro.member.MemberTable;
import io.registry.distro.message.DistroMessage.Orphaned;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a record has a live owner, and how long an orphan is retained.
 *
 * <p>A silent member may be frozen, so heartbeat instances then get {@linkplain DistroProtocol#heartbeatGraceMillis one
 * owner lease}; for an orphan, it counts from its owner's last message. This applies from 2.5 s of silence until 10 s
 * after the member resumes, on that member too. It ends when the member restarts or has been silent for five minutes,
 * and does not apply after a graceful shutdown.
 *
 * <p>From a member other than its owner, a connection's record is accepted only as an orphan during a load. The owner
 * never takes it back.
 *
 * <p>An orphaned heartbeat instance turns unhealthy once it has outlasted both 30 s and its heartbeat timeout. One that
 * is exempt from timeouts stays until it is deregistered.
 *
 * <p>A node without a majority expires nothing. It resumes 10 s after it has gained one, also at its start.
 *
 * <p>The restart of an owner does not extend a lease that is already running. A member that has itself started
 * meanwhile waits for the end of that lease.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Ownership<K, D> {

    /** An owner that misses this many digests has probably failed, although it is not yet marked down. */
    private static final int DIGESTS_MISSING = 2;

    /** After regaining a majority, a node catches up for this many member timeouts before it expires records. */
    private static final int MAJORITY_SEEN = 2;

    /** A returning member reaches all others within this many member timeouts; each stream has its own backoff. */
    private static final int RETURN_SEEN = 2;

    /** A member that is silent for longer is taken for dead: it refuses connections, so no heartbeat waits for it. */
    private static final Duration FROZEN_MAX = Duration.ofMinutes(5);

    /** Ten years: timers and messages cannot hold every timeout that a client can set. */
    private static final long LIFETIME_MILLIS_MAX = Duration.ofDays(3_650).toMillis();

    private final LocalNode<K, D> node;
    private final Replica<K, D> replica;
    private final MemberTable members;

    /**
     * Deadlines of orphans reported by peers. Several peers may send the same record, and its chunks may arrive after
     * the deadline.
     */
    private final Map<ClientId, Long> reportedOrphans = new TreeMap<>();

    private long minorityMillis = Long.MIN_VALUE / 2;

    Ownership(LocalNode<K, D> node, Replica<K, D> replica, MemberTable members) {
        this.node = node;
        this.replica = replica;
        this.members = members;
    }

    /** Whether the sender, in its current incarnation, is the record's owner. */
    boolean isOwner(NodeId from, NodeId owner, long ownerIncarnation) {
        return from.equals(owner) && ownerIncarnation == members.incarnation(from);
    }

    /** Whether the owner is up in the given incarnation. */
    boolean isOwnerUp(NodeId owner, long ownerIncarnation) {
        Member member = members.find(owner, node.nowMillis());
        return member != null && member.up() && member.incarnation() == ownerIncarnation;
    }

    /** Whether another member has been up for so long that the rest have probably noticed its return too. */
    boolean isSeenByAll(NodeId member) {
        return members.isUpFor(
                member, RETURN_SEEN * node.sync().memberDownAfter().toMillis(), node.nowMillis());
    }

    /** See {@link DistroProtocol#heartbeatGraceMillis}. */
    long heartbeatGraceMillis() {
        long nowMillis = node.nowMillis();
        long returnMillis = RETURN_SEEN * node.sync().memberDownAfter().toMillis();
        boolean resumed = nowMillis - node.ports().clock().standstill().overMillis() <= returnMillis
                && !members.others().isEmpty();
        return resumed || members.hasStalledMember(FROZEN_MAX.toMillis(), returnMillis, nowMillis)
                ? node.config().ownerLease().toMillis()
                : 0;
    }

    /** Stores the deadline of an orphan that a peer reports during loading. The record follows. */
    void learnOrphan(Orphaned orphan) {
        reportedOrphans.merge(orphan.client(), node.nowMillis() + orphan.leftMillis(), Math::max);
    }

    /** Drops reports that expired so long ago that their records will no longer arrive. */
    void pruneReportedOrphans() {
        if (!reportedOrphans.isEmpty()) {
            long longOverMillis = node.nowMillis() - node.sync().loadDeadline().toMillis();
            reportedOrphans.values().removeIf(untilMillis -> untilMillis < longOverMillis);
        }
    }

    /**
     * Whether a record is that of a connection which has probably ended. Only its owner knows, so another member's copy
     * counts only as a reported orphan, and never on the owner itself. Tombstones alone cannot block such a copy, because a
     * slow member can keep it for longer than they last.
     */
    boolean isHearsay(NodeId from, DistroRecord<D> record) {
        return record.kind() == ClientKind.CONNECTION
                && !record.isTombstone()
                && !isOwner(from, record.owner(), record.ownerIncarnation())
                && (node.owns(record) || !reportedOrphans.containsKey(record.client()));
    }

    /** Whether a reported orphan expired before its record arrived. The sender has dropped it too by now. */
    boolean isOver(Orphan mark, DistroRecord<D> record) {
        return mark.reason() == Reason.REPORTED_BY_PEER
                && mark.deadlineMillis() < node.nowMillis()
                && !(record.kind() == ClientKind.BEAT && node.timeouts(record).exempt())
                && mayForget();
    }

    /** Whether records may be expired. */
    boolean mayForget() {
        checkMajority();
        long waitMillis = MAJORITY_SEEN * node.sync().memberDownAfter().toMillis();
        return node.nowMillis() - minorityMillis >= waitMillis || !node.isEnabled(Rule.MAJORITY);
    }

    /** Records the time if this node is in a minority. */
    void checkMajority() {
        if (!members.seesMajority()) {
            minorityMillis = node.nowMillis();
        }
    }

    /** Returns the orphan mark to send to a loading peer for another node's record; null if the owner is live. */
    @Nullable
    Orphan orphan(DistroRecord<D> record) {
        Orphan orphan = replica.orphan(record.client());
        if (orphan != null) {
            return orphan;
        }
        Member owner = members.find(record.owner(), node.nowMillis());
        boolean missing = owner == null
                || owner.silentMillis()
                        > DIGESTS_MISSING * node.sync().digestInterval().toMillis();
        return missing ? silent(record, owner) : null;
    }

    /** Returns the orphan mark for a received record; null if the owner is live. */
    @Nullable
    Orphan mark(NodeId from, DistroRecord<D> record) {
        Long untilMillis = reportedOrphans.get(record.client());
        if (untilMillis == null || record.isTombstone() || isOwner(from, record.owner(), record.ownerIncarnation())) {
            reportedOrphans.remove(record.client());
            return mark(record);
        }
        return until(record, untilMillis, Reason.REPORTED_BY_PEER);
    }

    private @Nullable Orphan mark(DistroRecord<D> record) {
        if (record.isTombstone()) {
            return null;
        }
        if (node.owns(record)) {
            return givenBack(record);
        }
        NodeId owner = record.owner();
        if (owner.equals(node.id())) {
            return restarted(record);
        }
        Member member = members.find(owner, node.nowMillis());
        if (member == null || !member.up()) {
            // Another member passed on a newer version of a listed client, so the owner's silence here proves nothing.
            boolean renewed =
                    record.kind() == ClientKind.BEAT && replica.store().find(record.client()) != null;
            return silent(record, renewed ? null : member);
        }
        return record.ownerIncarnation() < member.incarnation() ? restarted(record) : null;
    }

    /** Marks a heartbeat record that this node wrote and dropped. The node no longer knows whether the client is alive. */
    private Orphan givenBack(DistroRecord<D> record) {
        return until(record, node.nowMillis() + lifetimeMillis(record), Reason.GIVEN_BACK);
    }

    /**
     * Orphans the records of the owner's earlier incarnations. A deadline that a peer reported stays, since it may be the
     * lease of a saved record, whose owner restarts with all the others.
     */
    void ownerRestarted(NodeId owner, long newIncarnation) {
        for (DistroRecord<D> record :
                replica.living(each -> each.owner().equals(owner) && each.ownerIncarnation() < newIncarnation)) {
            Orphan mark = replica.orphan(record.client());
            Orphan restarted = restarted(record);
            if (mark == null
                    || (mark.reason() == Reason.OWNER_DOWN && restarted.deadlineMillis() < mark.deadlineMillis())) {
                replica.orphaned(restarted);
            }
        }
    }

    /** Orphans the records of an owner that is down or, if {@code member} is null, removed. */
    void ownerDown(NodeId owner, @Nullable Member member) {
        for (DistroRecord<D> record : replica.living(each -> each.owner().equals(owner))) {
            if (replica.orphan(record.client()) == null) {
                replica.orphaned(silent(record, member));
            }
        }
    }

    Orphan restarted(DistroRecord<D> record) {
        long graceMillis = record.kind() == ClientKind.BEAT
                ? lifetimeMillis(record)
                : node.isEnabled(Rule.RESTART_GRACE)
                        ? node.config().drainGrace().toMillis()
                        : 0;
        return until(record, node.nowMillis() + graceMillis, Reason.OWNER_RESTARTED);
    }

    /** Marks a record from its owner's last message on, or from now on if {@code owner} is null. */
    Orphan silent(DistroRecord<D> record, @Nullable Member owner) {
        long lastSeenMillis = node.nowMillis() - (owner == null ? 0 : owner.silentMillis());
        boolean leaving = owner != null && owner.leaving();
        if (record.kind() == ClientKind.BEAT) {
            Orphan usual = until(record, lastSeenMillis + lifetimeMillis(record), Reason.OWNER_DOWN);
            // The owner may be frozen, with the client's heartbeat waiting at it.
            long graceEndMillis = lastSeenMillis + node.config().ownerLease().toMillis();
            return owner == null || leaving || graceEndMillis <= usual.dueMillis()
                    ? usual
                    : usual.postponedTo(graceEndMillis);
        }
        long leaseMillis = leaving
                ? node.nowMillis() - lastSeenMillis + node.config().drainGrace().toMillis()
                : node.config().ownerLease().toMillis();
        return new Orphan(record.client(), lastSeenMillis + leaseMillis, Reason.OWNER_DOWN);
    }

    /** Marks a heartbeat client's record that its owner no longer lists. */
    Orphan omitted(DistroRecord<D> record) {
        return until(record, node.nowMillis() + lifetimeMillis(record), Reason.OMITTED);
    }

    /** Marks a record from disk. A heartbeat client's lease may stem from an override that has not been loaded yet. */
    Orphan restored(DistroRecord<D> record, Duration lease) {
        long maxMillis = record.kind() == ClientKind.BEAT
                ? LIFETIME_MILLIS_MAX
                : node.config().ownerLease().toMillis();
        return until(record, node.nowMillis() + Math.min(lease.toMillis(), maxMillis), Reason.RESTORED);
    }

    /** Returns how long a heartbeat client's record lasts as an orphan: at least as long as it would with an owner. */
    long lifetimeMillis(DistroRecord<D> record) {
        long ownMillis = Math.min(node.timeouts(record).deleteMillis(), LIFETIME_MILLIS_MAX);
        return Math.max(node.sync().beatExpiry().toMillis(), ownMillis);
    }

    /** A heartbeat client that outlasts both the usual expiry and its heartbeat timeout is unhealthy for the rest. */
    private Orphan until(DistroRecord<D> record, long deadlineMillis, Reason reason) {
        long unhealthyMillis = 0;
        if (record.kind() == ClientKind.BEAT) {
            long healthyMillis = Math.max(
                    node.sync().beatExpiry().toMillis(), node.timeouts(record).timeoutMillis());
            unhealthyMillis = Math.max(0, lifetimeMillis(record) - healthyMillis);
            long leftMillis = deadlineMillis - node.nowMillis();
            if ((reason == Reason.RESTORED || reason == Reason.REPORTED_BY_PEER) && leftMillis <= unhealthyMillis) {
                // A stored snapshot may ignore the lifetime in these deadlines, so they do not tell the age.
                unhealthyMillis = Math.max(0, leftMillis - healthyMillis);
            }
        }
        return new Orphan(record.client(), deadlineMillis, reason, deadlineMillis - unhealthyMillis);
    }
}
