package io.registry.server.core.push;

import io.registry.distro.port.DistroClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tracks subscriptions whose last push was rejected or timed out, with the time of the first failure. On the loop. */
final class FailedPushes {

    private final DistroClock clock;
    private final Map<PushSlot, Long> sinceMillis = new LinkedHashMap<>();

    FailedPushes(DistroClock clock) {
        this.clock = clock;
    }

    void over(PushSlot slot, boolean acknowledged) {
        if (acknowledged) {
            sinceMillis.remove(slot);
        } else {
            sinceMillis.putIfAbsent(slot, clock.wallMillis());
        }
    }

    void gone(PushSlot slot) {
        sinceMillis.remove(slot);
    }

    List<LaggingSubscription> list() {
        List<LaggingSubscription> all = new ArrayList<>(sinceMillis.size());
        sinceMillis.forEach(
                (slot, since) -> all.add(new LaggingSubscription(slot.subscriber.client, slot.topic.service, since)));
        return all;
    }
}
