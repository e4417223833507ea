package io.registry.server.raft;

import io.registry.server.core.member.ClusterMember;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a pod running after it was asked to stop, for as long as the majority needs it. The controller of a StatefulSet
 * replaces the last pod although an earlier one is down, and obeys no disruption budget. But it touches no further pod
 * until that one has ended, for which the chart's grace period leaves days.
 *
 * <p>A pod announces its stop before the look at the others by which it leaves, so two never rely on each other.
 *
 * <p><b>Threading</b>: the thread that stops the node, which it blocks.
 */
final class MajorityGuard {

    /** Neither a member that crashes soon after each start nor one that misses a call shall end the wait. */
    static final Duration SETTLED_AFTER = Duration.ofSeconds(20);

    /** A prime, so that a coarse clock also varies the pause. */
    private static final int POLL_MILLIS = 499;

    private static final Logger LOG = LoggerFactory.getLogger(MajorityGuard.class);

    private enum Need {
        NEEDED,
        NOT_NOW,
        ALL_STOP
    }

    private final Group group;
    private final GroupMembership membership;
    private final Executor threads;
    private final LongSupplier nanos;

    MajorityGuard(Group group, GroupMembership membership, Executor threads, LongSupplier nanos) {
        this.group = group;
        this.membership = membership;
        this.threads = threads;
        this.nanos = nanos;
    }

    /** Call after the stop is announced. Returns at once when this node's own log no longer {@code works}. */
    void await(BooleanSupplier works) {
        while (works.getAsBoolean() && need() == Need.NEEDED) {
            group.postponeStop();
            LOG.warn("asked to stop, but serving on until the majority can do without this member: mend the pods that"
                    + " are not ready, and delete them if they need the new template");
            awaitSettled(works);
            group.announceStop();
        }
    }

    private void awaitSettled(BooleanSupplier works) {
        long neededNanos = nanos.getAsLong();
        Need need = Need.NEEDED;
        while (works.getAsBoolean()
                && need != Need.ALL_STOP
                && nanos.getAsLong() - neededNanos < SETTLED_AFTER.toNanos()) {
            // Pods that wait in step would announce their stops together again and again.
            int pause = POLL_MILLIS + Math.floorMod(nanos.getAsLong(), POLL_MILLIS);
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, pause, TimeUnit.MILLISECONDS)
                    .join();
            need = need();
            if (need == Need.NEEDED) {
                neededNanos = nanos.getAsLong();
            }
        }
    }

    private Need need() {
        List<ClusterMember> members = membership.members();
        Map<ClusterMember, PodState> others = PodState.ask(group, members, membership.self(), threads);
        Collection<PodState> states = others.values();
        boolean anotherStops = states.contains(PodState.STOPPING) || states.contains(PodState.WAITING);
        if (states.isEmpty() || (anotherStops && PodState.allStop(states))) {
            return Need.ALL_STOP;
        }
        long staying = states.stream().filter(PodState::stays).count();
        // This node counts as stopping. A scale-down removes such members, so that a smaller majority is enough.
        long removed = ScaleDown.removable(members).stream()
                .map(each -> others.getOrDefault(each, PodState.STOPPING))
                .filter(state -> state == PodState.STOPPING || state == PodState.DOWN)
                .count();
        boolean hasMajority = members.size() - Collections.frequency(states, PodState.DOWN) > members.size() / 2;
        return hasMajority && staying <= (members.size() - removed) / 2 ? Need.NEEDED : Need.NOT_NOW;
    }
}
