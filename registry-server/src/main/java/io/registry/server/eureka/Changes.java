package io.registry.server.eureka;

import com.google.common.hash.Hashing;
import io.registry.server.eureka.ListedInstance.Action;
import io.registry.server.http.RecordJson;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/**
 * The latest change of each instance within the last three minutes, found by comparing successive lists. A request for
 * a delta carries no position, so members need not agree: each sees every lasting change.
 *
 * <p>An instance that moves to another address or vip is also removed from the old one, for the clients that keep
 * instances by those.
 *
 * <p>To repair missed changes, one response in twenty makes the client fetch the whole list, unless that is empty. So
 * does every response in a member's first three minutes, or while the changes exceed their room.
 *
 * <p><b>Bounds</b>: beyond its room, the oldest changes go, and the history is incomplete for a window.
 *
 * <p><b>Threading</b>: one thread at a time; {@link #bytes} from any.
 */
final class Changes {

    /** Six polls of a client, and Eureka's own window. */
    static final Duration WINDOW = Duration.ofMinutes(3);

    private record Key(String id, Delta.Place place) {

        static Key of(ListedInstance instance) {
            return new Key(instance.id(), Delta.Place.of(instance));
        }
    }

    /** {@code bytes} and {@code digest} are those of the instance's JSON. */
    private record Change(String application, ListedInstance instance, long atNanos, int bytes, long digest) {}

    private final LongUnaryOperator room;

    /** The oldest first. */
    private final Map<Key, Change> latest = new LinkedHashMap<>();

    /** The applications whose changes or instances are no longer those of {@link #arranged}. */
    private final Set<String> outdated = new HashSet<>();

    private Delta arranged = Delta.EMPTY;

    /** Changes up to this time may be missing. */
    private long gapNanos;

    private volatile long bytes;

    /** {@code room} gives the bytes that may be kept, for those that are. */
    Changes(long nowNanos, LongUnaryOperator room) {
        this.gapNanos = nowNanos;
        this.room = room;
    }

    /** Records the differences between two lists. */
    void record(ApplicationList before, ApplicationList after, long nowNanos) {
        Set<String> applications = new TreeSet<>(before.applications().keySet());
        applications.addAll(after.applications().keySet());
        for (String application : applications) {
            List<ListedInstance> old = before.application(application);
            List<ListedInstance> current = after.application(application);
            if (!old.equals(current)) {
                outdated.add(application);
                compare(application, old, current, nowNanos);
            }
        }
        long left = latest.values().stream().mapToLong(Change::bytes).sum();
        long bytesMax = room.applyAsLong(bytes);
        for (Iterator<Change> oldest = latest.values().iterator(); left > bytesMax; oldest.remove()) {
            Change dropped = oldest.next();
            outdated.add(dropped.application());
            gapNanos += Math.max(0, dropped.atNanos() - gapNanos);
            left -= dropped.bytes();
        }
        bytes = left;
    }

    /**
     * Records changes that lead to {@code shown} from any part of {@code everything}. Clients that compare the hash fetch the
     * list for a window instead, because that of another zone may have the same hash.
     */
    void restate(ApplicationList everything, ApplicationList shown, long nowNanos) {
        record(ApplicationList.EMPTY, everything, nowNanos);
        record(everything, shown, nowNanos);
        gapNanos = nowNanos;
    }

    private void compare(String application, List<ListedInstance> before, List<ListedInstance> after, long nowNanos) {
        Map<Key, ListedInstance> left = new LinkedHashMap<>();
        before.forEach(each -> left.put(Key.of(each), each));
        for (ListedInstance instance : after) {
            Key key = Key.of(instance);
            ListedInstance old = left.remove(key);
            if (!instance.equals(old)) {
                // A client that missed the removal still has the instance.
                boolean known = old != null || latest.containsKey(key);
                add(application, key, instance.as(known ? Action.MODIFIED : Action.ADDED), nowNanos);
            }
        }
        left.forEach((key, gone) -> add(application, key, gone.as(Action.DELETED), nowNanos));
    }

    private void add(String application, Key key, ListedInstance instance, long nowNanos) {
        byte[] json = RecordJson.bytes(instance.info());
        long digest =
                ByteBuffer.wrap(Hashing.sha256().hashBytes(json).asBytes()).getLong();
        latest.remove(key);
        latest.put(key, new Change(application, instance, nowNanos, json.length, digest));
    }

    /** Forgets the changes before the window; returns whether there were any. */
    boolean expire(long nowNanos) {
        int count = latest.size();
        long left = bytes;
        for (Iterator<Change> oldest = latest.values().iterator(); oldest.hasNext(); oldest.remove()) {
            Change change = oldest.next();
            if (nowNanos - change.atNanos() <= WINDOW.toNanos()) {
                break;
            }
            outdated.add(change.application());
            left -= change.bytes();
        }
        bytes = left;
        return latest.size() < count;
    }

    long bytes() {
        return bytes;
    }

    /** Returns whether no change within the window is missing. */
    boolean isComplete(long nowNanos) {
        return nowNanos - gapNanos >= WINDOW.toNanos();
    }

    /**
     * Returns the changes, which have led to the list {@code all}. After a start or a large deployment they cover most
     * instances for a whole window, so only the outdated applications are arranged anew.
     */
    Delta delta(ApplicationList all) {
        long digest = latest.values().stream().mapToLong(Change::digest).sum();
        // Positive, and exact also for a client that reads it as a double.
        String version = String.valueOf(digest >>> 11);
        ApplicationList changes = ApplicationList.of(latest.values().stream()
                .filter(change -> outdated.contains(change.application()))
                .map(Change::instance));
        arranged = arranged.renew(outdated, changes, all, version);
        outdated.clear();
        return arranged;
    }
}
