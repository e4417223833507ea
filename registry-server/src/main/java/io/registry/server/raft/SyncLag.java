package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how long the entries of the log wait for this member's disk, and on a leader for each follower's. Ratis commits
 * nothing that the leader has not synced, and its heartbeats go on meanwhile, so no follower takes over by itself.
 *
 * <p><b>Threading</b>: {@link #lag} from any thread, the rest from one thread at a time.
 */
final class SyncLag {

    /** A disk that needs this long is named as the cause of a timeout, and its member takes over from no other. */
    static final Duration SLOW = Duration.ofSeconds(1);

    /** Longer than {@link Forwarding#TIMEOUT}, so the lead moves only after a write has failed. */
    static final Duration STALLED = Duration.ofSeconds(3);

    /** How long a follower counts as slow afterwards. Of disks that stall together, one may recover a little earlier. */
    private static final Duration SLOW_REMEMBERED = Duration.ofSeconds(5);

    /** The log had reached this index at this time. */
    private record Reached(long index, long nanos) {}

    private final Deque<Reached> reached = new ArrayDeque<>();
    private final Map<NodeId, Long> slowNanos = new HashMap<>();
    private long lastIndex = -1;

    /** The last entry that has been in the log for {@link #SLOW}. */
    private long dueIndex = -1;

    private List<NodeId> successors = List.of();
    private volatile Duration lag = Duration.ZERO;

    /**
     * Takes a sample. Call several times a second.
     *
     * @param last the last entry of the log
     * @param synced the last entry on this member's disk
     * @param followers the last entry that each other member has acknowledged; empty unless this member leads
     */
    void sample(long nowNanos, long last, long synced, Map<NodeId, Long> followers) {
        if (last < lastIndex) {
            // A new leader has replaced the end of the log.
            reached.clear();
            dueIndex = -1;
        }
        if (last != lastIndex) {
            reached.add(new Reached(last, nowNanos));
            lastIndex = last;
        }
        for (Reached each : reached) {
            if (nowNanos - each.nanos() >= SLOW.toNanos()) {
                dueIndex = Math.max(dueIndex, each.index());
            }
        }
        reached.removeIf(each -> each.index() <= Math.min(synced, dueIndex));
        lag = reached.stream()
                .filter(each -> each.index() > synced)
                .findFirst()
                .map(each -> Duration.ofNanos(nowNanos - each.nanos()))
                .orElse(Duration.ZERO);

        slowNanos.values().removeIf(nanos -> nowNanos - nanos > SLOW_REMEMBERED.toNanos());
        followers.forEach((follower, stored) -> {
            if (stored < dueIndex) {
                slowNanos.put(follower, nowNanos);
            }
        });
        List<NodeId> quick = followers.keySet().stream()
                .filter(follower -> !slowNanos.containsKey(follower))
                .toList();
        successors = isStalled() && 2 * quick.size() > followers.size() + 1 ? quick : List.of();
    }

    /** Returns how long the oldest entry that is not on this member's disk had waited at the latest sample. */
    Duration lag() {
        return lag;
    }

    boolean isStalled() {
        return lag.compareTo(STALLED) >= 0;
    }

    /**
     * Returns the followers that should take over from this leader. There are none unless its disk has stalled and those
     * that keep up are a majority without it, because another leader would otherwise commit nothing either.
     */
    List<NodeId> successors() {
        return successors;
    }
}
