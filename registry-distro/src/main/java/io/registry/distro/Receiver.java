package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.message.DistroMessage.RecordRequest;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Chunk;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.distro.port.DataPort;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies records received from peers. The greater version wins. In addition, this node refutes a timeout of a client
 * whose heartbeats it receives, answers a stale heartbeat record with the newer one, and clears an orphan mark when the
 * owner confirms the record.
 *
 * <p>If a node gets such an answer and considers the owner of that record down, the grace period starts only then,
 * because members reconnect at different times after a partition.
 *
 * <p>It refutes a timeout whether that has marked the instance unhealthy or removed it, and likewise a tombstone that
 * an omission has caused.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Receiver<K, D> {

    private final LocalNode<K, D> node;
    private final Versioning versioning;
    private final Replica<K, D> replica;
    private final Ownership<K, D> ownership;
    private final Outbox<K, D> outbox;
    private final DistroListener<K, D> listener;
    private final ChunkAssembler<K, D> chunks;
    private final Takeovers<K, D> takeovers;
    private final DeferredEnds<K, D> ends;

    Receiver(
            LocalNode<K, D> node,
            Versioning versioning,
            Replica<K, D> replica,
            Ownership<K, D> ownership,
            Takeovers<K, D> takeovers,
            DeferredEnds<K, D> ends,
            Outbox<K, D> outbox,
            DistroListener<K, D> listener) {
        this.node = node;
        this.versioning = versioning;
        this.replica = replica;
        this.ownership = ownership;
        this.takeovers = takeovers;
        this.ends = ends;
        this.outbox = outbox;
        this.listener = listener;
        this.chunks = new ChunkAssembler<>(node.isEnabled(Rule.CHUNKS_OF_ONE_WRITE));
    }

    /** Applies an update; returns a request for the record if the update is insufficient, otherwise null. */
    @Nullable
    RecordRequest take(NodeId from, RecordUpdate<K, D> update, boolean ofBucket) {
        if (update instanceof Whole<K, D> whole) {
            receive(from, whole.record(), null, ofBucket);
            return null;
        }
        if (update instanceof Chunk<K, D> chunk) {
            return receiveChunk(from, chunk);
        }
        Reference<K, D> reference = (Reference<K, D>) update;
        RecordRequest request = receiveReference(from, reference);
        return reference.setAside() ? null : request;
    }

    /**
     * Applies a record.
     *
     * @param changedKeys the changed keys, or null to compute them
     * @param ofBucket whether the record came in a bucket, which includes unchanged records
     */
    void receive(NodeId from, DistroRecord<D> record, @Nullable Collection<K> changedKeys, boolean ofBucket) {
        if (!versioning.accept(record) || ownership.isHearsay(from, record)) {
            return;
        }
        DistroRecord<D> known = replica.store().known(record.client());
        int order = known == null ? 1 : record.version().compareTo(known.version());
        if (order > 0 || (order < 0 && !node.isEnabled(Rule.GREATER_VERSION_WINS))) {
            if (known != null && shouldRefute(known, record)) {
                refute(known, record);
                return;
            }
            if (known != null && isContested(known, record)) {
                contest(known, record);
                return;
            }
            if (known != null && (takeovers.defers(from, known, record) || ends.defers(known, record, ofBucket))) {
                return;
            }
            Orphan mark = ownership.mark(from, record);
            if (mark != null && ownership.isOver(mark, record)) {
                return;
            }
            if (known != null) {
                takeovers.replaced(known, record);
            }
            outbox.foreign(record.client());
            Cause cause = mark != null && mark.reason() == Reason.REPORTED_BY_PEER ? Cause.RESTORED : record.cause();
            replica.overwrite(record, changedKeys, cause, mark);
            if (known != null && mayMissTakeover(from, known, record)) {
                handBack(known.owner(), record.client());
            }
            if (record.isTombstone() && !node.isEnabled(Rule.TOMBSTONES)) {
                replica.store().forgetTombstone(record.client());
            }
        } else if (order == 0) {
            confirm(from, record, known);
        } else if (known != null) {
            D data = record.data();
            boolean different = data != null && differs(known, node.data().contentSum(data));
            answerOlder(from, known, different, ofBucket && record.isTombstone());
        }
    }

    /** Handles a version that is already stored. If the owner sent it, takes its content and clears the orphan mark. */
    private void confirm(NodeId from, DistroRecord<D> record, @Nullable DistroRecord<D> known) {
        D data = record.data();
        if (known == null
                || known.data() == null
                || data == null
                || !ownership.isOwner(from, record.owner(), record.ownerIncarnation())) {
            return;
        }
        if (node.data().contentSum(known.data()) != node.data().contentSum(data)) {
            replica.overwrite(record, null, record.cause(), null);
        }
        replica.clearOrphan(record.client());
    }

    /**
     * Handles a stale record.
     *
     * @param different whether it is a live record with different content
     * @param bucketTombstone whether it is a tombstone in a bucket; all nodes retain those, so it needs no reply
     */
    private void answerOlder(NodeId from, DistroRecord<D> known, boolean different, boolean bucketTombstone) {
        if (known.kind() != ClientKind.BEAT) {
            return;
        }
        if (!bucketTombstone) {
            handBack(from, known.client());
        }
        if (node.isEnabled(Rule.CONTENT_IN_DOUBT) && different && node.owns(known)) {
            listener.onConflict(known.client());
        }
    }

    /** Whether a returning member takes a client from an owner that may not hear it yet, and would time the client out. */
    private boolean mayMissTakeover(NodeId from, DistroRecord<D> known, DistroRecord<D> record) {
        return known.kind() == ClientKind.BEAT
                && !known.isTombstone()
                && !record.isTombstone()
                && record.owner().equals(from)
                && !known.owner().equals(from)
                && ownership.isSeenByAll(known.owner())
                && !ownership.isSeenByAll(from);
    }

    /** Sends the stored record to a member that has an older one. */
    private void handBack(NodeId to, ClientId client) {
        PeerSync<K, D> sync = outbox.to(to);
        if (sync != null && node.isEnabled(Rule.HAND_BACK)) {
            sync.changed(client);
        }
    }

    private boolean differs(DistroRecord<D> known, long sum) {
        return known.data() != null && node.data().contentSum(known.data()) != sum;
    }

    private @Nullable RecordRequest receiveChunk(NodeId from, Chunk<K, D> chunk) {
        DistroRecord<D> known = replica.store().known(chunk.client());
        if (known != null && !chunk.version().isAfter(known.version())) {
            if (!chunk.version().equals(known.version())) {
                answerOlder(from, known, differs(known, chunk.sum()), false);
                return null;
            }
            if (known.data() == null) {
                return null;
            }
            if (node.data().contentSum(known.data()) == chunk.sum()) {
                if (ownership.isOwner(from, chunk.owner(), chunk.ownerIncarnation())) {
                    replica.clearOrphan(chunk.client());
                }
                return null;
            }
        }
        Iterable<Chunk<K, D>> all = chunks.add(chunk, node.nowMillis());
        if (all == null) {
            return null;
        }
        D before = null;
        if (chunk.base() != null) {
            if (node.isEnabled(Rule.DELTA_BASE) && !holdsBase(known, chunk, chunk.base())) {
                return new RecordRequest(chunk.client(), heldOf(known, chunk.owner(), chunk.ownerIncarnation()));
            }
            before = known == null ? null : known.data();
        }
        DataPort<K, D> port = node.data();
        D after = before;
        Collection<K> keys = new LinkedHashSet<>();
        for (Chunk<K, D> each : all) {
            after = port.patched(after, each.puts(), each.removed());
            keys.addAll(port.keys(each.puts()));
            keys.addAll(each.removed());
        }
        if (after == null || (node.isEnabled(Rule.DELTA_SUM) && port.contentSum(after) != chunk.sum())) {
            return new RecordRequest(chunk.client(), null);
        }
        Collection<K> changed = before == null ? null : port.changed(port.only(before, keys), port.only(after, keys));
        receive(
                from,
                new DistroRecord<>(
                        chunk.client(),
                        chunk.kind(),
                        chunk.owner(),
                        chunk.ownerIncarnation(),
                        chunk.version(),
                        after,
                        chunk.cause()),
                changed,
                false);
        return null;
    }

    /** Whether a delta applies: the stored record has the same owner and incarnation, and at least the base version. */
    private static boolean holdsBase(@Nullable DistroRecord<?> known, Chunk<?, ?> chunk, Version base) {
        return known != null
                && !known.isTombstone()
                && known.isOwnedBy(chunk.owner(), chunk.ownerIncarnation())
                && !base.isAfter(known.version());
    }

    private @Nullable RecordRequest receiveReference(NodeId from, Reference<K, D> reference) {
        DistroRecord<D> known = replica.store().known(reference.client());
        if (known != null) {
            int order = reference.version().compareTo(known.version());
            boolean same = known.data() != null && node.data().contentSum(known.data()) == reference.sum();
            if (order == 0 && same) {
                if (ownership.isOwner(from, reference.owner(), reference.ownerIncarnation())) {
                    replica.clearOrphan(reference.client());
                }
                return null;
            }
            if (order < 0) {
                answerOlder(from, known, differs(known, reference.sum()), false);
                return null;
            }
            if (order == 0) {
                return new RecordRequest(reference.client(), null);
            }
        }
        return new RecordRequest(reference.client(), heldOf(known, reference.owner(), reference.ownerIncarnation()));
    }

    private static @Nullable Version heldOf(@Nullable DistroRecord<?> known, NodeId owner, long ownerIncarnation) {
        return known != null && !known.isTombstone() && known.isOwnedBy(owner, ownerIncarnation)
                ? known.version()
                : null;
    }

    /** Whether an update that has been taken is a chunk of a record that has not fully arrived. */
    boolean isIncomplete(RecordUpdate<K, D> update) {
        return update instanceof Chunk<K, D> chunk && chunks.isIncomplete(chunk);
    }

    void dropChunks(NodeId owner) {
        chunks.drop(owner);
    }

    private boolean shouldRefute(DistroRecord<D> known, DistroRecord<D> record) {
        return node.isEnabled(Rule.DEFENCE)
                && (record.cause().isTimeout() || record.cause() == Cause.OMITTED)
                && !known.isTombstone()
                && known.kind() == ClientKind.BEAT
                && node.owns(known)
                && node.ports().liveness().isAlive(known.client());
    }

    /**
     * Rewrites the record of a live client that another node expired or marked unhealthy. That node may have seen a
     * newer registration; in that case a conflict is reported.
     */
    private void refute(DistroRecord<D> known, DistroRecord<D> timeout) {
        boolean laterContent = timeout.version().contentTime() > known.version().contentTime();
        DistroRecord<D> again = new DistroRecord<>(
                known.client(),
                known.kind(),
                node.id(),
                node.incarnation(),
                versioning.renewal(laterContent ? timeout : known),
                known.data(),
                Cause.HEARTBEAT);
        replica.apply(again, List.of(), Cause.HEARTBEAT, null);
        outbox.written(known, again, List.of());
        if (laterContent && node.isEnabled(Rule.CONTENT_IN_DOUBT)) {
            listener.onConflict(known.client());
        }
    }

    /**
     * Whether the received and the stored registration may be concurrent. Clocks cannot order them reliably, so the
     * client must decide.
     */
    private boolean isContested(DistroRecord<D> known, DistroRecord<D> record) {
        return node.isEnabled(Rule.CONTENT_IN_DOUBT)
                && known.kind() == ClientKind.BEAT
                && node.owns(known)
                && known.data() != null
                && record.data() != null
                && record.version().contentTime() > known.version().contentTime()
                && !record.owner().equals(node.id())
                && node.data().contentSum(known.data()) != node.data().contentSum(record.data())
                && node.ports().liveness().isAlive(known.client());
    }

    /**
     * Takes the newer content but keeps ownership, so that any node that receives the next heartbeat asks the client to
     * register.
     */
    private void contest(DistroRecord<D> known, DistroRecord<D> record) {
        DistroRecord<D> taken = new DistroRecord<>(
                known.client(),
                known.kind(),
                node.id(),
                node.incarnation(),
                versioning.renewal(record),
                record.data(),
                Cause.HEARTBEAT);
        replica.apply(taken, null, Cause.HEARTBEAT, null);
        outbox.written(known, taken, null);
        listener.onConflict(known.client());
    }

    /** Handles a record missing from its owner's complete bucket: removes a connection, orphans a heartbeat client. */
    void omitted(DistroRecord<D> record, long asOf) {
        ClientId client = record.client();
        if (record.version().latest() > asOf) {
            return;
        }
        if (record.kind() == ClientKind.CONNECTION) {
            Version version = new Version(asOf, asOf, 0, record.owner(), record.ownerIncarnation());
            DistroRecord<D> tombstone = new DistroRecord<>(
                    client, record.kind(), record.owner(), record.ownerIncarnation(), version, null, Cause.OMITTED);
            if (!ends.defers(record, tombstone, true)) {
                outbox.foreign(client);
                replica.apply(tombstone, null, Cause.OMITTED, null);
            }
        } else if (replica.orphan(client) == null) {
            replica.orphaned(ownership.omitted(record));
            takeovers.start(record);
        }
    }
}
