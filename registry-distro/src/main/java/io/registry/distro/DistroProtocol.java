package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.member.MemberTable;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.HybridClock;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.distro.store.ReplicaStore;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node's replica of the ephemeral client records. It takes local writes and messages from peers, and reports every
 * change to one listener.
 *
 * <p>Each write carries a {@link Version}, and the greater version wins. There are three kinds of write, from strongest
 * to weakest: <i>content writes</i> ({@link #publish}, {@link #withdraw}), <i>renewals</i> ({@link #renew}, {@link
 * #revive}, {@link #createdByBeat}) and <i>timeouts</i> ({@link #heartbeatTimedOut}, {@link #expire}). A weaker write
 * never overrides a concurrent stronger one.
 *
 * <p>Only the owner writes a record. A connection's record belongs to the node that holds the connection; a heartbeat
 * client's record belongs to the node that last received its heartbeat. A record without a live owner is an
 * <i>orphan</i>: it expires after a grace period unless a newer record replaces it.
 *
 * <p>In a one-way partition, a member that receives nothing from another treats it as dead if it sees a majority. The
 * other still sees it as up.
 *
 * <p><b>Threading:</b> everything runs on one loop, timers included.
 *
 * <p><b>Cost:</b> a local write is O(log clients) regardless of data size, because the caller names the changed keys.
 *
 * <p><b>Bounds:</b> tombstones are bounded in number and age. Client admission bounds the live records.
 *
 * @param <K> the key of a part of the data, such as one publication
 * @param <D> the data that clients publish; immutable
 */
public final class DistroProtocol<K, D> {

    private final LocalNode<K, D> node;
    private final Versioning versioning;
    private final Replica<K, D> replica;
    private final ReplicaStore<D> store;
    private final Ownership<K, D> ownership;
    private final Outbox<K, D> outbox;
    private final Peers<K, D> peers;
    private final Departures<K, D> departures;

    /** Creates an empty replica. The incarnation must be greater than at any earlier start of this node. */
    public DistroProtocol(
            NodeId self,
            long incarnation,
            DistroConfig config,
            DistroPorts<K, D> ports,
            DistroListener<K, D> listener) {
        this(self, incarnation, config, ports, listener, EnumSet.allOf(Rule.class));
    }

    /** For ablation tests: applies only the given rules. */
    DistroProtocol(
            NodeId self,
            long incarnation,
            DistroConfig config,
            DistroPorts<K, D> ports,
            DistroListener<K, D> listener,
            Set<Rule> rules) {
        this.node = new LocalNode<>(self, incarnation, config, ports, rules);
        this.versioning =
                new Versioning(self, incarnation, new HybridClock(ports.clock()::wallMillis), config.driftAlarm());
        MemberTable members =
                new MemberTable(self, config.sync().memberDownAfter().toMillis());
        GuardedListener<K, D> guarded = new GuardedListener<>(listener);
        this.replica = new Replica<>(node, guarded, members, this::endOrphan);
        this.store = replica.store();
        Bootstrap bootstrap = new Bootstrap(config, ports.clock());
        this.ownership = new Ownership<>(node, replica, members);
        this.outbox = new Outbox<>(node, versioning, replica, members, ownership, guarded);
        this.peers = new Peers<>(node, versioning, replica, members, ownership, outbox, bootstrap, guarded);
        this.departures = new Departures<>(node, replica, peers);
    }

    /**
     * Announces this node and starts loading from its peers. A single node is ready on return. Local writes are allowed
     * at once.
     *
     * @param members all configured members, including this node
     * @param saved records saved before the restart, restored as orphans until a peer knows better: one that has kept
     *     running, or has saved clearly later. If nothing replaces them they expire locally without a tombstone, so a
     *     live owner can still resend them. Outdated records and tombstones are skipped
     * @param savedMillis what {@link #savedMillis} returned when the records were last current; 0 without a snapshot
     */
    public void start(Collection<NodeId> members, Collection<SavedRecord<D>> saved, long savedMillis) {
        peers.start(members, saved, savedMillis);
    }

    /** Starts with saved records of unknown age, which give way to those of any peer that knows the age of its own. */
    public void start(Collection<NodeId> members, Collection<SavedRecord<D>> saved) {
        start(members, saved, SavedRecords.NONE);
    }

    /**
     * Sets whether the first load waits until a majority has been heard, at most for {@link SyncConfig#loadDeadline()}
     * less {@link SyncConfig#memberDownAfter()}. By default it waits for its peers only for the latter.
     */
    public void expectMajority(boolean expected) {
        peers.expectMajority(expected);
    }

    /**
     * Returns the time to keep with a snapshot that is taken now. While this node depends on an earlier snapshot, that is
     * the time of the earlier one, so that saving outdated records again does not make them recent. For the same reason,
     * it stops half an owner lease after this node last saw a majority.
     */
    public long savedMillis() {
        return peers.savedMillis();
    }

    /**
     * Sets the members that this node talks to and counts for a majority.
     *
     * @param members all members, including this node unless it was removed
     */
    public void members(Collection<NodeId> members) {
        peers.configure(members);
    }

    /** Announces a graceful shutdown. This node takes no more heartbeat clients. */
    public void leave() {
        peers.leave();
    }

    /** Stops sending and receiving messages. */
    public void stop() {
        peers.stop();
    }

    /** Handles a peer's message, which may be late or duplicated. */
    public void onMessage(DistroMessage<K, D> message) {
        peers.onMessage(message);
    }

    /**
     * Reports a message that is too large or cannot be encoded. Its records are resent in smaller messages, without the
     * offending one. Ignored if the message is no longer in flight.
     */
    public void unsendable(NodeId peer, DistroMessage<K, D> message) {
        PeerSync<K, D> sync = outbox.to(peer);
        if (sync != null) {
            sync.unsendable(message);
        }
    }

    /**
     * Requests buckets from every member that is up, even if their checksums match. Safe at any time.
     *
     * @return the members that were asked
     */
    public List<NodeId> requestResync(Buckets buckets) {
        return peers.requestResync(buckets);
    }

    /** Whether this node has loaded its peers' records. It should answer no query before then. */
    public boolean isReady() {
        return peers.isReady();
    }

    /**
     * Whether the process paused and has not reloaded yet. The node should neither answer queries nor push until {@link
     * DistroListener#ready} is called. Thread-safe.
     */
    public boolean isBehind() {
        return peers.isBehind();
    }

    /**
     * Whether clients may be expired. False until this node has seen a majority for long enough to catch up, because
     * other nodes may be receiving their heartbeats.
     */
    public boolean mayForget() {
        return peers.mayForget();
    }

    /**
     * Returns for how long after its last heartbeat no client may time out, whatever its own timeouts: one owner lease
     * while a member may be frozen or has just resumed, otherwise 0. A frozen member accepts connections and answers
     * nothing. nacos-client 1.x picks a random member for each heartbeat, waits 50 s for the answer, and sends no other
     * heartbeat on that thread meanwhile.
     */
    public long heartbeatGraceMillis() {
        return ownership.heartbeatGraceMillis();
    }

    /**
     * Returns the node that should own the heartbeat client at {@code ip:port}. Nodes may briefly disagree, so the
     * receiver of a forwarded request must handle it regardless.
     */
    public NodeId responsibleFor(String address) {
        return peers.responsibleFor(address);
    }

    /** Returns the node that should get a heartbeat client's next call: the responsible one, or for a while its owner. */
    public NodeId routeOf(ClientId client, String address) {
        return peers.routeOf(client, address);
    }

    public boolean isResponsibleFor(String address) {
        return responsibleFor(address).equals(node.id());
    }

    /** Whether a majority of members is up, counting this node. Always true with one or two members. */
    public boolean seesMajority() {
        return peers.seesMajority();
    }

    public DistroStatus status() {
        return new DistroStatus(
                node.id(),
                node.incarnation(),
                peers.state(),
                peers.isLeaving(),
                peers.seesMajority(),
                peers.snapshots(),
                store.liveCount(),
                replica.orphanCount(),
                store.tombstones().size(),
                versioning.driftMillis());
    }

    /** Returns the number of other members to which this node sends its writes now. */
    public int peersUp() {
        return outbox.peersUp();
    }

    /** Returns the greatest {@link DistroStatus.Peer#lagMillis} of those members, or 0. Cheap enough for every write. */
    public long lagMillis() {
        return outbox.lagMillis();
    }

    /**
     * Writes a registration or an update.
     *
     * @param data the client's complete data
     * @return false, with no change, if the connection has ended or belongs to another node; its id is never reused
     */
    public boolean publish(ClientId client, ClientKind kind, D data, Collection<K> changedKeys) {
        DistroRecord<D> known = store.known(client);
        if (known != null && kind == ClientKind.CONNECTION && !isConnected(known)) {
            return false;
        }
        if (known != null && !known.isTombstone() && known.kind() != kind) {
            throw new IllegalArgumentException("kind of client " + client + ": " + kind + " (expected: as before)");
        }
        return write(client, kind, versioning.contentWrite(known), data, Cause.PUBLISHED, changedKeys);
    }

    /**
     * Renews a record and takes ownership of it. Not needed for a heartbeat of a healthy client that this node owns.
     *
     * @return false if there is no live record, or it belongs to a connection that this node does not hold
     */
    public boolean renew(ClientId client) {
        DistroRecord<D> alive = store.find(client);
        if (alive == null || alive.data() == null || !mayWrite(alive)) {
            return false;
        }
        return write(client, alive.kind(), versioning.renewal(alive), alive.data(), Cause.HEARTBEAT, List.of());
    }

    /**
     * Takes over a heartbeat client's record from another node or incarnation, or reclaims a local orphan. The content
     * may be stale, so the client should be asked to register.
     *
     * @return false if there is no live record, this node is already its live owner, or it belongs to a connection
     */
    public boolean adopt(ClientId client) {
        DistroRecord<D> alive = store.find(client);
        return alive != null
                && alive.kind() == ClientKind.BEAT
                && (!isOurs(alive) || isOrphan(client))
                && renew(client);
    }

    /**
     * Renews a record whose instance has become healthy again.
     *
     * @return false if there is no live record that this node may write
     */
    public boolean revive(ClientId client, D data, Collection<K> changedKeys) {
        DistroRecord<D> alive = store.find(client);
        if (alive == null || !mayWrite(alive)) {
            return false;
        }
        return write(client, alive.kind(), versioning.renewal(alive), data, Cause.HEARTBEAT, changedKeys);
    }

    /**
     * Creates a record from a heartbeat that carries an instance. The content may be stale, so any registration
     * overrides it.
     *
     * @return false, with no change, if a live record exists
     */
    public boolean createdByBeat(ClientId client, D data, Collection<K> changedKeys) {
        if (store.find(client) != null) {
            return false;
        }
        return write(
                client, ClientKind.BEAT, versioning.renewal(store.known(client)), data, Cause.HEARTBEAT, changedKeys);
    }

    /**
     * Writes the data of a client that became unhealthy because no heartbeat arrived in time.
     *
     * @return false if this node owns no live record of the client
     */
    public boolean heartbeatTimedOut(ClientId client, D data, Collection<K> changedKeys) {
        DistroRecord<D> alive = store.find(client);
        if (alive == null || !isOurs(alive)) {
            return false;
        }
        return write(client, alive.kind(), timeout(alive), data, Cause.HEARTBEAT_MISSED, changedKeys);
    }

    /**
     * Writes what the owner has found out about a client. That is no sign of life, so it is as weak as a timeout. The record
     * keeps its cause, which still explains the client's last write to a node that gets both at once.
     *
     * @return false if this node owns no live record of the client, or that is an orphan or has missed its heartbeats
     */
    public boolean annotate(ClientId client, D data, Collection<K> changedKeys) {
        DistroRecord<D> alive = store.find(client);
        if (alive == null || !isConnected(alive) || alive.cause().isTimeout()) {
            return false;
        }
        return write(client, alive.kind(), versioning.timeout(alive), data, alive.cause(), changedKeys);
    }

    /**
     * Deregisters a client. An unknown client gets a tombstone too, as a heartbeat client, because its registration may
     * be in flight from another node.
     *
     * @return whether a live record existed
     */
    public boolean withdraw(ClientId client) {
        return end(client, Cause.WITHDRAWN);
    }

    /**
     * Like {@link #withdraw}, for a connection that ended without deregistering. Just after a process pause the client
     * has probably moved to another node, so its record is retained as by {@link #connectionMoved}.
     *
     * @return whether a live record existed
     */
    public boolean disconnected(ClientId client) {
        return departures.recentlyPaused() ? departures.leftDuringPause(client) : end(client, Cause.DISCONNECTED);
    }

    private boolean end(ClientId client, Cause cause) {
        DistroRecord<D> known = store.known(client);
        boolean wasThere = known != null && !known.isTombstone();
        if (known != null
                && known.kind() == ClientKind.CONNECTION
                && (!wasThere || !known.owner().equals(node.id()))) {
            return false;
        }
        ClientKind kind = known == null ? ClientKind.BEAT : known.kind();
        write(client, kind, versioning.contentWrite(known), null, cause, null);
        return wasThere;
    }

    /**
     * Retains a migrated connection's record for {@link DistroConfig#drainGrace()}, then removes it with {@link
     * Cause#TIMED_OUT}.
     *
     * @return false if this node owns no live record of the client, or the grace period has already begun
     */
    public boolean connectionMoved(ClientId client) {
        return node.isEnabled(Rule.DRAIN_GRACE) ? departures.drained(client) : withdraw(client);
    }

    /**
     * Removes a client that has timed out.
     *
     * @return false if this node owns no live record of the client
     */
    public boolean expire(ClientId client) {
        DistroRecord<D> alive = store.find(client);
        if (alive == null || !isOurs(alive)) {
            return false;
        }
        return write(client, alive.kind(), timeout(alive), null, Cause.TIMED_OUT, null);
    }

    /**
     * Removes instances from an orphan after its successor deregistered them, so that they do not reappear. The
     * orphan's deadline is unchanged.
     *
     * @param data the remaining data; null removes the orphan
     * @return false, with no change, if the record is not an orphan
     */
    public boolean removeOrphanedInstance(ClientId client, @Nullable D data, Collection<K> changedKeys) {
        DistroRecord<D> alive = store.find(client);
        Orphan orphan = replica.orphan(client);
        if (alive == null || orphan == null) {
            return false;
        }
        if (data == null) {
            if (isOurs(alive)) {
                return end(client, Cause.WITHDRAWN);
            }
            replica.forget(client, Cause.WITHDRAWN);
        } else if (isOurs(alive)) {
            DistroRecord<D> trimmed =
                    own(client, alive.kind(), versioning.timeout(alive), data, Cause.HEARTBEAT_MISSED);
            replica.apply(trimmed, changedKeys, Cause.WITHDRAWN, orphan);
            outbox.written(alive, trimmed, changedKeys);
        } else {
            // Another node owns the record, so change only the local copy.
            replica.amend(alive, data, changedKeys, Cause.WITHDRAWN);
        }
        return true;
    }

    /**
     * Expires an orphan within {@code left}, because its client reconnected and left again. Never extends the deadline,
     * and ignores other records.
     */
    public void shortenGracePeriod(ClientId client, Duration left) {
        Orphan orphan = replica.orphan(client);
        long deadlineMillis = node.nowMillis() + left.toMillis();
        if (orphan != null && deadlineMillis < orphan.deadlineMillis()) {
            replica.orphaned(new Orphan(client, deadlineMillis, orphan.reason()));
        }
    }

    /**
     * Returns how long a record may last if it is saved now and restored, or null for one owner lease. An orphan that
     * came from disk or a peer has what remains of its lease, and a heartbeat client at least its delete timeout.
     */
    public @Nullable Duration restoredLeaseLeft(ClientId client) {
        Orphan orphan = replica.orphan(client);
        if (orphan != null && (orphan.reason() == Reason.RESTORED || orphan.reason() == Reason.REPORTED_BY_PEER)) {
            return Duration.ofMillis(Math.max(0, orphan.deadlineMillis() - node.nowMillis()));
        }
        DistroRecord<D> alive = store.find(client);
        if (alive == null || alive.kind() != ClientKind.BEAT) {
            return null;
        }
        Duration lifetime = Duration.ofMillis(ownership.lifetimeMillis(alive));
        boolean longer = lifetime.compareTo(node.sync().beatExpiry()) > 0
                && lifetime.compareTo(node.config().ownerLease()) > 0;
        return longer ? lifetime : null;
    }

    /** Whether the client has a live record without a live owner. */
    public boolean isOrphan(ClientId client) {
        return replica.orphan(client) != null;
    }

    /** Whether this incarnation owns a live record of the client, even an orphaned one. */
    public boolean owns(ClientId client) {
        DistroRecord<D> alive = store.find(client);
        return alive != null && isOurs(alive);
    }

    /** Whether to ignore a heartbeat because it may have been in flight when the client deregistered. */
    public boolean ignoresBeat(ClientId client) {
        return departures.withdrawnWithin(client, node.config().withdrawalQuiet());
    }

    /** Whether the client deregistered so recently that a heartbeat must not recreate it. It must register instead. */
    public boolean refusesBeat(ClientId client) {
        return departures.withdrawnWithin(client, node.config().withdrawalRefusal());
    }

    /** Returns the client's live record, or null. */
    public @Nullable DistroRecord<D> record(ClientId client) {
        return store.find(client);
    }

    /** Returns the client's live record or tombstone, or null. */
    public @Nullable DistroRecord<D> known(ClientId client) {
        return store.known(client);
    }

    /** Visits the live records in a defined order. The visitor must not modify the store. */
    public void forEachRecord(Consumer<DistroRecord<D>> each) {
        store.forEach(each);
    }

    public int orphanCount() {
        return replica.orphanCount();
    }

    /** Returns the hybrid clock in epoch milliseconds. It never decreases. */
    public long hybridMillis() {
        return versioning.millis();
    }

    /** Returns the hybrid clock's lead over the wall clock, or 0. */
    public long driftMillis() {
        return versioning.driftMillis();
    }

    private boolean isOurs(DistroRecord<D> record) {
        return node.owns(record);
    }

    /** Any node may write a heartbeat client's record; only the connected node may write a connection's. */
    private boolean mayWrite(DistroRecord<D> alive) {
        return alive.kind() == ClientKind.BEAT || isConnected(alive);
    }

    private boolean isConnected(DistroRecord<D> known) {
        return !known.isTombstone() && isOurs(known) && !isOrphan(known.client());
    }

    private boolean write(
            ClientId client,
            ClientKind kind,
            Version version,
            @Nullable D data,
            Cause cause,
            @Nullable Collection<K> changedKeys) {
        DistroRecord<D> before = store.find(client);
        DistroRecord<D> after = own(client, kind, version, data, cause);
        if (!replica.apply(after, changedKeys, cause, null)) {
            throw new IllegalStateException("own write not the latest: " + version + " known: " + store.known(client));
        }
        if (after.isTombstone() && !node.isEnabled(Rule.TOMBSTONES)) {
            store.forgetTombstone(client);
        }
        outbox.written(before, after, changedKeys);
        return true;
    }

    private Version timeout(DistroRecord<D> alive) {
        return node.isEnabled(Rule.TIMEOUTS_DO_NOT_RENEW) ? versioning.timeout(alive) : versioning.contentWrite(alive);
    }

    private DistroRecord<D> own(ClientId client, ClientKind kind, Version version, @Nullable D data, Cause cause) {
        return new DistroRecord<>(client, kind, node.id(), node.incarnation(), version, data, cause);
    }

    private void endOrphan(Orphan orphan) {
        ClientId client = orphan.client();
        if (departures.postponed(orphan)) {
            return;
        }
        if (orphan.end() == Cause.TIMED_OUT) {
            expire(client);
        } else {
            outbox.foreign(client);
            replica.forget(client, Cause.FORGOTTEN);
        }
    }
}
