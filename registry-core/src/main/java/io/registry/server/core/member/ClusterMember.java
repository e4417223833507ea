package io.registry.server.core.member;

import io.registry.distro.model.NodeId;

/**
 * A member and its addresses, each {@code host:port} with an IPv6 host in brackets.
 *
 * @param id stays the same when the addresses change
 * @param http the address by which operators identify the member
 * @param cluster the address for Distro replication
 * @param raft the address for Raft; empty for a standalone node, which opens no Raft port
 */
public record ClusterMember(NodeId id, String http, String cluster, String raft) {

    @Override
    public String toString() {
        return http + " (" + id + ")";
    }
}
