package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.MassLossProtection;
import io.registry.server.core.service.RetainedLoss;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets operators list and release the instances that mass-loss protection retains on this node.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class MassLossOperator {

    private final RegistryLoop loop;
    private final MassLossProtection protection;

    public MassLossOperator(RegistryLoop loop, MassLossProtection protection) {
        this.loop = loop;
        this.protection = protection;
    }

    /** Returns the retained losses, oldest first. */
    public CompletableFuture<List<RetainedLoss>> list() {
        return loop.call(protection::list);
    }

    /** Removes a service's retained instances and returns their number. */
    public CompletableFuture<Integer> release(ServiceKey service) {
        return loop.call(() -> protection.release(service));
    }
}
