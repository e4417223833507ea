package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.storage.AtomicFile;
import io.registry.server.storage.LogMark;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.PrivateFiles;
import io.registry.server.storage.WarmRestart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a removed member start as a new node. Pods that stop in turn look like a scale-down, and the remaining members may
 * never return. So its state is set aside, as a data directory from which a new cluster can be forced, until it has rejoined.
 */
public final class RemovedMember {

    private static final Logger LOG = LoggerFactory.getLogger(RemovedMember.class);

    private static final String ASIDE = "removed";
    private static final String RAFT = "raft";

    private RemovedMember() {}

    /**
     * Gives a stopped node a new id and no replicated state, if it knows of its removal. Other files stay.
     *
     * @param self gives the node's addresses
     */
    public static void reset(Path dataDir, Function<NodeId, ClusterMember> self) throws IOException {
        Path log = dataDir.resolve(RAFT);
        MembersFile members = new MembersFile(log);
        KnownMembers known = members.read();
        if (!known.left()) {
            return;
        }
        try (NodeIdentity identity = NodeIdentity.inspect(dataDir)) {
            Path aside = dataDir.resolve(ASIDE);
            LOG.info(
                    "this node was removed from the cluster, and joins it as a new member; its state is kept until then: formerId={} state={}",
                    identity.id(),
                    aside);
            if (Files.exists(log)) {
                FileUtils.deleteFully(aside);
                PrivateFiles.makeDirectory(aside);
                identity.copyTo(aside);
                List<ClusterMember> before = new ArrayList<>(known.members());
                before.add(self.apply(identity.id()));
                new MembersFile(aside.resolve(RAFT))
                        .write(new KnownMembers(known.index() - 1, before, false, known.clusterId()));
                Files.move(log, aside.resolve(RAFT));
                AtomicFile.syncDirectory(aside);
            }
            WarmRestart.delete(dataDir);
            identity.reach(LogMark.EMPTY);
            identity.replaceId(NodeIdentity.newId());
            // Last, so that the start after a crash repeats the rest.
            members.delete();
        }
    }

    /** Deletes the state that was set aside, if it is that of the cluster with which the node has now caught up. */
    static void rejoined(Path log, String clusterId) {
        Path aside = log.resolveSibling(ASIDE);
        try {
            if (new MembersFile(aside.resolve(RAFT)).read().clusterId().equals(clusterId)) {
                // The log first, so that the start after a crash repeats the rest.
                FileUtils.deleteFully(aside.resolve(RAFT));
                FileUtils.deleteFully(aside);
            } else if (Files.exists(aside)) {
                LOG.warn("keeping the state of an earlier cluster; delete it if it is not needed: state={}", aside);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "the state from before this node's removal was not deleted: state={} cause={}",
                    aside,
                    e.toString());
        }
    }
}
