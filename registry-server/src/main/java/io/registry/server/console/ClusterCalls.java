package io.registry.server.console;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.http.HttpCall;
import io.registry.server.http.RecordJson;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Runs a function on every member and waits for the results: a blocking form of {@link Members#askAll} for request
 * threads. Its replies wrap the result with the CPU time that it took, so a released call cannot move to a plain
 * {@link PeerCall}. Arguments and results follow the rules of {@link PeerCall#json}.
 *
 * <p><b>Threading</b>: functions are defined at startup; afterwards any thread.
 */
public final class ClusterCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCalls.class);

    /** What the current thread's calls have cost the busiest other member, beyond their cost here. */
    private static final ThreadLocal<Long> REMOTE_CPU_NANOS = ThreadLocal.withInitial(() -> 0L);

    private record Timed(JsonNode result, long cpuNanos) {}

    private final Members members;
    private final String address;

    /** The results by the members' HTTP addresses, this member's first, and the addresses of those without one. */
    public record Results<R>(Map<String, R> byMember, List<String> unreachable) {}

    /** {@code address} is this node's HTTP address, for as long as the membership does not list it. */
    public ClusterCalls(Members members, String address) {
        this.members = members;
        this.address = address;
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
        String listed = members.membership().httpOf(members.membership().self());
        return listed.isEmpty() ? address : listed;
    }

    /** Makes {@code local} callable by other members. Returns the blocking function that calls it everywhere. */
    public <A, R> Function<A, Results<R>> define(
            String name, Class<A> argumentType, Class<R> resultType, Function<A, R> local) {
        PeerCall<A, Timed> call = PeerCall.json(name, argumentType, Timed.class);
        members.handle(call, timed(local));
        return everywhere(call, resultType, local);
    }

    /** Like the other form, but an urgent call waits for no scan on the other members. */
    <A, R> Function<A, Results<R>> define(
            String name, Class<A> argumentType, Class<R> resultType, Function<A, R> local, Predicate<A> isUrgent) {
        PeerCall<A, Timed> call = PeerCall.json(name, argumentType, Timed.class);
        members.handle(call, timed(local), isUrgent);
        return everywhere(call, resultType, local);
    }

    private static <A> Function<A, Timed> timed(Function<A, ?> local) {
        return argument -> {
            long before = cpuNanos();
            JsonNode result = RecordJson.MAPPER.valueToTree(local.apply(argument));
            return new Timed(result, cpuNanos() - before);
        };
    }

    private <A, R> Function<A, Results<R>> everywhere(
            PeerCall<A, Timed> call, Class<R> resultType, Function<A, R> local) {
        String name = call.name();
        return argument -> {
            Map<String, CompletableFuture<MemberResult<Supplier<Timed>>>> asked = new TreeMap<>();
            for (ClusterMember member : members.membership().others()) {
                var reply = members.askLazily(member.id(), call, argument, Members.DEADLINE);
                asked.put(member.http(), MemberResult.of(member, reply));
            }
            Results<R> results = new Results<>(new LinkedHashMap<>(), new ArrayList<>());
            long before = cpuNanos();
            results.byMember().put(self(), local.apply(argument));
            long base = REMOTE_CPU_NANOS.get() - (cpuNanos() - before);
            asked.forEach((member, pending) -> {
                MemberResult<Supplier<Timed>> other = HttpCall.await(pending, name);
                Supplier<Timed> reply = other.value();
                if (reply == null) {
                    missing(results, member, name, other.problem());
                    return;
                }
                try {
                    Timed timed = reply.get();
                    REMOTE_CPU_NANOS.set(Math.max(REMOTE_CPU_NANOS.get(), base + timed.cpuNanos()));
                    results.byMember().put(member, RecordJson.MAPPER.treeToValue(timed.result(), resultType));
                } catch (RegistryException | DecodeException | JacksonException e) {
                    missing(results, member, name, e.toString());
                }
            });
            return results;
        };
    }

    private static void missing(Results<?> results, String member, String call, String problem) {
        LOG.debug("member did not answer: member={} call={} cause={}", member, call, problem);
        results.unreachable().add(member);
    }
}
