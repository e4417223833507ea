package io.registry.server.core.event;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events in publication order at the end of the turn that published them. An event published during a delivery
 * is queued behind it. If a subscriber throws, the failure is logged and counted, and the other subscribers still get
 * the event.
 *
 * <p><b>Threading</b>: on the loop, except {@link #failures}. Subscribers are fixed at startup.
 */
public final class EventBus {

    private static final Logger LOG = LoggerFactory.getLogger(EventBus.class);

    private final Queue<RegistryEvent> waiting = new ArrayDeque<>();
    private final LongAdder failures = new LongAdder();
    private List<Consumer<RegistryEvent>> subscribers = List.of();

    /** Sets the subscribers. Called once, before the first event. */
    public void subscribers(List<Consumer<RegistryEvent>> all) {
        this.subscribers = List.copyOf(all);
    }

    /** Returns how often a subscriber has thrown: each is a bug. From any thread. */
    public long failures() {
        return failures.sum();
    }

    public void publish(RegistryEvent event) {
        waiting.add(event);
    }

    public void deliver() {
        RegistryEvent event = waiting.poll();
        while (event != null) {
            for (Consumer<RegistryEvent> subscriber : subscribers) {
                try {
                    subscriber.accept(event);
                } catch (RuntimeException | StackOverflowError e) {
                    failures.increment();
                    LOG.error("event subscriber failed, continuing: event={}", event, e);
                }
            }
            event = waiting.poll();
        }
    }
}
