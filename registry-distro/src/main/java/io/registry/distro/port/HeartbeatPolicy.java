package io.registry.distro.port;

import io.registry.distro.model.Timeouts;

/**
 * What the data of a heartbeat client says about missing heartbeats. The defaults suit data that says nothing.
 *
 * <p><b>Threading:</b> called on the loop.
 *
 * @param <D> the data that clients publish; immutable
 */
public interface HeartbeatPolicy<D> {

    default Timeouts timeouts(D data) {
        return Timeouts.DEFAULT;
    }

    /** Returns the data as it is listed after the heartbeat timeout. */
    default D unhealthy(D data) {
        return data;
    }
}
