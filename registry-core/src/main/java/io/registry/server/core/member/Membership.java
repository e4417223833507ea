package io.registry.server.core.member;

import io.registry.distro.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The members of the cluster as committed in the Raft log. Configured lists and DNS names serve only for discovery.
 *
 * <p><b>Threading</b>: any thread.
 */
public interface Membership {

    /** Receives membership changes. */
    @FunctionalInterface
    interface Listener {

        /**
         * Called on the loop, in order, when the members or their addresses change.
         *
         * @param members the new value of {@link Membership#members()}
         */
        void membersChanged(List<ClusterMember> members);
    }

    NodeId self();

    /** Returns the cluster's random id; empty on a standalone node, and until this node has read it from the log. */
    default String clusterId() {
        return "";
    }

    /**
     * Returns all members, ordered by id. All of them vote. A standalone node is the only member. The list is empty
     * until this node knows a cluster, and lacks this node before it joins and after its removal.
     */
    List<ClusterMember> members();

    /** Returns the Raft leader; empty once this member has lost it. */
    Optional<NodeId> leader();

    /** Adds a permanent listener, which must not block. It receives later changes only, not the current members. */
    void listen(Listener listener);

    /** Returns the members without this node. */
    default List<ClusterMember> others() {
        return members().stream().filter(member -> !member.id().equals(self())).toList();
    }

    /** Returns a member's HTTP address; empty if the member or its address is unknown. */
    default String httpOf(NodeId node) {
        return members().stream()
                .filter(member -> member.id().equals(node))
                .findFirst()
                .map(ClusterMember::http)
                .orElse("");
    }

    default boolean includesSelf() {
        return members().stream().anyMatch(member -> member.id().equals(self()));
    }
}
