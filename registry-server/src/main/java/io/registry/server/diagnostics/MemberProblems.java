package io.registry.server.diagnostics;

import io.registry.distro.DistroStatus;
import io.registry.distro.member.Member;
import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports replication problems between this node and the other members. On the loop. */
public final class MemberProblems implements ProblemSource {

    /** Shorter differences are normal: replication repairs them within seconds. */
    private static final Duration DIFFERENCE_MAX = Duration.ofSeconds(30);

    private static final Duration DRIFT_MAX = Duration.ofSeconds(5);

    private final Supplier<DistroStatus> replication;
    private final Membership membership;
    private final DistroClock clock;

    public MemberProblems(Supplier<DistroStatus> replication, Membership membership, DistroClock clock) {
        this.replication = replication;
        this.membership = membership;
        this.clock = clock;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        int members = membership.members().size();
        if (members < 2) {
            return;
        }
        DistroStatus status = replication.get();
        if (!status.majority()) {
            found.accept(new Problem(
                            Kind.NO_MAJORITY,
                            Severity.CRITICAL,
                            address(membership.self()),
                            "This member reaches fewer than " + (members / 2 + 1) + " of the " + members
                                    + " members, itself included. Persistent instances, settings and accounts cannot be changed.",
                            "Start the members that are down, or repair the network between them.",
                            0)
                    .because("no-majority")
                    .with("needed", members / 2 + 1)
                    .with("total", members));
        }
        if (status.driftMillis() > DRIFT_MAX.toMillis()) {
            found.accept(new Problem(
                            Kind.CLOCK,
                            Severity.WARNING,
                            address(status.self()),
                            "The clock of this member is " + status.driftMillis() / 1000
                                    + " s behind that of another one.",
                            "Compare the clocks of all members, and have NTP set them.",
                            0)
                    .because("clock-behind")
                    .with("seconds", status.driftMillis() / 1000));
        }
        status.peers().forEach(peer -> between(peer, found));
    }

    private void between(DistroStatus.Peer peer, Consumer<Problem> found) {
        Member member = peer.member();
        String address = address(member.id());
        if (!member.up()) {
            found.accept(new Problem(
                            Kind.MEMBER_DOWN,
                            Severity.WARNING,
                            address,
                            "Member " + address + " is unreachable. Its clients use the others.",
                            "Start it again. If it will not come back, remove it from the cluster.",
                            clock.wallMillis() - member.silentMillis())
                    .because("unreachable"));
            return;
        }
        if (peer.differingMillis() > DIFFERENCE_MAX.toMillis()) {
            found.accept(new Problem(
                            Kind.MEMBERS_DIFFER,
                            Severity.WARNING,
                            address,
                            "The ephemeral instances that member " + address + " owns differ on another member.",
                            "Find the service with cluster/distro/service?compare=true, and have it repaired.",
                            clock.wallMillis() - peer.differingMillis())
                    .because("records-differ"));
        }
        if (peer.waiting() > 0 && peer.lagMillis() > DIFFERENCE_MAX.toMillis()) {
            found.accept(new Problem(
                            Kind.MEMBER_BEHIND,
                            Severity.WARNING,
                            address,
                            "Member " + address + " has not acknowledged the changes of " + peer.waiting()
                                    + " clients.",
                            "Check its load, its log and the network.",
                            clock.wallMillis() - peer.lagMillis())
                    .because("not-acknowledged")
                    .with("count", peer.waiting()));
        }
        if (peer.setAside() > 0) {
            found.accept(new Problem(
                            Kind.RECORDS_SET_ASIDE,
                            Severity.WARNING,
                            address,
                            "Member " + address + " cannot receive the records of " + peer.setAside()
                                    + " clients and serves their old instances.",
                            "Update it, if it is older than the others; the log of the reporting member names the clients.",
                            0)
                    .because("records-set-aside")
                    .with("count", peer.setAside()));
        }
    }

    private String address(NodeId id) {
        String http = membership.httpOf(id);
        return http.isEmpty() ? id.value() : http;
    }
}
