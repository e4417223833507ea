package io.registry.server.diagnostics;

import io.registry.server.core.member.Members;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reports each member whose wall clock agrees with no majority of those that answer. The hybrid clock of replication
 * cannot tell that: it follows the fastest member, and stays ahead after that one is corrected.
 *
 * <p><b>Threading</b>: on the loop. Each poll asks for the readings that the next one reports.
 */
public final class ClockProblems implements ProblemSource {

    private static final Duration DIFFERENCE_MAX = Duration.ofSeconds(5);

    /** A longer round means that this process was paused, perhaps between two readings. */
    private static final Duration ROUND_MAX = Members.DEADLINE.plusSeconds(1);

    private final Supplier<CompletableFuture<Map<String, Long>>> readings;
    private final LongSupplier monotonicMillis;
    private volatile Map<String, Long> latest = Map.of();

    /** {@code readings} asks the members for their clocks, and returns epoch milliseconds by address. */
    public ClockProblems(Supplier<CompletableFuture<Map<String, Long>>> readings, LongSupplier monotonicMillis) {
        this.readings = readings;
        this.monotonicMillis = monotonicMillis;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        report(latest, found);
        long askedMillis = monotonicMillis.getAsLong();
        var unused = readings.get().thenAccept(times -> {
            if (monotonicMillis.getAsLong() - askedMillis <= ROUND_MAX.toMillis()) {
                latest = times;
            }
        });
    }

    private static void report(Map<String, Long> times, Consumer<Problem> found) {
        times.forEach((member, time) -> {
            List<Long> leads = times.values().stream()
                    .map(other -> time - other)
                    .filter(lead -> Math.abs(lead) > DIFFERENCE_MAX.toMillis())
                    .sorted()
                    .toList();
            if (2 * leads.size() >= times.size()) {
                long median = leads.get(leads.size() / 2);
                Reason reason = median > 0 ? Reason.CLOCK_AHEAD : Reason.CLOCK_BEHIND;
                found.accept(reason.warning(member, Map.of("seconds", Math.round(Math.abs(median) / 1000.0))));
            }
        });
    }
}
