package io.registry.distro;

import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.Digest;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.Version;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy state for one peer's records: the buckets that are loaded, differing or requested.
 *
 * <p>A load waits until the records that it lacks have fully arrived. If a pause finds a request unanswered, the reply
 * may be older than the pause. The node then loads once more before it serves.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class PeerView<K, D> {

    /** A bucket is requested after this many consecutive mismatches. A single digest may predate a change. */
    static final int DIFFERENCES = 2;

    /** A request that is being answered was not lost, so it is repeated this many times later. */
    private static final int PATIENCE = 5;

    private final long retryMillis;
    private final int[] differences = new int[Buckets.COUNT];
    private final long[] differsSince = new long[Buckets.COUNT];
    private final BitSet matching = new BitSet(Buckets.COUNT);
    private final Map<Integer, Arriving> arriving = new TreeMap<>();
    private final Map<ClientId, Awaited> awaited = new TreeMap<>();
    private Buckets busy = Buckets.NONE;
    private Buckets unloaded;
    private Buckets asked = Buckets.NONE;
    private long askedMillis;
    private boolean answering;
    private long savedMillis;

    /** The peer's hybrid time in its latest digest. */
    private long clock;

    /** A bucket counts as loaded only if the peer has read it at this hybrid time or later. */
    private long loadsAfter;

    /** The latest hybrid time at which the peer has read a bucket that has arrived. */
    private long lastAsOf;

    /** Whether the current load may take a reply from before a pause for its own. */
    private boolean mayBeStale;

    /** A record that a bucket has only referred to. */
    private record Awaited(int bucket, Version version) {}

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

    /** Discards pending requests after the peer restarted or was down. Buckets that have fully arrived stay loaded. */
    void reset() {
        Arrays.fill(differences, 0);
        Arrays.fill(differsSince, 0);
        matching.clear();
        arriving.clear();
        awaited.values().forEach(record -> unloaded = unloaded.with(record.bucket()));
        awaited.clear();
        asked = Buckets.NONE;
        loadsAfter = 0;
        lastAsOf = 0;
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
        for (Awaited record : awaited.values()) {
            // If the peer is not about to send the record, it has lost the request.
            ask = digest.busy().has(record.bucket()) ? ask : ask.with(record.bucket());
        }
        Buckets busyBefore = busy;
        busy = digest.busy();
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            if (busy.has(bucket)) {
                // A bucket that keeps changing may never match. What the peer still has to send is its lag.
                differsSince[bucket] = busyBefore.has(bucket) ? 0 : differsSince[bucket];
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
        if (nowMillis - askedMillis >= (answering ? PATIENCE : 1) * retryMillis) {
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
            answering = false;
        }
        return ask;
    }

    /** Marks an empty bucket as received. */
    void empty(int bucket, long asOf, long nowMillis) {
        askedMillis = nowMillis;
        answering = true;
        arriving.remove(bucket);
        complete(bucket, asOf, Collections.emptySet());
    }

    /**
     * Records a received part of a bucket.
     *
     * @return the bucket's clients if it is now complete; null if parts are missing or this one is stale
     */
    @Nullable
    Set<ClientId> arrived(BucketPart<K, D> part, long nowMillis) {
        askedMillis = nowMillis;
        answering = true;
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
        complete(part.bucket(), part.asOf(), bucket.listed);
        return bucket.listed;
    }

    /** Restarts loading; returns the buckets to request. */
    Buckets loadAgain(long nowMillis) {
        unloaded = Buckets.ALL;
        asked = Buckets.ALL;
        askedMillis = nowMillis;
        answering = false;
        return asked;
    }

    /** As {@link #loadAgain}. A reply that was under way before the pause looks like a new one, so it is not trusted. */
    Buckets loadAfterPause(long nowMillis) {
        mayBeStale |= !asked.isEmpty() || !isLoaded();
        return loadAgain(nowMillis);
    }

    /** Whether a load has ended that does not count. By then, any reply from before the pause has arrived. */
    boolean mustLoadOnceMore() {
        return mayBeStale && isLoaded();
    }

    Buckets loadOnceMore(long nowMillis) {
        mayBeStale = false;
        // The peer sends the same reply again if it takes it for lost.
        loadsAfter = Math.max(loadsAfter, lastAsOf + 1);
        return loadAgain(nowMillis);
    }

    /** As {@link #loadAgain}, but does not count buckets that the peer had read before its latest digest. */
    Buckets loadSinceDigest(long nowMillis) {
        loadsAfter = clock;
        return loadAgain(nowMillis);
    }

    /** Delays the end of loading until a referenced record arrives. */
    void awaits(ClientId client, Version version) {
        if (!unloaded.isEmpty()) {
            awaited.put(client, new Awaited(Buckets.of(client), version));
        }
    }

    /** Notes that a version of a record has fully arrived, or is not needed. */
    void came(ClientId client, Version version) {
        awaited.computeIfPresent(client, (any, record) -> record.version().isAfter(version) ? record : null);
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

    private void complete(int bucket, long asOf, Set<ClientId> listed) {
        awaited.entrySet().removeIf(each -> each.getValue().bucket() == bucket && !listed.contains(each.getKey()));
        asked = asked.without(bucket);
        lastAsOf = Math.max(lastAsOf, asOf);
        if (asOf >= loadsAfter) {
            unloaded = unloaded.without(bucket);
        }
        differences[bucket] = 0;
    }
}
