package io.registry.client.listen;

import io.registry.api.listen.FuzzyWatchEvent;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.model.ServiceKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The events that one watcher has not received yet, in order.
 *
 * <p>A watcher that falls far behind skips the pairs of events that cancel out, so its queue grows with the number of
 * services and not with time.
 *
 * <p><b>Threading</b>: the client loop offers events, and the mailbox delivers them one at a time.
 */
final class WatcherQueue implements Mailbox.Recipient {

    private static final Logger log = LoggerFactory.getLogger(WatcherQueue.class);

    /** The backlog up to which every event is delivered. */
    static final int COMPACT_ABOVE = 10_000;

    private final String pattern;
    private final FuzzyWatcher watcher;
    private final Mailbox mailbox;

    /** Guarded by itself. */
    private final Deque<FuzzyWatchEvent> events = new ArrayDeque<>();

    private int compactAbove = COMPACT_ABOVE;

    WatcherQueue(String pattern, FuzzyWatcher watcher, @Nullable Executor executor, ListenerThreads threads) {
        this.pattern = pattern;
        this.watcher = watcher;
        this.mailbox = new Mailbox(threads, executor, this);
    }

    void offer(FuzzyWatchEvent event) {
        synchronized (events) {
            events.add(event);
            if (events.size() > compactAbove) {
                compact();
            }
        }
        mailbox.signal();
    }

    /** A service's events alternate between appearing and disappearing. */
    private void compact() {
        Map<ServiceKey, FuzzyWatchEvent> net = new LinkedHashMap<>();
        for (FuzzyWatchEvent event : events) {
            if (net.remove(event.service()) == null) {
                net.put(event.service(), event);
            }
        }
        events.clear();
        events.addAll(net.values());
        compactAbove = Math.max(COMPACT_ABOVE, 2 * events.size());
    }

    /** Discards the pending events. */
    void end() {
        synchronized (events) {
            events.clear();
        }
    }

    @Override
    public String subject() {
        return "watch=" + pattern;
    }

    @Override
    public boolean hasPending() {
        return pending() > 0;
    }

    /** Leaves events that arrive meanwhile to the next task, so that other users of the thread get their turn. */
    @Override
    public void deliver() {
        for (int left = pending(); left > 0; left--) {
            FuzzyWatchEvent event;
            synchronized (events) {
                event = events.poll();
            }
            if (event == null) {
                return;
            }
            try {
                watcher.onEvent(event);
            } catch (Throwable e) { // a failing watcher must not affect the others
                log.warn("watcher failed: event={}", event, e);
            }
        }
    }

    private int pending() {
        synchronized (events) {
            return events.size();
        }
    }
}
