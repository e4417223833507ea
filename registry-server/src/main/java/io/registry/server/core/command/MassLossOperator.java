package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.MassLossProtection;
import io.registry.server.core.service.RetainedLoss;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Losses that this node holds back, for operators.
 *
 * <p><b>Threading</b>: from any thread; never blocks.
 */
public final class MassLossOperator {

    private final RegistryLoop loop;
    private final MassLossProtection guard;

    /** Makes the operator. */
    public MassLossOperator(RegistryLoop loop, MassLossProtection guard) {
        this.loop = loop;
        this.guard = guard;
    }

    /** Returns the holds that run on this node, in the order in which their losses began. */
    public CompletableFuture<List<RetainedLoss>> list() {
        return loop.call(guard::list);
    }

    /**
     * Ends the hold of a service on this node: what nobody publishes goes.
     *
     * @return how many instances; 0 where no hold runs
     */
    public CompletableFuture<Integer> release(ServiceKey service) {
        return loop.call(() -> guard.release(service));
    }
}
