package io.registry.distro;

import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.Version;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Logs the keys changed by recent local writes to large records, so that peers can be sent deltas.
 *
 * <p><b>Bounds:</b> one log per large live record, with at most half as many keys as the record has parts. A larger
 * delta would save little.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class ChangeLogs<K> {

    private final Map<ClientId, Log<K>> logs = new TreeMap<>();

    private record Change<K>(Version version, Collection<K> keys) {}

    private static final class Log<K> {
        private final Deque<Change<K>> changes = new ArrayDeque<>();
        private Version base;
        private int keys;

        Log(Version base) {
            this.base = base;
        }
    }

    /**
     * Logs a local write.
     *
     * @param before the previous live record, owned by this incarnation
     * @param keysMax the log's capacity; the oldest changes are evicted
     */
    void written(DistroRecord<?> before, Version version, Collection<K> keys, int keysMax) {
        Log<K> log = logs.computeIfAbsent(before.client(), client -> new Log<>(before.version()));
        log.changes.addLast(new Change<>(version, keys));
        log.keys += keys.size();
        while (log.keys > keysMax && !log.changes.isEmpty()) {
            Change<K> oldest = log.changes.removeFirst();
            log.base = oldest.version();
            log.keys -= oldest.keys().size();
        }
    }

    boolean has(ClientId client) {
        return logs.containsKey(client);
    }

    /** Drops a record's log once it no longer covers every change to the record. */
    void drop(ClientId client) {
        logs.remove(client);
    }

    /** Returns the keys changed after a version, or null if the log does not reach back that far. */
    @Nullable
    Collection<K> since(ClientId client, Version base) {
        Log<K> log = logs.get(client);
        if (log == null || log.base.isAfter(base)) {
            return null;
        }
        Collection<K> keys = new LinkedHashSet<>();
        for (Change<K> change : log.changes) {
            if (change.version().isAfter(base)) {
                keys.addAll(change.keys());
            }
        }
        return keys;
    }
}
