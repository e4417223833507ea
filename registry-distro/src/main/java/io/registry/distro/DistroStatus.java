package io.registry.distro;

import io.registry.distro.member.Member;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import java.util.List;

/**
 * A snapshot of replication state for operators.
 *
 * @param leaving whether this node is shutting down
 * @param majority whether a majority of members is up, counting this node
 * @param peers the other members, ordered by id
 * @param records the number of live records, including orphans
 * @param driftMillis the hybrid clock's lead over the wall clock, or 0
 */
public record DistroStatus(
        NodeId self,
        long incarnation,
        NodeState state,
        boolean leaving,
        boolean majority,
        List<Peer> peers,
        int records,
        int orphans,
        int tombstones,
        long driftMillis) {

    /**
     * Replication state between this node and one peer.
     *
     * @param waiting the number of changes that the peer has not acknowledged
     * @param lagMillis the age of the oldest such change, or of the oldest repair that a ready peer waits for, or 0
     * @param differing the number of buckets whose checksum differs from the peer's
     * @param differingMillis the age of the oldest difference, or 0
     * @param loading the number of buckets still to load from the peer
     * @param setAside the number of records quarantined because the peer cannot accept them
     * @param unansweredMillis how long the peer has acknowledged nothing although a message is in flight, or 0. It stays
     *     short if the peer is merely slow
     */
    public record Peer(
            Member member,
            int waiting,
            long lagMillis,
            int differing,
            long differingMillis,
            int loading,
            int setAside,
            long unansweredMillis) {}
}
