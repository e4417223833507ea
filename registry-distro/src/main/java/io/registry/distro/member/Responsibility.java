package io.registry.distro.member;

import io.registry.distro.model.Checksum;
import io.registry.distro.model.NodeId;
import java.util.Collection;

/**
 * Assigns addresses to nodes by rendezvous hashing (highest random weight, Thaler and Ravishankar 1998). When a node
 * leaves or returns, only its own addresses move.
 */
public final class Responsibility {

    private Responsibility() {}

    /** Returns the node responsible for {@code ip:port}. There must be at least one node. */
    public static NodeId among(Collection<NodeId> nodes, String address) {
        long of = Checksum.of(address);
        NodeId best = null;
        long bestScore = 0;
        for (NodeId node : nodes) {
            long score = Checksum.of(Checksum.of(node.value()), of);
            if (best == null || score > bestScore || (score == bestScore && node.compareTo(best) < 0)) {
                best = node;
                bestScore = score;
            }
        }
        if (best == null) {
            throw new IllegalArgumentException("nodes: none (expected: at least one)");
        }
        return best;
    }
}
