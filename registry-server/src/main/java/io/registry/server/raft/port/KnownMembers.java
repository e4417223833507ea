package io.registry.server.raft.port;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import java.util.Comparator;
import java.util.List;

/**
 * A member list.
 *
 * @param index the Raft log index that committed it; 0 for the initial list
 * @param left whether this node has been removed
 * @param clusterId see {@link Membership#clusterId}
 */
public record KnownMembers(long index, List<ClusterMember> members, boolean left, String clusterId) {

    public static final KnownMembers NOTHING = new KnownMembers(-1, List.of(), false);

    /** A list whose cluster has no known id. */
    public KnownMembers(long index, List<ClusterMember> members, boolean left) {
        this(index, members, left, "");
    }

    public KnownMembers {
        members =
                members.stream().sorted(Comparator.comparing(ClusterMember::id)).toList();
    }

    public boolean has(NodeId id) {
        return members.stream().anyMatch(member -> member.id().equals(id));
    }
}
