package io.registry.server.sim;

import io.registry.distro.sim.Violation;
import io.registry.server.sim.NamingSimulation.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The totals of many runs. Runs execute in parallel, each on one thread, and are added up sequentially. */
final class NamingTotals {

    private static final int FAILURES_SHOWN = 3;

    private final List<String> failures = new ArrayList<>();
    private final List<Long> failedSeeds = new ArrayList<>();
    private long runs;
    private long events;
    private long said;
    private long slowestMillis;

    private NamingTotals() {}

    /** Runs all seeds, even if some fail. */
    static NamingTotals of(NamingSimulation simulation, long first, long count) {
        NamingTotals totals = new NamingTotals();
        return QuietLog.during(() -> {
            LongStream.range(first, first + count).parallel().forEach(seed -> totals.run(simulation, seed));
            return totals;
        });
    }

    private void run(NamingSimulation simulation, long seed) {
        Outcome outcome = null;
        String failure = null;
        try {
            outcome = simulation.run(seed);
        } catch (Violation e) {
            failure = e.getMessage();
        }
        add(seed, outcome, failure);
    }

    /** Returns the reports of the first few failed runs. */
    List<String> failures() {
        return failures;
    }

    /** Returns the seeds of all failed runs. */
    List<Long> failedSeeds() {
        return failedSeeds.stream().sorted().toList();
    }

    @Override
    public String toString() {
        return runs + " runs, " + failedSeeds.size() + " of them objected to; " + events + " events; " + said
                + " answers and pushes; settled after at most " + slowestMillis + " ms";
    }

    private synchronized void add(long seed, @Nullable Outcome outcome, @Nullable String failure) {
        runs++;
        if (outcome != null) {
            events += outcome.events();
            said += outcome.said();
            slowestMillis = Math.max(slowestMillis, outcome.settledMillis());
        } else {
            failedSeeds.add(seed);
            if (failure != null && failures.size() < FAILURES_SHOWN) {
                failures.add(failure);
            }
        }
    }
}
