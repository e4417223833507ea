package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.Origin;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.net.ip.CallerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Names the callers that have waited for their own earlier calls for long: for ten seconds, during which one of their
 * calls was waiting on average. A burst, or a short wait now and then, is no problem.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class HeldBack implements ProblemSource {

    private static final Duration LONG = Duration.ofSeconds(10);

    /** After such a pause, the count begins anew. */
    private static final Duration PAUSE = Duration.ofSeconds(6);

    private static final Duration REPORT_FOR = Duration.ofMinutes(1);

    /** A refusal is quick, but weighs as much as this wait. */
    private static final Duration REFUSAL = Duration.ofSeconds(1);

    /** Bounds memory use. */
    private static final int CALLERS_MAX = 1_000;

    /** What a caller has too much of in progress. */
    public enum Work {
        SCANS(Reason.CALLER_SCANS),
        HTTP_REQUESTS(Reason.CALLER_HTTP),
        GRPC_REQUESTS(Reason.CALLER_GRPC),
        CHANGES(Reason.CALLER_CHANGES);

        private final Reason reason;

        Work(Reason reason) {
            this.reason = reason;
        }
    }

    private record Key(CallerId caller, Work work) {}

    /** The calls of one caller that were held back without a pause, in a period that ends after {@link #LONG}. */
    private record Period(
            Origin origin, long firstMillis, long lastMillis, long waitedNanos, long calls, long refused) {

        Period plus(Period next) {
            return next.lastMillis - lastMillis > PAUSE.toMillis() || isOver()
                    ? next
                    : new Period(
                            next.origin,
                            firstMillis,
                            next.lastMillis,
                            waitedNanos + next.waitedNanos,
                            calls + next.calls,
                            refused + next.refused);
        }

        boolean isOver() {
            return lastMillis - firstMillis >= LONG.toMillis();
        }

        boolean isLong() {
            return isOver() && waitedNanos >= LONG.toNanos();
        }
    }

    private final String member;
    private final DistroClock clock;
    private final Map<Key, Period> current = new ConcurrentHashMap<>();
    private final Map<Key, Period> reported = new ConcurrentHashMap<>();

    /** {@code member} is this node's HTTP address. */
    public HeldBack(String member, DistroClock clock) {
        this.member = member;
        this.clock = clock;
    }

    /** Call when a call goes on that has waited for its caller's earlier ones. */
    public void waited(Origin caller, Work work, long nanos) {
        note(caller, work, nanos, 0);
    }

    /** Call when a call is refused because of its caller's earlier ones. */
    public void refused(Origin caller, Work work) {
        note(caller, work, REFUSAL.toNanos(), 1);
    }

    private void note(Origin caller, Work work, long nanos, int refused) {
        Key key = new Key(caller.callerId(), work);
        // The member's own work has no address.
        if (!caller.address().isEmpty() && (current.size() < CALLERS_MAX || current.containsKey(key))) {
            long now = clock.monotonicMillis();
            Period period = current.merge(key, new Period(caller, now, now, nanos, 1, refused), Period::plus);
            if (period.isLong()) {
                reported.put(key, period);
            }
        }
    }

    @Override
    public void collect(Consumer<Problem> found) {
        long now = clock.monotonicMillis();
        current.values().removeIf(period -> now - period.lastMillis() > PAUSE.toMillis());
        reported.values().removeIf(period -> now - period.lastMillis() > REPORT_FOR.toMillis());
        // Only the first problem of an address is listed.
        reported.entrySet().stream()
                .sorted(Comparator.comparingLong(each -> -each.getValue().waitedNanos()))
                .forEach(each -> found.accept(problem(each.getKey(), each.getValue())));
    }

    private Problem problem(Key key, Period period) {
        Map<String, ?> values = Map.of("member", member, "count", period.calls(), "refused", period.refused());
        Problem problem = key.work().reason.warning(key.caller().address(), values);
        return RestrictedValue.CALLER.addTo(
                RestrictedValue.USER.addTo(problem, key.caller().user()),
                Objects.requireNonNullElse(period.origin().application(), ""));
    }
}
