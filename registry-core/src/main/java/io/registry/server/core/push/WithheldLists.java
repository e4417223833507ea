package io.registry.server.core.push;

import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.service.ServiceAnswer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tracks the subscriptions whose list exceeds the subscriber's {@link MessageLimit}.
 *
 * <p>A refused subscription keeps its slot while the client retries, because the client may still use a list from an
 * earlier connection: waits count it as missing, and it gets a push as soon as the list fits. Clients need not cancel
 * a subscription that was never accepted, so such a slot expires.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class WithheldLists {

    /** Clients retry a refused subscription at least every 15 s. */
    private static final Duration REFUSED_FOR = Duration.ofMinutes(1);

    private final DistroTimer timer;
    private final DistroClock clock;
    private final PendingAcks waits;
    private final Consumer<PushSlot> expire;
    private final Map<PushSlot, WithheldList> withheld = new LinkedHashMap<>();

    /** For slots that were never accepted, when they expire on the monotonic clock. */
    private final Map<PushSlot, Long> expiryMillis = new HashMap<>();

    WithheldLists(DistroTimer timer, DistroClock clock, PendingAcks waits, Consumer<PushSlot> expire) {
        this.timer = timer;
        this.clock = clock;
        this.waits = waits;
        this.expire = expire;
    }

    /** Withholds a push, and notifies the subscriber of the first one. */
    void withhold(PushSlot slot, ServiceAnswer list) {
        if (add(slot, list)) {
            slot.subscriber.pusher.withheld(list);
        }
    }

    /** Records that a subscribe request is refused; {@code begins} if it has created the slot. */
    void refuse(PushSlot slot, ServiceAnswer list, boolean begins) {
        add(slot, list);
        if (begins || expiryMillis.containsKey(slot)) {
            expiryMillis.put(slot, clock.monotonicMillis() + REFUSED_FOR.toMillis());
        }
        if (begins) {
            timer.after(REFUSED_FOR, () -> checkExpiry(slot));
        }
    }

    private boolean add(PushSlot slot, ServiceAnswer list) {
        slot.withheld(list.payload().revision());
        waits.withheld(slot);
        Subscriber to = slot.subscriber;
        WithheldList entry =
                new WithheldList(to.client, slot.topic.service, MessageLimit.sizeOf(list), to.pusher.limit());
        return withheld.put(slot, entry) == null;
    }

    private void checkExpiry(PushSlot slot) {
        Long dueMillis = expiryMillis.get(slot);
        if (dueMillis == null) {
            return;
        }
        long leftMillis = dueMillis - clock.monotonicMillis();
        if (leftMillis > 0) {
            timer.after(Duration.ofMillis(leftMillis), () -> checkExpiry(slot));
        } else {
            expire.accept(slot);
        }
    }

    /** Records that the slot's list fits. */
    void fits(PushSlot slot) {
        if (!withheld.isEmpty()) {
            withheld.remove(slot);
        }
    }

    /** Forgets a slot that was accepted or removed. */
    void release(PushSlot slot) {
        fits(slot);
        expiryMillis.remove(slot);
    }

    List<WithheldList> list() {
        return List.copyOf(withheld.values());
    }
}
