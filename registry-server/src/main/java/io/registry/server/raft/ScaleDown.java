package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterChanges;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the members that a StatefulSet has lost. Kubernetes does not tell a pod why it stops, so two rules stand in:
 *
 * <ul>
 *   <li>Updates and evictions stop one pod at a time, and a scale-down all surplus pods at once. So a member that stops
 *       while another is stopping or down removes those that are down, and then itself, while it still has its vote.
 *       Each announces its stop before it looks at the others, so at most one takes itself for the only one.
 *   <li>The leader removes a member that has been silent and missing from the lookup for a while.
 * </ul>
 *
 * <p>The first three members always stay. One that was removed needlessly joins again at its next start.
 *
 * <p>Other signals fall short: a Helm hook misses {@code kubectl scale}, a mounted ConfigMap changes only after the pods
 * have stopped, and the API of Kubernetes needs a token.
 *
 * <p><b>Threading</b>: {@link #removeVanished} and {@link #dropFormerState} on the log's thread; the others
 * on the thread that stops the node.
 */
final class ScaleDown {

    /** A pod has no DNS record while it is rescheduled. */
    static final Duration VANISHED_AFTER = Duration.ofMinutes(2);

    private static final int MEMBERS_MIN = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(ScaleDown.class);

    private final Group group;
    private final GroupMembership membership;
    private final ClusterChanges changes;
    private final RegistryLoop loop;
    private final Executor threads;
    private final LongSupplier nanos;
    private final Map<ClusterMember, Long> missingSinceNanos = new HashMap<>();
    private List<ClusterMember> membersAtStop = List.of();
    private boolean rejoined;
    private volatile String lastRefusal = "";

    ScaleDown(
            Group group,
            GroupMembership membership,
            ClusterChanges changes,
            RegistryLoop loop,
            Executor threads,
            LongSupplier nanos) {
        this.group = group;
        this.membership = membership;
        this.changes = changes;
        this.loop = loop;
        this.threads = threads;
        this.nanos = nanos;
    }

    /** Runs one check; blocks while it removes a member. */
    void removeVanished(RaftMember local) {
        List<String> listed = group.listed();
        List<String> followers = local.followers();
        // Only a leader has followers, and a lookup that lacks it is not to be believed.
        boolean judges = !followers.isEmpty() && MemberAddress.isAmong(membership.httpOf(membership.self()), listed);
        List<ClusterMember> missing = removable(membership.members()).stream()
                .filter(each -> judges
                        && !MemberAddress.isAmong(each.http(), listed)
                        && !followers.contains(each.id().value()))
                .toList();
        missingSinceNanos.keySet().retainAll(missing);
        long now = nanos.getAsLong();
        for (ClusterMember member : missing) {
            if (now - missingSinceNanos.computeIfAbsent(member, first -> now) >= VANISHED_AFTER.toNanos()) {
                var unused = remove(member, "its pod is gone");
            }
        }
    }

    /** Call about once a second while this node is a member. {@code log} is the directory of its Raft log. */
    void dropFormerState(RaftMember local, Path log) {
        if (!rejoined && local.machine().isCaughtUp() && !membership.clusterId().isEmpty()) {
            rejoined = true;
            RemovedMember.rejoined(log, membership.clusterId());
        }
    }

    /** Call as soon as the node begins to stop. */
    void announceStop() {
        membersAtStop = membership.members();
        group.announceStop();
    }

    /** Call when the clients have left. Refused removals are retried until the log closes. */
    CompletableFuture<@Nullable Void> leave() {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        removeInOrder(surplus(), done);
        return done;
    }

    /** Returns the members that this one must remove before it stops, itself last. */
    private List<ClusterMember> surplus() {
        List<ClusterMember> removable = removable(membersAtStop);
        if (removable.isEmpty() || !membership.includesSelf()) {
            return List.of();
        }
        Map<ClusterMember, PodState> others = PodState.ask(group, membersAtStop, membership.self(), threads);
        boolean stopsAlone =
                others.values().stream().allMatch(each -> each == PodState.RUNNING || each == PodState.HEARD);
        if (stopsAlone || PodState.allStop(others.values())) {
            return List.of();
        }
        List<ClusterMember> surplus = new ArrayList<>(removable);
        surplus.removeIf(each -> others.get(each) != PodState.DOWN);
        removable.stream().filter(this::isSelf).forEach(surplus::add);
        return surplus;
    }

    private void removeInOrder(List<ClusterMember> members, CompletableFuture<@Nullable Void> done) {
        if (members.isEmpty() || membership.left()) {
            done.complete(null);
            return;
        }
        threads.execute(() -> {
            ClusterMember first = members.get(0);
            if (remove(first, "several members are stopping or down") && (!isSelf(first) || learnOfRemoval())) {
                removeInOrder(members.subList(1, members.size()), done);
            } else {
                var unused = loop.after(RETRY_DELAY, () -> removeInOrder(members, done));
            }
        });
    }

    /** The leader sends a removed member nothing more, but its next start should know. */
    private boolean learnOfRemoval() {
        for (ClusterMember other : membership.others()) {
            try {
                var unused = group.fetchMembers(other.raft());
            } catch (IOException e) {
                LOG.debug("no answer from {}", other, e);
            }
            if (membership.left()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the member is gone. */
    private boolean remove(ClusterMember member, String reason) {
        try {
            changes.remove(member.id().value());
            LOG.info("scaled down, because {}: removed={}", reason, member);
            return true;
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return true;
            }
            if (!lastRefusal.equals(e.getMessage())) {
                lastRefusal = String.valueOf(e.getMessage());
                LOG.info("cannot scale down yet, retrying: member={} cause={}", member, lastRefusal);
            }
            return false;
        }
    }

    private boolean isSelf(ClusterMember member) {
        return member.id().equals(membership.self());
    }

    /** The addresses of pods differ only in their ordinals. */
    static List<ClusterMember> removable(List<ClusterMember> members) {
        return members.stream()
                .sorted(Comparator.comparingInt(
                                (ClusterMember each) -> each.http().length())
                        .thenComparing(ClusterMember::http))
                .skip(MEMBERS_MIN)
                .toList();
    }
}
