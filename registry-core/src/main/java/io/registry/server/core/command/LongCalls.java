package io.registry.server.core.command;

import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Limits the long-running calls in flight to each member and queues the rest, which leaves room for forwarded client
 * requests.
 *
 * <p><b>Threading</b>: on the loop; replies complete on any thread.
 */
final class LongCalls<Q, R> {

    /** Half of the channel's limit per member. */
    private static final int IN_FLIGHT_MAX = 128;

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final Members members;
    private final PeerCall<Q, R> call;
    private final Map<NodeId, Lane> lanes = new TreeMap<>();

    private final class Lane {
        int inFlight;
        final Queue<QueuedCall<Q, R>> queued = new ArrayDeque<>();
    }

    private record QueuedCall<Q, R>(long untilMillis, Function<Duration, Q> question, CompletableFuture<R> reply) {}

    LongCalls(RegistryLoop loop, DistroClock clock, Members members, PeerCall<Q, R> call) {
        this.loop = loop;
        this.clock = clock;
        this.members = members;
        this.call = call;
    }

    /**
     * Sends a command when a slot is free.
     *
     * @param within the total time for queueing and execution
     * @param grace extra time for the reply to arrive
     * @param question builds the command from the remaining time
     * @return the reply; fails as {@link Members#ask} does
     */
    CompletableFuture<R> ask(NodeId member, Duration within, Duration grace, Function<Duration, Q> question) {
        CompletableFuture<R> reply = new CompletableFuture<>();
        Lane lane = lanes.computeIfAbsent(member, id -> new Lane());
        lane.queued.add(new QueuedCall<>(clock.monotonicMillis() + within.toMillis(), question, reply));
        next(member, lane, grace);
        return reply;
    }

    private void next(NodeId member, Lane lane, Duration grace) {
        while (lane.inFlight < IN_FLIGHT_MAX) {
            QueuedCall<Q, R> queued = lane.queued.poll();
            if (queued == null) {
                return;
            }
            lane.inFlight++;
            Duration left = Duration.ofMillis(Math.max(0, queued.untilMillis() - clock.monotonicMillis()));
            var unused = members.ask(member, call, queued.question().apply(left), left.plus(grace))
                    .whenComplete((reply, failure) -> {
                        if (failure == null) {
                            queued.reply().complete(reply);
                        } else {
                            queued.reply().completeExceptionally(failure);
                        }
                        loop.post(() -> {
                            lane.inFlight--;
                            next(member, lane, grace);
                        });
                    });
        }
    }
}
