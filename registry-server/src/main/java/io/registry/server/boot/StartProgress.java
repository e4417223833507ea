package io.registry.server.boot;

import io.registry.server.cluster.ClusterMember;
import io.registry.server.cluster.Problem;
import io.registry.server.core.command.Readiness;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Says what a node that does not serve yet is waiting for. Any thread. */
final class StartProgress {

    private static final String LOADING = "It is loading its state.";

    private StartProgress() {}

    /** Returns null once the node has started. Not polled like other problems, so that it ends with the start. */
    static @Nullable Problem problem(RegistryNode node) {
        if (node.local.readiness().phase() != Readiness.Phase.STARTING) {
            return null;
        }
        return new Problem(
                Problem.Kind.NOT_SERVING,
                Problem.Severity.CRITICAL,
                node.info.address(),
                "This server is starting. " + describe(node),
                advice(node),
                node.info.startedMillis());
    }

    /** One sentence for callers who are not logged in: it names no member, file or connection error. */
    static String outline(RegistryNode node) {
        if (node.properties.cluster().alone() || node.membership.includesSelf()) {
            return LOADING;
        }
        return node.membership.members().isEmpty()
                ? "To form the cluster it is waiting for other members; its log names them."
                : "It is waiting to be added to its cluster.";
    }

    /** One sentence. */
    private static String describe(RegistryNode node) {
        List<ClusterMember> members = node.membership.members();
        if (node.properties.cluster().alone() || node.membership.includesSelf()) {
            return LOADING;
        }
        if (members.isEmpty()) {
            return "To form the cluster it is waiting for " + node.raft.waitingFor() + ".";
        }
        return "It is waiting to be added to the cluster of "
                + String.join(", ", members.stream().map(ClusterMember::http).toList()) + ".";
    }

    private static String advice(RegistryNode node) {
        if (node.properties.cluster().alone() || node.membership.includesSelf()) {
            return "Wait; if it lasts, read its log.";
        }
        return node.membership.members().isEmpty()
                ? "Start every member, with the same list of members and the same secret."
                : "Add it with POST /nacos/v3/admin/core/cluster/member?address="
                        + node.properties.cluster().advertise() + " on a member.";
    }
}
