package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * A client that receives pushes.
 *
 * <p><b>Threading</b>: written on the loop; {@link #slots} may be read from any thread.
 */
final class Subscriber {

    final ClientId client;
    final Pusher pusher;

    /** The slots by service: one for each filter. The lists are replaced, never changed. */
    final ConcurrentMap<ServiceKey, List<PushSlot>> slots = new ConcurrentHashMap<>();

    /** Slots that wait for the stream to become writable, oldest first. */
    final Set<PushSlot> blocked = new LinkedHashSet<>();

    /** Slots with a large list that wait for the shared outbound budget, oldest first. */
    final Set<PushSlot> awaitingBudget = new LinkedHashSet<>();

    /** Estimated memory of this client's subscriptions, watches and listeners. */
    long bytes;

    Subscriber(ClientId client, Pusher pusher) {
        this.client = client;
        this.pusher = pusher;
    }
}
