package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.model.Fault;
import io.registry.server.core.service.Selection;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * A client that receives pushes.
 *
 * <p><b>Threading</b>: written on the loop; {@link #slots} may be read from any thread.
 */
final class Subscriber {

    /** How many filters one client may have for one service: far more than a service has clusters. */
    private static final int FILTERS_MAX = 500;

    final ClientId client;
    final HolderId holder;
    final Pusher pusher;

    /** The slots by service: one for each filter. The lists are replaced, never changed. */
    final ConcurrentMap<ServiceKey, List<PushSlot>> slots = new ConcurrentHashMap<>();

    /** Slots that wait for the stream to become writable, oldest first. */
    final Set<PushSlot> blocked = new LinkedHashSet<>();

    /** Slots with a large list that wait for the shared outbound budget, oldest first. */
    final Set<PushSlot> awaitingBudget = new LinkedHashSet<>();

    /** Estimated memory of this client's subscriptions, watches and listeners. */
    long bytes;

    Subscriber(ClientId client, HolderId holder, Pusher pusher) {
        this.client = client;
        this.holder = holder;
        this.pusher = pusher;
    }

    @Nullable
    PushSlot slot(ServiceKey service, Selection selection) {
        for (PushSlot slot : slots.getOrDefault(service, List.of())) {
            if (slot.selection.clusters().equals(selection.clusters())) {
                return slot;
            }
        }
        return null;
    }

    /** Throws if the client may have no further filter for the service. */
    void checkFilters(ServiceKey service) {
        int filters = slots.getOrDefault(service, List.of()).size();
        if (filters >= FILTERS_MAX) {
            throw Fault.TOO_MANY.error(
                    "filters of one client for " + service + ": " + filters + " (expected: fewer than " + FILTERS_MAX
                            + ")",
                    FILTERS_MAX);
        }
    }

    void add(PushSlot slot) {
        List<PushSlot> after = new ArrayList<>(slots.getOrDefault(slot.topic.service, List.of()));
        after.add(slot);
        slots.put(slot.topic.service, List.copyOf(after));
    }

    void remove(PushSlot slot) {
        List<PushSlot> after = new ArrayList<>(slots.getOrDefault(slot.topic.service, List.of()));
        after.remove(slot);
        if (after.isEmpty()) {
            slots.remove(slot.topic.service);
        } else {
            slots.put(slot.topic.service, List.copyOf(after));
        }
    }
}
