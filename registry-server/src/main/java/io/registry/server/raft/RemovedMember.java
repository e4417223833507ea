package io.registry.server.raft;

import io.registry.server.storage.LogMark;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.WarmRestart;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a removed member start as a new node. The members that committed its removal have all that it acknowledged. */
public final class RemovedMember {

    private static final Logger LOG = LoggerFactory.getLogger(RemovedMember.class);

    private RemovedMember() {}

    /** Deletes the id and the replicated state of a stopped node, if it knows of its removal. Other files stay. */
    public static void reset(Path dataDir) throws IOException {
        Path log = dataDir.resolve("raft");
        MembersFile members = new MembersFile(log);
        if (!members.read().left()) {
            return;
        }
        try (NodeIdentity identity = NodeIdentity.inspect(dataDir)) {
            LOG.info(
                    "this node was removed from the cluster, and joins it as a new member: formerId={}", identity.id());
            FileUtils.deleteFully(log);
            WarmRestart.delete(dataDir);
            identity.reach(LogMark.EMPTY);
            identity.replaceId(NodeIdentity.newId());
            // Last, so that the start after a crash repeats the rest.
            members.delete();
        }
    }
}
