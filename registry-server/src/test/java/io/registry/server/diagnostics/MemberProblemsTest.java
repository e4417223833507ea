package io.registry.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.DistroStatus;
import io.registry.distro.member.Member;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import io.registry.distro.testkit.VirtualTime;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.Problem;
import io.registry.server.core.persistent.Staleness;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemberProblemsTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private record Fixed(NodeId self, List<ClusterMember> members) implements Membership {
        @Override
        public Optional<NodeId> leader() {
            return Optional.of(self);
        }

        @Override
        public void listen(Listener listener) {}
    }

    @Test
    void aSlowMemberIsNamedWithHowFarItIsBehind() {
        for (int seconds : List.of(12, 90)) {
            assertThat(problems(NodeState.SETTLED, seconds, 1)).singleElement().satisfies(problem -> {
                assertThat(problem.kind()).isEqualTo(Problem.Kind.MEMBER_BEHIND);
                assertThat(problem.text()).startsWith("b:8848 takes changes").endsWith("last " + seconds + " s.");
                assertThat(problem.advice()).contains("catches up when the load falls");
            });
        }
    }

    @Test
    void aShortLagAndALoadAreNoProblem() {
        assertThat(problems(NodeState.SETTLED, 9, 1)).isEmpty();
        assertThat(problems(NodeState.LOADING, 12, 1)).isEmpty();
    }

    @Test
    void aMemberThatAcknowledgesNothingIsNotCalledSlow() {
        assertThat(problems(NodeState.SETTLED, 31, 31))
                .extracting(Problem::text)
                .containsExactly("b:8848 has not acknowledged the changes of 7 clients.");
    }

    private static List<Problem> problems(NodeState state, int lagSeconds, int unansweredSeconds) {
        Member member = new Member(B, 1, true, state, false, 0);
        var peer = new DistroStatus.Peer(member, 7, lagSeconds * 1000L, 0, 0, 0, 0, unansweredSeconds * 1000L);
        var status = new DistroStatus(A, 1, NodeState.SETTLED, false, true, List.of(peer), 0, 0, 0, 0);
        Membership membership =
                new Fixed(A, List.of(new ClusterMember(A, "a:8848", "", ""), new ClusterMember(B, "b:8848", "", "")));
        List<Problem> found = new ArrayList<>();
        new MemberProblems(() -> status, membership, () -> Staleness.NONE, ClusterMember::cluster, new VirtualTime())
                .collect(found::add);
        return found;
    }
}
