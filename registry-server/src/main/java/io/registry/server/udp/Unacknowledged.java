package io.registry.server.udp;

import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the latest unacknowledged datagram per subscriber and topic, for one retry. At the memory limit the oldest are
 * dropped, and their subscribers catch up with their next poll.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class Unacknowledged {

    /** The acknowledgement timeout of Nacos. */
    private static final Duration WITHIN = Duration.ofSeconds(10);

    /** Estimated size of an entry, excluding its datagram. */
    private static final int WAIT_BYTES = 256;

    /** Keeps turns short, so many timeouts do not delay registrations. */
    private static final int PER_TURN = 256;

    private record Subscription(InetSocketAddress to, Datagram.Topic topic) {}

    private record Wait(Datagram datagram, long untilMillis, boolean last) {}

    private final DistroTimer timer;
    private final LongSupplier millis;
    private final long bytesMax;
    private final BiConsumer<InetSocketAddress, Datagram> again;
    private final Runnable givenUp;

    /** All entries have the same timeout, so insertion order is expiry order. */
    private final Map<Subscription, Wait> waits = new LinkedHashMap<>();

    /** Unacknowledged datagrams by id. */
    private final Map<Long, Datagram> kept = new HashMap<>();

    private @Nullable Cancellable armed;
    private long bytes;

    /**
     * Creates an empty table.
     *
     * @param millis the monotonic clock
     * @param again resends a datagram
     * @param givenUp runs for each entry that times out twice or is evicted
     */
    Unacknowledged(
            DistroTimer timer,
            LongSupplier millis,
            long bytesMax,
            BiConsumer<InetSocketAddress, Datagram> again,
            Runnable givenUp) {
        this.timer = timer;
        this.millis = millis;
        this.bytesMax = bytesMax;
        this.again = again;
        this.givenUp = givenUp;
    }

    /** Waits for an acknowledgement, replacing the subscriber's previous datagram for the topic. */
    void await(InetSocketAddress to, Datagram datagram) {
        Subscription subscription = new Subscription(to, datagram.topic);
        end(subscription);
        begin(subscription, datagram, false);
        bound();
    }

    /** Records the size of a datagram after it is encoded. */
    void made(Datagram datagram, int length) {
        if (datagram.waits > 0) {
            bytes += length - datagram.length;
        }
        datagram.length = length;
        bound();
    }

    /** Ignores late, duplicate and unknown acknowledgements. */
    void acknowledged(InetSocketAddress from, long reference) {
        Datagram datagram = kept.get(reference);
        if (datagram != null) {
            Subscription subscription = new Subscription(from, datagram.topic);
            Wait wait = waits.get(subscription);
            if (wait != null && wait.datagram() == datagram) {
                end(subscription);
            }
        }
    }

    long bytes() {
        return bytes;
    }

    private void begin(Subscription subscription, Datagram datagram, boolean last) {
        waits.put(subscription, new Wait(datagram, millis.getAsLong() + WITHIN.toMillis(), last));
        bytes += WAIT_BYTES;
        if (datagram.waits == 0) {
            kept.put(datagram.reference, datagram);
            bytes += datagram.length;
        }
        datagram.waits++;
        if (armed == null) {
            armed = timer.after(WITHIN, this::sweep);
        }
    }

    private void end(Subscription subscription) {
        Wait over = waits.remove(subscription);
        if (over == null) {
            return;
        }
        Datagram datagram = over.datagram();
        bytes -= WAIT_BYTES;
        datagram.waits--;
        if (datagram.waits == 0) {
            kept.remove(datagram.reference);
            bytes -= datagram.length;
        }
    }

    private void bound() {
        while (bytes > bytesMax && !waits.isEmpty()) {
            end(waits.keySet().iterator().next());
            givenUp.run();
        }
    }

    private void sweep() {
        long now = millis.getAsLong();
        long left = 0;
        try {
            for (int i = 0; i < PER_TURN && !waits.isEmpty(); i++) {
                Map.Entry<Subscription, Wait> oldest =
                        waits.entrySet().iterator().next();
                left = oldest.getValue().untilMillis() - now;
                if (left > 0) {
                    break;
                }
                over(oldest.getKey(), oldest.getValue());
            }
        } finally {
            armed = waits.isEmpty() ? null : timer.after(Duration.ofMillis(Math.max(0, left)), this::sweep);
        }
    }

    private void over(Subscription subscription, Wait wait) {
        Datagram datagram = wait.datagram();
        end(subscription);
        if (wait.last()) {
            givenUp.run();
        } else if (datagram.length > 0) {
            // Length 0 means that the datagram was too large to send.
            begin(subscription, datagram, true);
            again.accept(subscription.to(), datagram);
        }
    }
}
