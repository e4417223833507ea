package io.registry.server.peer;

import io.registry.distro.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The highest incarnation with which each member has authenticated. A lower one belongs to an outdated process.
 *
 * <p><b>Threading</b>: on the peer thread.
 */
final class Incarnations {

    private final Map<NodeId, Long> highest = new HashMap<>();

    /** Records an incarnation, or rejects it as outdated. */
    void see(NodeId node, long incarnation) throws RefusedException {
        long seen = highest.getOrDefault(node, Long.MIN_VALUE);
        if (incarnation < seen) {
            throw new RefusedException(
                    refusalOf(node, incarnation) + seen + "; an older copy of its data directory was started)");
        }
        highest.put(node, incarnation);
    }

    /** Returns how a refusal begins. Every release words it so, and the refused member recognizes it by that. */
    static String refusalOf(NodeId node, long incarnation) {
        return "incarnation of " + node + ": " + incarnation + " (expected: at least ";
    }

    void keepOnly(Set<NodeId> members) {
        highest.keySet().retainAll(members);
    }
}
