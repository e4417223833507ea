package io.registry.server.mirror;

import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Mirror} if it is configured. */
public final class MirrorFeature implements Feature {

    private final @Nullable Mirror mirror;

    /** {@code config} is null unless this member mirrors; {@code guard} says what a sharp drop is. */
    public MirrorFeature(NodeContext node, @Nullable MirrorConfig config, MassLossConfig guard) {
        Mirror made = config == null
                ? null
                : new Mirror(
                        config,
                        guard,
                        node.discovery(),
                        node.operators().imports(),
                        node.readiness(),
                        node.members(),
                        node.clock()::wallMillis);
        if (made != null) {
            node.members().handleAsync(Mirror.CURRENT, query -> CompletableFuture.completedFuture(made.current()));
        }
        this.mirror = made;
    }

    @Override
    public void onEvent(RegistryEvent event) {
        if (mirror != null && event instanceof RegistryEvent.ServiceChanged changed) {
            mirror.changed(changed.service());
        }
    }

    @Override
    public void start() {
        if (mirror != null) {
            mirror.start();
        }
    }

    @Override
    public void stop() {
        if (mirror != null) {
            mirror.stop();
        }
    }
}
