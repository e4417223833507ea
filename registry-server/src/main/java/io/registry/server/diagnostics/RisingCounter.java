package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.member.Problem;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/** Reports a problem for some time after a counter rises. Not thread-safe. */
public final class RisingCounter implements ProblemSource {

    private final LongSupplier count;
    private final DistroClock clock;
    private final Duration reportFor;
    private final LongFunction<Problem> problem;
    private long known;
    private long increase;
    private long sinceMillis;
    private long lastMillis;

    /** {@code problem} receives the increase. */
    public RisingCounter(LongSupplier count, DistroClock clock, Duration reportFor, LongFunction<Problem> problem) {
        this.count = count;
        this.clock = clock;
        this.reportFor = reportFor;
        this.problem = problem;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        long now = count.getAsLong();
        if (now > known) {
            if (increase == 0) {
                sinceMillis = clock.wallMillis();
            }
            increase += now - known;
            known = now;
            lastMillis = clock.monotonicMillis();
        } else if (clock.monotonicMillis() - lastMillis > reportFor.toMillis()) {
            increase = 0;
        }
        if (increase > 0) {
            found.accept(problem.apply(increase).since(sinceMillis));
        }
    }
}
