package io.registry.server.raft;

import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterChanges;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.net.MemberHosts;
import io.registry.server.net.UnavailablePortException;
import io.registry.server.raft.disk.DiskSpaceCheck;
import io.registry.server.raft.disk.UnusableLogException;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.storage.LogMark;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The components that a cluster member needs in addition to its Raft log. */
record GroupParts(
        Group group,
        Forwarding forwarding,
        CatchUp catchUp,
        ClusterIdentity identity,
        CloneCheck clones,
        Joining joining,
        GroupChanges asLeader,
        ClusterChanges changes,
        @Nullable ScaleDown scaleDown,
        MajorityGuard guard,
        RaftPortServer port,
        InetSocketAddress listen)
        implements Closeable {

    /** Returns null for a standalone node. Does not open the port. */
    static <L extends Forwarding.Log & CatchUp.Log> @Nullable GroupParts of(
            RaftConfig config,
            GroupMembership membership,
            L log,
            LogMark mark,
            DiskSpaceCheck admission,
            MemberHosts hosts,
            RegistryLoop loop,
            LongSupplier nanos,
            ExecutorService threads)
            throws IOException {
        GroupConfig groupConfig = config.group();
        if (groupConfig == null) {
            return null;
        }
        Group group = new Group(config, groupConfig, membership, hosts, nanos);
        CloneCheck clones = new CloneCheck(config, groupConfig, mark, hosts, threads, nanos);
        Forwarding forwarding = new Forwarding(group, log, loop, threads);
        CatchUp catchUp = new CatchUp(log, group, membership, loop, threads, nanos);
        GroupChanges changes =
                new GroupChanges(group, () -> FeatureLevel.of(admission.store().state()));
        Forwarding.Log local = log;
        ClusterChanges forwarded = new ForwardedChanges(group, changes, local::member, loop, threads);
        return new GroupParts(
                group,
                forwarding,
                catchUp,
                new ClusterIdentity(membership, admission.store()),
                clones,
                new Joining(config.self(), group, membership, changes, clones),
                changes,
                forwarded,
                groupConfig.statefulSet() ? new ScaleDown(group, membership, forwarded, loop, threads, nanos) : null,
                new MajorityGuard(group, membership, threads, nanos),
                new RaftPortServer(
                        groupConfig.secret(),
                        groupConfig.tls(),
                        group.foreignNodes,
                        new GroupRequestHandler(config.self(), group, membership, changes, admission, local::member),
                        threads,
                        nanos),
                groupConfig.listen());
    }

    /**
     * Throws {@link UnusableLogException} if the data is that of another cluster name, or if a standalone node has a
     * member's data directory, or the reverse.
     */
    static void checkDirectory(RaftConfig config) throws IOException {
        List<Path> logs = RaftMember.directories(config.directory());
        if (!logs.isEmpty() && !logs.contains(RaftMember.directory(config))) {
            throw new UnusableLogException("registry.cluster.name: " + config.cluster() + ", but the data in "
                    + config.directory() + " was written under another name (expected: that name, because it cannot"
                    + " change; if it was not set, remove the setting; the data is unchanged)");
        }
        boolean formed = !new MembersFile(config.directory()).read().members().isEmpty();
        boolean log = Files.exists(RaftMember.directory(config));
        if (config.group() == null && formed) {
            throw new UnusableLogException("registry.cluster.members: not set, and " + config.directory()
                    + " belongs to a member of a cluster (expected: the members, or another registry.data-dir)");
        }
        if (config.group() != null && !formed && log) {
            throw new UnusableLogException("registry.cluster.members: set, and " + config.directory()
                    + " belongs to a standalone node (expected: another registry.data-dir; to keep the data,"
                    + " take a backup from the standalone node and restore it into the new cluster)");
        }
    }

    void open() throws IOException {
        try {
            port.open(listen);
        } catch (IOException e) {
            throw new UnusableLogException(
                    UnavailablePortException.describe("registry.raft.port", listen.getPort(), e.getMessage()));
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
        group.close();
    }
}
