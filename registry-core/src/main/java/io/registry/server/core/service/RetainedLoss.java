package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Cause;
import java.util.List;

/**
 * A snapshot of a service under mass-loss protection.
 *
 * @param lost the retained instances, in the order of their loss
 * @param living number of published instances, without unhealthy heartbeat instances
 * @param addresses number of distinct addresses among the lost clients
 * @param sinceMillis start of protection, in epoch milliseconds
 * @param endsInMillis maximum remaining time
 */
public record RetainedLoss(
        ServiceKey service, List<Lost> lost, int living, int addresses, long sinceMillis, long endsInMillis) {

    public RetainedLoss {
        lost = List.copyOf(lost);
    }

    /** A retained instance and the cause of its loss. */
    public record Lost(Instance instance, Cause cause) {}
}
