package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.outage.Outage;
import io.registry.server.core.outage.Outages;
import java.util.Map;
import java.util.function.Consumer;

/** Reports the services that have subscribers and no serving instance. */
public final class OutageProblems implements ProblemSource {

    /** Limits the services reported, oldest first, so that their sentences cannot stall the loop. */
    private static final int SERVICES_MAX = 1_000;

    private final Outages outages;

    public OutageProblems(Outages outages) {
        this.outages = outages;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        outages.current().values().stream()
                .limit(SERVICES_MAX)
                .map(OutageProblems::of)
                .forEach(found);
    }

    public static Problem of(Outage outage) {
        Reason reason = switch (outage.cause()) {
            case NO_INSTANCES -> Reason.NO_INSTANCES;
            case NONE_HEALTHY -> Reason.NONE_HEALTHY;
            case OUT_OF_TRAFFIC -> Reason.OUT_OF_TRAFFIC;
        };
        Map<String, ?> values = Map.of("service", outage.service(), "count", outage.subscriptions());
        return reason.critical(outage.service().toString(), values).since(outage.sinceMillis());
    }
}
