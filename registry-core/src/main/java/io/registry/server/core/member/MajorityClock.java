package io.registry.server.core.member;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Tells the time for steps that cannot be undone, so that a minority with clocks that are ahead brings none forward.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class MajorityClock {

    record Query() {}

    record Reading(long wallMillis) {}

    private static final PeerCall<Query, Reading> READ = PeerCall.json("cluster.clock", Query.class, Reading.class);

    private final Members members;

    public MajorityClock(Members members, LongSupplier wallMillis) {
        this.members = members;
        members.handleAsync(READ, query -> CompletableFuture.completedFuture(new Reading(wallMillis.getAsLong())));
    }

    /** Returns the wall clock of each member that answers within {@link Members#DEADLINE}, by its HTTP address. */
    public CompletableFuture<Map<String, Long>> readings() {
        return members.askAll(READ, new Query()).thenApply(results -> {
            Map<String, Long> times = new HashMap<>();
            for (MemberResult<Reading> result : results) {
                if (result.value() != null) {
                    times.put(result.member().http(), result.value().wallMillis());
                }
            }
            return times;
        });
    }

    /** Returns the latest time that the clocks of a majority have reached; 0 unless a majority answers. */
    public CompletableFuture<Long> wallMillis() {
        return members.askAll(READ, new Query()).thenApply(results -> {
            List<Long> times = results.stream()
                    .map(result -> result.value() == null ? 0 : result.value().wallMillis())
                    .sorted()
                    .toList();
            return times.isEmpty() ? 0 : times.get((times.size() - 1) / 2);
        });
    }
}
