package io.registry.server.core.command;

import io.registry.distro.model.NodeId;
import io.registry.distro.port.DistroClock;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.PeerCommand;
import io.registry.server.cluster.PeerCommandCodec;
import io.registry.server.cluster.PeerReply;
import io.registry.server.core.event.RegistryLoop;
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
final class LongCalls {

    /** Half of the channel's limit per member. */
    private static final int IN_FLIGHT_MAX = 128;

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final PeerCalls peers;
    private final Map<NodeId, Lane> lanes = new TreeMap<>();

    private static final class Lane {
        int inFlight;
        final Queue<QueuedCall> queued = new ArrayDeque<>();
    }

    private record QueuedCall(
            long untilMillis, Function<Duration, PeerCommand> question, CompletableFuture<PeerReply> reply) {}

    LongCalls(RegistryLoop loop, DistroClock clock, PeerCalls peers) {
        this.loop = loop;
        this.clock = clock;
        this.peers = peers;
    }

    /**
     * Sends a command when a slot is free.
     *
     * @param within the total time for queueing and execution
     * @param grace extra time for the reply to arrive
     * @param question builds the command from the remaining time
     * @return the reply; fails with a {@link io.registry.server.cluster.PeerCallException}, or with a {@link
     *     io.registry.api.error.RegistryException} if the member rejects the command
     */
    CompletableFuture<PeerReply> ask(
            NodeId member, Duration within, Duration grace, Function<Duration, PeerCommand> question) {
        CompletableFuture<PeerReply> reply = new CompletableFuture<>();
        Lane lane = lanes.computeIfAbsent(member, id -> new Lane());
        lane.queued.add(new QueuedCall(clock.monotonicMillis() + within.toMillis(), question, reply));
        next(member, lane, grace);
        return reply;
    }

    private void next(NodeId member, Lane lane, Duration grace) {
        while (lane.inFlight < IN_FLIGHT_MAX) {
            QueuedCall queued = lane.queued.poll();
            if (queued == null) {
                return;
            }
            lane.inFlight++;
            Duration left = Duration.ofMillis(Math.max(0, queued.untilMillis() - clock.monotonicMillis()));
            byte[] command = PeerCommandCodec.encode(queued.question().apply(left));
            var unused = peers.ask(member, command, left.plus(grace))
                    .thenApply(PeerCommandCodec::successfulReply)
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
