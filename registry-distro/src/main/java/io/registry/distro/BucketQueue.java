package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Orphaned;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The buckets that one peer has requested, oldest first. A bucket has all known tombstones and, on request, the orphans.
 * How it has this node's own records depends on what the peer holds of them:
 *
 * <ul>
 *   <li>If the peer's checksum is right, they are left out.
 *   <li>If it holds none, they are sent whole. That happens once, since a slow peer repeats its request.
 *   <li>Otherwise they are sent as references, and the peer requests those that it lacks.
 * </ul>
 *
 * <p>The peer compares the checksum of records that were left out again on arrival, and repeats its request if it has
 * changed. So it never deletes a record that was merely left out.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class BucketQueue<K, D> {

    private final SendContext<K, D> context;
    private final LocalNode<K, D> node;
    private final Updates<K, D> updates;
    private final Quarantine quarantine;
    private final Predicate<ClientId> queued;
    private final Map<Integer, Long> wanted = new LinkedHashMap<>();
    private final Deque<BucketPart<K, D>> parts = new ArrayDeque<>();
    private long partsSinceMillis;
    private Buckets sentWhole = Buckets.NONE;
    private boolean withOrphans;
    private @Nullable BucketSums peerSums;

    /** {@code queued} selects the clients whose records are about to be sent anyway. */
    BucketQueue(SendContext<K, D> context, Quarantine quarantine, Predicate<ClientId> queued) {
        this.context = context;
        this.node = context.node();
        this.updates = context.updates();
        this.quarantine = quarantine;
        this.queued = queued;
    }

    /** Queues a request. {@code sums} are the peer's checksums of this node's records; null if it gave none. */
    void requested(Buckets buckets, boolean orphans, @Nullable BucketSums sums) {
        withOrphans = orphans;
        peerSums = sums;
        buckets.forEach(this::add);
    }

    void add(int bucket) {
        wanted.putIfAbsent(bucket, node.nowMillis());
    }

    /** Queues the buckets of an old message. The parts that were to follow it are as old. */
    void readAgain(BucketSync<K, D> old) {
        old.empty().forEach(this::add);
        old.parts().forEach(part -> add(part.bucket()));
        parts.forEach(part -> add(part.bucket()));
        parts.clear();
    }

    boolean isEmpty() {
        return wanted.isEmpty() && parts.isEmpty();
    }

    /** When the oldest entry was requested; {@link Long#MAX_VALUE} if there is none. */
    long sinceMillis() {
        if (!parts.isEmpty()) {
            return partsSinceMillis;
        }
        return wanted.isEmpty() ? Long.MAX_VALUE : wanted.values().iterator().next();
    }

    /**
     * Returns a message with as many buckets as fit into the batch.
     *
     * @param peerLoads whether the peer is not ready. If it gave no checksums, it is then taken to hold nothing
     */
    BucketSync<K, D> next(long sequence, Batch<K, D> batch, boolean peerLoads) {
        Buckets empty = Buckets.NONE;
        List<BucketPart<K, D>> taken = new ArrayList<>();
        // Take the time before reading the buckets, so that every later write has a greater version.
        long asOf = context.versioning().fresh();
        BucketSums own = context.replica().sums(node.id(), node.incarnation());
        BucketSums theirs = peerSums;
        while (!isEmpty()) {
            if (parts.isEmpty()) {
                partsSinceMillis = sinceMillis();
                int bucket = wanted.keySet().iterator().next();
                wanted.remove(bucket);
                long heldSum = theirs != null && theirs.of(bucket) == own.of(bucket) ? own.of(bucket) : 0;
                boolean whole = (theirs == null ? peerLoads : theirs.of(bucket) == 0) && !sentWhole.has(bucket);
                sentWhole = whole ? sentWhole.with(bucket) : sentWhole;
                parts.addAll(read(bucket, asOf, heldSum, whole ? batch.bytesMax() : 0));
                empty = parts.isEmpty() ? empty.with(bucket) : empty;
            } else if (batch.takes(parts.getFirst().updates())) {
                taken.add(parts.removeFirst());
            } else {
                break;
            }
        }
        return new BucketSync<>(node.id(), node.incarnation(), sequence, asOf, empty, taken);
    }

    /**
     * Returns the parts of a bucket; none if it is empty.
     *
     * @param heldSum if not 0, the checksum of this node's records, which are left out
     * @param wholeBytesMax the size up to which this node's records are sent whole
     */
    private List<BucketPart<K, D>> read(int bucket, long asOf, long heldSum, int wholeBytesMax) {
        List<RecordUpdate<K, D>> all = new ArrayList<>();
        Map<ClientId, Orphaned> orphans = new TreeMap<>();
        for (DistroRecord<D> record : context.replica().store().records(bucket)) {
            if (node.owns(record)) {
                if (heldSum == 0) {
                    all.add(entry(record, queued.test(record.client()) ? 0 : wholeBytesMax));
                }
                continue;
            }
            Orphan orphan = withOrphans ? context.ownership().orphan(record) : null;
            if (orphan != null) {
                long leftMillis = Math.max(0, orphan.deadlineMillis() - node.nowMillis());
                orphans.put(record.client(), new Orphaned(record.client(), leftMillis));
                // A loading peer does not wait for an orphan that it has to request.
                all.add(entry(record, node.sync().batchBytesMax()));
            }
        }
        for (DistroRecord<D> tombstone : context.replica().store().tombstones().of(bucket)) {
            if (!quarantine.holds(tombstone, node.nowMillis())) {
                all.add(new Whole<>(tombstone));
            }
        }
        // Without a part, a shortened bucket would count as empty.
        List<List<RecordUpdate<K, D>>> pieces =
                all.isEmpty() && heldSum != 0 ? List.of(all) : updates.pieces(all, updates::bytes, 0);
        List<BucketPart<K, D>> made = new ArrayList<>();
        for (List<RecordUpdate<K, D>> piece : pieces) {
            List<Orphaned> among = piece.stream()
                    .map(update -> orphans.get(update.client()))
                    .filter(Objects::nonNull)
                    .map(Objects::requireNonNull)
                    .toList();
            made.add(new BucketPart<>(bucket, asOf, made.size(), pieces.size(), piece, among, heldSum));
        }
        return made;
    }

    /** Returns the whole record, or a reference if it is larger, cannot be encoded, or may be refused by the peer. */
    private RecordUpdate<K, D> entry(DistroRecord<D> record, int wholeBytesMax) {
        List<RecordUpdate<K, D>> made = new ArrayList<>(1);
        if (wholeBytesMax > 0 && !quarantine.isReferenceOnly(record.client())) {
            context.listener().guard(record.client(), () -> made.add(updates.inBucket(record, wholeBytesMax)));
        }
        return made.isEmpty() ? updates.reference(record, quarantine.holds(record, node.nowMillis())) : made.get(0);
    }
}
