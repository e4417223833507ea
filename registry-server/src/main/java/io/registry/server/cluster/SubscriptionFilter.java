package io.registry.server.cluster;

import io.registry.api.model.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * Which subscriptions are asked for.
 *
 * @param client those of the client with this id; empty for those of services
 * @param service those of this service; null where a client is asked for
 * @param part whether those of all services of its namespace are meant whose group and name contain its own
 */
public record SubscriptionFilter(String client, @Nullable ServiceKey service, boolean part) {

    /** Returns what finds the subscriptions of one client. */
    public static SubscriptionFilter ofClient(String client) {
        return new SubscriptionFilter(client, null, false);
    }

    /** Returns what finds the subscriptions of one service. */
    public static SubscriptionFilter of(ServiceKey service) {
        return new SubscriptionFilter("", service, false);
    }

    /** Returns what finds the subscriptions of the services whose group and name contain those of the given one. */
    public static SubscriptionFilter containing(ServiceKey service) {
        return new SubscriptionFilter("", service, true);
    }

    /** Returns whether a subscription is asked for. */
    public boolean takes(String subscriber, ServiceKey other) {
        if (service == null) {
            return subscriber.equals(client);
        }
        return part
                ? other.namespace().equals(service.namespace())
                        && other.group().contains(service.group())
                        && other.name().contains(service.name())
                : other.equals(service);
    }
}
