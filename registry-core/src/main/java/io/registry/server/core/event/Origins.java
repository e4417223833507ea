package io.registry.server.core.event;

import io.registry.api.model.ServiceKey;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the caller of the current turn and of this member's pending Raft proposals, so that the stores need not pass
 * callers along.
 *
 * <p><b>Threading</b>: the current caller on the loop only; proposals from any thread.
 */
public final class Origins {

    private record Target(ServiceKey service, String address) {}

    /** Compared by identity, so a completed proposal does not remove the next one of the same caller. */
    private static final class Proposal {
        final Origin origin;

        Proposal(Origin origin) {
            this.origin = origin;
        }
    }

    /** Bounded by the Raft log's limit on pending commands. An entry is removed when its stage completes. */
    private final ConcurrentMap<Target, Proposal> proposed = new ConcurrentHashMap<>();

    private @Nullable Origin present;

    /** Runs part of a turn on behalf of a caller. On the loop. */
    public <T> T during(Origin origin, Supplier<T> part) {
        present = origin;
        try {
            return part.get();
        } finally {
            present = null;
        }
    }

    /** Returns the caller of the current turn, or null. On the loop. */
    public @Nullable Origin present() {
        return present;
    }

    /**
     * Proposes a command for one instance on behalf of a caller. Concurrent proposals for the same instance are both
     * attributed to the later caller.
     *
     * @param address {@code ip:port}
     */
    public <T> CompletionStage<T> proposing(
            Origin origin, ServiceKey service, String address, Supplier<CompletionStage<T>> proposal) {
        Target target = new Target(service, address);
        Proposal mine = new Proposal(origin);
        proposed.put(target, mine);
        CompletionStage<T> stage;
        try {
            stage = proposal.get();
        } catch (RuntimeException e) {
            proposed.remove(target, mine);
            throw e;
        }
        return stage.whenComplete((done, failure) -> proposed.remove(target, mine));
    }

    /** Returns the caller of the pending command for an instance, or null if another member proposed it. */
    public @Nullable Origin proposed(ServiceKey service, String address) {
        Proposal last = proposed.isEmpty() ? null : proposed.get(new Target(service, address));
        return last == null ? null : last.origin;
    }
}
