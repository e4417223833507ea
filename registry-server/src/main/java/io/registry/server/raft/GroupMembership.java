package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import io.registry.server.raft.port.KnownMembers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The committed member list, also stored in a file for use while the Raft log is closed. Updates with an older index
 * are ignored, because opening the log replays all membership changes.
 *
 * <p><b>Threading</b>: thread-safe. The lock gives updates, file writes and notifications the same order.
 */
final class GroupMembership implements Membership {

    private static final Logger LOG = LoggerFactory.getLogger(GroupMembership.class);

    private final NodeId self;
    private final RegistryLoop loop;

    /** Null for a standalone node. */
    private final @Nullable MembersFile file;

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private volatile KnownMembers known;
    private volatile @Nullable NodeId leader;
    private volatile BooleanSupplier stillLeads = () -> false;

    GroupMembership(RaftConfig config, RegistryLoop loop) throws IOException {
        this.self = config.self().id();
        this.loop = loop;
        boolean standalone = config.group() == null;
        this.file = standalone ? null : new MembersFile(config.directory());
        this.known = file == null ? new KnownMembers(0, List.of(config.self()), false) : file.read();
    }

    KnownMembers known() {
        return known;
    }

    /**
     * Adopts the member list committed at an index.
     *
     * @throws IOException if the file cannot be written; the list still takes effect
     */
    void learn(long index, List<ClusterMember> members) throws IOException {
        lock.lock();
        try {
            if (file == null || index <= known.index()) {
                return;
            }
            KnownMembers before = known;
            KnownMembers updated = new KnownMembers(index, members, false, before.clusterId());
            if (!updated.has(self) && (before.left() || before.has(self))) {
                updated = new KnownMembers(index, members, true, before.clusterId());
            }
            known = updated;
            List<ClusterMember> all = updated.members();
            if (!all.equals(before.members())) {
                // One task per listener, so that a failing listener does not affect the others.
                listeners.forEach(listener -> loop.post(() -> listener.membersChanged(all)));
                if (before.index() > 0) {
                    LOG.info("the members have changed: members={}", all);
                }
            }
            file.write(updated);
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #learn}, but only logs a failure to write the file. */
    void learnAnyway(long index, List<ClusterMember> members) {
        try {
            learn(index, members);
        } catch (IOException e) {
            LOG.warn("the list of members was not written: file={} cause={}", file, e.toString());
        }
    }

    /** Adopts the cluster's id, unless this node has one. It takes effect only once it is stored. */
    void identify(String clusterId) throws IOException {
        lock.lock();
        try {
            if (file != null && known.clusterId().isEmpty()) {
                KnownMembers identified = new KnownMembers(known.index(), known.members(), known.left(), clusterId);
                file.write(identified);
                known = identified;
                LOG.info("the cluster has an id: id={}", clusterId);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Makes this node one that knows no cluster. */
    void forget() throws IOException {
        lock.lock();
        try {
            if (file != null) {
                file.delete();
            }
            known = KnownMembers.NOTHING;
            leader = null;
            listeners.forEach(listener -> loop.post(() -> listener.membersChanged(List.of())));
        } finally {
            lock.unlock();
        }
    }

    /** Ratis reports each new leader, but not the loss of one. {@code still} must not block. */
    void leads(NodeId member, BooleanSupplier still) {
        stillLeads = still;
        leader = member;
    }

    /** Returns whether this node has been removed from the cluster. */
    boolean left() {
        return known.left();
    }

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public String clusterId() {
        return known.clusterId();
    }

    @Override
    public List<ClusterMember> members() {
        return known.members();
    }

    @Override
    public Optional<NodeId> leader() {
        return Optional.ofNullable(leader).filter(last -> stillLeads.getAsBoolean());
    }

    @Override
    public void listen(Listener listener) {
        listeners.add(listener);
    }
}
