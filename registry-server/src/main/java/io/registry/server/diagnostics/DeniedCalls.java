package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Reports the addresses whose calls recently failed authentication or authorization. It omits user names, because
 * people sometimes type their password there and all users can read the problems.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class DeniedCalls implements Consumer<RegistryEvent>, ProblemSource {

    private static final Duration REPORT_FOR = Duration.ofMinutes(5);

    /** Bounds memory use. Further addresses appear only in the log and the audit log. */
    private static final int CALLERS_MAX = 100;

    private record Last(long count, long sinceMillis, long atMillis, RegistryEvent.Refused call) {}

    private final DistroClock clock;
    private final Map<String, Last> callers = new ConcurrentHashMap<>();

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
                        refused));
    }

    @Override
    public void collect(Consumer<Problem> found) {
        long now = clock.monotonicMillis();
        callers.values().removeIf(last -> now - last.atMillis() > REPORT_FOR.toMillis());
        callers.forEach((caller, last) -> {
            Map<String, ?> values = Map.of(
                    "count", last.count(),
                    "action", UntrustedText.sanitize(last.call().action()),
                    "cause", last.call().reason());
            Problem problem = Reason.DENIED.notice(caller, values).since(last.sinceMillis());
            found.accept(RestrictedValue.RESOURCE.addTo(problem, last.call().resource()));
        });
    }
}
