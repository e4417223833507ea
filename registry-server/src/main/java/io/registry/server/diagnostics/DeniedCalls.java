package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.cluster.Problem;
import io.registry.server.cluster.Problem.Kind;
import io.registry.server.cluster.Problem.Severity;
import io.registry.server.core.event.LogSanitizer;
import io.registry.server.core.event.RegistryEvent;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * From where calls were refused lately, for lack of a login or of a right. Not of whom: some type their password as their name,
 * and what is wrong may be read by all.
 *
 * <p><b>Threading</b>: from any thread.
 */
public final class DeniedCalls implements Consumer<RegistryEvent>, ProblemSource {

    private static final Duration SHOWN = Duration.ofMinutes(5);

    /** Whoever tries many names fills no memory; who is refused after these is in the log and in the record. */
    private static final int CALLERS_MAX = 100;

    private record Last(long count, long sinceMillis, long atMillis, String action, String reason) {}

    private final DistroClock clock;
    private final Map<String, Last> callers = new ConcurrentHashMap<>();

    /** Makes a source that knows of nobody. */
    public DeniedCalls(DistroClock clock) {
        this.clock = clock;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.Refused refused) {
            note(refused);
        }
    }

    private void note(RegistryEvent.Refused refused) {
        String caller = refused.origin().address();
        if (callers.size() >= CALLERS_MAX && !callers.containsKey(caller)) {
            return;
        }
        callers.compute(
                caller,
                (known, before) -> new Last(
                        before == null ? 1 : before.count() + 1,
                        before == null ? clock.wallMillis() : before.sinceMillis(),
                        clock.monotonicMillis(),
                        refused.action(),
                        refused.reason()));
    }

    @Override
    public void look(Consumer<Problem> found) {
        long now = clock.monotonicMillis();
        callers.values().removeIf(last -> now - last.atMillis() > SHOWN.toMillis());
        callers.forEach((caller, last) -> {
            found.accept(new Problem(
                    Kind.REFUSED,
                    Severity.NOTICE,
                    caller,
                    "Calls from " + caller + " were refused, " + last.count() + " so far, at last "
                            + LogSanitizer.shown(last.action()) + ": " + last.reason(),
                    "The administrator finds the user with GET /nacos/v3/admin/core/ops/flight?kind=refused. Give the"
                            + " application the right password, or the user the right.",
                    last.sinceMillis()));
        });
    }
}
