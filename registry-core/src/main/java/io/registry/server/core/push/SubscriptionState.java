package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.service.PastView;
import io.registry.server.core.service.Viewer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How far one subscription has been served. A push over UDP counts as acknowledged when it is sent.
 *
 * @param clusters the cluster filter; empty for all
 * @param behindSinceNanos the time of the oldest unacknowledged change; meaningful only while there is one
 */
public record SubscriptionState(
        ClientId client,
        ServiceKey service,
        String clusters,
        Viewer viewer,
        long sentRevision,
        PastView acknowledged,
        @Nullable PastView lastNonEmpty,
        long behindSinceNanos) {
    /** Visits the subscriptions of one service, or of all if it is null. From any thread. */
    public static void forEach(PushService pushes, @Nullable ServiceKey service, Consumer<SubscriptionState> each) {
        for (Subscriber subscriber : pushes.subscribers.values()) {
            if (service == null) {
                subscriber.slots.values().forEach(slots -> visit(slots, each));
            } else {
                visit(subscriber.slots.getOrDefault(service, List.of()), each);
            }
        }
    }

    private static void visit(List<PushSlot> slots, Consumer<SubscriptionState> each) {
        for (PushSlot slot : slots) {
            PastView acknowledged = slot.acknowledgedView;
            if (acknowledged != null) {
                long sent = Math.max(slot.pushedRevision, acknowledged.revision());
                each.accept(new SubscriptionState(
                        slot.subscriber.client,
                        slot.topic.service,
                        slot.selection.clusters(),
                        slot.selection.viewer(),
                        sent,
                        acknowledged,
                        slot.lastNonEmpty,
                        slot.behindSinceNanos()));
            }
        }
    }
}
