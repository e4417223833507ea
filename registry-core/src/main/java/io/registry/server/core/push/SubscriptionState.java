package io.registry.server.core.push;

import com.google.common.collect.Iterables;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.service.HostIndex;
import io.registry.server.core.service.PastView;
import io.registry.server.core.service.Viewer;
import java.util.Collection;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
    /** Visits the subscriptions of one service. From any thread, like the other visits. */
    public static void forEach(PushService pushes, ServiceKey service, Consumer<SubscriptionState> each) {
        Topic topic = pushes.topics.get(service);
        if (topic != null) {
            visit(topic.slots, each);
        }
    }

    public static void forClients(PushService pushes, Predicate<ClientId> wanted, Consumer<SubscriptionState> each) {
        for (Subscriber subscriber : pushes.subscribers.values()) {
            if (wanted.test(subscriber.client)) {
                subscriber.slots.values().forEach(slots -> visit(slots, each));
            }
        }
    }

    public static void forServices(PushService pushes, Predicate<ServiceKey> wanted, Consumer<SubscriptionState> each) {
        for (Topic topic : pushes.topics.values()) {
            if (wanted.test(topic.service)) {
                visit(topic.slots, each);
            }
        }
    }

    /** Returns one of the services that a client subscribes to, or null. */
    public static @Nullable ServiceKey anyServiceOf(PushService pushes, ClientId client) {
        Subscriber subscriber = pushes.subscribers.get(client);
        return subscriber == null ? null : Iterables.getFirst(subscriber.slots.keySet(), null);
    }

    /**
     * Visits at least the subscriptions whose subscriber may know an instance at certain hosts.
     *
     * @param listing the services that the {@link HostIndex} has just named for these hosts
     */
    public static void forHolders(PushService pushes, Set<ServiceKey> listing, Consumer<SubscriptionState> each) {
        listing.forEach(service -> forEach(pushes, service, each));
        pushes.lostHosts.forEach((topic, revision) -> {
            if (topic.slots.stream().allMatch(slot -> slot.isPast(revision))) {
                pushes.lostHosts.remove(topic, revision);
            } else if (!listing.contains(topic.service)) {
                visit(topic.slots, each);
            }
        });
    }

    private static void visit(Collection<PushSlot> slots, Consumer<SubscriptionState> each) {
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
