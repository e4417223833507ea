package io.registry.distro;

import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.Version;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Isolates records that one peer cannot accept. The records of a failed message are resent in ever smaller groups until
 * the offending one is found and quarantined.
 *
 * <p>Older peers do not report unreadable messages, which looks the same as packet loss. So a timeout quarantines a
 * record only after it failed twice on its own, with another message acknowledged in between. The record is retried
 * later.
 *
 * <p><b>Bounds:</b> at most one entry per record or tombstone; see {@link #prune}.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Quarantine {

    /** Splits the largest message into single records in three steps. */
    private static final int PARTS = 8;

    /**
     * The quarantine period; the failure may be transient. It doubles with each timeout, because timeouts delay other
     * records.
     */
    private static final long QUARANTINE_MILLIS = 10_000;

    private static final int TIMEOUTS_MAX = 6;

    private final Deque<List<ClientId>> groups = new ArrayDeque<>();
    private final Set<ClientId> inGroups = new TreeSet<>();
    private final Set<ClientId> referenceOnly = new TreeSet<>();
    private final Map<ClientId, Long> failedAlone = new TreeMap<>();
    private final Map<ClientId, Quarantined> quarantined = new TreeMap<>();
    private long acknowledged;

    /**
     * A quarantined record.
     *
     * @param version the rejected version; null after a timeout, which blocks all versions
     * @param tombstone whether a tombstone failed. The failure of a live record says nothing about its tombstone
     * @param timeouts how often a timeout has quarantined the record
     */
    private record Quarantined(@Nullable Version version, boolean tombstone, long untilMillis, int timeouts) {

        boolean isAbout(@Nullable DistroRecord<?> record) {
            return record != null && record.isTombstone() == tombstone;
        }
    }

    /** Whether the record must not be sent now. */
    boolean holds(DistroRecord<?> record, long nowMillis) {
        Quarantined known = quarantined.get(record.client());
        if (known == null || !known.isAbout(record)) {
            return false;
        }
        boolean tried = known.version() == null || known.version().equals(record.version());
        return tried && nowMillis < known.untilMillis();
    }

    /** Whether buckets carry only a reference to the record, because it is quarantined or its bucket failed. */
    boolean isReferenceOnly(ClientId client) {
        return referenceOnly.contains(client) || quarantined.containsKey(client);
    }

    /** Marks the live records of a failed bucket to be sent as references. */
    void sendAsReferences(Collection<ClientId> clients) {
        referenceOnly.addAll(clients);
    }

    /** Whether the record must be sent separately after an earlier failure; if so, queues it. */
    boolean takesOver(ClientId client) {
        if (quarantined.containsKey(client) && !inGroups.contains(client)) {
            sendApart(List.of(client));
        }
        return inGroups.contains(client);
    }

    /** Queues records for a separate message, ahead of the others. */
    void sendApart(List<ClientId> clients) {
        if (!clients.isEmpty()) {
            groups.addFirst(clients);
            inGroups.addAll(clients);
        }
    }

    /**
     * Returns the next group to send. Returns null if there is none, or if another message should first test whether
     * the peer is reachable.
     *
     * @param others whether other messages are queued
     */
    @Nullable
    List<ClientId> next(boolean others) {
        for (int looked = groups.size(); looked > 0; looked--) {
            List<ClientId> group = groups.removeFirst();
            Long since = group.size() == 1 ? failedAlone.get(group.get(0)) : null;
            if (since == null || since < acknowledged || !others) {
                group.forEach(inGroups::remove);
                return group;
            }
            groups.addLast(group);
        }
        return null;
    }

    /** The clients queued for separate messages. */
    Collection<ClientId> waiting() {
        return Collections.unmodifiableSet(inGroups);
    }

    int size() {
        return quarantined.size();
    }

    /** Releases records that the peer has acknowledged. */
    void taken(Collection<ClientId> clients) {
        acknowledged++;
        for (ClientId client : clients) {
            referenceOnly.remove(client);
            failedAlone.remove(client);
            quarantined.remove(client);
        }
    }

    /**
     * Releases records that will not be sent again, and so would never be acknowledged.
     *
     * @param replicated returns the record that this node replicates for a client, or null
     * @param known whether this node has any record of a client. One that has changed its owner may still be in a
     *     group, and leaves it only if its failures are remembered
     */
    void prune(Function<ClientId, @Nullable DistroRecord<?>> replicated, Predicate<ClientId> known) {
        quarantined.entrySet().removeIf(each -> !each.getValue().isAbout(replicated.apply(each.getKey())));
        referenceOnly.removeIf(client -> replicated.apply(client) == null);
        failedAlone.keySet().removeIf(known.negate());
    }

    /**
     * Handles a failed message.
     *
     * @param clients the clients in the message, at least one
     * @param version the version of its only record; null after a timeout or for several records
     * @param tombstone whether its only record is a tombstone
     * @return the newly quarantined client, or null
     */
    @Nullable
    ClientId failed(List<ClientId> clients, @Nullable Version version, boolean tombstone, long nowMillis) {
        if (clients.size() > 1) {
            int each = (clients.size() + PARTS - 1) / PARTS;
            for (int to = clients.size(); to > 0; to -= each) {
                sendApart(List.copyOf(clients.subList(Math.max(0, to - each), to)));
            }
            return null;
        }
        ClientId client = clients.get(0);
        if (version == null) {
            Long since = failedAlone.putIfAbsent(client, acknowledged);
            if (since == null || since == acknowledged) {
                groups.addLast(clients);
                inGroups.add(client);
                return null;
            }
        }
        failedAlone.remove(client);
        Quarantined before = quarantined.get(client);
        int timeouts = version != null ? 0 : before == null ? 1 : Math.min(before.timeouts() + 1, TIMEOUTS_MAX);
        long untilMillis = nowMillis + (QUARANTINE_MILLIS << timeouts);
        quarantined.put(client, new Quarantined(version, tombstone, untilMillis, timeouts));
        return before == null ? client : null;
    }

    /** Discards all state because the peer is down or has restarted. */
    void reset() {
        groups.clear();
        inGroups.clear();
        referenceOnly.clear();
        failedAlone.clear();
        quarantined.clear();
    }
}
