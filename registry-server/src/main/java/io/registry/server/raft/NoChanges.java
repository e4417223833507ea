package io.registry.server.raft;

import io.registry.api.error.RegistryException;
import io.registry.server.cluster.ClusterChanges;

/** Rejects membership changes on a standalone node. */
final class NoChanges implements ClusterChanges {

    @Override
    public void add(String address) {
        throw refusal();
    }

    @Override
    public void remove(String member) {
        throw refusal();
    }

    private static RegistryException refusal() {
        return GroupChanges.illegal("this node is standalone (expected: a member of a cluster)");
    }
}
