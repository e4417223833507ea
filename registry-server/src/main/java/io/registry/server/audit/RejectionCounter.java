package io.registry.server.audit;

import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates rejected calls, so that a flood cannot displace other audit entries. The first rejection with a given
 * origin, action, reason and resource is recorded immediately; repetitions produce one entry per minute.
 *
 * <p><b>Threading</b>: confined to the audit log's writer thread.
 */
final class RejectionCounter {

    static final long MINUTE_MILLIS = 60_000;

    /** Further distinct rejections in a minute share one counter. This keeps a week of any flood below 200 MB. */
    private static final int KINDS_MAX = 64;

    /** Beyond so many, resources are left out, so that one client's many entries leave room for other callers. */
    private static final int WITH_RESOURCE_MAX = KINDS_MAX / 2;

    private record Key(Origin origin, String action, String reason, String resource) {}

    private static final class Count {
        final AuditEntry first;
        long more;

        Count(AuditEntry first) {
            this.first = first;
        }
    }

    private final Map<Key, Count> counts = new LinkedHashMap<>();
    private long others;
    private long sinceMillis;

    /** Counts a rejection; returns its entry if it must be recorded immediately, otherwise null. */
    @Nullable
    AuditEntry take(RegistryEvent.Refused refused, AuditEntry entry) {
        if (counts.isEmpty() && others == 0) {
            sinceMillis = entry.atMillis();
        }
        Key key = new Key(refused.origin().proven(), refused.action(), refused.reason(), refused.resource());
        if (counts.size() >= WITH_RESOURCE_MAX && !counts.containsKey(key)) {
            key = new Key(key.origin(), key.action(), key.reason(), "");
        }
        Count count = counts.get(key);
        if (count != null) {
            count.more++;
            return null;
        }
        if (counts.size() >= KINDS_MAX) {
            others++;
            return null;
        }
        counts.put(key, new Count(entry.about(key.resource())));
        return entry;
    }

    /** Counts rejections whose details were dropped. */
    void take(long atMillis, long unknown) {
        if (unknown > 0) {
            if (counts.isEmpty() && others == 0) {
                sinceMillis = atMillis;
            }
            others += unknown;
        }
    }

    /** Returns whether the current window has any rejections. */
    boolean isOpen() {
        return !counts.isEmpty() || others > 0;
    }

    /** Closes the window if it has elapsed or {@code now} is set, and returns the aggregated entries. */
    List<AuditEntry> end(long nowMillis, boolean now) {
        long age = nowMillis - sinceMillis;
        if (!isOpen() || (!now && age >= 0 && age < MINUTE_MILLIS)) {
            return List.of();
        }
        List<AuditEntry> entries = new ArrayList<>();
        for (Count count : counts.values()) {
            if (count.more > 0) {
                entries.add(count.first.repeated(nowMillis, count.more));
            }
        }
        if (others > 0) {
            entries.add(AuditEntries.ofNode(nowMillis, AuditEntry.Kind.REFUSED, "others within a minute", others));
        }
        counts.clear();
        others = 0;
        return entries;
    }
}
