package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Why;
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
 * Applies records received from peers. The greater version wins. In addition, this node refutes the expiry of a client
 * whose heartbeats it receives, answers a stale heartbeat record with the newer one, and clears an orphan mark when the
 * owner confirms the record.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Receiver<K, D> {

    private final LocalNode<K, D> node;
    private final Versioning stamps;
    private final Replica<K, D> replica;
    private final Ownership<K, D> voices;
    private final Outbox<K, D> outbox;
    private final DistroListener<K, D> listener;
    private final ChunkAssembler<K, D> pieces;

    Receiver(
            LocalNode<K, D> node,
            Versioning stamps,
            Replica<K, D> replica,
            Ownership<K, D> voices,
            Outbox<K, D> outbox,
            DistroListener<K, D> listener) {
        this.node = node;
        this.stamps = stamps;
        this.replica = replica;
        this.voices = voices;
        this.outbox = outbox;
        this.listener = listener;
        this.pieces = new ChunkAssembler<>(node.keeps(Rule.PIECES_OF_ONE_WRITE));
    }

    /** Applies an update; returns a request for the record if the update is insufficient, otherwise null. */
    @Nullable
    RecordRequest take(NodeId from, RecordUpdate<K, D> update, boolean ofBucket) {
        if (update instanceof Whole<K, D> whole) {
            receive(from, whole.record(), null, ofBucket);
            return null;
        }
        if (update instanceof Chunk<K, D> piece) {
            return takePiece(from, piece);
        }
        Reference<K, D> mention = (Reference<K, D>) update;
        RecordRequest want = takeMention(from, mention);
        return mention.setAside() ? null : want;
    }

    /**
     * Applies a record.
     *
     * @param changedKeys the changed keys, or null to compute them
     * @param ofBucket whether the record came in a bucket, which includes unchanged records
     */
    void receive(NodeId from, DistroRecord<D> record, @Nullable Collection<K> changedKeys, boolean ofBucket) {
        if (!stamps.believe(record)) {
            return;
        }
        DistroRecord<D> known = replica.store().known(record.client());
        int order = known == null ? 1 : record.version().compareTo(known.version());
        if (order > 0 || (order < 0 && !node.keeps(Rule.GREATER_STAMP_WINS))) {
            if (known != null && isToBeDefended(known, record)) {
                defend(known, record);
                return;
            }
            if (known != null && isContested(known, record)) {
                contest(known, record);
                return;
            }
            Orphan mark = voices.mark(from, record);
            if (mark != null && voices.isOver(mark)) {
                return;
            }
            outbox.foreign(record.client());
            Cause cause = mark != null && mark.why() == Why.HEARSAY ? Cause.RESTORED : record.cause();
            replica.overwrite(record, changedKeys, cause, mark);
            if (record.isTombstone() && !node.keeps(Rule.TOMBSTONES)) {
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
                || !voices.speaksFor(from, record.owner(), record.ownerIncarnation())) {
            return;
        }
        if (node.data().contentSum(known.data()) != node.data().contentSum(data)) {
            replica.overwrite(record, null, record.cause(), null);
        }
        replica.spokenFor(record.client());
    }

    /**
     * Handles a stale record.
     *
     * @param different whether it is a live record with different content
     * @param kept whether it is a tombstone in a bucket; all nodes retain those, so it needs no reply
     */
    private void answerOlder(NodeId from, DistroRecord<D> known, boolean different, boolean kept) {
        if (known.kind() != ClientKind.BEAT) {
            return;
        }
        if (node.keeps(Rule.HAND_BACK) && !kept) {
            PeerSync<K, D> sync = outbox.to(from);
            if (sync != null) {
                sync.changed(known.client());
            }
        }
        if (node.keeps(Rule.CONTENT_IN_DOUBT) && different && node.owns(known)) {
            listener.onConflict(known.client());
        }
    }

    private boolean differs(DistroRecord<D> known, long sum) {
        return known.data() != null && node.data().contentSum(known.data()) != sum;
    }

    private @Nullable RecordRequest takePiece(NodeId from, Chunk<K, D> piece) {
        DistroRecord<D> known = replica.store().known(piece.client());
        if (known != null && !piece.stamp().isAfter(known.version())) {
            if (!piece.stamp().equals(known.version())) {
                answerOlder(from, known, differs(known, piece.sum()), false);
                return null;
            }
            if (known.data() == null) {
                return null;
            }
            if (node.data().contentSum(known.data()) == piece.sum()) {
                if (voices.speaksFor(from, piece.owner(), piece.ownerIncarnation())) {
                    replica.spokenFor(piece.client());
                }
                return null;
            }
        }
        Iterable<Chunk<K, D>> all = pieces.add(piece, node.nowMillis());
        if (all == null) {
            return null;
        }
        D before = null;
        if (piece.base() != null) {
            if (node.keeps(Rule.DELTA_BASE) && !holdsBase(known, piece, piece.base())) {
                return new RecordRequest(piece.client(), heldOf(known, piece.owner(), piece.ownerIncarnation()));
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
        if (after == null || (node.keeps(Rule.DELTA_SUM) && port.contentSum(after) != piece.sum())) {
            return new RecordRequest(piece.client(), null);
        }
        Collection<K> changed = before == null ? null : port.changed(port.only(before, keys), port.only(after, keys));
        receive(
                from,
                new DistroRecord<>(
                        piece.client(),
                        piece.kind(),
                        piece.owner(),
                        piece.ownerIncarnation(),
                        piece.stamp(),
                        after,
                        piece.cause()),
                changed,
                false);
        return null;
    }

    /** Whether a delta applies: the stored record has the same owner and incarnation, and at least the base version. */
    private static boolean holdsBase(@Nullable DistroRecord<?> known, Chunk<?, ?> piece, Version base) {
        return known != null
                && !known.isTombstone()
                && known.isOwnedBy(piece.owner(), piece.ownerIncarnation())
                && !base.isAfter(known.version());
    }

    private @Nullable RecordRequest takeMention(NodeId from, Reference<K, D> mention) {
        DistroRecord<D> known = replica.store().known(mention.client());
        if (known != null) {
            int order = mention.stamp().compareTo(known.version());
            boolean same = known.data() != null && node.data().contentSum(known.data()) == mention.sum();
            if (order == 0 && same) {
                if (voices.speaksFor(from, mention.owner(), mention.ownerIncarnation())) {
                    replica.spokenFor(mention.client());
                }
                return null;
            }
            if (order < 0) {
                answerOlder(from, known, differs(known, mention.sum()), false);
                return null;
            }
            if (order == 0) {
                return new RecordRequest(mention.client(), null);
            }
        }
        return new RecordRequest(mention.client(), heldOf(known, mention.owner(), mention.ownerIncarnation()));
    }

    private static @Nullable Version heldOf(@Nullable DistroRecord<?> known, NodeId owner, long ownerIncarnation) {
        return known != null && !known.isTombstone() && known.isOwnedBy(owner, ownerIncarnation)
                ? known.version()
                : null;
    }

    void forgetPieces(NodeId owner) {
        pieces.drop(owner);
    }

    private boolean isToBeDefended(DistroRecord<D> known, DistroRecord<D> record) {
        return node.keeps(Rule.DEFENCE)
                && (record.cause() == Cause.SILENCE || record.cause() == Cause.OMITTED)
                && !known.isTombstone()
                && known.kind() == ClientKind.BEAT
                && node.owns(known)
                && node.ports().evidence().isAlive(known.client());
    }

    /**
     * Rewrites the record of a live client that another node expired. That node may have seen a newer registration; in
     * that case a conflict is reported.
     */
    private void defend(DistroRecord<D> known, DistroRecord<D> tombstone) {
        boolean laterContent =
                tombstone.version().contentTime() > known.version().contentTime();
        DistroRecord<D> again = new DistroRecord<>(
                known.client(),
                known.kind(),
                node.id(),
                node.incarnation(),
                stamps.heard(laterContent ? tombstone : known),
                known.data(),
                Cause.HEARD);
        replica.apply(again, List.of(), Cause.HEARD, null);
        outbox.written(known, again, List.of());
        if (laterContent && node.keeps(Rule.CONTENT_IN_DOUBT)) {
            listener.onConflict(known.client());
        }
    }

    /**
     * Whether the received and the stored registration may be concurrent. Clocks cannot order them reliably, so the
     * client must decide.
     */
    private boolean isContested(DistroRecord<D> known, DistroRecord<D> record) {
        return node.keeps(Rule.CONTENT_IN_DOUBT)
                && known.kind() == ClientKind.BEAT
                && node.owns(known)
                && known.data() != null
                && record.data() != null
                && record.version().contentTime() > known.version().contentTime()
                && !record.owner().equals(node.id())
                && node.data().contentSum(known.data()) != node.data().contentSum(record.data())
                && node.ports().evidence().isAlive(known.client());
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
                stamps.heard(record),
                record.data(),
                Cause.HEARD);
        replica.apply(taken, null, Cause.HEARD, null);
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
            Version stamp = new Version(asOf, asOf, 0, record.owner(), record.ownerIncarnation());
            outbox.foreign(client);
            replica.apply(
                    new DistroRecord<>(
                            client,
                            record.kind(),
                            record.owner(),
                            record.ownerIncarnation(),
                            stamp,
                            null,
                            Cause.OMITTED),
                    null,
                    Cause.OMITTED,
                    null);
        } else if (replica.orphan(client) == null) {
            long deadlineMillis = node.nowMillis() + node.sync().beatExpiry().toMillis();
            replica.orphaned(new Orphan(client, deadlineMillis, Why.OMITTED));
        }
    }
}
