package io.registry.server.core.outage;

import io.registry.api.model.ServiceKey;

/**
 * A service with subscribers and no serving instance. It travels between members, so the names here are fixed.
 *
 * @param sinceMillis when that began, in epoch milliseconds
 */
public record Outage(ServiceKey service, Cause cause, long sinceMillis, int subscriptions) {

    public enum Cause {
        NO_INSTANCES,
        NONE_HEALTHY,
        /** The healthy instances are drained or disabled, or have weight 0. */
        OUT_OF_TRAFFIC
    }

    Outage with(int count) {
        return new Outage(service, cause, sinceMillis, count);
    }

    /** Adds what another member reports of the same service. */
    Outage plus(Outage other) {
        return new Outage(
                service, cause, Math.min(sinceMillis, other.sinceMillis), subscriptions + other.subscriptions);
    }
}
