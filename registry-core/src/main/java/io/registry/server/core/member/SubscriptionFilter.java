package io.registry.server.core.member;

import io.registry.api.model.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * Selects subscriptions by client or by service.
 *
 * @param client a client id; empty when selecting by service
 * @param service null when selecting by client
 * @param part whether group and name match as substrings, within the same namespace
 */
public record SubscriptionFilter(String client, @Nullable ServiceKey service, boolean part) {

    public static SubscriptionFilter ofClient(String client) {
        return new SubscriptionFilter(client, null, false);
    }

    public static SubscriptionFilter of(ServiceKey service) {
        return new SubscriptionFilter("", service, false);
    }

    public static SubscriptionFilter containing(ServiceKey service) {
        return new SubscriptionFilter("", service, true);
    }

    /** Returns whether this filter selects by service, and selects that one. */
    public boolean matches(ServiceKey other) {
        if (service == null || !part) {
            return other.equals(service);
        }
        return other.name().contains(service.name())
                && other.namespace().equals(service.namespace())
                && other.group().contains(service.group());
    }
}
