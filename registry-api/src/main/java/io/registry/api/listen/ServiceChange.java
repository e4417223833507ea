package io.registry.api.listen;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import java.util.List;

/**
 * The changes to a service since the listener's last call.
 *
 * <p>Instances are identified by {@code ip:port} and cluster. All lists are unmodifiable, in the server's order, and
 * filtered by the subscription's selector.
 *
 * @param instances all current instances
 * @param added the new instances
 * @param removed the removed instances, in their last known state
 * @param modified the changed instances, in their new state
 */
public record ServiceChange(
        ServiceKey service,
        List<Instance> instances,
        List<Instance> added,
        List<Instance> removed,
        List<Instance> modified) {

    /** Returns whether nothing differs. */
    public boolean isEmpty() {
        return added.isEmpty() && removed.isEmpty() && modified.isEmpty();
    }
}
