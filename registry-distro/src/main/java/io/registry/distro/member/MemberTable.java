package io.registry.distro.member;

import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The failure detector for the other members: a member is up if it sent a message within the timeout. Membership itself
 * is decided elsewhere.
 *
 * <p><b>Threading:</b> runs on the owner's loop.
 */
public final class MemberTable {

    /** Classifies the sender of a message. */
    public enum SenderStatus {
        /** An earlier incarnation or a non-member. The message must be ignored. */
        STALE,
        /** A member that was already up. */
        KNOWN,
        /** A member that was down and has the same incarnation. */
        RETURNED,
        /** A new incarnation, or the first one seen. */
        RESTARTED
    }

    private static final class Entry {
        private long incarnation;
        private long lastSeenMillis;
        private boolean up;
        private long upSinceMillis;
        private long resumedMillis = Long.MIN_VALUE / 2;
        private NodeState state = NodeState.LOADING;
        private boolean leaving;

        Entry(long nowMillis) {
            lastSeenMillis = nowMillis;
        }
    }

    private final NodeId self;
    private final long downAfterMillis;
    private final Map<NodeId, Entry> others = new TreeMap<>();
    private boolean selfIsMember;

    public MemberTable(NodeId self, long downAfterMillis) {
        this.self = self;
        this.downAfterMillis = downAfterMillis;
    }

    /** Sets the members, including this node; returns the removed ones in order. */
    public List<NodeId> configure(Collection<NodeId> members, long nowMillis) {
        List<NodeId> gone = new ArrayList<>();
        for (NodeId known : others.keySet()) {
            if (!members.contains(known)) {
                gone.add(known);
            }
        }
        gone.forEach(others::remove);
        selfIsMember = members.contains(self);
        for (NodeId member : members) {
            if (!member.equals(self)) {
                others.computeIfAbsent(member, id -> new Entry(nowMillis));
            }
        }
        return gone;
    }

    /** Records that a message arrived from a node. */
    public SenderStatus onMessage(NodeId node, long incarnation, long nowMillis) {
        Entry entry = others.get(node);
        if (entry == null || incarnation < entry.incarnation) {
            return SenderStatus.STALE;
        }
        if (incarnation == entry.incarnation && isStalled(entry, nowMillis)) {
            entry.resumedMillis = nowMillis;
        }
        entry.lastSeenMillis = nowMillis;
        if (incarnation > entry.incarnation) {
            entry.incarnation = incarnation;
            entry.state = NodeState.LOADING;
            entry.leaving = false;
            entry.up = true;
            entry.upSinceMillis = nowMillis;
            return SenderStatus.RESTARTED;
        }
        if (entry.up) {
            return SenderStatus.KNOWN;
        }
        entry.up = true;
        entry.upSinceMillis = nowMillis;
        return SenderStatus.RETURNED;
    }

    /** Stores a member's reported state; returns whether it changed. */
    public boolean updateState(NodeId node, NodeState state, boolean leaving) {
        Entry entry = others.get(node);
        if (entry == null || (entry.state == state && entry.leaving == leaving)) {
            return false;
        }
        entry.state = state;
        entry.leaving = leaving;
        return true;
    }

    /** Marks timed-out members down, and returns them in order. */
    public List<Member> downs(long nowMillis) {
        List<Member> downs = new ArrayList<>();
        others.forEach((node, entry) -> {
            if (entry.up && nowMillis - entry.lastSeenMillis > downAfterMillis) {
                entry.up = false;
                downs.add(snapshot(node, entry, nowMillis));
            }
        });
        return downs;
    }

    /** Returns the configured members other than this node, in order. */
    public List<NodeId> others() {
        return List.copyOf(others.keySet());
    }

    public boolean isUp(NodeId node) {
        Entry entry = others.get(node);
        return entry != null && entry.up;
    }

    /** Whether another member has been up for the given time without an outage or restart. */
    public boolean isUpFor(NodeId node, long millis, long nowMillis) {
        Entry entry = others.get(node);
        return entry != null && entry.up && nowMillis - entry.upSinceMillis >= millis;
    }

    /** Whether all other members have been up for the given time without an outage or restart. */
    public boolean areUpFor(long millis, long nowMillis) {
        return others.keySet().stream().allMatch(node -> isUpFor(node, millis, nowMillis));
    }

    /**
     * Whether another member may be frozen, or has just resumed.
     *
     * @param silentMillisMax a member that has been silent for longer is taken for dead
     * @param resumedMillisMax how long a member counts after its silence, unless it has restarted
     */
    public boolean hasStalledMember(long silentMillisMax, long resumedMillisMax, long nowMillis) {
        return others.values().stream()
                .anyMatch(entry -> (isStalled(entry, nowMillis) && nowMillis - entry.lastSeenMillis <= silentMillisMax)
                        || nowMillis - entry.resumedMillis <= resumedMillisMax);
    }

    /** Half the timeout suffices, because a client's own timeout may end before the member counts as down. */
    private boolean isStalled(Entry entry, long nowMillis) {
        return entry.incarnation > 0 && !entry.leaving && nowMillis - entry.lastSeenMillis > downAfterMillis / 2;
    }

    /** Returns a member's latest known incarnation, or 0. */
    public long incarnation(NodeId node) {
        Entry entry = others.get(node);
        return entry == null ? 0 : entry.incarnation;
    }

    /** Whether a majority of members is up, counting this node. Always true with one or two members. */
    public boolean seesMajority() {
        int configured = others.size() + (selfIsMember ? 1 : 0);
        if (configured < 3) {
            return true;
        }
        long up = others.values().stream().filter(entry -> entry.up).count() + (selfIsMember ? 1 : 0);
        return up * 2 > configured;
    }

    public @Nullable Member find(NodeId node, long nowMillis) {
        Entry entry = others.get(node);
        return entry == null ? null : snapshot(node, entry, nowMillis);
    }

    /** Returns snapshots of the other members, in order. */
    public List<Member> snapshots(long nowMillis) {
        List<Member> snapshots = new ArrayList<>();
        others.forEach((node, entry) -> snapshots.add(snapshot(node, entry, nowMillis)));
        return snapshots;
    }

    private static Member snapshot(NodeId node, Entry entry, long nowMillis) {
        return new Member(
                node, entry.incarnation, entry.up, entry.state, entry.leaving, nowMillis - entry.lastSeenMillis);
    }
}
