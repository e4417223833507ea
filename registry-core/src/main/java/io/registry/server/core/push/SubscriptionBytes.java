package io.registry.server.core.push;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.Reserve;
import io.registry.server.core.model.Fault;

/**
 * Limits the memory of subscriptions and watches, per client and per node. Clients may subscribe to services that do
 * not exist, so no other limit applies. All sizes are in bytes.
 *
 * <p><b>Threading</b>: on the loop, except {@link #held} and {@link #holders}.
 */
final class SubscriptionBytes {

    /** One client may use an eighth of the total: about 50,000 subscriptions by default. */
    private static final int CLIENT_PART = 8;

    /** Estimated size of a slot and its map entries, excluding strings. */
    private static final long SUBSCRIPTION = 512;

    private final long max;
    private final Reserve<HolderId> holders;
    private volatile long held;

    SubscriptionBytes(long max) {
        this.max = max;
        this.holders = new Reserve<>(max);
    }

    static long of(ServiceKey service, String clusters) {
        return SUBSCRIPTION
                + service.namespace().length()
                + service.group().length()
                + service.name().length()
                + clusters.length();
    }

    /** Returns the size of a watch, excluding its known services. */
    static long of(String pattern) {
        return SUBSCRIPTION + pattern.length();
    }

    /** Throws if the additional bytes would exceed a limit. */
    void check(Subscriber subscriber, long more) {
        if (more > 0 && subscriber.bytes + more > max / CLIENT_PART) {
            throw refusal("subscriptions of one client", subscriber.bytes, more, max / CLIENT_PART, "");
        }
        if (more > 0 && !holders.admits(subscriber.holder, held, more)) {
            throw refusal("subscriptions of this node", held, more, max, holders.blame(subscriber.holder));
        }
    }

    private static RegistryException refusal(String what, long held, long more, long max, String blame) {
        return Fault.MEMORY_FULL.error(
                what + ": " + held + " bytes and " + more + " more (expected: at most " + max + ")" + blame);
    }

    /** Charges bytes, or releases them if negative. */
    void add(Subscriber subscriber, long more) {
        subscriber.bytes += more;
        holders.add(subscriber.holder, more);
        held = held() + more;
    }

    void gone(Subscriber subscriber) {
        add(subscriber, -subscriber.bytes);
    }

    /** Returns the total. From any thread. */
    long held() {
        return held;
    }

    Reserve<HolderId> holders() {
        return holders;
    }
}
