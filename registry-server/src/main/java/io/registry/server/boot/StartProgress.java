package io.registry.server.boot;

import io.registry.server.api.admin.NodeInfo;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.Problem;
import io.registry.server.raft.RaftLog;
import io.registry.server.settings.ClusterSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Says what a node that does not serve yet is waiting for. Any thread. */
final class StartProgress {

    private static final String LOADING = "It is loading its state.";

    private final ClusterSettings cluster;
    private final NodeInfo info;
    private final Readiness readiness;
    private final RaftLog raft;
    private final Membership membership;

    StartProgress(ClusterSettings cluster, NodeInfo info, Readiness readiness, RaftLog raft) {
        this.cluster = cluster;
        this.info = info;
        this.readiness = readiness;
        this.raft = raft;
        this.membership = raft.membership();
    }

    /** Returns null once the node has started. Not polled like other problems, so that it ends with the start. */
    @Nullable
    Problem problem() {
        if (readiness.phase() != Readiness.Phase.STARTING) {
            return null;
        }
        if (cluster.alone() || membership.includesSelf()) {
            return starting("loading", LOADING, "Wait; if it lasts, read its log.");
        }
        List<ClusterMember> members = membership.members();
        if (members.isEmpty()) {
            String awaited = raft.waitingFor();
            return starting(
                            "forming",
                            "To form the cluster it is waiting for " + awaited + ".",
                            "Start every member, with the same list of members and the same secret.")
                    .with("members", awaited);
        }
        String others =
                String.join(", ", members.stream().map(ClusterMember::http).toList());
        return starting(
                        "joining",
                        "It is waiting to be added to the cluster of " + others + ".",
                        "Add it with POST /nacos/v3/admin/core/cluster/member?address=" + cluster.advertise()
                                + " on a member.")
                .with("members", others)
                .with("address", String.valueOf(cluster.advertise()));
    }

    private Problem starting(String reason, String state, String advice) {
        return new Problem(
                        Problem.Kind.NOT_SERVING,
                        Problem.Severity.CRITICAL,
                        info.address(),
                        "This server is starting. " + state,
                        advice,
                        info.startedMillis())
                .because(reason);
    }

    /** One sentence for callers who are not logged in: it names no member, file or connection error. */
    String outline() {
        if (cluster.alone() || membership.includesSelf()) {
            return LOADING;
        }
        return membership.members().isEmpty()
                ? "To form the cluster it is waiting for other members; its log names them."
                : "It is waiting to be added to its cluster.";
    }
}
