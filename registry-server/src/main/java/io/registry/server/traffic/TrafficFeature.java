package io.registry.server.traffic;

import io.registry.server.core.member.Problem;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import java.util.function.Consumer;

/** Lets operators set and see zones and traffic rules. */
public final class TrafficFeature implements Feature {

    private final NodeContext node;
    private final Spills spills;

    public TrafficFeature(NodeContext node) {
        this.node = node;
        this.spills = new Spills(node.discovery(), node.core().pushes());
    }

    @Override
    public void routes(Routes routes) {
        new ZoneRoutes(node.operators().traffic(), node.discovery()).addTo(routes);
        new RuleRoutes(node.operators().traffic(), node.discovery()).addTo(routes);
        new StatusRoutes(node.discovery()).addTo(routes);
    }

    @Override
    public void meters(Meters meters) {
        spills.bind(meters);
    }

    @Override
    public void problems(Consumer<Problem> found) {
        spills.collect(found);
    }
}
