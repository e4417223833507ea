package io.registry.server.raft.port;

import io.registry.distro.model.NodeId;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which cluster a node belongs to. A cluster that is built anew has the name, secret and addresses of the one before, so
 * only this tells their members apart.
 *
 * @param http the node's advertised address
 * @param clusterId empty until the node has read it from the log
 * @param members empty if the node knows no cluster
 * @param lineage unknown until the log is opened
 */
public record Introduction(String http, String clusterId, List<NodeId> members, Lineage lineage) {

    /** Returns whether a node that has heard an earlier introduction need not hear this one. */
    boolean repeats(@Nullable Introduction earlier) {
        return earlier != null
                && clusterId.equals(earlier.clusterId)
                && members.equals(earlier.members)
                && lineage.onlyExtends(earlier.lineage);
    }

    /** Where an id is missing, the members decide: their ids are random too, and no two clusters share one. */
    boolean isForeignTo(Introduction other) {
        if (lineage.contradicts(other.lineage)) {
            return true;
        }
        if (!clusterId.isEmpty() && !other.clusterId.isEmpty()) {
            return !clusterId.equals(other.clusterId);
        }
        return !members.isEmpty() && !other.members.isEmpty() && Collections.disjoint(members, other.members);
    }
}
