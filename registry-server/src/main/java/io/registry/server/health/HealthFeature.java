package io.registry.server.health;

import io.registry.server.core.LocalState;
import io.registry.server.core.command.CheckMarks;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.diagnostics.CheckResults;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Checks the health of persistent instances, and of the ephemeral ones for which an operator has set a check. */
public final class HealthFeature implements Feature {

    private final NetworkProbe probe;
    private final HealthChecks checks;
    private final EphemeralChecks ephemeral;
    private final CheckRuleRoutes rules;

    /** Takes over the probe, and closes it at the stop. */
    public HealthFeature(NodeContext node, NetworkProbe probe) {
        this.probe = probe;
        checks = new HealthChecks(
                probe,
                node.clock(),
                RandomGenerator.getDefault(),
                probe,
                node.core().local().store(),
                node.log(),
                node.switches(),
                node.log()::leads);
        LocalState local = node.core().local();
        CheckMarks marks = node.operators().marks();
        ephemeral = new EphemeralChecks(probe, node.clock(), RandomGenerator.getDefault(), probe, local, marks);
        marks.listen(ephemeral);
        rules = new CheckRuleRoutes(
                node.operators().checks(), local.store(), new CheckTrial(probe, probe, local, marks, node.members()));
    }

    public CheckResults results() {
        return checks;
    }

    @Override
    public void meters(Meters meters) {
        meters.gauge(
                "registry.health.checks",
                "Distinct targets of active health checks.",
                () -> checks.checks() + ephemeral.checks());
    }

    @Override
    public void routes(Routes routes) {
        rules.addTo(routes);
    }

    @Override
    public void problems(Consumer<Problem> found) {
        ephemeral.problems(found);
    }

    @Override
    public void onEvent(RegistryEvent event) {
        checks.accept(event);
    }

    @Override
    public void start() {
        checks.start();
    }

    @Override
    public void stop() {
        checks.close();
        probe.close();
    }
}
