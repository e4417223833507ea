package io.registry.server.audit;

import io.registry.api.model.Instance;
import io.registry.server.core.event.RegistryEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A queue of events to record, bounded by count and by retained text. Metadata that the entries do not need is stripped
 * first. The lock covers only adding an event or removing a batch, so publishers rarely contend.
 *
 * <p>The queues of the audit log hold 131,072 events or 33 MB each. When the server ends, it prints no more of them.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class AuditQueue {

    record TimedEvent(long atMillis, RegistryEvent event) {}

    /** The remaining capacity. */
    enum Room {
        /** The event was rejected. */
        NONE,
        /** At least half full. */
        SCARCE,
        /** Less than half full. */
        PLENTY
    }

    /** The size of an instance without metadata, counted in characters. */
    private static final int INSTANCE = 32;

    private final ReentrantLock lock = new ReentrantLock();
    private final int max;
    private final long textMax;
    private final ArrayDeque<Slot> slots = new ArrayDeque<>();
    private long text;

    private record Slot(TimedEvent event, long text) {}

    /** {@code max} limits the events; {@code textMax} limits the characters in fields that clients can make long. */
    AuditQueue(int max, long textMax) {
        this.max = max;
        this.textMax = textMax;
    }

    /** Adds an event if it fits. An empty queue accepts an event of any size. */
    Room offer(long atMillis, RegistryEvent event) {
        RegistryEvent bare = bare(event);
        long more = text(bare);
        Slot next = new Slot(new TimedEvent(atMillis, bare), more);
        lock.lock();
        try {
            if (!slots.isEmpty() && (slots.size() >= max || text + more > textMax)) {
                return Room.NONE;
            }
            text += more;
            slots.add(next);
            return slots.size() >= max / 2 || text >= textMax / 2 ? Room.SCARCE : Room.PLENTY;
        } finally {
            lock.unlock();
        }
    }

    /** Removes up to {@code most} events, oldest first. */
    List<TimedEvent> take(int most) {
        List<TimedEvent> taken = new ArrayList<>(most);
        lock.lock();
        try {
            while (taken.size() < most && !slots.isEmpty()) {
                Slot next = slots.remove();
                text -= next.text();
                taken.add(next.event());
            }
            return taken;
        } finally {
            lock.unlock();
        }
    }

    int size() {
        lock.lock();
        try {
            return slots.size();
        } finally {
            lock.unlock();
        }
    }

    /** Strips metadata that the entry does not need. */
    private static RegistryEvent bare(RegistryEvent event) {
        if (event instanceof RegistryEvent.InstanceAdded added) {
            return new RegistryEvent.InstanceAdded(
                    added.service(), bare(added.instance()), added.source(), added.isNew());
        }
        if (event instanceof RegistryEvent.InstanceRemoved removed) {
            return new RegistryEvent.InstanceRemoved(
                    removed.service(), bare(removed.instance()), removed.source(), removed.removal());
        }
        if (event instanceof RegistryEvent.InstanceChanged changed
                && changed.before().metadata().equals(changed.now().metadata())) {
            return new RegistryEvent.InstanceChanged(
                    changed.service(), bare(changed.before()), bare(changed.now()), changed.source());
        }
        if (event instanceof RegistryEvent.LossReleased released) {
            return new RegistryEvent.LossReleased(
                    released.service(),
                    released.gone().stream().map(AuditQueue::bare).toList(),
                    released.why(),
                    released.origin());
        }
        return event;
    }

    private static Instance bare(Instance instance) {
        return instance.metadata().isEmpty()
                ? instance
                : instance.with(instance.weight(), instance.enabled(), Map.of());
    }

    /** Does not count names, which have their own limits. */
    private static long text(RegistryEvent event) {
        if (event instanceof RegistryEvent.InstanceChanged changed) {
            return text(changed.before()) + text(changed.now());
        }
        if (event instanceof RegistryEvent.LossReleased released) {
            return (long) INSTANCE * released.gone().size();
        }
        if (event instanceof RegistryEvent.Operated done) {
            return (long) done.action().length() + done.detail().length();
        }
        if (event instanceof RegistryEvent.Refused refused) {
            return (long) refused.action().length()
                    + refused.reason().length()
                    + refused.resource().length();
        }
        return 0;
    }

    private static long text(Instance instance) {
        long length = 0;
        for (Map.Entry<String, String> pair : instance.metadata().entrySet()) {
            length += (long) pair.getKey().length() + pair.getValue().length();
        }
        return length;
    }
}
