package io.registry.server.mirror;

import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import io.registry.server.mirror.report.MirrorWatch;
import io.registry.server.mirror.report.ReportRoutes;
import io.registry.server.mirror.sync.Mirror;
import io.registry.server.mirror.sync.MirrorConfig;
import io.registry.server.mirror.sync.Spread;
import io.registry.server.mirror.sync.UsedNamespaces;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Mirror} if it is configured, and reports on it. */
public final class MirrorFeature implements Feature {

    private final @Nullable Mirror mirror;
    private final @Nullable MirrorWatch watch;
    private final ReportRoutes report;

    /** {@code config} is null unless this member mirrors; {@code guard} says what a sharp drop is. */
    public MirrorFeature(NodeContext node, @Nullable MirrorConfig config, MassLossConfig guard, long listBytesMax) {
        UsedNamespaces used =
                new UsedNamespaces(node.operators().namespaces(), node.core().pushes(), node.members());
        Mirror made = config == null
                ? null
                : new Mirror(
                        config,
                        guard,
                        listBytesMax,
                        node.discovery(),
                        used,
                        node.operators().imports(),
                        node.readiness(),
                        node.members(),
                        node.clock()::wallMillis);
        if (made != null) {
            node.members().handleAsync(Mirror.CURRENT, query -> CompletableFuture.completedFuture(made.current()));
            node.members().handleAsync(Spread.PLACES, query -> CompletableFuture.completedFuture(made.places()));
        }
        this.mirror = made;
        watch = made == null
                ? null
                : new MirrorWatch(
                        made.config(),
                        made::status,
                        node.discovery(),
                        used,
                        node.core().local().store()::state,
                        node.members(),
                        node.threads(),
                        node.clock()::wallMillis);
        report = new ReportRoutes(node.members(), node.policy(), watch);
    }

    @Override
    public void routes(Routes routes) {
        report.addTo(routes);
    }

    @Override
    public void meters(Meters meters) {
        if (watch != null) {
            watch.meters(meters);
        }
    }

    @Override
    public void problems(Consumer<Problem> found) {
        if (watch != null) {
            watch.problems(found);
        }
    }

    @Override
    public void onEvent(RegistryEvent event) {
        if (mirror != null && event instanceof RegistryEvent.ServiceChanged changed) {
            mirror.changed(changed.service());
        }
    }

    @Override
    public void beforeServing() {
        if (mirror != null) {
            mirror.start();
        }
        if (watch != null) {
            watch.start();
        }
    }

    @Override
    public void stop() {
        if (watch != null) {
            watch.stop();
        }
        if (mirror != null) {
            mirror.stop();
        }
    }
}
