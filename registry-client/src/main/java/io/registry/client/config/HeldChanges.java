package io.registry.client.config;

import io.registry.client.grpc.GrpcConnection;
import io.registry.client.redo.ConfigListenEntry;
import io.registry.client.runtime.ClientLoop;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.ServerAnswer;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps changed texts from their listeners until the client has one state of all its entries, so that nobody sees half
 * of a change set.
 *
 * <p>Pushes and reads concern one entry each, and a commit can fall between any two. So the client works in rounds. It
 * reads what a server has called stale, and its next listen request, which is due anyway, asks to compare all
 * subscriptions. If none is stale, the texts are released together. Nacos has no change sets, and compares only the
 * entries of the request.
 *
 * <p>Two limits keep changes flowing. After {@link #ROUNDS_MAX} rounds the texts are released unconfirmed. A round reads
 * all that one comparison has named and nothing else, so only a set that changes one of those again can be split. And
 * the texts wait only for {@link #TRIES_MAX} tries to read an entry, while the server answers other requests.
 *
 * <p><b>Threading</b>: for the client loop.
 */
final class HeldChanges implements ConfigListenEntry.Comparer {

    /** Only a writer that is steadily faster than a read and a comparison causes so many. */
    private static final int ROUNDS_MAX = 20;

    /** They take twice the time for which the client doubts the answers of a new server. */
    private static final int TRIES_MAX = 15;

    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);

    /** The subscribed entries. */
    interface Entries {

        /** Sends an entry with the next listen request, or reads it if it has never been read. */
        void compare(Entry key);

        /** Reads an entry that a server has named; returns false if it is not subscribed. */
        boolean read(GrpcConnection connection, Entry key);

        void release(List<Entry> keys);
    }

    private final ClientLoop loop;
    private final Entries entries;
    private final Set<Entry> held = new LinkedHashSet<>();

    /** The entries that the round has yet to read, and how often a text has waited for that in vain. */
    private final Map<Entry, Integer> unread = new LinkedHashMap<>();

    /** Stale entries that wait for the next round. */
    private final Set<Entry> deferred = new LinkedHashSet<>();

    /** Whether no text has changed since the last request that asked for all. */
    private boolean unchanged;

    /** Whether a listen request has succeeded since the last try. */
    private boolean answered;

    private int rounds;
    private boolean timed;

    HeldChanges(ClientLoop loop, Entries entries) {
        this.loop = loop;
        this.entries = entries;
    }

    boolean holds(Entry key) {
        return held.contains(key);
    }

    /** Has the round wait for the first read of a subscription. */
    void await(Entry key) {
        unread.putIfAbsent(key, 0);
    }

    /** Begins anew on a connection, which compares all entries but those that have not been read yet. */
    void connected(Collection<Entry> neverRead) {
        unread.clear();
        deferred.clear();
        neverRead.forEach(this::await);
    }

    /**
     * Notes that a read has brought an entry's first text or another one. The caller then listens with it.
     *
     * @param hold whether listeners must wait for that text
     * @param alone whether no other entry is subscribed, so that there is nothing to confirm
     */
    void read(Entry key, boolean hold, boolean alone) {
        unread.remove(key);
        unchanged = false;
        if (hold) {
            held.add(key);
            if (!isReading() && (alone || ++rounds >= ROUNDS_MAX)) {
                release();
            }
            keepAsking();
        }
    }

    void forget(Entry key) {
        held.remove(key);
        unread.remove(key);
        deferred.remove(key);
    }

    @Override
    public boolean asksForAll() {
        unchanged = true;
        return !held.isEmpty() && !isReading();
    }

    @Override
    public void compared(GrpcConnection connection, List<Entry> sent, ServerAnswer.StaleConfigs answer, boolean all) {
        answered = true;
        Set<Entry> stale = Set.copyOf(answer.entries());
        sent.stream().filter(key -> !stale.contains(key)).forEach(unread::remove);
        for (Entry key : answer.entries()) {
            if (!all && !held.isEmpty() && !unread.containsKey(key)) {
                deferred.add(key);
            } else if (entries.read(connection, key)) {
                deferred.remove(key);
                await(key);
            }
        }
        // Reading them shows the refusal, and goes on until the permission is back.
        answer.denied().forEach(key -> entries.read(connection, key));
        if (all && unchanged && !answer.undecided() && !isReading()) {
            release();
        }
        // Asking a member that lags again at once would never end.
        if (!all || held.isEmpty()) {
            ask();
        }
    }

    private boolean isReading() {
        return unread.values().stream().anyMatch(tries -> tries < TRIES_MAX);
    }

    private void release() {
        List<Entry> keys = List.copyOf(held);
        held.clear();
        rounds = 0;
        entries.release(keys);
    }

    /** Begins the next round, if one is needed and the last has ended. */
    private void ask() {
        if (held.isEmpty() || !isReading()) {
            List<Entry> due = List.copyOf(deferred);
            deferred.clear();
            due.forEach(entries::compare);
            held.stream().findFirst().ifPresent(entries::compare);
        }
    }

    private void keepAsking() {
        if (!timed && !held.isEmpty()) {
            timed = true;
            loop.after(ASK_AGAIN, () -> {
                timed = false;
                tryAgain();
                keepAsking();
            });
        }
    }

    private void tryAgain() {
        if (answered && !held.isEmpty()) {
            answered = false;
            unread.replaceAll((key, tries) -> Math.min(tries + 1, TRIES_MAX));
            held.stream().findFirst().ifPresent(entries::compare);
            List.copyOf(unread.keySet()).forEach(entries::compare);
        }
        ask();
    }
}
