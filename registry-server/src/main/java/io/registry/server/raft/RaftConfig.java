package io.registry.server.raft;

import io.registry.server.core.member.ClusterMember;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the Raft log.
 *
 * @param directory created if missing
 * @param cluster the cluster name, from which the Raft group id is derived
 * @param self this node's advertised addresses
 * @param diskReserve writes are rejected below this many free bytes; 0 disables the check
 * @param entriesPerSnapshot the number of entries after which a snapshot is taken and the log compacted
 * @param group null for a standalone node
 */
public record RaftConfig(
        Path directory,
        String cluster,
        ClusterMember self,
        long diskReserve,
        int entriesPerSnapshot,
        @Nullable GroupConfig group) {

    RaftConfig announcing(ClusterMember published, GroupConfig among) {
        return new RaftConfig(directory, cluster, published, diskReserve, entriesPerSnapshot, among);
    }
}
