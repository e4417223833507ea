package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.DistroStatus;
import io.registry.server.cluster.ClusterMember;
import io.registry.server.cluster.DistroSampler;
import io.registry.server.cluster.Membership;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.PeerCommand;
import io.registry.server.cluster.PeerCommandCodec;
import io.registry.server.cluster.PeerReply;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Runs a function on every member and collects the results. Arguments and results are records that travel as JSON, so
 * components may be added but never renamed.
 *
 * <p><b>Threading</b>: functions are defined at startup; afterwards any thread.
 */
public final class ClusterCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCalls.class);

    /** What the current thread's calls have cost the busiest other member, beyond their cost here. */
    private static final ThreadLocal<Long> REMOTE_CPU_NANOS = ThreadLocal.withInitial(() -> 0L);

    private record Timed(JsonNode result, long cpuNanos) {}

    private final Membership membership;
    private final PeerCalls peers;
    private final DistroSampler sampler;
    private final String address;
    private final Executor threads;
    private final Map<String, UnaryOperator<String>> functions = new ConcurrentHashMap<>();

    /** The results by the members' HTTP addresses, this member's first, and the addresses of those without one. */
    public record Results<R>(Map<String, R> byMember, List<String> unreachable) {}

    /** {@code threads} run the calls of other members, and must reject what exceeds a bounded queue. */
    public ClusterCalls(
            Membership membership, PeerCalls peers, DistroSampler sampler, String address, Executor threads) {
        this.membership = membership;
        this.peers = peers;
        this.sampler = sampler;
        this.address = address;
        this.threads = threads;
    }

    /** Returns the CPU time that the current thread has caused, counting each call where it cost most. */
    public long causedCpuNanos() {
        return cpuNanos() + REMOTE_CPU_NANOS.get();
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Returns this member's HTTP address. */
    public String self() {
        String listed = membership.httpOf(membership.self());
        return listed.isEmpty() ? address : listed;
    }

    /** Makes {@code local} callable by other members. Returns the blocking function that calls it everywhere. */
    public <A, R> Function<A, Results<R>> define(
            String name, Class<A> argumentType, Class<R> resultType, Function<A, R> local) {
        functions.put(name, json -> {
            long before = cpuNanos();
            JsonNode result =
                    RecordJson.MAPPER.valueToTree(local.apply(RecordJson.MAPPER.readValue(json, argumentType)));
            return RecordJson.MAPPER.writeValueAsString(new Timed(result, cpuNanos() - before));
        });
        return argument -> {
            Map<String, CompletableFuture<byte[]>> asked = new TreeMap<>();
            membership.others().forEach(member -> asked.put(member.http(), ask(member, name, argument)));
            Results<R> results = new Results<>(new LinkedHashMap<>(), new ArrayList<>());
            long before = cpuNanos();
            results.byMember().put(self(), local.apply(argument));
            long base = REMOTE_CPU_NANOS.get() - (cpuNanos() - before);
            asked.forEach((member, reply) -> {
                try {
                    String json = PeerCommandCodec.successfulReply(reply.join()).message();
                    Timed timed = RecordJson.MAPPER.readValue(json, Timed.class);
                    REMOTE_CPU_NANOS.set(Math.max(REMOTE_CPU_NANOS.get(), base + timed.cpuNanos()));
                    results.byMember().put(member, RecordJson.MAPPER.treeToValue(timed.result(), resultType));
                } catch (CompletionException | RegistryException | JacksonException e) {
                    LOG.debug("member did not answer: member={} call={}", member, name, e);
                    results.unreachable().add(member);
                }
            });
            return results;
        };
    }

    private CompletableFuture<byte[]> ask(ClusterMember member, String name, Object argument) {
        // The cached sample may be old, so confirm it.
        if (isDown(member, sampler.latest()) && isDown(member, HttpCall.await(sampler.now(), "replication status"))) {
            // Otherwise every screen would wait for the deadline during an outage.
            return CompletableFuture.failedFuture(new RegistryException(ErrorCode.UNREACHABLE, "member is down"));
        }
        PeerCommand command = new PeerCommand.Invoke(name, RecordJson.MAPPER.writeValueAsString(argument));
        return peers.ask(member.id(), PeerCommandCodec.encode(command), PeerCalls.DEADLINE);
    }

    private static boolean isDown(ClusterMember member, @Nullable DistroStatus status) {
        return status != null
                && status.peers().stream()
                        .anyMatch(peer -> peer.member().id().equals(member.id())
                                && !peer.member().up());
    }

    /** Serves another member. Never blocks. */
    public CompletionStage<PeerReply> answer(PeerCommand.Invoke command) {
        UnaryOperator<String> function = functions.get(command.name());
        if (function == null) {
            return CompletableFuture.completedFuture(
                    PeerReply.refused(ErrorCode.UNSUPPORTED.name(), "unknown function"));
        }
        try {
            return CompletableFuture.supplyAsync(() -> PeerReply.ofJson(function.apply(command.json())), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(PeerReply.refused(ErrorCode.OVERLOADED.name(), "too many calls"));
        }
    }
}
