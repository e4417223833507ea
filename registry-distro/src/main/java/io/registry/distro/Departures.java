package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.port.Standstill;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * Rules for departing clients: the grace period of a client that moves to another node, the end of an orphan, and the time for which late
 * heartbeats are ignored after a deregistration.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Departures<K, D> {

    private static final Duration PAUSE_GRACE = Duration.ofSeconds(15);

    /** A disconnect this soon after a process pause is attributed to it: SDKs try up to three calls of 3 s each. */
    private static final Duration LEAVES_WITHIN = Duration.ofSeconds(10);

    /** How often a reloading node checks whether it may expire an orphan. */
    private static final Duration LOADS_SOON = Duration.ofMillis(100);

    private final LocalNode<K, D> node;
    private final Replica<K, D> replica;
    private final Peers<K, D> peers;

    Departures(LocalNode<K, D> node, Replica<K, D> replica, Peers<K, D> peers) {
        this.node = node;
        this.replica = replica;
        this.peers = peers;
    }

    /** Whether a disconnect now was probably caused by a pause of this process. */
    boolean recentlyPaused() {
        long agoMillis = node.nowMillis() - node.ports().clock().standstill().overMillis();
        return agoMillis <= LEAVES_WITHIN.toMillis() && node.isEnabled(Rule.STANDSTILL_GRACE);
    }

    /** Starts the grace period of a migrated connection; returns false if there is no record to retain. */
    boolean drained(ClientId client) {
        return keep(client, node.config().drainGrace());
    }

    /**
     * Starts the grace period of a client that left during a process pause. It is at most 15 s:
     * long enough for an SDK's backoff (5 s), server check (3 s) and redo (3 s), and short enough that consumers
     * polling every 10 s drop a terminated client within 30 s. While this node reloads, the period is capped at the lease
     * that remains on its peers. Returns false if there is no record to retain.
     */
    boolean leftDuringPause(ClientId client) {
        peers.checkForPause();
        Standstill last = node.ports().clock().standstill();
        Duration left = node.config().ownerLease().minusMillis(last.millis());
        Duration grace = Collections.min(List.of(node.config().drainGrace(), PAUSE_GRACE));
        return keep(client, peers.isReady() || left.compareTo(grace) > 0 ? grace : left);
    }

    /** Postpones a due orphan that must not expire yet; returns whether it did. */
    boolean postponed(Orphan orphan) {
        if (peers.isBehind()) {
            replica.orphaned(orphan.postponedTo(node.nowMillis() + LOADS_SOON.toMillis()));
            return true;
        }
        if (!peers.mayForget()) {
            long laterMillis = node.nowMillis() + node.sync().memberDownAfter().toMillis();
            replica.orphaned(orphan.postponedTo(laterMillis));
            return true;
        }
        DistroRecord<D> record = replica.store().find(orphan.client());
        if (record == null || record.kind() != ClientKind.BEAT) {
            return false;
        }
        if (node.timeouts(record).exempt() && orphan.reason() != Reason.OMITTED) {
            replica.orphaned(orphan.postponedTo(
                    node.nowMillis() + node.sync().beatExpiry().toMillis()));
            return true;
        }
        if (orphan.dueMillis() < orphan.deadlineMillis()) {
            markUnhealthy(record);
            replica.orphaned(orphan.postponedTo(orphan.deadlineMillis()));
            return true;
        }
        return false;
    }

    /** Changes only the local copy, so that an owner that returns restores its own. */
    private void markUnhealthy(DistroRecord<D> record) {
        D before = Objects.requireNonNull(record.data());
        D after = node.ports().heartbeats().unhealthy(before);
        Collection<K> keys = node.data().changed(before, after);
        if (!keys.isEmpty()) {
            replica.amend(record, after, keys, Cause.HEARTBEAT_MISSED);
        }
    }

    /** Whether the client's latest record is a deregistration received within the given time. */
    boolean withdrawnWithin(ClientId client, Duration within) {
        DistroRecord<D> tombstone = replica.store().tombstones().find(client);
        Long sinceMillis = replica.store().tombstones().sinceMillis(client);
        return tombstone != null
                && sinceMillis != null
                && tombstone.cause() == Cause.WITHDRAWN
                && node.nowMillis() - sinceMillis < within.toMillis();
    }

    private boolean keep(ClientId client, Duration time) {
        DistroRecord<D> alive = replica.store().find(client);
        if (alive == null || !node.owns(alive) || replica.orphan(client) != null) {
            return false;
        }
        replica.orphaned(new Orphan(client, node.nowMillis() + Math.max(0, time.toMillis()), Reason.DRAINED));
        return true;
    }
}
