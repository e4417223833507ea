package io.registry.server.raft;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.raft.disk.UnusableLogException;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortMessages.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks that this node is a member. As needed, it fetches the member list, asks to join
 * or announces changed addresses.
 *
 * <p>A member learns of its removal only by asking the others, because Ratis sends a removed member nothing.
 *
 * <p><b>Threading</b>: one thread at a time; blocks.
 */
final class Joining {

    public enum State {
        /** The node has not joined or found the leader yet. */
        BEHIND,
        /** The node is a regular member. */
        MEMBER,
        /** The node has been removed. */
        LEFT,
        /** The node never joined the cluster that it knows, which has ended or been replaced. */
        STRANDED,
        /** Ratis has closed itself, although the node is not known to have been removed. */
        CLOSED
    }

    /** The member lookup is repeated once in this many checks. */
    private static final int CHECKS_PER_LOOKUP = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);

    private final ClusterMember self;
    private final Group group;
    private final GroupMembership membership;
    private final GroupChanges changes;
    private final CloneCheck clones;
    private boolean waitLogged;
    private String lastRefusal = "";
    private int checks;

    Joining(ClusterMember self, Group group, GroupMembership membership, GroupChanges changes, CloneCheck clones) {
        this.self = self;
        this.group = group;
        this.membership = membership;
        this.changes = changes;
        this.clones = clones;
    }

    /**
     * Runs one check.
     *
     * @param caughtUp whether this member has caught up once, after which finding a leader is not urgent
     * @throws UnusableLogException if this node is the clone of a running member, or advertises its address
     */
    State check(RaftMember member, boolean caughtUp) throws UnusableLogException {
        try {
            return tryCheck(member, caughtUp);
        } catch (UnusableLogException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            LOG.debug("membership check failed, retrying", e);
            return State.BEHIND;
        }
    }

    private State tryCheck(RaftMember member, boolean caughtUp) throws IOException {
        boolean closed = member.isClosed();
        boolean leads = !closed && member.leads();
        String leader = closed ? null : member.leader();
        boolean voter = !closed && member.isVoter();
        if (checks++ % CHECKS_PER_LOOKUP == 0) {
            group.refreshLookup();
        }
        boolean clusterExists = voter && (leads || leader != null) || group.fetchMembers();
        if (membership.left()) {
            return State.LEFT;
        }
        if (closed) {
            return State.CLOSED;
        }
        ClusterMember known = membership.members().stream()
                .filter(each -> each.id().equals(self.id()))
                .findFirst()
                .orElse(null);
        if (known == null) {
            if (!clusterExists && !voter && member.committed() <= 0) {
                waitLogged = false;
                return State.STRANDED;
            }
            clones.beforeJoin(membership.known());
            join();
            return State.BEHIND;
        }
        if (!known.equals(self)) {
            clones.beforeMove(membership.known());
            announceAddresses(member, leads);
        }
        return caughtUp || leads || leader != null && voter ? State.MEMBER : State.BEHIND;
    }

    private void join() {
        boolean replaces = membership.members().stream().anyMatch(each -> MemberAddress.same(each.raft(), self.raft()));
        if (replaces) {
            if (group.join()) {
                LOG.info("joined the Raft group, replacing the previous member at this address");
            }
        } else if (group.isStatefulSet()) {
            askToBeAdded();
        } else if (!waitLogged) {
            waitLogged = true;
            LOG.warn(
                    "this node is not a member of the cluster, and waits, not ready, until an operator adds it: "
                            + "POST /nacos/v3/admin/core/cluster/member?address={} on any of {}",
                    self.http(),
                    membership.members().stream().map(ClusterMember::http).toList());
        }
    }

    /** Asks each member in turn, because only members know the leader. */
    private void askToBeAdded() {
        String refusal = "no leader answers";
        for (ClusterMember member : membership.members()) {
            try {
                Outcome outcome = group.change(
                        member.raft(), RaftPortMessages.ADD, self.http().getBytes(StandardCharsets.UTF_8));
                if (outcome.code().isEmpty()) {
                    LOG.info("joined the Raft group as a new member");
                    // The own log may not have applied the change by the next check.
                    var unused = group.fetchMembers();
                    return;
                }
                if (!outcome.notTaken()) {
                    refusal = outcome.message();
                    break;
                }
            } catch (IOException e) {
                LOG.debug("no answer from {}", member, e);
            }
        }
        if (!refusal.equals(lastRefusal)) {
            lastRefusal = refusal;
            LOG.info("cannot join the cluster yet, retrying: cause={}", refusal);
        }
    }

    private void announceAddresses(RaftMember member, boolean leads) throws IOException {
        if (leads) {
            changes.join(member, self);
        } else {
            group.join();
        }
    }
}
