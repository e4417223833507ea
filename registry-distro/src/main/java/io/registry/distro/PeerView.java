package io.registry.distro;

import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.Digest;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy state for one peer's records: the buckets that are loaded, differing or requested.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class PeerView<K, D> {

    /** A bucket is requested after this many consecutive mismatches. A single digest may predate a change. */
    private static final int DIFFERENCES = 2;

    private final long retryMillis;
    private final int[] differences = new int[Buckets.COUNT];
    private final long[] differsSince = new long[Buckets.COUNT];
    private final BitSet matching = new BitSet(Buckets.COUNT);
    private final Map<Integer, Arriving> arriving = new TreeMap<>();
    private final Set<ClientId> awaited = new TreeSet<>();
    private Buckets unloaded;
    private Buckets asked = Buckets.NONE;
    private long askedMillis;
    private long savedMillis;

    /** The peer's hybrid time in its latest digest. */
    private long clock;

    /** A bucket counts as loaded only if the peer has read it at this hybrid time or later. */
    private long loadsAfter;

    /** The parts received so far of one snapshot of a bucket. */
    private static final class Arriving {
        private final long asOf;
        private final Set<Integer> parts = new TreeSet<>();
        private final Set<ClientId> listed = new TreeSet<>();

        Arriving(long asOf) {
            this.asOf = asOf;
        }
    }

    /**
     * Creates the state for a new peer.
     *
     * @param retryMillis the time without progress after which a request is repeated
     * @param toLoad whether all of the peer's buckets must be loaded
     */
    PeerView(long retryMillis, boolean toLoad) {
        this.retryMillis = retryMillis;
        this.unloaded = toLoad ? Buckets.ALL : Buckets.NONE;
    }

    /** Discards pending requests after the peer restarted or was down. Loaded buckets stay loaded. */
    void reset() {
        Arrays.fill(differences, 0);
        Arrays.fill(differsSince, 0);
        matching.clear();
        arriving.clear();
        awaited.clear();
        asked = Buckets.NONE;
        loadsAfter = 0;
    }

    void heard(Digest<K, D> digest) {
        savedMillis = digest.savedMillis();
        clock = digest.clock();
    }

    /** See {@link Digest#savedMillis}. */
    long savedMillis() {
        return savedMillis;
    }

    /** Compares the peer's digest with the local checksums of its records; returns the buckets to request. */
    Buckets compare(Digest<K, D> digest, BucketSums mine, long nowMillis) {
        Buckets ask = unloaded;
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            if (digest.busy().has(bucket)) {
                continue;
            }
            matching.set(bucket, digest.sums().of(bucket) == mine.of(bucket));
            if (matching.get(bucket)) {
                differences[bucket] = 0;
                differsSince[bucket] = 0;
            } else {
                differences[bucket]++;
                differsSince[bucket] = differsSince[bucket] == 0 ? nowMillis : differsSince[bucket];
                if (differences[bucket] >= DIFFERENCES) {
                    ask = ask.with(bucket);
                }
            }
        }
        if (nowMillis - askedMillis >= retryMillis) {
            asked = Buckets.NONE;
        }
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            if (asked.has(bucket)) {
                ask = ask.without(bucket);
            }
        }
        if (!ask.isEmpty()) {
            asked = asked.and(ask);
            askedMillis = nowMillis;
        }
        return ask;
    }

    /** Marks an empty bucket as received. */
    void empty(int bucket, long asOf, long nowMillis) {
        askedMillis = nowMillis;
        arriving.remove(bucket);
        complete(bucket, asOf);
    }

    /**
     * Records a received part of a bucket.
     *
     * @return the bucket's clients if it is now complete; null if parts are missing or this one is stale
     */
    @Nullable
    Set<ClientId> arrived(BucketPart<K, D> part, long nowMillis) {
        askedMillis = nowMillis;
        Arriving bucket = arriving.get(part.bucket());
        if (bucket == null || bucket.asOf < part.asOf()) {
            bucket = new Arriving(part.asOf());
            arriving.put(part.bucket(), bucket);
        } else if (bucket.asOf > part.asOf()) {
            return null;
        }
        bucket.parts.add(part.index());
        for (RecordUpdate<K, D> update : part.updates()) {
            bucket.listed.add(update.client());
        }
        if (bucket.parts.size() < part.count()) {
            return null;
        }
        arriving.remove(part.bucket());
        complete(part.bucket(), part.asOf());
        return bucket.listed;
    }

    /** Restarts loading; returns the buckets to request. */
    Buckets loadAgain(long nowMillis) {
        unloaded = Buckets.ALL;
        asked = Buckets.ALL;
        askedMillis = nowMillis;
        return asked;
    }

    /** As {@link #loadAgain}, but does not count buckets that the peer had read before its latest digest. */
    Buckets loadSinceDigest(long nowMillis) {
        loadsAfter = clock;
        return loadAgain(nowMillis);
    }

    /** Delays the end of loading until a referenced record arrives. */
    void awaits(ClientId client) {
        if (!unloaded.isEmpty()) {
            awaited.add(client);
        }
    }

    void came(ClientId client) {
        awaited.remove(client);
    }

    /** Whether all of the peer's records have been received once. */
    boolean isLoaded() {
        return unloaded.isEmpty() && awaited.isEmpty();
    }

    /** Whether each bucket has been compared since the peer came up, and matched the last time. */
    boolean isInStep() {
        return matching.cardinality() == Buckets.COUNT;
    }

    /** Falls with each bucket and each referenced record that arrives. A bucket outweighs all that it references. */
    long leftToLoad() {
        return ((long) unloaded.size() << Integer.SIZE) + awaited.size();
    }

    int toLoad() {
        return unloaded.size();
    }

    /** The number of buckets that differed when last compared. */
    int differing() {
        int count = 0;
        for (int each : differences) {
            count += each > 0 ? 1 : 0;
        }
        return count;
    }

    /** The age of the oldest difference. */
    long differingMillis(long nowMillis) {
        long longest = 0;
        for (long since : differsSince) {
            longest = Math.max(longest, since == 0 ? 0 : nowMillis - since);
        }
        return longest;
    }

    private void complete(int bucket, long asOf) {
        asked = asked.without(bucket);
        if (asOf >= loadsAfter) {
            unloaded = unloaded.without(bucket);
        }
        differences[bucket] = 0;
    }
}
