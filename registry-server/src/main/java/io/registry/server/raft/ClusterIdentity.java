package io.registry.server.raft;

import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.storage.NodeIdentity;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a cluster its random id. The first leader that finds none in the log commits one, and each member keeps the first
 * that it reads there. The id is a switch that no route sets, so members of every release can store it, and a cluster gets
 * it during a rolling upgrade.
 *
 * <p><b>Threading</b>: one thread at a time; blocks.
 */
final class ClusterIdentity {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentity.class);

    private final GroupMembership membership;
    private final PersistentStore store;

    /** The same in each proposal, because the one before may still commit. */
    private final String candidate = newId();

    ClusterIdentity(GroupMembership membership, PersistentStore store) {
        this.membership = membership;
        this.store = store;
    }

    static String newId() {
        return NodeIdentity.newId().value();
    }

    /** Returns the command that commits an id. */
    static PersistentCommand commit(String id) {
        return new AdminCommand.SetSwitch(ClusterSwitches.CLUSTER_ID, id);
    }

    /** Call about once a second. */
    void check(RaftMember member) {
        if (!member.machine().isCaughtUp()) {
            return;
        }
        try {
            // Asked first: a leader that is ready has applied whatever an earlier one may have committed.
            boolean leads = member.leadsReady();
            String stored = store.state().switches().get(ClusterSwitches.CLUSTER_ID);
            if (stored != null) {
                membership.identify(stored);
            }
            String id = membership.clusterId().isEmpty() ? candidate : membership.clusterId();
            // A stored log may also have another cluster's id, from a restored backup.
            if (leads && !id.equals(stored)) {
                // Never forwarded: the next leader decides anew. The next check sees the outcome.
                var unused = member.submit(CommandCodec.encode(commit(id)));
            }
        } catch (IOException | RuntimeException e) {
            // Ratis throws either if it closes the log meanwhile, which must not end the process.
            LOG.warn("the cluster's id was not stored, retrying: cause={}", e.toString());
        }
    }
}
