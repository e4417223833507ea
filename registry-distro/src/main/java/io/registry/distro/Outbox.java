package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Orphaned;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.distro.task.DelayTaskEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Outbound replication: one {@link PeerSync} per peer, and their shared state.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Outbox<K, D> {

    /** Ample: each member needs two tasks. */
    private static final int TASKS_MAX = 4_096;

    private final LocalNode<K, D> node;
    private final Versioning versioning;
    private final Replica<K, D> replica;
    private final Ownership<K, D> ownership;
    private final GuardedListener<K, D> listener;
    private final ChangeLogs<K> logs = new ChangeLogs<>();
    private final Updates<K, D> updates;
    private final DelayTaskEngine<Task> tasks;
    private final Map<NodeId, PeerSync<K, D>> peers = new TreeMap<>();

    private record Task(NodeId peer, boolean reminder) {}

    Outbox(
            LocalNode<K, D> node,
            Versioning versioning,
            Replica<K, D> replica,
            Ownership<K, D> ownership,
            GuardedListener<K, D> listener) {
        this.node = node;
        this.versioning = versioning;
        this.replica = replica;
        this.ownership = ownership;
        this.listener = listener;
        this.updates = new Updates<>(node.data(), logs, node.sync());
        this.tasks = new DelayTaskEngine<>(node.ports().clock(), node.ports().timer(), TASKS_MAX);
    }

    /** Starts queueing for a peer that has come up. */
    PeerSync<K, D> open(NodeId peer) {
        return peers.computeIfAbsent(peer, id -> new PeerSync<>(id, this));
    }

    /** Discards the queue of a peer that is down. */
    void close(NodeId peer) {
        PeerSync<K, D> sync = peers.remove(peer);
        if (sync != null) {
            sync.reset();
        }
    }

    /** Returns a peer's queue, or null if the peer is down. */
    @Nullable
    PeerSync<K, D> to(NodeId peer) {
        return peers.get(peer);
    }

    /**
     * Queues a local write for all peers.
     *
     * @param before the previous live record, or null
     * @param keys the changed keys, or null if unknown
     */
    void written(@Nullable DistroRecord<D> before, DistroRecord<D> after, @Nullable Collection<K> keys) {
        if (peers.isEmpty()) {
            // A peer that comes up later receives whole records, so no log is needed yet.
            logs.drop(after.client());
            return;
        }
        if (!listener.guard(after.client(), () -> log(before, after, keys))) {
            logs.drop(after.client());
        }
        for (PeerSync<K, D> sync : peers.values()) {
            sync.changed(after.client());
        }
    }

    private void log(@Nullable DistroRecord<D> before, DistroRecord<D> after, @Nullable Collection<K> keys) {
        if (before == null || keys == null || !node.owns(before) || !updates.isLarge(before) || after.data() == null) {
            logs.drop(after.client());
        } else {
            logs.written(before, after.version(), keys, node.data().size(after.data()) / 2);
        }
    }

    /**
     * Resends the tombstones of heartbeat clients to a peer that has returned. No digest covers a tombstone written
     * while the owner was down, and the peer does not request a record that it treats as an orphan.
     */
    void resendTombstones(NodeId peer) {
        PeerSync<K, D> sync = peers.get(peer);
        if (sync != null) {
            replica.store().tombstones().all().stream()
                    .filter(tombstone -> tombstone.kind() == ClientKind.BEAT)
                    .forEach(tombstone -> sync.changed(tombstone.client()));
        }
    }

    /** Called when another node's write replaces a record, or the record is dropped. */
    void foreign(ClientId client) {
        logs.drop(client);
    }

    /**
     * Returns this node's records and all known tombstones of a bucket, split into parts; no parts if it is empty.
     *
     * @param quarantine records that the peer cannot accept; sent as references, so that it keeps its copies
     */
    List<BucketPart<K, D>> bucket(int bucket, long asOf, boolean withOrphans, Quarantine quarantine) {
        List<RecordUpdate<K, D>> all = new ArrayList<>();
        Map<ClientId, Orphaned> orphans = new TreeMap<>();
        for (DistroRecord<D> record : replica.store().records(bucket)) {
            Orphan orphan = withOrphans && !node.owns(record) ? ownership.orphan(record) : null;
            if (orphan != null) {
                long leftMillis = Math.max(0, orphan.deadlineMillis() - node.nowMillis());
                orphans.put(record.client(), new Orphaned(record.client(), leftMillis));
            }
            if (orphan != null || node.owns(record)) {
                all.add(
                        quarantine.isReferenceOnly(record.client())
                                ? updates.reference(record, quarantine.holds(record, node.nowMillis()))
                                : inBucket(record));
            }
        }
        for (DistroRecord<D> tombstone : replica.store().tombstones().of(bucket)) {
            if (!quarantine.holds(tombstone, node.nowMillis())) {
                all.add(new Whole<>(tombstone));
            }
        }
        List<List<RecordUpdate<K, D>>> groups = updates.messages(all, updates::bytes, 0);
        List<BucketPart<K, D>> parts = new ArrayList<>();
        for (List<RecordUpdate<K, D>> of : groups) {
            List<Orphaned> among = of.stream()
                    .map(update -> orphans.get(update.client()))
                    .filter(Objects::nonNull)
                    .map(Objects::requireNonNull)
                    .toList();
            parts.add(new BucketPart<>(bucket, asOf, parts.size(), groups.size(), of, among));
        }
        return parts;
    }

    /** Returns a record's bucket entry, or a reference if its data cannot be encoded. */
    private RecordUpdate<K, D> inBucket(DistroRecord<D> record) {
        List<RecordUpdate<K, D>> made = new ArrayList<>(1);
        listener.guard(record.client(), () -> made.add(updates.inBucket(record)));
        return made.isEmpty() ? updates.reference(record, false) : made.get(0);
    }

    /**
     * Returns the updates that replicate a record; none if its data cannot be encoded.
     *
     * @param held the peer's version, or null if unknown
     */
    List<RecordUpdate<K, D>> updatesOf(DistroRecord<D> record, @Nullable Version held) {
        List<RecordUpdate<K, D>> made = new ArrayList<>();
        listener.guard(record.client(), () -> made.addAll(updates.of(record, held)));
        return made;
    }

    /** Returns a client's record if this node's buckets carry it: an own record, an orphan or a tombstone. */
    @Nullable
    DistroRecord<D> replicated(ClientId client) {
        DistroRecord<D> record = known(client);
        return record != null && (record.isTombstone() || node.owns(record) || ownership.orphan(record) != null)
                ? record
                : null;
    }

    /** Called periodically, because records also end without a write, such as by expiry. */
    void pruneQuarantine(NodeId peer) {
        PeerSync<K, D> sync = peers.get(peer);
        if (sync != null) {
            sync.pruneQuarantine();
        }
    }

    /** The buckets that a digest to a peer leaves out. */
    Buckets busy(NodeId peer) {
        PeerSync<K, D> sync = peers.get(peer);
        return sync == null || !node.isEnabled(Rule.BUSY_BUCKETS) ? Buckets.NONE : sync.busyForDigest();
    }

    Sync<K, D> sync(long sequence, List<RecordUpdate<K, D>> changes) {
        return new Sync<>(node.id(), node.incarnation(), sequence, changes);
    }

    BucketSync<K, D> bucketSync(long sequence, long asOf, Buckets empty, List<BucketPart<K, D>> parts) {
        return new BucketSync<>(node.id(), node.incarnation(), sequence, asOf, empty, parts);
    }

    void setAside(NodeId peer, ClientId client) {
        listener.setAside(peer, client);
    }

    void send(NodeId peer, DistroMessage<K, D> message) {
        node.ports().transport().send(peer, message);
    }

    void flushAfter(NodeId peer, Duration delay) {
        tasks.submit(new Task(peer, false), delay, () -> {
            PeerSync<K, D> sync = peers.get(peer);
            if (sync != null) {
                sync.flush();
            }
        });
    }

    /** Schedules the acknowledgement timeout of a message. */
    void remind(NodeId peer, long sequence, long factor) {
        Task task = new Task(peer, true);
        long waitMillis = node.sync().ackTimeout().toMillis() * factor;
        long jitterMillis = factor == 1
                ? 0
                : node.ports().jitter().upTo(node.sync().ackTimeout().toMillis());
        tasks.cancel(task);
        tasks.submit(task, Duration.ofMillis(waitMillis + jitterMillis), () -> {
            PeerSync<K, D> sync = peers.get(peer);
            if (sync != null) {
                sync.overdue(sequence);
            }
        });
    }

    void cancel(NodeId peer) {
        tasks.cancel(new Task(peer, false));
        tasks.cancel(new Task(peer, true));
    }

    @Nullable
    DistroRecord<D> known(ClientId client) {
        return replica.store().known(client);
    }

    Updates<K, D> updates() {
        return updates;
    }

    SyncConfig config() {
        return node.sync();
    }

    long gatherMillis() {
        return node.sync().gather().toMillis();
    }

    long freshTime() {
        return versioning.fresh();
    }

    long nowMillis() {
        return node.nowMillis();
    }
}
