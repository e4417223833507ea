package io.registry.distro.member;

import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;

/**
 * This node's view of another member.
 *
 * @param incarnation the member's latest known generation, or 0
 * @param up whether a message arrived within the member timeout
 * @param state the last reported state
 * @param leaving whether the member announced its shutdown
 * @param silentMillis monotonic time since its last message, or since it was configured if none has arrived
 */
public record Member(NodeId id, long incarnation, boolean up, NodeState state, boolean leaving, long silentMillis) {

    /** Whether heartbeat clients may be assigned to this member. */
    public boolean isTakingClients() {
        return up && state.isReady() && !leaving;
    }
}
