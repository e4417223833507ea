package io.registry.benchmark;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** The addition or removal of a probe instance, timed from its request to each subscriber that awaits it. */
final class Change {

    private final int probe;
    private final boolean addition;
    private final LongConsumer latencyNanos;
    private volatile long sentNanos;

    /** @param latencyNanos is called on an event loop, once for each subscriber */
    Change(int probe, boolean addition, LongConsumer latencyNanos) {
        this.probe = probe;
        this.addition = addition;
        this.latencyNanos = latencyNanos;
    }

    CompletableFuture<?> send(Connection publisher, String service) {
        var request = addition ? Requests.register(service, probe) : Requests.deregister(service, probe);
        sentNanos = System.nanoTime();
        return publisher.call(request);
    }

    boolean showsIn(InstanceList list) {
        return list.probes().contains(probe) == addition;
    }

    void arrived() {
        latencyNanos.accept(System.nanoTime() - sentNanos);
    }
}
