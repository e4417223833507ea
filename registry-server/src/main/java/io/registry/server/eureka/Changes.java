package io.registry.server.eureka;

import io.registry.server.eureka.ListedInstance.Action;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The latest change of each instance within the last three minutes, found by comparing successive lists. A request for
 * a delta carries no position, so members need not agree: each sees every lasting change.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
final class Changes {

    /** Six polls of a client, and Eureka's own window. */
    static final Duration WINDOW = Duration.ofMinutes(3);

    /** Every client fetches the changes at every poll; so many take about 10 MB. */
    static final int COUNT_MAX = 10_000;

    private record Key(String application, String id) {}

    private record Change(ListedInstance instance, long atNanos) {}

    /** The oldest first. */
    private final Map<Key, Change> latest = new LinkedHashMap<>();

    /** Changes up to this time may be missing. */
    private long gapNanos;

    Changes(long nowNanos) {
        gapNanos = nowNanos;
    }

    /** Records the differences between two lists. */
    void record(Listing before, Listing after, long nowNanos) {
        Set<String> applications = new TreeSet<>(before.applications().keySet());
        applications.addAll(after.applications().keySet());
        for (String application : applications) {
            List<ListedInstance> old = before.application(application);
            List<ListedInstance> current = after.application(application);
            if (!old.equals(current)) {
                compare(application, old, current, nowNanos);
            }
        }
    }

    private void compare(String application, List<ListedInstance> before, List<ListedInstance> after, long nowNanos) {
        Map<String, ListedInstance> left = new LinkedHashMap<>();
        before.forEach(each -> left.put(each.id(), each));
        for (ListedInstance instance : after) {
            ListedInstance old = left.remove(instance.id());
            if (!instance.equals(old)) {
                add(application, instance.as(old == null ? Action.ADDED : Action.MODIFIED), nowNanos);
            }
        }
        left.values().forEach(gone -> add(application, gone.as(Action.DELETED), nowNanos));
    }

    private void add(String application, ListedInstance instance, long nowNanos) {
        Key key = new Key(application, instance.id());
        latest.remove(key);
        latest.put(key, new Change(instance, nowNanos));
        if (latest.size() > COUNT_MAX) {
            Iterator<Change> oldest = latest.values().iterator();
            gapNanos = oldest.next().atNanos();
            oldest.remove();
        }
    }

    /** Forgets the changes before the window; returns whether there were any. */
    boolean expire(long nowNanos) {
        return latest.values().removeIf(change -> nowNanos - change.atNanos() > WINDOW.toNanos());
    }

    /** Returns whether no change within the window is missing. */
    boolean isComplete(long nowNanos) {
        return nowNanos - gapNanos >= WINDOW.toNanos();
    }

    /**
     * Lists the changes, removals last. A client drops an application that a removal empties, and at the next addition
     * adopts the whole element, with the removed instances in it.
     */
    Listing listing() {
        return Listing.of(latest.values().stream()
                .map(Change::instance)
                .sorted(Comparator.comparing(each -> each.action() == Action.DELETED)));
    }
}
