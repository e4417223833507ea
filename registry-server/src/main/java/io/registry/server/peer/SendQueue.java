package io.registry.server.peer;

import io.registry.api.model.ServiceKey;
import io.registry.distro.message.DistroMessage;
import io.registry.server.core.client.ClientData;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The messages queued for one peer: the newest digest, which serves as a heartbeat and has priority, and a bounded FIFO
 * of others. Overflow is dropped; Distro retransmits as needed.
 *
 * <p><b>Threading</b>: many producers, one consumer.
 */
final class SendQueue {

    private final int max;
    private final PeerCounters counters;
    private final AtomicReference<@Nullable DistroMessage<ServiceKey, ClientData>> digest = new AtomicReference<>();
    private final Queue<DistroMessage<ServiceKey, ClientData>> others = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();

    SendQueue(int max, PeerCounters counters) {
        this.max = max;
        this.counters = counters;
    }

    void add(DistroMessage<ServiceKey, ClientData> message) {
        if (message instanceof DistroMessage.Digest<ServiceKey, ClientData>) {
            if (digest.getAndSet(message) != null) {
                counters.outdated.increment();
            }
        } else if (waiting.incrementAndGet() > max) {
            waiting.decrementAndGet();
            counters.overflow.increment();
        } else {
            others.add(message);
        }
    }

    @Nullable
    DistroMessage<ServiceKey, ClientData> pollDigest() {
        return digest.getAndSet(null);
    }

    @Nullable
    DistroMessage<ServiceKey, ClientData> pollOther() {
        DistroMessage<ServiceKey, ClientData> next = others.poll();
        if (next != null) {
            waiting.decrementAndGet();
        }
        return next;
    }

    void clear() {
        if (pollDigest() != null) {
            counters.unconnected.increment();
        }
        while (pollOther() != null) {
            counters.unconnected.increment();
        }
    }
}
