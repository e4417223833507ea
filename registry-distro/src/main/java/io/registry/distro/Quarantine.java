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
import org.jspecify.annotations.Nullable;

/**
 * What one peer does not take. The clients of a message that could not be sent, or not be read there, are sent again in ever
 * smaller groups, until one client is left that is to blame: it is set aside, and the others go on.
 *
 * <p>A peer of an older version says nothing of a message that it cannot read, and neither does a network that loses
 * everything. So whoever is blamed for silence has failed twice alone, while another message was acknowledged in between;
 * and is tried again after a while.
 *
 * <p><b>Bounds:</b> no more clients than there are records and tombstones.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Quarantine {

    /** Three steps for the largest message. */
    private static final int PARTS = 8;

    /**
     * How long a client is set aside: a mistake may have been that of a moment. Where the peer has only been silent, which
     * holds up others each time, twice as long each time.
     */
    private static final long ASIDE_MILLIS = 10_000;

    private static final int SILENCES_MAX = 6;

    private final Deque<List<ClientId>> groups = new ArrayDeque<>();
    private final Set<ClientId> inGroups = new TreeSet<>();
    private final Set<ClientId> mentioned = new TreeSet<>();
    private final Map<ClientId, Long> failedAlone = new TreeMap<>();
    private final Map<ClientId, Aside> aside = new TreeMap<>();
    private long acknowledged;

    /**
     * A client that was set aside.
     *
     * @param stamp the write that the peer cannot take; null where it was only silent, so that any may be to blame
     * @param untilMillis until when it is not tried again
     * @param silences how often it was set aside for silence
     */
    private record Aside(@Nullable Version stamp, long untilMillis, int silences) {}

    /** Whether a record is not to be sent now. */
    boolean holds(DistroRecord<?> record, long nowMillis) {
        Aside known = aside.get(record.client());
        if (known == null) {
            return false;
        }
        boolean tried = known.stamp() == null || known.stamp().equals(record.version());
        return tried && nowMillis < known.untilMillis();
    }

    /** Whether a bucket is to say of a client's record only that it is there: it was in one that failed, or was set aside. */
    boolean isOnlyMentioned(ClientId client) {
        return mentioned.contains(client) || aside.containsKey(client);
    }

    /** A bucket with the records of living clients has failed: the peer is to ask for those that it lacks. */
    void mention(Collection<ClientId> clients) {
        mentioned.addAll(clients);
    }

    /** Whether a client is sent apart from others, since an earlier message of it has failed; sees to that. */
    boolean takesOver(ClientId client) {
        if (aside.containsKey(client) && !inGroups.contains(client)) {
            sendApart(List.of(client));
        }
        return inGroups.contains(client);
    }

    /** Has clients sent in a message of their own, before others. */
    void sendApart(List<ClientId> clients) {
        if (!clients.isEmpty()) {
            groups.addFirst(clients);
            inGroups.addAll(clients);
        }
    }

    /**
     * The clients of the next message of their own; null where there are none, or where others are to go first, whose
     * acknowledgement tells whether the peer hears anything.
     *
     * @param others whether anything else waits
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

    /** The clients that are to be sent apart. */
    Collection<ClientId> waiting() {
        return Collections.unmodifiableSet(inGroups);
    }

    /** How many clients are set aside. */
    int size() {
        return aside.size();
    }

    /** The peer has taken a message with what these clients publish. */
    void taken(Collection<ClientId> clients) {
        acknowledged++;
        for (ClientId client : clients) {
            mentioned.remove(client);
            failedAlone.remove(client);
            aside.remove(client);
        }
    }

    /**
     * The peer has not taken a message.
     *
     * @param clients whose records it brought, at least one
     * @param stamp the write of the only one of them; null where the peer has said nothing, or there are several
     * @return the client that is set aside from now on; null where there is none, or it was before
     */
    @Nullable
    ClientId failed(List<ClientId> clients, @Nullable Version stamp, long nowMillis) {
        if (clients.size() > 1) {
            int each = (clients.size() + PARTS - 1) / PARTS;
            for (int to = clients.size(); to > 0; to -= each) {
                sendApart(List.copyOf(clients.subList(Math.max(0, to - each), to)));
            }
            return null;
        }
        ClientId client = clients.get(0);
        if (stamp == null) {
            Long since = failedAlone.putIfAbsent(client, acknowledged);
            if (since == null || since == acknowledged) {
                groups.addLast(clients);
                inGroups.add(client);
                return null;
            }
        }
        failedAlone.remove(client);
        Aside before = aside.get(client);
        int silences = stamp != null ? 0 : before == null ? 1 : Math.min(before.silences() + 1, SILENCES_MAX);
        aside.put(client, new Aside(stamp, nowMillis + (ASIDE_MILLIS << silences), silences));
        return before == null ? client : null;
    }

    /** The peer is gone, or another process: what it takes is to be seen anew. */
    void reset() {
        groups.clear();
        inGroups.clear();
        mentioned.clear();
        failedAlone.clear();
        aside.clear();
    }
}
