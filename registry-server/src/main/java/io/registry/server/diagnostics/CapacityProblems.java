package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.member.Reason;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each limit that is nearly full or full, and logs when that changes. The subject is the name of the limit, so
 * the reports of all members merge into one problem. Not thread-safe.
 *
 * <p>The persistent state counts as full when its free room is less than the largest allowed configuration text, and
 * also less than 5%.
 *
 * <p>The persistent state counts as full a little early, so small writes may still succeed.
 */
public final class CapacityProblems implements ProblemSource {

    private static final Logger LOG = LoggerFactory.getLogger(CapacityProblems.class);
    private static final int WARNING_PERCENT = 80;

    /**
     * How much of a limit is in use.
     *
     * @param write how much one write can add; the limit is full if that does not fit
     * @param values what the reason's sentence needs beside the figures
     * @param user the user whose limit it is, or empty
     * @param holder finds the largest holder; asked only while there is a problem
     */
    public record Use(
            Reason reason,
            long used,
            long max,
            long write,
            Map<String, ?> values,
            String user,
            Supplier<Optional<LargestShare>> holder) {

        public Use(Reason reason, long used, long max, long write, Map<String, ?> values, String user) {
            this(reason, used, max, write, values, user, Optional::empty);
        }

        /** A limit on the number of things that are added one at a time. */
        public Use(Reason reason, long used, long max) {
            this(reason, used, max, 1, Map.of(), "");
        }

        public Use heldBy(Supplier<Optional<LargestShare>> largest) {
            return new Use(reason, used, max, write, values, user, largest);
        }

        private boolean isFull() {
            return used + write > max;
        }

        private long percent() {
            return used * 100 / max;
        }

        private Problem problem() {
            Map<String, Object> all = new HashMap<>(values);
            all.putAll(Map.of("used", used, "max", max, "percent", percent()));
            Severity severity = isFull() ? Severity.CRITICAL : Severity.WARNING;
            Problem problem = RestrictedValue.USER.addTo(reason.problem(severity, reason.externalName(), all), user);
            return holder.get().map(largest -> largest.addTo(problem, max)).orElse(problem);
        }
    }

    private final Supplier<List<Use>> uses;
    private final Map<Reason, Severity> logged = new EnumMap<>(Reason.class);

    /** {@code uses} gives one use for each limit, every time. */
    public CapacityProblems(Supplier<List<Use>> uses) {
        this.uses = uses;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        for (Use use : uses.get()) {
            String name = use.reason().externalName();
            if (use.percent() >= WARNING_PERCENT || use.isFull()) {
                Problem problem = use.problem();
                found.accept(problem);
                if (logged.put(use.reason(), problem.severity()) != problem.severity()) {
                    String state = use.isFull() ? "full" : "nearly full";
                    LOG.warn("limit {}: limit={} {} {}", state, name, LargestShare.textOf(problem), problem.advice());
                }
            } else if (logged.remove(use.reason()) != null) {
                LOG.info("limit has room again: limit={}", name);
            }
        }
    }
}
