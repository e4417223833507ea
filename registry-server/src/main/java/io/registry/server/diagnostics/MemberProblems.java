package io.registry.server.diagnostics;

import io.registry.distro.DistroStatus;
import io.registry.distro.member.Member;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.persistent.Staleness;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports replication problems between this node and the other members. On the loop. */
public final class MemberProblems implements ProblemSource {

    private static final Logger LOG = LoggerFactory.getLogger(MemberProblems.class);

    /** Shorter differences are normal: replication repairs them within seconds. */
    private static final Duration DIFFERENCE_MAX = Duration.ofSeconds(30);

    /** A member that keeps up lags by less than a second, and by a few after a lost message or a short pause. */
    private static final Duration LAG_MAX = Duration.ofSeconds(10);

    /** Shorter than a member takes to count as down, so a confirmation from before a crash is too old by then. */
    private static final Duration CONFIRMED_WITHIN = Duration.ofSeconds(3);

    private final Supplier<DistroStatus> replication;
    private final Membership membership;
    private final Supplier<Staleness> staleness;
    private final Function<ClusterMember, String> replicationAddress;
    private final DistroClock clock;
    private final Set<NodeId> diverged = new HashSet<>();

    public MemberProblems(
            Supplier<DistroStatus> replication,
            Membership membership,
            Supplier<Staleness> staleness,
            Function<ClusterMember, String> replicationAddress,
            DistroClock clock) {
        this.replication = replication;
        this.membership = membership;
        this.staleness = staleness;
        this.replicationAddress = replicationAddress;
        this.clock = clock;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        int members = membership.members().size();
        if (members < 2) {
            return;
        }
        DistroStatus status = replication.get();
        boolean onlyRaft = !status.majority() && hasRaftMajority();
        if (onlyRaft) {
            membership.members().stream()
                    .filter(member -> member.id().equals(membership.self()))
                    .forEach(self -> found.accept(Reason.NO_REPLICATION.critical(
                            self.http(), Map.of("address", replicationAddress.apply(self)))));
        } else if (!status.majority() || isAloneOfTwo(status)) {
            Map<String, ?> values = Map.of("needed", members / 2 + 1, "total", members);
            found.accept(Reason.NO_MAJORITY.critical(address(membership.self()), values));
        }
        status.peers().forEach(peer -> between(peer, onlyRaft, found));
    }

    /** Replication goes on with one member of two, but Raft does not. */
    private boolean isAloneOfTwo(DistroStatus status) {
        return status.peers().stream().noneMatch(peer -> peer.member().up()) && !hasRaftMajority();
    }

    private boolean hasRaftMajority() {
        Staleness now = staleness.get();
        return now.isCurrent() && now.age().compareTo(CONFIRMED_WITHIN) < 0;
    }

    private void between(DistroStatus.Peer peer, boolean onlyRaft, Consumer<Problem> found) {
        Member member = peer.member();
        String address = address(member.id());
        logDivergence(peer, address);
        if (!member.up()) {
            // While this member's own port is closed, the silence of the others says nothing about them.
            if (!onlyRaft) {
                found.accept(Reason.UNREACHABLE.warning(address).since(clock.wallMillis() - member.silentMillis()));
            }
            return;
        }
        if (peer.differingMillis() > DIFFERENCE_MAX.toMillis()) {
            found.accept(Reason.RECORDS_DIFFER.warning(address).since(clock.wallMillis() - peer.differingMillis()));
        }
        if (isFarBehind(peer)) {
            found.accept(Reason.FAR_BEHIND
                    .warning(address, Map.of("seconds", peer.lagMillis() / 1000))
                    .since(clock.wallMillis() - peer.lagMillis()));
        } else if (peer.waiting() > 0 && peer.lagMillis() > DIFFERENCE_MAX.toMillis()) {
            found.accept(Reason.NOT_ACKNOWLEDGED
                    .warning(address, Map.of("count", peer.waiting()))
                    .since(clock.wallMillis() - peer.lagMillis()));
        }
        if (peer.setAside() > 0) {
            found.accept(Reason.RECORDS_SET_ASIDE.warning(address, Map.of("count", peer.setAside())));
        }
    }

    /** Whether a member serves old lists although it acknowledges what it gets. */
    private static boolean isFarBehind(DistroStatus.Peer peer) {
        return peer.member().state().isReady()
                && peer.lagMillis() > LAG_MAX.toMillis()
                && peer.unansweredMillis() <= LAG_MAX.toMillis();
    }

    private void logDivergence(DistroStatus.Peer peer, String address) {
        Member member = peer.member();
        long millis = member.up()
                ? Math.max(peer.differingMillis(), peer.waiting() > 0 ? peer.lagMillis() : 0)
                : member.silentMillis();
        if (millis > DIFFERENCE_MAX.toMillis()) {
            if (diverged.add(member.id())) {
                LOG.warn(
                        "replication does not converge, so members may serve different lists: member={} up={} seconds={}",
                        address,
                        member.up(),
                        millis / 1000);
            }
        } else if (member.up() && peer.differing() == 0 && diverged.remove(member.id())) {
            LOG.info("replication has converged again: member={}", address);
        }
    }

    private String address(NodeId id) {
        String http = membership.httpOf(id);
        return http.isEmpty() ? id.value() : http;
    }
}
