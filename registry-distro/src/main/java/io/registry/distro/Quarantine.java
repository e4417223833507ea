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
import org.jspecify.annotations.Nullable;

/**
 * Isolates records that one peer cannot accept. The records of a failed message are resent in ever smaller groups until
 * the offending one is found and quarantined.
 *
 * <p>A message fails only if it is refused, or is lost again and again while later ones arrive (see {@link Delivery}),
 * and never because the peer is slow. A quarantined record is retried later.
 *
 * <p><b>Bounds:</b> at most one entry per record or tombstone; see {@link #prune}.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Quarantine {

    /** Splits the largest message into single records in three steps. */
    private static final int PARTS = 8;

    /**
     * The quarantine period; the failure may be transient. It doubles each time that the record is lost rather than
     * refused, because finding that out delays other records.
     */
    private static final long QUARANTINE_MILLIS = 10_000;

    private static final int DOUBLINGS_MAX = 6;

    private final Deque<List<ClientId>> groups = new ArrayDeque<>();
    private final Set<ClientId> inGroups = new TreeSet<>();
    private final Set<ClientId> referenceOnly = new TreeSet<>();
    private final Map<ClientId, Quarantined> quarantined = new TreeMap<>();

    /**
     * A quarantined record.
     *
     * @param version the rejected version; null after a loss, which blocks all versions
     * @param tombstone whether a tombstone failed. The failure of a live record says nothing about its tombstone
     * @param losses how often a loss has quarantined the record
     */
    private record Quarantined(@Nullable Version version, boolean tombstone, long untilMillis, int losses) {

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

    /** Marks a live record of a failed bucket to be sent as a reference. */
    void sendAsReference(ClientId client) {
        referenceOnly.add(client);
    }

    /** Whether the record must be sent separately after an earlier failure; if so, queues it. */
    boolean takesOver(ClientId client) {
        if (quarantined.containsKey(client) && !inGroups.contains(client)) {
            sendApart(List.of(client));
        }
        return inGroups.contains(client);
    }

    /** Queues the clients of a failed message in smaller groups. */
    void split(List<ClientId> clients) {
        int each = (clients.size() + PARTS - 1) / PARTS;
        for (int to = clients.size(); to > 0; to -= each) {
            sendApart(List.copyOf(clients.subList(Math.max(0, to - each), to)));
        }
    }

    private void sendApart(List<ClientId> clients) {
        groups.addFirst(clients);
        inGroups.addAll(clients);
    }

    /** Returns the next group to send; empty if there is none. */
    List<ClientId> next() {
        List<ClientId> group = groups.isEmpty() ? List.of() : groups.removeFirst();
        group.forEach(inGroups::remove);
        return group;
    }

    boolean hasGroups() {
        return !groups.isEmpty();
    }

    /** The clients queued for separate messages. */
    Collection<ClientId> waiting() {
        return Collections.unmodifiableSet(inGroups);
    }

    int size() {
        return quarantined.size();
    }

    /** Releases a record that the peer has acknowledged. */
    void taken(ClientId client) {
        referenceOnly.remove(client);
        quarantined.remove(client);
    }

    /**
     * Releases records that will not be sent again, and so would never be acknowledged.
     *
     * @param replicated returns the record that this node replicates for a client, or null
     */
    void prune(Function<ClientId, @Nullable DistroRecord<?>> replicated) {
        quarantined.entrySet().removeIf(each -> !each.getValue().isAbout(replicated.apply(each.getKey())));
        referenceOnly.removeIf(client -> replicated.apply(client) == null);
    }

    /**
     * Quarantines a record that has failed on its own; returns whether it was not quarantined before.
     *
     * @param version the refused version; null if the record was lost
     */
    boolean add(ClientId client, @Nullable Version version, boolean tombstone, long nowMillis) {
        Quarantined before = quarantined.get(client);
        int losses = version != null ? 0 : before == null ? 1 : Math.min(before.losses() + 1, DOUBLINGS_MAX);
        quarantined.put(client, new Quarantined(version, tombstone, nowMillis + (QUARANTINE_MILLIS << losses), losses));
        return before == null;
    }
}
