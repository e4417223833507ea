package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.raft.port.RaftPortMessages.Status;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** What a pod that is asked to stop learns of another member. */
enum PodState {
    RUNNING,

    /** It answers only the leader. This node may still have the former IP address of a restarted pod. */
    HEARD,

    /** It has not caught up, and may crash before it has. */
    STARTING,

    /** See {@link MajorityGuard}. */
    WAITING,

    STOPPING,
    DOWN;

    /** Asks all members at once, and returns the states of the others. Blocks briefly. */
    static Map<ClusterMember, PodState> ask(Group group, List<ClusterMember> members, NodeId self, Executor threads) {
        Map<ClusterMember, CompletableFuture<Optional<Status>>> calls = new HashMap<>();
        for (ClusterMember member : members) {
            calls.put(member, CompletableFuture.supplyAsync(() -> group.tryStatus(member), threads));
        }
        List<String> heard = calls.values().stream()
                .flatMap(call -> call.join().stream())
                .flatMap(status -> status.followers().stream())
                .toList();
        Map<ClusterMember, PodState> states = new HashMap<>();
        calls.forEach((member, call) -> {
            if (!member.id().equals(self)) {
                PodState silent = heard.contains(member.id().value()) ? HEARD : DOWN;
                states.put(member, call.join().map(PodState::of).orElse(silent));
            }
        });
        return states;
    }

    private static PodState of(Status status) {
        if (status.stopping()) {
            return STOPPING;
        }
        if (status.waiting()) {
            return WAITING;
        }
        return status.starting() ? STARTING : RUNNING;
    }

    /** Returns whether each of these that answers has been asked to stop. */
    static boolean allStop(Collection<PodState> states) {
        return !states.contains(RUNNING) && !states.contains(STARTING);
    }

    /** Returns whether the majority can rely on it. */
    boolean stays() {
        return this == RUNNING || this == HEARD || this == WAITING;
    }
}
