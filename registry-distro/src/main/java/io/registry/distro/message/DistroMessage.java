package io.registry.distro.message;

import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import io.registry.distro.model.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between nodes. It may be lost, duplicated, delayed or reordered. Messages from an earlier incarnation of
 * the sender are dropped.
 *
 * @param <K> the key of a part of the data
 * @param <D> the data that clients publish
 */
public sealed interface DistroMessage<K, D> {

    NodeId sender();

    /** The incarnation of the sender. */
    long incarnation();

    /** Dispatches this message to the matching handler method. */
    void to(Handler<K, D> handler);

    /** One method per message type. */
    interface Handler<K, D> {

        void digest(Digest<K, D> digest);

        void resync(Resync<K, D> resync);

        void bucketSync(BucketSync<K, D> sync);

        void sync(Sync<K, D> sync);

        void syncAck(SyncAck<K, D> ack);
    }

    /**
     * A node's periodic heartbeat, with its state and its checksums for anti-entropy.
     *
     * @param clock the sender's hybrid time, which keeps the clocks close
     * @param sums checksums of the live records that the sender's incarnation owns
     * @param busy buckets with changes pending for the receiver, which must not compare them
     * @param savedMillis when the snapshot that the sender's orphans stem from was current; 0 if it has none or does not
     *     say, and {@link Long#MAX_VALUE} once it depends on none
     */
    record Digest<K, D>(
            NodeId sender,
            long incarnation,
            NodeState state,
            boolean leaving,
            long clock,
            BucketSums sums,
            Buckets busy,
            long savedMillis)
            implements DistroMessage<K, D> {

        /** Creates a digest that says nothing of a snapshot. */
        public Digest(
                NodeId sender,
                long incarnation,
                NodeState state,
                boolean leaving,
                long clock,
                BucketSums sums,
                Buckets busy) {
            this(sender, incarnation, state, leaving, clock, sums, busy, 0);
        }

        @Override
        public void to(Handler<K, D> handler) {
            handler.digest(this);
        }
    }

    /**
     * Requests complete buckets.
     *
     * @param orphans whether to include orphans; set while the sender is loading, or may give way to a peer
     * @param held the sender's checksums of the receiver's records; null to have those listed in any case
     */
    record Resync<K, D>(
            NodeId sender,
            long incarnation,
            Buckets buckets,
            boolean orphans,
            @Nullable BucketSums held) implements DistroMessage<K, D> {

        /** Creates a request without checksums. */
        public Resync(NodeId sender, long incarnation, Buckets buckets, boolean orphans) {
            this(sender, incarnation, buckets, orphans, null);
        }

        @Override
        public void to(Handler<K, D> handler) {
            handler.resync(this);
        }
    }

    /**
     * Snapshots of buckets: the sender's own records, all its tombstones and, on request, its orphans. A bucket is
     * complete when all its parts have arrived.
     *
     * @param sequence the number to acknowledge; increases per incarnation and receiver
     * @param asOf the hybrid time of the snapshot
     * @param empty the empty buckets
     * @param parts parts of the other buckets
     */
    record BucketSync<K, D>(
            NodeId sender, long incarnation, long sequence, long asOf, Buckets empty, List<BucketPart<K, D>> parts)
            implements DistroMessage<K, D> {

        public BucketSync {
            parts = List.copyOf(parts);
        }

        @Override
        public void to(Handler<K, D> handler) {
            handler.bucketSync(this);
        }
    }

    /**
     * A part of one bucket.
     *
     * @param asOf the hybrid time of the snapshot; the same for all parts
     * @param index zero-based
     * @param count the number of parts, at least 1
     * @param orphans the updates whose records have no live owner
     * @param heldSum if not 0, the bucket is <i>shortened</i>: the sender's own records have this checksum, and are left
     *     out because the request had the same
     */
    record BucketPart<K, D>(
            int bucket,
            long asOf,
            int index,
            int count,
            List<RecordUpdate<K, D>> updates,
            List<Orphaned> orphans,
            long heldSum) {

        /** Creates a part of a bucket that is not shortened. */
        public BucketPart(
                int bucket, long asOf, int index, int count, List<RecordUpdate<K, D>> updates, List<Orphaned> orphans) {
            this(bucket, asOf, index, count, updates, orphans, 0);
        }

        public BucketPart {
            updates = List.copyOf(updates);
            orphans = List.copyOf(orphans);
            if (bucket < 0 || bucket >= Buckets.COUNT || index < 0 || index >= count) {
                throw new IllegalArgumentException("part of bucket " + bucket + ": " + index + " of " + count
                        + " (expected: a bucket below " + Buckets.COUNT + ", and one of its parts)");
            }
        }
    }

    /**
     * Marks a record as an orphan.
     *
     * @param leftMillis the remaining grace period on the sender, at least 0
     */
    record Orphaned(ClientId client, long leftMillis) {

        public Orphaned {
            if (leftMillis < 0) {
                throw new IllegalArgumentException(
                        "time left of client " + client + ": " + leftMillis + " ms (expected: at least 0)");
            }
        }
    }

    /**
     * Recent changes, or requested records. Without updates it is a probe, which asks only for its acknowledgement.
     *
     * @param sequence the number to acknowledge; increases per incarnation and receiver
     */
    record Sync<K, D>(NodeId sender, long incarnation, long sequence, List<RecordUpdate<K, D>> updates)
            implements DistroMessage<K, D> {

        public Sync {
            updates = List.copyOf(updates);
        }

        @Override
        public void to(Handler<K, D> handler) {
            handler.sync(this);
        }
    }

    /**
     * Acknowledges a {@link Sync} or {@link BucketSync}.
     *
     * @param ofIncarnation the incarnation that sent the acknowledged message
     * @param wants requests for records whose updates were insufficient
     * @param unreadable whether the message could not be decoded, so that nothing was applied
     * @param appliedMillis when the message was applied, on the monotonic clock of this sender; 0 if it was not
     */
    record SyncAck<K, D>(
            NodeId sender,
            long incarnation,
            long ofIncarnation,
            long sequence,
            List<RecordRequest> wants,
            boolean unreadable,
            long appliedMillis)
            implements DistroMessage<K, D> {

        public SyncAck {
            wants = List.copyOf(wants);
        }

        /** Creates an acknowledgement without a time. */
        public SyncAck(
                NodeId sender,
                long incarnation,
                long ofIncarnation,
                long sequence,
                List<RecordRequest> wants,
                boolean unreadable) {
            this(sender, incarnation, ofIncarnation, sequence, wants, unreadable, 0);
        }

        @Override
        public void to(Handler<K, D> handler) {
            handler.syncAck(this);
        }
    }

    /**
     * Requests a record.
     *
     * @param held the requester's version, as the base for a delta; null for the whole record
     */
    record RecordRequest(ClientId client, @Nullable Version held) {}
}
