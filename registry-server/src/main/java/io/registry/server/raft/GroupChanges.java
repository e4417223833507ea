package io.registry.server.raft;

import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.core.model.Fault;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortMessages.Hello;
import io.registry.server.raft.port.RaftPortMessages.Outcome;
import io.registry.server.raft.port.RaftPortMessages.Status;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes membership changes on the leader, one at a time.
 *
 * <p><b>Threading</b>: thread-safe; a change blocks its thread.
 */
final class GroupChanges {

    static final int MEMBERS_MAX = 9;

    private static final Logger LOG = LoggerFactory.getLogger(GroupChanges.class);

    private final Group group;
    private final IntSupplier featureLevel;
    private final AtomicBoolean busy = new AtomicBoolean();

    /** {@code featureLevel} supplies the committed level, which a new member must support. */
    GroupChanges(Group group, IntSupplier featureLevel) {
        this.group = group;
        this.featureLevel = featureLevel;
    }

    private interface Change {
        void run() throws IOException;
    }

    /**
     * Adds or removes a member.
     *
     * @param kind {@link RaftPortMessages#ADD} or {@link RaftPortMessages#REMOVE}
     * @param node an HTTP address; a removal also accepts an id
     */
    Outcome outcome(RaftMember leader, int kind, String node) {
        try {
            exclusively(leader, () -> {
                if (kind == RaftPortMessages.ADD) {
                    add(leader, node);
                } else {
                    remove(leader, node);
                }
            });
            return Outcome.done(0);
        } catch (RegistryException e) {
            return Outcome.refused(e);
        } catch (IOException e) {
            LOG.warn("the members could not be changed: node={} cause={}", node, e.toString());
            return Outcome.refused(Fault.MEMBERS_UNCHANGED.error(String.valueOf(e.getMessage())));
        }
    }

    /**
     * Replaces the member that had the joining node's address, or updates a member's addresses. Blocks until the node
     * has caught up.
     */
    void join(RaftMember leader, ClusterMember joining) throws IOException {
        try {
            exclusively(leader, () -> {
                List<ClusterMember> members = new ArrayList<>(leader.members());
                ClusterMember before = members.stream()
                        .filter(each -> each.id().equals(joining.id()))
                        .findFirst()
                        .orElse(inPlaceOf(members, joining));
                if (before == null) {
                    throw new IOException("address: " + joining.http()
                            + " (expected: that of a member, or to be added by an operator)");
                }
                if (before.equals(joining)) {
                    return;
                }
                if (!before.id().equals(joining.id())) {
                    checkFeatureLevel(joining);
                }
                members.set(members.indexOf(before), joining);
                leader.reconfigure(members);
                LOG.info("a member has changed: before={} now={} raft={}", before, joining, joining.raft());
            });
        } catch (RegistryException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static @Nullable ClusterMember inPlaceOf(List<ClusterMember> members, ClusterMember joining) {
        return members.stream()
                .filter(each -> MemberAddress.same(each.raft(), joining.raft()))
                .findFirst()
                .orElse(null);
    }

    private void exclusively(RaftMember leader, Change change) throws IOException {
        // Without a majority a change could only begin, and would leave a joining node as half a member.
        if (leader.leaderCommit(true).isEmpty()) {
            throw Refusal.noLeader();
        }
        if (!busy.compareAndSet(false, true)) {
            throw Fault.MEMBER_BUSY.error(
                    "another membership change is in progress (expected: one at a time; try again later)");
        }
        try {
            change.run();
        } finally {
            busy.set(false);
        }
    }

    private void add(RaftMember leader, String http) throws IOException {
        List<ClusterMember> members = new ArrayList<>(leader.members());
        if (members.stream().anyMatch(each -> MemberAddress.same(each.http(), http))) {
            throw Fault.MEMBER_EXISTS.error(
                    "address: " + http + " (expected: not that of a member: " + members + ")", http);
        }
        if (members.size() >= MEMBERS_MAX) {
            throw Fault.MEMBERS_FULL.error(
                    "members: " + members.size() + " (expected: less than " + MEMBERS_MAX + " before one is added)",
                    MEMBERS_MAX);
        }
        ClusterMember node = candidate(http, members);
        checkFeatureLevel(node);
        members.add(node);
        LOG.info("a member is being added: member={}", node);
        leader.reconfigure(members);
        LOG.info("a member was added: member={} members={}", node, members.size());
    }

    private void checkFeatureLevel(ClusterMember node) throws IOException {
        int supported = group.status(node.raft()).featureLevel();
        int committed = featureLevel.getAsInt();
        if (supported < committed) {
            throw Fault.MEMBER_OLD.error(
                    "address: " + node.http() + ", a server of feature level " + supported
                            + " (expected: at least the cluster's, " + committed
                            + "; upgrade it to the version of the others)",
                    node.http());
        }
    }

    /**
     * Hands the lead to a member whose disk has room, if there is one.
     *
     * @param eligible selects the members that may take over
     * @param trouble what is wrong with the disk of this member
     */
    void yieldForDisk(RaftMember leader, Predicate<NodeId> eligible, String trouble) {
        try {
            exclusively(leader, () -> {
                List<NodeId> roomy = leader.members().stream()
                        .filter(each -> !leader.is(each.id()) && eligible.test(each.id()) && canSucceed(each))
                        .map(ClusterMember::id)
                        .toList();
                if (!roomy.isEmpty()) {
                    leader.transferLeadership(roomy);
                    LOG.info("leadership transferred, because the disk of this member {}", trouble);
                }
            });
        } catch (IOException | RegistryException e) {
            LOG.debug("leadership not transferred, retrying", e);
        }
    }

    /** Hands the lead to a member that keeps running. Returns false if this member has no such follower. */
    boolean yieldBeforeStop(RaftMember local) throws IOException {
        List<String> followers = local.followers();
        List<NodeId> staying = local.members().stream()
                .filter(each -> followers.contains(each.id().value()) && canSucceed(each))
                .map(ClusterMember::id)
                .toList();
        if (staying.isEmpty()) {
            return false;
        }
        exclusively(local, () -> local.transferLeadership(staying));
        LOG.info("leadership transferred, because this member stops");
        return true;
    }

    private boolean canSucceed(ClusterMember member) {
        return group.tryStatus(member)
                .filter(status -> status.hasRoom() && !status.stopping())
                .isPresent();
    }

    private boolean isStopping(ClusterMember member) {
        return group.tryStatus(member).filter(Status::stopping).isPresent();
    }

    /** Contacts the node at an address and checks that it is waiting to be added. */
    private ClusterMember candidate(String http, List<ClusterMember> members) {
        String raft = group.raftAddress(http);
        Hello hello;
        try {
            hello = group.hello(raft);
        } catch (RaftPortClient.ForeignNode e) {
            throw Fault.MEMBER_USED.error(
                    "address: " + http + ", which belongs to another cluster (expected: a node with a new"
                            + " data directory)",
                    http);
        } catch (IOException e) {
            throw Fault.MEMBER_SILENT.error(
                    "address: " + http + ", which does not answer on its Raft port " + raft + ": " + e.getMessage()
                            + " (expected: a node that was started with the secret and the name of the cluster, and waits)",
                    http,
                    raft);
        }
        ClusterMember node = hello.self();
        if (!MemberAddress.same(node.http(), http)) {
            throw Fault.MEMBER_ALIAS.error(
                    "address: " + http + ", but the node there advertises " + node.http()
                            + " (expected: the address that it advertises)",
                    http,
                    node.http());
        }
        if (hello.known().left()) {
            throw Fault.MEMBER_USED.error(
                    "address: " + http + ", a member that was removed (expected: a node with a new data"
                            + " directory)",
                    http);
        }
        if (members.stream().anyMatch(each -> each.id().equals(node.id()))
                || hello.known().has(node.id())) {
            throw Fault.MEMBER_USED.error(
                    "address: " + http + ", which belongs to a cluster already (expected: a node that waits)", http);
        }
        if (hello.known().members().isEmpty()) {
            throw Fault.MEMBER_LOST.error(
                    "address: " + http + ", which has not found this cluster yet (expected: a node configured with"
                            + " the members' addresses; try again later)",
                    http);
        }
        return node;
    }

    private void remove(RaftMember leader, String node) throws IOException {
        List<ClusterMember> members = new ArrayList<>(leader.members());
        ClusterMember member = members.stream()
                .filter(each -> MemberAddress.same(each.http(), node)
                        || each.id().value().equals(node))
                .findFirst()
                .orElseThrow(
                        () -> Fault.NO_MEMBER.error("member: " + node + " (expected: one of " + members + ")", node));
        members.remove(member);
        List<NodeId> reachable = reachable(leader, members);
        int majority = members.size() / 2 + 1;
        if (reachable.size() < majority) {
            throw Fault.MAJORITY_NEEDED.error(
                    "member: " + member + ", without which " + members.size() + " members are left, of whom "
                            + reachable.size() + " answer (expected: at least " + majority + ", a majority)",
                    members.size(),
                    reachable.size(),
                    majority);
        }
        if (leader.is(member.id())) {
            // Members that leave together would hand the lead back and forth.
            List<NodeId> staying = members.stream()
                    .filter(each -> reachable.contains(each.id()) && !isStopping(each))
                    .map(ClusterMember::id)
                    .toList();
            leader.transferLeadership(staying.isEmpty() ? reachable : staying);
            LOG.info("leadership transferred before this member's removal");
            // The caller retries on the new leader.
            throw Refusal.noLeader();
        }
        leader.reconfigure(members);
        LOG.info("a member was removed: member={} members={}", member, members.size());
    }

    private List<NodeId> reachable(RaftMember leader, List<ClusterMember> members) {
        List<NodeId> reachable = new ArrayList<>();
        for (ClusterMember each : members) {
            try {
                if (leader.is(each.id()) || group.hello(each.raft()).self().id().equals(each.id())) {
                    reachable.add(each.id());
                }
            } catch (IOException e) {
                LOG.debug("no answer from {}", each, e);
            }
        }
        return reachable;
    }
}
