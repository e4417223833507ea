package io.registry.distro;

import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.task.WakeUp;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The records without a live owner, and their deadlines. At most one entry per live record.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Orphans {

    private final TreeMap<ClientId, Orphan> byClient = new TreeMap<>();
    private final TreeSet<Orphan> byDueTime =
            new TreeSet<>(Comparator.comparingLong(Orphan::dueMillis).thenComparing(Orphan::client));

    /** Why a record is an orphan. */
    enum Reason {
        /** This node owns the record and closed its connection. Expires with a tombstone. */
        DRAINED,
        /** This node wrote and dropped the record, and a peer sent it back. Expires with a tombstone. */
        GIVEN_BACK,
        /** The owner is down or no longer a member. */
        OWNER_DOWN,
        OWNER_RESTARTED,
        /** The owner no longer lists the record; another node may have taken it over. */
        OMITTED,
        /** The record was loaded from disk after a restart. */
        RESTORED,
        /** A peer reported the orphan while this node was loading. */
        REPORTED_BY_PEER
    }

    /**
     * Marks a record whose owner is unavailable. Times are monotonic.
     *
     * @param dueMillis the deadline, or an earlier time at which a heartbeat client becomes unhealthy
     */
    record Orphan(ClientId client, long deadlineMillis, Reason reason, long dueMillis) {

        Orphan(ClientId client, long deadlineMillis, Reason reason) {
            this(client, deadlineMillis, reason, deadlineMillis);
        }

        /** Returns this mark, due at a later time. */
        Orphan postponedTo(long millis) {
            return new Orphan(client, Math.max(deadlineMillis, millis), reason, millis);
        }

        /** The cause at expiry: {@link Cause#TIMED_OUT} leaves a tombstone, {@link Cause#FORGOTTEN} does not. */
        Cause end() {
            return reason == Reason.DRAINED || reason == Reason.GIVEN_BACK ? Cause.TIMED_OUT : Cause.FORGOTTEN;
        }
    }

    void mark(Orphan orphan) {
        clear(orphan.client());
        byClient.put(orphan.client(), orphan);
        byDueTime.add(orphan);
    }

    void clear(ClientId client) {
        Orphan orphan = byClient.remove(client);
        if (orphan != null) {
            byDueTime.remove(orphan);
        }
    }

    @Nullable
    Orphan find(ClientId client) {
        return byClient.get(client);
    }

    /** Returns the orphan that is due first if its time has come, otherwise null. */
    @Nullable
    Orphan due(long nowMillis) {
        return earliestMillis() > nowMillis ? null : byDueTime.first();
    }

    long earliestMillis() {
        return byDueTime.isEmpty() ? WakeUp.NEVER : byDueTime.first().dueMillis();
    }

    int size() {
        return byClient.size();
    }
}
