package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.model.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks callers that wait until all subscribers of a service have acknowledged a revision. A subscriber whose list is
 * too large to send counts as missing, but nobody waits for it.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PendingAcks {

    /** Enough for a whole rack of clients that shut down together. */
    private static final int WAITS_MAX = 10_000;

    private final DistroTimer timer;
    private final Map<ServiceKey, List<Wait>> waits = new HashMap<>();
    private int count;

    private static final class Wait {
        final ServiceKey service;
        final long revision;
        final int subscribers;
        final Set<PushSlot> missing;

        /** The missing slots that can still acknowledge. */
        final Set<PushSlot> awaited = new HashSet<>();

        final Consumer<AckStatus> then;

        @Nullable
        Cancellable timeout;

        Wait(ServiceKey service, long revision, int subscribers, Set<PushSlot> missing, Consumer<AckStatus> then) {
            this.service = service;
            this.revision = revision;
            this.subscribers = subscribers;
            this.missing = missing;
            this.then = then;
            missing.stream().filter(slot -> slot.withheldRevision < revision).forEach(awaited::add);
        }

        AckStatus status() {
            return new AckStatus(subscribers, List.copyOf(clients(missing)));
        }
    }

    PendingAcks(DistroTimer timer) {
        this.timer = timer;
    }

    /** Calls back when all slots have acknowledged the revision or the timeout expires. */
    void await(ServiceKey service, long revision, Set<PushSlot> slots, Duration timeout, Consumer<AckStatus> then) {
        Set<PushSlot> missing = new LinkedHashSet<>();
        for (PushSlot slot : slots) {
            if (slot.acknowledgedRevision < revision) {
                missing.add(slot);
            }
        }
        Wait wait = new Wait(service, revision, clients(slots).size(), missing, then);
        if (wait.awaited.isEmpty() || timeout.isZero()) {
            then.accept(wait.status());
            return;
        }
        if (count >= WAITS_MAX) {
            throw Fault.BUSY.error("waits for subscribers: " + count + " (expected: fewer than " + WAITS_MAX + ")");
        }
        count++;
        waits.computeIfAbsent(service, key -> new ArrayList<>()).add(wait);
        wait.timeout = timer.after(timeout, () -> end(wait));
    }

    void acknowledged(PushSlot slot) {
        for (Wait wait : of(slot)) {
            if (slot.acknowledgedRevision >= wait.revision) {
                without(wait, slot);
            }
        }
    }

    void withheld(PushSlot slot) {
        for (Wait wait : of(slot)) {
            if (slot.withheldRevision >= wait.revision) {
                stopAwaiting(wait, slot);
            }
        }
    }

    void gone(PushSlot slot) {
        of(slot).forEach(wait -> without(wait, slot));
    }

    private List<Wait> of(PushSlot slot) {
        List<Wait> found = count == 0 ? null : waits.get(slot.topic.service);
        return found == null ? List.of() : List.copyOf(found);
    }

    private void without(Wait wait, PushSlot slot) {
        wait.missing.remove(slot);
        stopAwaiting(wait, slot);
    }

    private void stopAwaiting(Wait wait, PushSlot slot) {
        if (wait.awaited.remove(slot) && wait.awaited.isEmpty()) {
            end(wait);
        }
    }

    private void end(Wait wait) {
        List<Wait> ofService = waits.get(wait.service);
        if (ofService == null || !ofService.remove(wait)) {
            return;
        }
        count--;
        if (ofService.isEmpty()) {
            waits.remove(wait.service);
        }
        if (wait.timeout != null) {
            wait.timeout.cancel();
        }
        wait.then.accept(wait.status());
    }

    private static Set<ClientId> clients(Set<PushSlot> slots) {
        Set<ClientId> clients = new TreeSet<>();
        slots.forEach(slot -> clients.add(slot.subscriber.client));
        return clients;
    }
}
