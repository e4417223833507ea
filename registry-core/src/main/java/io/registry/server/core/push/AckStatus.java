package io.registry.server.core.push;

import io.registry.distro.model.ClientId;
import java.util.List;

/**
 * The result of waiting for subscribers to acknowledge a revision.
 *
 * @param subscribers number of subscribed clients when the wait began
 * @param missing those that are still subscribed and have not acknowledged, sorted
 */
public record AckStatus(int subscribers, List<ClientId> missing) {

    public AckStatus {
        missing = List.copyOf(missing);
    }
}
